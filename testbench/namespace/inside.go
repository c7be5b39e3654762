package namespace

import (
	"os"
	"os/exec"
	"testing"

	"github.com/flowhound/flowhound/internal/peer"
)

// Inside reports whether this is the process that runs a test [Isolated]. If not, it starts
// that one and waits for it. The test needs ip and the given programs.
func Inside(t *testing.T, programs ...string) bool {
	const inside = "FLOWHOUND_ISOLATED"
	if os.Getenv(inside) != "" {
		return true
	}
	if testing.Short() {
		t.Skip("starts many processes")
	}
	for _, name := range append(programs, "ip") {
		peer.Need(t, name)
	}
	if err := Run(Isolated("true")...); err != nil {
		peer.Missing(t, "no network namespace can be made: "+err.Error())
	}
	t.Parallel() // it mostly waits
	command := Isolated("env", inside+"=1", os.Args[0], "-test.run=^"+t.Name()+"$", "-test.v")
	said, err := exec.CommandContext(t.Context(), command[0], command[1:]...).CombinedOutput()
	if err != nil {
		t.Error(err)
	}
	t.Logf("%s", said)
	return false
}
