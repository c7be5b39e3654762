package graph

import (
	"maps"
	"math/rand/v2"
	"testing"

	"github.com/flowhound/flowhound/internal/flow"
)

// frozenFlows returns the flows of the test hosts, by sender and peer.
func frozenFlows(g *Graph) map[[2]flow.Host]flow.OwnFlow {
	_, _, a := g.FreezeActivity(func(*View) []Vertex { return nil })
	all := map[[2]flow.Host]flow.OwnFlow{}
	for i := range 14 {
		for peer := range a.Flows().From(testHost(i)) {
			all[[2]flow.Host{testHost(i), peer}] = a.Flows().Between(testHost(i), peer)
		}
	}
	return all
}

// A link has its newest flow for as long as it is in the window: whatever the order of contacts, in a
// restored graph, and when shards are given away and taken back.
func TestFlowsAgainstMap(t *testing.T) {
	rng, cfg := rand.New(rand.NewPCG(5, 5)), DefaultConfig()
	g, want, seen := New(cfg), map[[2]flow.Host]flow.OwnFlow{}, map[[2]flow.Host]flow.Slice{}
	for s := flow.Slice(10); s < 22; s++ {
		for range 40 {
			from := rng.IntN(14)
			c := flow.Contact{Local: testHost(from), Remote: testHost((from + 1 + rng.IntN(13)) % 14), Slice: s, Bits: flow.BitOut, Proto: 17, Port: 16464, Public: flow.Pseudonym{byte(rng.Uint32())}}
			c.OutFlow = flow.LastFlow{Second: uint32(s) + rng.Uint32N(4), SrcPort: uint16(rng.IntN(3)), DstPort: 16464, Proto: 17, Translated: rng.IntN(2) == 0}
			link := [2]flow.Host{c.Local, c.Remote}
			if f := c.Own(c.OutFlow, 1); f.Compare(want[link]) > 0 {
				want[link] = f
			}
			seen[link] = s
			g.Apply(1, [][]flow.Contact{{c}, {c.Flip()}}[rng.IntN(2)])
		}
		g.Expire(s - 2)
		maps.DeleteFunc(want, func(link [2]flow.Host, _ flow.OwnFlow) bool { return seen[link] < s-2 })
		if s%2 == 0 {
			var parts []*Graph
			for _, saver := range g.Parts([]flow.Shard{100, 200}) {
				parts = append(parts, copyOf(t, saver, cfg))
			}
			g.Keep(flow.SomeShards(0))
			g.Join(parts[0])
			g.Join(parts[1])
		} else {
			g = copyOf(t, NewSaver(g), cfg)
		}
		if got := frozenFlows(g); !maps.Equal(got, want) {
			t.Fatalf("slice %d: got %v, want %v", s, got, want)
		}
	}
}

// A visit costs no flow. A web link that a finding can be about has one.
func TestFlowsOfWebLinks(t *testing.T) {
	// f plays a call in each slice, at these seconds.
	f := func(what string, calls []int64, want int, change func(*flow.Contact)) {
		t.Helper()
		g := New(DefaultConfig())
		for s, at := range calls {
			c := flow.Contact{
				Local: testHost(1), Remote: testHost(2), Slice: flow.Slice(s + 1), FirstMS: 1000 * at, LastMS: 1000 * at,
				Bits: flow.BitOut | flow.BitIn | flow.BitAnswered, Proto: 6, Port: 443, Flags: flow.TCPSyn,
				In:      flow.Counters{Flows: 1, Packets: 40, Bytes: 50_000},
				OutFlow: flow.LastFlow{Second: 9, SrcPort: 50000, DstPort: 443, Proto: 6}, InFlow: flow.LastFlow{Second: 9, SrcPort: 443, DstPort: 50000, Proto: 6},
			}
			change(&c)
			g.Apply(1, []flow.Contact{c})
			g.Expire(1)
			g = copyOf(t, NewSaver(g), DefaultConfig())
		}
		if got := frozenFlows(g); len(got) != want || want > 0 && !got[[2]flow.Host{testHost(1), testHost(2)}].Known() {
			t.Errorf("%s: got %v, want %d flows", what, got, want)
		}
	}
	beacon := []int64{300, 600, 900, 1200, 1500, 1800}
	browsing, same := append(beacon[:6:6], 1807, 1815, 1821, 3000), func(*flow.Contact) {}
	f("a few visits", beacon[:5], 0, same)
	f("a beacon, as soon as it recurs", beacon, 1, same)
	f("no clock after all", browsing, 0, same)
	f("the same, sampled", browsing, 1, func(c *flow.Contact) { c.Rate = flow.RateOf(100) })
	f("the same, to a listed server", browsing[:9], 1, func(c *flow.Contact) { c.Listed = true })
	f("one call of a listed server", beacon[:1], 1, func(c *flow.Contact) { c.Listed = true })
	little := func(c *flow.Contact) { c.In.Bytes = 900 }
	f("one call for little", beacon[:1], 0, little)
	f("two calls for little", beacon[:2], 1, little)
	f("many, without a clock", browsing, 1, little)
	f("an upload, whose flow would say that the server was listed then", beacon[:1], 0, func(c *flow.Contact) { c.Out = flow.Counters{Flows: 1, Packets: 400, Bytes: 500_000} })
	f("no answer", beacon[:1], 1, func(c *flow.Contact) { c.Bits, c.InFlow = flow.BitOut, flow.LastFlow{} })
}
