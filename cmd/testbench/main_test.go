package main

import (
	"flag"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/rogpeppe/go-internal/testscript"
)

var update = flag.Bool("update", false, "rewrite the expected output in testdata/script")

// TestMain lets scripts run this test binary as the program itself.
func TestMain(m *testing.M) {
	testscript.Main(m, map[string]func(){"testbench": main})
}

// The scripts in testdata/script show commands as a user types them, beside those
// of the flowhound that the tree builds.
func TestBenchScripts(t *testing.T) {
	if testing.Short() {
		t.Skip("an end-to-end test")
	}
	bin := t.TempDir()
	if out, err := exec.Command("go", "build", "-ldflags=-w", "-o", bin, "../flowhound").CombinedOutput(); err != nil {
		t.Fatalf("build flowhound: %v\n%s", err, out)
	}
	testscript.Run(t, testscript.Params{
		Dir:                 "testdata/script",
		UpdateScripts:       *update,
		RequireUniqueNames:  true,
		RequireExplicitExec: true,
		Setup: func(env *testscript.Env) error {
			env.Setenv("PATH", bin+string(filepath.ListSeparator)+env.Getenv("PATH"))
			return nil
		},
	})
}
