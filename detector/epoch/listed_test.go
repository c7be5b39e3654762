package epoch

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// listedAs returns a seed of the tests of clocks.
func listedAs(host int, role wire.Role, port uint16) wire.Seed {
	return wire.Seed{Host: clockHost(host), Role: role, Port: port}
}

// A listed server accuses its clients. A listed client, and a server that is listed as infected or
// on another port, accuse only themselves. A listed scanner accuses none of its targets.
func TestListedMembers(t *testing.T) {
	var g *graph.Graph
	day := func(clocks ...[][4]float64) {
		g = graph.New(graph.DefaultConfig())
		aDay(g, slices.Concat(clocks...))
	}
	f := func(usual bool, want string, seeds ...wire.Seed) {
		t.Helper()
		w := Window{Usual: func(flow.Host) bool { return usual }}
		w.Freeze(g, func(*graph.View) map[string][]wire.Seed { return map[string][]wire.Seed{"feed": seeds} })
		e, err := Compute(w, DefaultConfig(), time.Now)
		if err != nil {
			t.Fatal(err)
		}
		var got []string
		for _, g := range e.Groups {
			if j := all.Judge(g.Facts); g.Period > 0 {
				got = append(got, fmt.Sprintf("%s: %s, alert: %t", j.Kind, j.Level, j.Alarm() != finding.Harmless))
			}
		}
		if strings.Join(got, "; ") != want {
			t.Errorf("usual %t, seeds %+v: got %q, want %q", usual, seeds[:min(len(seeds), 1)], got, want)
		}
	}
	const hint, likely = "star: unclear, alert: false", "star: likely a botnet, alert: true"
	day(star(30, 50, 2000, 1200, .03))
	f(false, hint)
	f(false, hint, listedAs(55, wire.Infected, 0))
	f(true, "", listedAs(55, wire.Infected, 0))
	f(true, hint, listedAs(55, "", 0))
	f(true, likely, listedAs(2000, "", 0))
	f(true, likely, listedAs(2000, wire.C2, 0))
	f(true, likely, listedAs(2000, wire.C2, 443), listedAs(2000, wire.C2, 8080))
	f(false, hint, listedAs(2000, wire.C2, 443))
	f(false, hint, listedAs(2000, wire.Infected, 0))

	day(fan(30, 500, 600, 1900, .02)) // on a schedule
	f(false, "", listedAs(605, wire.Infected, 0))
	f(false, "", listedAs(500, wire.Infected, 0))
	f(false, "fan: likely a botnet, alert: true", listedAs(605, wire.C2, 8080))

	day(fan(30, 500, 600, 800, .04)) // a list of C2 servers
	f(false, "fan: may be one, alert: false", listedAs(605, wire.Infected, 0))
	f(false, "fan: likely a botnet, alert: true", listedAs(500, wire.Infected, 0))

	// Six scanners, whose targets all answer: each target is the server of a star, too.
	var sweeps [][4]float64
	var scanners []wire.Seed
	for i := range 6 {
		sweeps, scanners = append(sweeps, fan(100, 500+i, 600, 800, .02)...), append(scanners, listedAs(500+i, "", 0))
	}
	day(sweeps)
	f(false, "", scanners...)
}
