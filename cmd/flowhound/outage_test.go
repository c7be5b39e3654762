package main

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/detector/api"
)

// Of two routers that are not configured, the one that sees a bot stops, and the appliance restarts. A later
// bot behind the other router becomes quiet. The first one does only when its router is back without it.
func TestNoQuietWhileARouterIsDown(t *testing.T) {
	const failing, working = "127.0.0.3", "127.0.0.9"
	r := startReporting(t, "8s")
	hidden, visible := subscribers(0, 2)[0], subscribers(0, 2)[1]
	stopWorking := r.keepExporting(working)
	stopFailing := r.keepExporting(failing, hidden)
	r.events(1)
	r.awaitEpochs(5) // a sender is missed for 100 times as long as it has exported
	r.service.stop() // on a loaded machine, the router's usual pause may be as long as quiet_after
	stopFailing()
	r.await("silent router", hangTimeout, func() bool { return strings.Contains(string(r.get("/api/v1/status")), "silent_since") })
	r.startService()
	r.await("the reason in report status", hangTimeout, func() bool {
		return strings.Contains(r.must("report", "status", "--config", r.config), "an exporter of collector local is silent since")
	})
	r.stop()
	r.startAgain()
	if kept := textOf(filepath.Join(r.dir, "templates.exporters")); kept == "" || strings.Contains(kept, failing) {
		t.Errorf("got the file of exporters %q, want one without addresses", kept)
	}

	stopWorking()
	stopWorking = r.keepExporting(working, visible)
	r.events(2)
	r.awaitEpochs(4) // beyond the slice in which the router stopped
	stopWorking()
	r.keepExporting(working)
	want := []string{"infected " + hidden.String(), "infected " + visible.String(), "quiet " + visible.String()}
	if got := r.events(3); !slices.Equal(got, want) {
		t.Fatalf("during the outage: got %q, want %q", got, want)
	}
	r.keepExporting(failing)
	want = append(want, "quiet "+hidden.String())
	if got := r.events(4); !slices.Equal(got, want) {
		t.Errorf("after the outage: got %q, want %q", got, want)
	}
}

// awaitEpochs waits until n more slices are closed.
func (a *appliance) awaitEpochs(n int) {
	a.t.Helper()
	closed := func() int {
		var s struct {
			Roles struct{ Detector api.Status }
		}
		a.getJSON("/api/v1/status", &s)
		return int(s.Roles.Detector.Closed)
	}
	first := closed()
	a.await("later epoch", hangTimeout, func() bool { return closed() >= first+n })
}
