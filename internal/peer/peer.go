// Package peer finds the real programs that tests talk to, exporters, meters,
// Prometheus, systemd's tools, and addresses to meet them at.
package peer

import (
	"os"
	"os/exec"
	"testing"
)

// Need returns the path of a program, or ends the test as Missing does. make deps
// installs what the tests need. Under -short it skips, so that make test needs only Go.
func Need(t testing.TB, name string) string {
	t.Helper()
	if testing.Short() {
		t.Skip("needs " + name + "; make test-all runs this")
	}
	path, err := exec.LookPath(name)
	if err != nil {
		Missing(t, name+" is not installed; make deps installs it")
	}
	return path
}

// Missing ends a test that this machine cannot run: it skips and says why. Where
// nothing may be missing ($FLOWHOUND_REQUIRE_TOOLS, set in CI) it fails.
func Missing(t testing.TB, why string) {
	t.Helper()
	if os.Getenv("FLOWHOUND_REQUIRE_TOOLS") != "" {
		t.Fatal(why)
	}
	t.Skip(why)
}
