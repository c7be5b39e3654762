package p2p_test

import (
	"testing"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/p2p"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/internal/flow"
)

// The search for P2P groups and that for shared peers agree on what a pool is.
func TestIsPool(t *testing.T) {
	const pool, maybe, overlay = "a pool", "perhaps a pool", "no pool"
	f := func(name, want string, clients, servers, each int, changes ...func(*finding.Facts)) {
		t.Helper()
		dense := finding.Facts{Pairs: 100, Main: 100, FixedPorts: true, Flow: 300, Service: finding.Service{Proto: finding.UDP, Port: 16464}}
		for _, change := range changes {
			change(&dense)
		}
		shared := dense
		dense.ClientServer, dense.Sides = true, finding.Sides{Clients: clients, Servers: servers, Partners: each}
		shared.Shared = &group.Shared{Customers: clients, Peers: servers, Partners: each}
		for search, facts := range map[string]*finding.Facts{"overlay": &dense, "shared-peers": &shared} {
			got := overlay
			switch {
			case p2p.IsPool(facts):
				got = pool
			case p2p.MayBePool(facts):
				got = maybe
			}
			if got != want {
				t.Errorf("%s, as %s: got %s, want %s", name, search, got, want)
			}
		}
	}
	ownPorts := func(f *finding.Facts) { f.Main, f.FixedPorts = 1, false }
	sampled := func(f *finding.Facts) { f.Rate = flow.RateOf(100) }
	sameList := func(clients int) func(*finding.Facts) {
		return func(f *finding.Facts) { f.Callers, f.Clients = 30, clients }
	}

	f("few servers each", pool, 30, 1000, 3, ownPorts)
	f("fewer servers than clients", pool, 500, 300, 10, ownPorts)
	f("a vendor's cloud", pool, 200, 600, 20)
	f("the same with own ports", overlay, 200, 600, 20, ownPorts)
	f("many bots behind NAT", maybe, 200, 600, 60)
	f("the same in sampled flows, or a latency test", pool, 200, 600, 60, sampled)
	f("very many bots in sampled flows", maybe, 5000, 20_000, 80, sampled)
	f("bots of a small botnet, or a device's relays", maybe, 40, 300, 20)
	f("bots of a large botnet", overlay, 300, 10_000, 80, sampled)
	f("each tries half", pool, 20, 600, 300)
	f("most have one list", pool, 30, 5000, 60, sameList(15))
	f("a few busy bots have one list", overlay, 30, 5000, 60, sameList(3))
	f("sessions", pool, 30, 5000, 60, func(f *finding.Facts) { f.Flow = 500_000 })
	f("empty connections", pool, 30, 5000, 60, func(f *finding.Facts) { f.Service.Proto = finding.TCP })
	f("a game's port", pool, 30, 5000, 60, func(f *finding.Facts) { f.Service.Port = 27015 })
	f("bots of a league", maybe, 200, 600, 20, func(f *finding.Facts) { f.Hosts, f.Everywhere = 800, 5000 })
}

// In a large group only the first pairs are known. A listed client that is in none of them is no server.
func TestListedServer(t *testing.T) {
	const client, server, unseen = 0, 1, 2
	for listed, want := range map[uint32]bool{client: false, server: true, unseen: false} {
		hosts := map[uint32]finding.Host{client: {}, server: {}, unseen: {}}
		hosts[listed] = finding.Host{Seed: true}
		f := finding.Facts{Group: finding.Group{Seeds: 1}}
		f.Add(hosts, []finding.Pair{{Caller: client, Called: server, Service: finding.Service{Proto: finding.TCP, Port: 8443}, Flows: 1}})
		if got := p2p.HasListedServer(&f); got != want {
			t.Errorf("host %d is listed: got %t, want %t", listed, got, want)
		}
	}
}

// Customers with both roles are the clients of a pool if each outside host has one role on a service, as no peer has.
func TestVisitedCustomers(t *testing.T) {
	f := func(name string, visitor func(pc uint32) uint32, port uint16, want bool) {
		t.Helper()
		const pcs, servers = 18, 10
		hosts := map[uint32]finding.Host{}
		var pairs []finding.Pair
		link := func(caller, called uint32, port uint16) {
			pairs = append(pairs, finding.Pair{Caller: caller, Called: called, Service: finding.Service{Proto: finding.TCP, Port: port}, Flows: 1})
			for _, place := range []uint32{caller, called} {
				hosts[place] = finding.Host{Partners: hosts[place].Partners + 1, Customer: place < pcs}
			}
		}
		for pc := range uint32(pcs) {
			for i := range uint32(3) {
				link(pc, pcs+(pc+i)%servers, 1863)
			}
			link(visitor(pc), pc, port)
		}
		facts := finding.Facts{Group: finding.Group{Hosts: len(hosts), Links: len(pairs)}}
		facts.Add(hosts, pairs)
		if got := p2p.IsPool(&facts); got != want {
			t.Errorf("%s: got %t, want %t, for %+v", name, got, want, facts)
		}
	}
	f("one visitor", func(uint32) uint32 { return 99 }, 3389, true)
	f("the servers connect too", func(pc uint32) uint32 { return 18 + (pc+5)%10 }, 1863, false)
	f("the servers call back on another service", func(pc uint32) uint32 { return 18 + (pc+5)%10 }, 3544, true)
	f("one customer connects to all", func(uint32) uint32 { return 0 }, 3389, true)
	f("the customers connect to each other", func(pc uint32) uint32 { return (pc + 1) % 18 }, 3389, false)
}
