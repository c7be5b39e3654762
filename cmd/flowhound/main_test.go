package main

import (
	"flag"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/flowhound/flowhound/cmd/internal/cli"
)

var update = flag.Bool("update", false, "rewrite the expected output in testdata/script and testdata/stories")

// TestMain lets scripts and end-to-end tests run this test binary as the
// program itself.
func TestMain(m *testing.M) {
	if isProgram := filepath.Base(os.Args[0]) == "flowhound"; !isProgram {
		_ = os.Setenv("XDG_STATE_HOME", "/nonexistent") // commands would read the developer's own setup.yaml
	}
	testscript.Main(m, map[string]func(){"flowhound": main})
}

// The scripts in testdata/script show each command as a user types it: what it
// prints, what it says when something is wrong, its exit status.
func TestScripts(t *testing.T) {
	testscript.Run(t, testscript.Params{
		Dir:                 "testdata/script",
		UpdateScripts:       *update,
		RequireUniqueNames:  true,
		RequireExplicitExec: true,
		Setup: func(env *testscript.Env) error {
			env.Setenv("HOME", env.WorkDir)
			env.Setenv("XDG_STATE_HOME", env.WorkDir+"/state")
			return os.MkdirAll(env.WorkDir+"/state", 0o700)
		},
	})
}

// invoke runs a command line in this process, and returns its exit status and all that it printed.
func invoke(t *testing.T, args ...string) (status int, said string) {
	out := new(strings.Builder)
	return cli.Run(t.Context(), newRoot(), args, strings.NewReader(""), out, out), out.String()
}
