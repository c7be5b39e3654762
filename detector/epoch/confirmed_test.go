package epoch

import (
	"reflect"
	"slices"
	"testing"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// A server that a verdict lists convicts its clients on all nodes, although they connect to a feed's server later.
// It makes no group, and is no known bot for other groups. A client needs a flow, and the server's admission.
func TestConfirmedServer(t *testing.T) {
	const nodes, clients = 3, 15
	const otherPort, withoutFlow, newcomer = clients, clients + 1, clients + 2
	host := func(n int) flow.Host { return flow.Host{Pseudonym: flow.Pseudonym{1, byte(n)}, Shard: flow.Shard(n)} }
	confirmed, listed := host(100), host(101)
	var contacts []flow.Contact
	connect := func(customer int, server flow.Host, port uint16, at flow.Slice) {
		c := flow.Contact{
			Local: host(customer), Remote: server, Slice: at, Proto: finding.TCP, Port: port, Opened: true, Flags: flow.TCPSyn | flow.TCPAck,
			Bits: flow.BitOut | flow.BitIn | flow.BitAnswered | flow.BitCustomer,
			Out:  flow.Counters{Flows: 1, Packets: 5, Bytes: 500}, In: flow.Counters{Flows: 1, Packets: 5, Bytes: 700}, Listed: true,
		}
		if customer != withoutFlow {
			c.OutFlow = flow.LastFlow{Second: 300 * uint32(at), Proto: finding.TCP, SrcPort: 40000, DstPort: port}
		}
		contacts = append(contacts, c, c.Flip())
	}
	for customer := range clients {
		connect(customer, confirmed, 443, 8)
	}
	connect(0, listed, 447, 9)
	connect(otherPort, confirmed, 8443, 9)
	connect(withoutFlow, confirmed, 443, 8)
	connect(newcomer, confirmed, 443, 9)
	admissions := map[finding.ListedServer]finding.Admission{{Case: 7, Server: confirmed.Pseudonym}: {LastBegin: 8}}
	seeds := map[string][]wire.Seed{
		"case 7": {{Host: confirmed, Feed: wire.VerdictFeed(7), Role: wire.C2, Port: 443}},
		"pop-1":  {{Host: listed, Role: wire.C2}},
	}
	epochs := inRing(inTurn(nodes), func(owned flow.ShardSet, r Ring) *Epoch {
		g := storeOf(owned)
		g.Apply(1, contacts)
		g.Expire(1)
		w := Window{Ring: r, Slice: 9, Verdicts: finding.Verdicts{Admissions: admissions}}
		w.Freeze(g, func(*graph.View) map[string][]wire.Seed { return seeds })
		return mustCompute(w, DefaultConfig())
	})
	for self, e := range epochs {
		for customer := range newcomer + 1 {
			f, _ := e.Finding("c2", host(customer))
			isConvicted := f.Weight >= finding.Convicts && f.Listing.IsConfirmed()
			if isBot := customer < clients; isConvicted != isBot {
				t.Errorf("node %d, customer %d: got %+v, want a conviction: %t", self, customer, f, isBot)
			}
		}
		for _, g := range e.Groups {
			if g.IsRule() {
				t.Errorf("node %d: got the group %+v, want none", self, g.Facts)
			}
		}
		if len(e.Botnets) != 1 || !reflect.DeepEqual(e.Botnets, epochs[0].Botnets) || len(e.Botnets[0].Listed[0].Uses) != clients+2 {
			t.Errorf("node %d: got %+v, want the same %d clients on all nodes", self, e.Botnets, clients+2)
		}
		if slices.Contains(e.Bots, confirmed) {
			t.Errorf("node %d: the server is a known bot", self)
		}
	}
}
