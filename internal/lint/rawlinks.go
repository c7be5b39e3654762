package lint

import (
	"fmt"
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"io"
	"io/fs"
	"maps"
	"os"
	"os/exec"
	"path"
	"slices"
	"strings"
)

const (
	module     = "github.com/flowhound/flowhound/"
	detections = "detector/finding"
)

// linkMakers are the files that turn the graph's fields into answers, and that keep the released functions.
var linkMakers = []string{detections + "/link.go", detections + "/deprecated.go"}

// rawMembers has, by type, the fields and methods that do not tell "no" or "little" from "unknown".
var rawMembers = map[string][]string{
	"graph.Activity": {"Links", "Visits"},
	"graph.Outbound": {"Answered", "Opened", "Bytes", "Syn", "Ack", "Heard", "Bulk", "Balance"},
	"graph.Link":     {"Answered", "Mutual", "Refusals", "Bytes", "Syn", "Balance"},
	"graph.Use":      {"Answered", "Opened"},
	"chain.State":    {"Answered", "CallBytes"},
	"chain.Period":   {"ExchangeBytes"},
	"finding.Pair":   {"Answered", "Unproven", "Bytes", "Balance"},
	"finding.Group":  {"Bytes"},
	"finding.Facts":  {"Transfers", "Flow"},
}

// RawLinks checks that detections ask finding.Link what the flows prove, and do not read the flags and
// counters behind it. It runs the go command, to learn the types of the packages that detections import.
func RawLinks(t *Tree) []string {
	folders := map[string][]string{}
	for _, p := range t.Files {
		isSource := strings.HasSuffix(p, ".go") && !strings.HasSuffix(p, "_test.go")
		isReleasedExample := strings.Contains(p, "/testdata/released/")
		if isSource && strings.HasPrefix(p, detections+"/") && !isReleasedExample {
			folders[path.Dir(p)] = append(folders[path.Dir(p)], p)
		}
	}
	if len(folders) == 0 {
		return nil
	}
	fset := token.NewFileSet()
	imports, err := compiledImports(fset)
	if err != nil {
		return []string{err.Error()}
	}
	var bad []string
	for _, folder := range slices.Sorted(maps.Keys(folders)) {
		files, err := parseAll(t.FS, fset, folders[folder])
		if err != nil {
			return append(bad, err.Error())
		}
		info := &types.Info{Selections: map[*ast.SelectorExpr]*types.Selection{}}
		if _, err := (&types.Config{Importer: imports}).Check(module+folder, fset, files, info); err != nil {
			return append(bad, err.Error())
		}
		for i, file := range files {
			if !slices.Contains(linkMakers, folders[folder][i]) {
				bad = append(bad, rawReads(fset, file, info)...)
			}
		}
	}
	return bad
}

// compiledImports returns an importer for the detections and all that they import.
func compiledImports(fset *token.FileSet) (types.Importer, error) {
	list := exec.Command("go", "list", "-export", "-deps", "-f", "{{.ImportPath}} {{.Export}}", module+detections+"/...")
	list.Stderr = os.Stderr
	out, err := list.Output()
	if err != nil {
		return nil, fmt.Errorf("go list: %w", err)
	}
	exports := map[string]string{}
	for line := range strings.Lines(string(out)) {
		name, file, _ := strings.Cut(strings.TrimSpace(line), " ")
		exports[name] = file
	}
	return importer.ForCompiler(fset, "gc", func(name string) (io.ReadCloser, error) { return os.Open(exports[name]) }), nil
}

func parseAll(fsys fs.FS, fset *token.FileSet, paths []string) (files []*ast.File, err error) {
	for _, p := range paths {
		source, err := fs.ReadFile(fsys, p)
		if err != nil {
			return nil, err
		}
		file, err := parser.ParseFile(fset, p, source, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		files = append(files, file)
	}
	return files, nil
}

// rawReads returns the places where a file reads one of the rawMembers. It may assign to them.
func rawReads(fset *token.FileSet, file *ast.File, info *types.Info) (bad []string) {
	isAssigned := map[ast.Expr]bool{}
	for node := range ast.Preorder(file) {
		switch n := node.(type) {
		case *ast.AssignStmt:
			for _, target := range n.Lhs {
				isAssigned[target] = n.Tok == token.ASSIGN
			}
		case *ast.SelectorExpr:
			selection := info.Selections[n]
			if selection == nil || isAssigned[n] {
				continue
			}
			if owner := declaringType(selection); slices.Contains(rawMembers[owner], n.Sel.Name) {
				bad = append(bad, fmt.Sprintf("%s: reads %s.%s: ask finding.Link, which knows when that is unknown", fset.Position(n.Sel.Pos()), owner, n.Sel.Name))
			}
		}
	}
	return bad
}

// declaringType returns the name of the type that declares a selected field or method, as "graph.Link". It
// follows embedded fields.
func declaringType(s *types.Selection) string {
	owner := pointee(s.Recv())
	embedded := s.Index()[:len(s.Index())-1]
	for _, i := range embedded {
		owner = pointee(owner.Underlying().(*types.Struct).Field(i).Type())
	}
	return types.TypeString(owner, (*types.Package).Name)
}

// pointee returns the type that a pointer points to, and any other type as it is. It resolves aliases.
func pointee(t types.Type) types.Type {
	if p, isPointer := t.Underlying().(*types.Pointer); isPointer {
		t = p.Elem()
	}
	return types.Unalias(t)
}
