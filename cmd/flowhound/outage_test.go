package main

import (
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/flow"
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

// A detector learns of a remote collector's silent router through the log, also after that collector was killed.
func TestSilentRouterOfARemoteCollector(t *testing.T) {
	const router = "127.0.0.3"
	p := newPair(t)
	text := strings.Replace(textOf(p.collector), "  name: pop-1\n", "  name: pop-1\n  exporters: [{name: edge, from: ["+router+"]}]\n", 1)
	writeText(t, p.collector, text)
	ring := p.startDetector()
	ring.await("readiness of the detector", hangTimeout, ring.ready)
	p.admit(p.popDir)
	pop := p.startCollector()
	known := func() (c api.Collector) {
		if all := ring.detectorStatus().Collectors; len(all) > 0 {
			c = all[0]
		}
		return c
	}
	pop.send(t.Context(), router, slices.Values(situationsIn(0, time.Now().Add(-ispRound))[:10]))
	var before api.Collector
	ring.await("silent router", hangTimeout, func() bool {
		before = known()
		return !before.SilentSince.IsZero()
	})
	ring.await("later slice", hangTimeout, func() bool { return known().Ended > before.Ended })
	pop.kill()

	pop = p.startCollector()
	var after api.Collector
	ring.await("flush of the new start", hangTimeout, func() bool {
		after = known()
		return after.Incarnation != before.Incarnation && after.Flush > 1
	})
	if !after.SilentSince.Equal(before.SilentSince) {
		t.Errorf("after a restart: got silent since %v, want %v", after.SilentSince, before.SilentSince)
	}
	pop.keepExporting(router)
	ring.await("return of the router", hangTimeout, func() bool { return known().SilentSince.IsZero() })
}

func (a *appliance) detectorStatus() api.Status {
	a.t.Helper()
	var s struct {
		Roles struct{ Detector api.Status }
	}
	a.getJSON("/api/v1/status", &s)
	return s.Roles.Detector
}

// awaitEpochs waits until n more slices are closed.
func (a *appliance) awaitEpochs(n flow.Slice) {
	a.t.Helper()
	last := a.detectorStatus().Closed + n
	a.await("later epoch", hangTimeout, func() bool { return a.detectorStatus().Closed >= last })
}
