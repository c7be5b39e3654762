package graph

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/flowhound/flowhound/internal/flow"
)

const foldingCustomers, foldingServers = 30, 40

// foldedContact returns a contact of a customer with counts. One in four is a link.
func foldedContact(rng *rand.Rand, s flow.Slice) flow.Contact {
	c := flow.Contact{
		Local: numbered(rng.IntN(foldingCustomers)), Remote: numbered(foldingCustomers + rng.IntN(foldingServers)),
		Slice: s, Port: 443, Proto: udp, Bits: flow.BitCustomer,
	}
	if rng.IntN(4) == 0 {
		c.Bits |= flow.BitOut
	}
	c.Folded.Visits = flow.Visits{Servers: uint16(2 + rng.IntN(9)), InSlice: uint16(rng.IntN(3)), TwoWay: uint16(rng.IntN(9)), OneWay: uint16(rng.IntN(2))}
	c.Folded.Clients = uint16(rng.IntN(50))
	c.Folded.Collector = uint8(rng.IntN(2))
	return c
}

// foldedSums is what the rules get of a host's folded visits.
type foldedSums struct {
	Counts
	clients int
	history []Visits
}

// sumsOf adds up what the contacts from a slice on tell of a host.
func sumsOf(all []flow.Contact, h flow.Host, oldest flow.Slice) (sums foldedSums) {
	var most [2]int // by collector
	for _, c := range all {
		if c.Slice >= oldest && c.Remote == h {
			most[c.Folded.Collector] = max(most[c.Folded.Collector], int(c.Folded.Clients))
		}
		if c.Slice < oldest || c.Local != h {
			continue
		}
		if n := len(sums.history); n == 0 || sums.history[n-1].Slice != c.Slice {
			sums.history = append(sums.history, Visits{Slice: c.Slice})
		}
		told, last := c.Folded.Visits, &sums.history[len(sums.history)-1]
		last.Servers += uint32(told.Servers)
		last.InSlice += uint32(told.InSlice)
		last.TwoWay += uint32(told.TwoWay)
		last.OneWay += uint32(told.OneWay)
		sums.Folded += uint32(told.Servers)
		sums.TwoWay += uint32(told.TwoWay)
		sums.OneWay += uint32(told.OneWay)
	}
	sums.clients = most[0] + most[1]
	return sums
}

func frozenSums(a *Activity, x Vertex) foldedSums {
	sums := foldedSums{Counts: a.Counts(x), clients: a.Clients(x)}
	history := a.History(x)
	for v, ok := history.TakeUntil(1 << 31); ok; v, ok = history.TakeUntil(1 << 31) {
		sums.history = append(sums.history, v)
	}
	return sums
}

func noneWatched(*View) []Vertex { return nil }

// The counts are those of the window on one node and on three, also when shards move and nodes restart.
func TestFoldedAgainstContacts(t *testing.T) {
	if testing.Short() {
		t.Skip("compares 80 slices with a model")
	}
	const window = 6
	rng := rand.New(rand.NewPCG(44, 0))
	nodes := []*Graph{New(DefaultConfig())}
	for _, owned := range thirds(0) {
		nodes = append(nodes, Of(owned, DefaultConfig()))
	}
	var all []flow.Contact
	for s := flow.Slice(100); s < 120; s++ {
		for range 80 {
			all = append(all, foldedContact(rng, s))
			for _, g := range nodes {
				applyOwned(g, lesser(all[len(all)-1]))
			}
		}
		for i, g := range nodes {
			g.Expire(s - window)
			if s%5 == 0 {
				nodes[i] = copyOf(t, NewSaver(g), g.cfg)
			}
		}
		move(t, nodes[1:], thirds(int(s/4)))
		for i, g := range nodes {
			v, _, a := g.FreezeActivity(noneWatched)
			for x := range v.OwnedVertices() {
				if got, want := frozenSums(a, x), sumsOf(all, v.Host(x), s-window); fmt.Sprint(got) != fmt.Sprint(want) {
					t.Fatalf("slice %d node %d vertex %d: got %+v, want %+v", s, i, x, got, want)
				}
			}
		}
		ofRing := nodes[1].Stats().FoldedBytes + nodes[2].Stats().FoldedBytes + nodes[3].Stats().FoldedBytes
		if alone := nodes[0].Stats().FoldedBytes; alone == 0 || ofRing != alone {
			t.Fatalf("slice %d: the ring has %d bytes of counts, one node %d", s, ofRing, alone)
		}
	}
	nodes[0].Expire(200)
	if stats := nodes[0].Stats(); stats.FoldedBytes != 0 {
		t.Errorf("after the window: got %d bytes of counts", stats.FoldedBytes)
	}
}

func TestFrozenHistoryStays(t *testing.T) {
	rng := rand.New(rand.NewPCG(44, 1))
	g := New(DefaultConfig())
	play := func(slices ...flow.Slice) {
		for _, s := range slices {
			for range 200 {
				applyOwned(g, lesser(foldedContact(rng, s)))
			}
		}
	}
	play(100, 101, 102)
	v, _, a := g.FreezeActivity(noneWatched)
	x, _ := v.Find(numbered(0))
	want := frozenSums(a, x).history
	play(102, 103)
	g.Expire(102)
	if got := frozenSums(a, x).history; len(want) == 0 || !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

// Counts take room like links, so forged ones cannot exhaust the memory.
func TestFoldedIsBounded(t *testing.T) {
	cfg := DefaultConfig()
	cfg.MaxBytes = 100_000
	g := New(cfg)
	for x := range 5000 {
		c := flow.Contact{Local: numbered(2 * x), Remote: numbered(2*x + 1), Slice: 100, Folded: flow.Folded{Clients: 20}}
		applyOwned(g, lesser(c))
	}
	if stats := g.Stats(); stats.FoldedBytes > 130_000 || stats.Drops[LinkLimit] == 0 || stats.Hosts != 0 {
		t.Errorf("got %+v, want at most 130,000 bytes of counts, drops, and no host", stats)
	}
}
