package main

import (
	"go/ast"
	"go/parser"
	"go/token"
	"os"
	"path/filepath"
	"regexp"
	"strings"
)

// suite has the declarations in a package's test files, by their bare names. It takes two things
// of one name for one, which can only make a test run again.
type suite struct {
	tests  []string
	uses   map[string][]string
	marked map[string]bool
}

func readSuite(folder string, marker *regexp.Regexp) (*suite, error) {
	paths, err := filepath.Glob(filepath.Join(folder, "*_test.go"))
	if err != nil {
		return nil, err
	}
	s := &suite{uses: make(map[string][]string), marked: make(map[string]bool)}
	for _, path := range paths {
		source, err := os.ReadFile(path)
		if err != nil {
			return nil, err
		}
		file, err := parser.ParseFile(token.NewFileSet(), path, source, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		for _, d := range file.Decls {
			s.add(d, marker.Match(source[d.Pos()-file.FileStart:d.End()-file.FileStart]))
		}
	}
	return s, nil
}

func (s *suite) add(d ast.Decl, isMarked bool) {
	for _, name := range declaredBy(d) {
		s.uses[name] = append(s.uses[name], namesIn(d)...)
		s.marked[name] = s.marked[name] || isMarked
		if strings.HasPrefix(name, "Test") && name != "TestMain" {
			s.tests = append(s.tests, name)
		}
	}
}

// declaredBy returns the names by which a test gets to a declaration.
func declaredBy(d ast.Decl) (names []string) {
	if f, ok := d.(*ast.FuncDecl); ok {
		if f.Recv != nil && f.Name.IsExported() { // the code under test may call it through an interface
			names = namesIn(f.Recv.List[0].Type)
		}
		return append(names, f.Name.Name)
	}
	for _, spec := range d.(*ast.GenDecl).Specs {
		switch spec := spec.(type) {
		case *ast.TypeSpec:
			names = append(names, spec.Name.Name)
		case *ast.ValueSpec:
			for _, name := range spec.Names {
				names = append(names, name.Name)
			}
		}
	}
	return names
}

func namesIn(root ast.Node) (names []string) {
	for node := range ast.Preorder(root) {
		if ident, ok := node.(*ast.Ident); ok {
			names = append(names, ident.Name)
		}
	}
	return names
}

// reachesMarker reports whether one of some declarations is marked, or anything that they use.
func (s *suite) reachesMarker(names ...string) bool {
	seen := make(map[string]bool)
	for i := 0; i < len(names); i++ {
		name := names[i]
		if s.marked[name] {
			return true
		}
		if !seen[name] {
			seen[name] = true
			names = append(names, s.uses[name]...)
		}
	}
	return false
}
