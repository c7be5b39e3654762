package report

import (
	"testing"

	"github.com/flowhound/flowhound/collector/exporters"
)

// Evidence stops advancing while flow times are not trusted. That must not make a bot quiet.
func TestUntrustedTimesAreNoSilence(t *testing.T) {
	for fault, wantBlind := range map[string]bool{"": false, "no_times": false, "own_clock": true, "too_far": true} {
		b := newBench(t)
		b.exporters = []exporters.Status{{Name: "edge", Configured: true, LastSeenSeconds: new(1.0), TimeFault: fault}}
		r, err := read(t.Context(), b.script)
		if err != nil {
			t.Fatal(err)
		}
		if (r.blind != "") != wantBlind {
			t.Errorf("fault %q: got %q, want a reason: %t", fault, r.blind, wantBlind)
		}
	}
}
