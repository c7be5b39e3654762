package thresholds

import (
	"fmt"
	"go/ast"
	"go/constant"
	"go/parser"
	"go/token"
	"go/types"
	"io/fs"
	"path"
	"strings"
)

const modulePath = "github.com/flowhound/flowhound/"

// timeSource is all that the constants need from outside the module. Checking the standard library
// would take many seconds.
const timeSource = `package time

type Duration int64

const (
	Millisecond Duration = 1e6
	Second               = 1000 * Millisecond
	Minute               = 60 * Second
	Hour                 = 60 * Minute
)`

// module evaluates constants from the source, so they need not be exported. It is not safe for
// concurrent use.
type module struct {
	source   fs.FS
	files    *token.FileSet
	imported map[string]*types.Package
}

func newModule(source fs.FS) *module {
	return &module{source: source, files: token.NewFileSet(), imported: map[string]*types.Package{}}
}

// constants returns the numeric constants of the package in a folder, with those inside functions. A
// name that is declared more than once is left out.
func (m *module) constants(dir string) (map[string]number, error) {
	files, err := m.parse(modulePath + dir)
	if err != nil {
		return nil, err
	}
	info := &types.Info{Defs: map[*ast.Ident]types.Object{}}
	m.check(modulePath+dir, files, info)

	declared := map[string][]constant.Value{}
	for name, object := range info.Defs {
		if c, isConstant := object.(*types.Const); isConstant {
			declared[name.Name] = append(declared[name.Name], c.Val())
		}
	}
	numbers := map[string]number{}
	for name, values := range declared {
		value := constant.ToFloat(values[0])
		if len(values) == 1 && value.Kind() == constant.Float {
			f, _ := constant.Float64Val(value)
			numbers[name] = number(f)
		}
	}
	return numbers, nil
}

// Import implements [types.Importer].
func (m *module) Import(importPath string) (*types.Package, error) {
	if m.imported[importPath] == nil {
		files, err := m.parse(importPath)
		if err != nil {
			return nil, err
		}
		m.imported[importPath] = m.check(importPath, files, nil)
	}
	return m.imported[importPath], nil
}

// check type-checks a package, and reads its functions only if there is an info to fill. Errors are
// expected, because most imports are missing. A constant that depends on one of them has no value.
func (m *module) check(importPath string, files []*ast.File, info *types.Info) *types.Package {
	config := types.Config{Importer: m, IgnoreFuncBodies: info == nil, Error: func(error) {}}
	pkg, _ := config.Check(importPath, m.files, files, info)
	return pkg
}

// parse returns the files of a package, without its tests.
func (m *module) parse(importPath string) ([]*ast.File, error) {
	if importPath == "time" {
		file, err := parser.ParseFile(m.files, "time.go", timeSource, parser.SkipObjectResolution)
		return []*ast.File{file}, err
	}
	dir, isOurs := strings.CutPrefix(importPath, modulePath)
	if !isOurs {
		return nil, fmt.Errorf("package %s is outside the module", importPath)
	}
	entries, err := fs.ReadDir(m.source, dir)
	if err != nil {
		return nil, err
	}
	var files []*ast.File
	for _, entry := range entries {
		name := path.Join(dir, entry.Name())
		if !strings.HasSuffix(name, ".go") || strings.HasSuffix(name, "_test.go") {
			continue
		}
		text, err := fs.ReadFile(m.source, name)
		if err != nil {
			return nil, err
		}
		file, err := parser.ParseFile(m.files, name, text, parser.SkipObjectResolution)
		if err != nil {
			return nil, err
		}
		files = append(files, file)
	}
	return files, nil
}
