package epoch

import (
	"slices"
	"testing"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// No node of a ring has enough visitors of a listed web site to see that it is one, but all agree that it
// is. Neither it nor a doubted server stays a known bot.
func TestRingCountsVisitors(t *testing.T) {
	const nodes, visitors = 3, 30
	host := func(n int) flow.Host { return flow.Host{Pseudonym: flow.Pseudonym{1, byte(n)}, Shard: flow.Shard(n)} }
	site, offline := host(100), host(101)
	var contacts []flow.Contact
	for customer := range visitors {
		for _, server := range []flow.Host{site, offline} {
			c := flow.Contact{
				Local: host(customer), Remote: server, Slice: 9, Proto: finding.TCP, Port: 443, Opened: true, Flags: flow.TCPSyn | flow.TCPAck,
				Bits: flow.BitOut | flow.BitIn | flow.BitAnswered | flow.BitCustomer,
				Out:  flow.Counters{Flows: 1, Packets: 50, Bytes: 5000}, In: flow.Counters{Flows: 1, Packets: 100, Bytes: 140_000},
			}
			contacts = append(contacts, c, c.Flip())
		}
	}
	seeds := map[string][]wire.Seed{"pop-1": {{Host: site, Role: wire.C2}, {Host: offline, Doubt: wire.Offline}}}
	epochs := inRing(inTurn(nodes), func(owned flow.ShardSet, r Ring) *Epoch {
		g := storeOf(owned)
		g.Apply(1, contacts)
		w := Window{Ring: r}
		w.Freeze(g, func(*graph.View) map[string][]wire.Seed { return seeds })
		return mustCompute(w, DefaultConfig())
	})
	for self, e := range epochs {
		for _, s := range e.Subjects {
			if f := s.Findings[0]; f.Weight >= finding.Convicts {
				t.Errorf("node %d: got %+v, want only hints", self, f)
			}
		}
		if len(e.Subjects) != visitors || len(e.Groups) != 1 || e.Groups[0].Kind != "popular-server" || len(e.Bots) > 0 {
			t.Errorf("node %d: got %d subjects, the groups %+v and the known bots %v, want %d, one to review and none",
				self, len(e.Subjects), e.Groups, e.Bots, visitors)
		}
	}
}

// No node of three has enough bots of a listed gateway to see that their sites grow with their uploads.
func TestRingFindsGateway(t *testing.T) {
	const bots, cameras, customers = 30, 30, 90
	host := func(n int) flow.Host { return flow.Host{Pseudonym: flow.Pseudonym{1, byte(n)}, Shard: flow.Shard(n)} }
	gateway, cloud := host(100), host(101)
	var contacts []flow.Contact
	send := func(customer int, server flow.Host, packets int) {
		contacts = append(contacts, flow.Contact{
			Local: host(customer), Remote: server, Slice: 9, Proto: finding.TCP, Port: 443, Opened: true, Flags: flow.TCPSyn | flow.TCPAck,
			Bits: flow.BitOut | flow.BitIn | flow.BitAnswered | flow.BitCustomer, FirstMS: 9 * 300_000, LastMS: 9 * 300_000,
			Out: flow.Counters{Flows: 1, Packets: uint64(packets), Bytes: 1400 * uint64(packets)},
			In:  flow.Counters{Flows: 1, Packets: 20, Bytes: 2000}, Listed: server == gateway || server == cloud,
			OutFlow: flow.LastFlow{Second: 9 * 300, Proto: finding.TCP, SrcPort: 50_000, DstPort: 443},
		})
	}
	for customer := range customers {
		sites := 20
		switch {
		case customer < bots:
			send(customer, gateway, 50+20*customer)
			sites += 1 + customer
		case customer < bots+cameras:
			send(customer, cloud, 50+20*customer)
		}
		for site := range sites {
			send(customer, host(110+site), 2)
		}
	}
	seeds := map[string][]wire.Seed{"pop-1": {{Host: gateway, Role: wire.C2}, {Host: cloud, Role: wire.C2}}}
	for _, nodes := range []int{1, 3} {
		epochs := inRing(inTurn(nodes), func(owned flow.ShardSet, r Ring) *Epoch {
			g := storeOf(owned)
			g.Apply(1, contacts)
			g.Expire(0)
			w := Window{Ring: r}
			w.Freeze(g, func(*graph.View) map[string][]wire.Seed { return seeds })
			return mustCompute(w, DefaultConfig())
		})
		for self, e := range epochs {
			got := map[string]int{}
			for _, s := range e.Subjects {
				got[s.Findings[0].Kind]++
			}
			if got["c2"] != bots || !slices.Equal(e.Popular, []flow.Host{cloud}) {
				t.Errorf("node %d of %d: got %v and the popular servers %v, want %d bots and the cloud", self, nodes, got, e.Popular, bots)
			}
		}
	}
}
