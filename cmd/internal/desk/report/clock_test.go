package report

import (
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/exporters"
	"github.com/flowhound/flowhound/detector/api"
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

// The router of a remote collector stops. Only the customer who was active afterwards has another router.
func TestSilentExporterHoldsEarlierCustomers(t *testing.T) {
	b := newBench(t)
	stopped := b.infect("198.51.100.7").Time
	b.must(b.poll(0, 1))
	b.status.Collectors = []api.Collector{
		{Name: "pop-1", SilentSince: stopped.Add(-time.Hour)}, {Name: "pop-2", SilentSince: stopped}, {Name: "pop-3"},
	}
	b.must(b.poll(2, 1))
	b.infect("198.51.100.8")
	for range 4 {
		b.must(b.poll(1, 1))
	}
	b.want("prompt", "infected 198.51.100.7", "infected 198.51.100.8", "quiet 198.51.100.8")
	status, err := b.deps.Store.Status(b.cfg)
	b.must(err)
	if status.Outage.Collector != "pop-2" || !status.Outage.Since.Equal(stopped) || status.Blind != "" {
		t.Errorf("got %+v, want the outage of pop-2 at %v", status, stopped)
	}

	b.status.Collectors = nil
	b.must(b.poll(1, 1))
	b.must(b.poll(1, 1))
	b.want("prompt", "infected 198.51.100.7", "infected 198.51.100.8", "quiet 198.51.100.8", "quiet 198.51.100.7")
}
