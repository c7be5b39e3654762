package epoch

import (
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
