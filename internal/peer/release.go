package peer

import (
	"os"
	"testing"
)

// IsRelease reports whether the tests run for make check-release, which sets FLOWHOUND_RELEASE.
func IsRelease() bool { return os.Getenv("FLOWHOUND_RELEASE") != "" }

// OnlyForRelease skips a test except at full size in make check-release. CONTRIBUTING.md lists these tests.
func OnlyForRelease(t testing.TB, why string) {
	t.Helper()
	if !IsRelease() || testing.Short() {
		t.Skip(why + "; make check-release or FLOWHOUND_RELEASE=1 runs this")
	}
}
