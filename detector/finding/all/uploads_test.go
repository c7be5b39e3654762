package all

import (
	"testing"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/group"
)

// Seeders on one port exchange short messages with most of their many peers, as the clients of no pool do.
func TestSeedersOnOnePort(t *testing.T) {
	f := finding.Facts{Pairs: 1000, Main: 1000, Flow: 3000, Service: finding.Service{Proto: tcp, Port: 6000}, Uploads: true}
	f.Kind = "shared-peers"
	f.Shared = &group.Shared{Customers: 40, Peers: 1000, Partners: 30, Bulk: 40}
	if got := Judge(f).Level; got != finding.Harmless {
		t.Errorf("got %q, want %q", got, finding.Harmless)
	}
}

// Uploads to one service are no file sharing, and no reason for an alert either.
func TestUploadsAreNoFileSharing(t *testing.T) {
	const clients, servers, each = 40, 400, 30
	f := func(name string, want finding.Level, change func(int, *finding.Pair)) {
		t.Helper()
		hosts := map[uint32]finding.Host{}
		pairs := make([]finding.Pair, clients*each)
		for i := range pairs {
			p := &pairs[i]
			*p = finding.Pair{
				Caller: uint32(i / each), Called: uint32(clients + i%servers), Service: finding.Service{Proto: tcp, Port: 6000},
				Answered: true, Bytes: 5e6, Flows: 1000, Balance: graph.Balance{Percent: 80},
			}
			hosts[p.Caller] = finding.Host{Customer: true, Partners: each}
			hosts[p.Called] = finding.Host{Partners: len(pairs) / servers}
			change(i, p)
		}
		overlay := finding.Facts{Group: finding.Group{Kind: group.Overlay, Hosts: len(hosts), Links: len(pairs)}, Bulk: 1}
		overlay.Add(hosts, pairs)
		shared := overlay
		shared.Kind = "shared-peers"
		shared.Shared = &group.Shared{Customers: clients, Peers: servers, Partners: each, Bulk: clients, Seeds: 10}
		for _, facts := range []finding.Facts{overlay, shared} {
			if j := Judge(facts); j.Level != want || j.Alarm() != finding.Harmless {
				t.Errorf("%s, as %s: got %q with the alarm %q, want %q and none", name, facts.Kind, j.Level, j.Alarm(), want)
			}
		}
	}
	f("proxies or backups", finding.Unclear, func(int, *finding.Pair) {})
	f("seeders", finding.Harmless, func(_ int, p *finding.Pair) { p.Service.Port += uint16(p.Called) })
	f("seeders on a default port", finding.Harmless, func(_ int, p *finding.Pair) { p.Service.Port = 4001 })
	f("calls", finding.Harmless, func(_ int, p *finding.Pair) { p.Balance.Percent = 0 })
	f("some download", finding.Harmless, func(i int, p *finding.Pair) {
		if i%4 == 0 {
			p.Balance.Percent = -90
		}
	})
	f("peers connect too", finding.Harmless, func(i int, p *finding.Pair) {
		if i%3 == 0 {
			p.Caller, p.Called = p.Called, p.Caller
		}
	})
}
