package demo

import (
	"io"
	"strings"
	"testing"
)

// A benign scanner gets a notice, and nothing else happens.
const uneventful = `$ write flowhound.yaml
< collector: {customers: [198.51.100.0/24]}
$ start
$ scan 198.51.100.1 for=2m
$ wait 15m
`

// The demo tells nothing that has not happened.
func TestStepsFail(t *testing.T) {
	f := func(step, want string) {
		t.Run(step, func(t *testing.T) {
			t.Chdir(t.TempDir()) // these three are restored after the test
			t.Setenv("FLOWHOUND_STATE_DIR", "")
			t.Setenv("FLOWHOUND_HTTP_LISTEN", "")
			d, err := New(io.Discard)
			if err != nil {
				t.Fatal(err)
			}
			defer d.Close()
			if err := d.play(t.Context(), uneventful+"$ "+step); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("got %v, want %q", err, want)
			}
		})
	}
	f("tell-reports 198.51.100.1", "no case of the kind listed")
	f("tell-move 203.0.113.201", "no case of the kind shared-servers")
	f("tell-garden 198.51.100.1", "want walled")
	f("tell-claim 198.51.100.2", "has no ticket")
	f("tell-verified 198.51.100.1", "is not verified")
	f("tell-truth", "an innocent line was accused")
}
