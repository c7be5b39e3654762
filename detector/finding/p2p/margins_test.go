package p2p_test

import (
	"slices"
	"testing"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/p2p"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/internal/flow"
)

// twoSided returns the facts of clients that exchange short messages with servers on one unusual port.
func twoSided(clients, servers, each int) finding.Facts {
	return finding.Facts{
		Group: finding.Group{Hosts: clients + servers, Links: clients * each},
		Pairs: 100, Main: 100, FixedPorts: true, Flow: 300, Service: finding.Service{Proto: finding.UDP, Port: 16464},
		ClientServer: true, Sides: finding.Sides{Clients: clients, Servers: servers, Partners: each},
	}
}

// What is unknown, or holds for few links, makes no pool of bots behind NAT.
func TestNoPool(t *testing.T) {
	f := func(name string, change func(*finding.Facts)) {
		t.Helper()
		facts := twoSided(30, 5000, 60)
		change(&facts)
		if p2p.MayBePool(&facts) {
			t.Errorf("%s: got a pool for %+v", name, facts)
		}
	}
	f("TCP without counters", func(f *finding.Facts) { f.Service.Proto, f.Flow = finding.TCP, 0 })
	f("one sampled packet of each connection", func(f *finding.Facts) { f.Service.Proto, f.Rate = finding.TCP, flow.RateOf(100) })
	f("a few links on a game's port", func(f *finding.Facts) { f.Service.Port, f.Main = 27015, 10 })
	f("a swarm", func(f *finding.Facts) { f.Service.Port, f.Sharing = 6881, 100 })
	f("more hosts in a range of ports than a vendor has", func(f *finding.Facts) { f.PortRanges = true })
	f("unknown sides", func(f *finding.Facts) { f.Sides = finding.Sides{} })
	f("sessions between peers", func(f *finding.Facts) { f.ClientServer, f.Sides, f.Flow = false, finding.Sides{}, 500_000 })
	f("most servers have one client", func(f *finding.Facts) { *f = twoSided(20, 1000, 30) })
}

func TestPoolSizes(t *testing.T) {
	f := func(name string, facts finding.Facts, wantSmall, want bool) {
		t.Helper()
		if got := p2p.IsSmallPool(facts.Sides); got != wantSmall {
			t.Errorf("%s: got a small pool %t, want %t", name, got, wantSmall)
		}
		if got := p2p.IsPool(&facts); got != want {
			t.Errorf("%s: got a pool %t, want %t", name, got, want)
		}
		if want && !p2p.MayBePool(&facts) {
			t.Errorf("%s: the margin of a conviction excludes a pool", name)
		}
	}
	f("few servers each", twoSided(30, 1000, 3), true, true)
	f("few servers, more clients", twoSided(200, 50, 10), true, true)
	f("few servers, fewer clients", twoSided(20, 50, 10), false, true)
	f("many servers, more clients", twoSided(500, 300, 10), false, true)
	f("many of few servers each", twoSided(40, 80, 30), false, true)

	printers := twoSided(20, 10, 3)
	printers.Discovery = true
	printers.SetCustomers(printers.Hosts)
	f("service discovery", printers, true, false)
}

// What the clients of a pool do elsewhere is no indicator, and their common servers give no points.
func TestIndicatorsOfPool(t *testing.T) {
	kind := p2p.Kind(group.Overlay, "")
	f := func(name string, facts finding.Facts, wantPoints int, want ...string) {
		t.Helper()
		facts.Gain = 100
		facts.Service.Port, facts.Ordinary = 443, facts.Pairs
		facts.Callers, facts.Clients, facts.Servers, facts.Scanners = 30, 10, 20, 30
		j := kind.Judge(facts)
		var got []string
		for _, sign := range j.Signs {
			got = append(got, sign.ID)
		}
		if !slices.Equal(got, want) || j.Points != wantPoints {
			t.Errorf("%s: got %d points for %q, want %d for %q", name, j.Points, got, wantPoints, want)
		}
	}
	f("a pool", twoSided(30, 20, 10), 0, p2p.SameServers, p2p.ServerPool.ID)
	f("no pool", twoSided(30, 5000, 60), 2, finding.ClientsScan.ID, p2p.SameServers)
}

// A group is also judged without its known bots. It has no listed server then.
func TestListedServerWithoutSeeds(t *testing.T) {
	facts := twoSided(30, 20, 10)
	facts.KnownServers = 3
	if p2p.HasListedServer(&facts) {
		t.Error("got a listed server in a group without known bots")
	}
}
