package main

import (
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/api"
)

// A detector learns of a remote collector's silent router through the log, also after that collector was killed.
func TestSilentRouterOfARemoteCollector(t *testing.T) {
	t.Parallel()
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
