package graph

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/flowhound/flowhound/internal/flow"
)

// Servers of edgeSlice. Clients are numbered from firstClient on.
const (
	popularWeb, smallWeb, popularMail, deadWeb, popularC2 = 0, 1, 2, 3, 4
	firstClient, bots                                     = 10, 200
)

func connection(client, server uint32, port uint16, s flow.Slice) flow.Contact {
	ms := int64(s) * 300_000
	return flow.Contact{Local: benchHost(client), Remote: benchHost(server), Slice: s, FirstMS: ms, LastMS: ms, Proto: 6, Port: port,
		Flags: flow.TCPSyn | flow.TCPAck, Bits: flow.BitOut | flow.BitIn | flow.BitAnswered, Out: flow.Counters{Flows: 1, Bytes: 500}}
}

// edgeSlice returns the contacts of slice s, from 1 on: 100 new clients visit a popular web server,
// and a few of them the other servers. In the first 20 slices bots beacon to their C2 server.
func edgeSlice(s flow.Slice) (cs []flow.Contact) {
	first := firstClient + bots + 100*uint32(s)
	for client := range uint32(100) {
		cs = append(cs, connection(first+client, popularWeb, 443, s))
	}
	cs = append(cs, connection(first, smallWeb, 443, s))
	for client := range uint32(5) {
		syn := connection(first+client, deadWeb, 443, s)
		syn.Flags, syn.Bits = flow.TCPSyn, flow.BitOut
		cs = append(cs, syn, connection(first+client, popularMail, 993, s))
	}
	for bot := uint32(0); bot < bots && s <= 20; bot++ {
		cs = append(cs, connection(firstClient+bot, popularC2, 443, s))
	}
	return withHalves(cs)
}

func withHalves(cs []flow.Contact) []flow.Contact {
	for _, c := range cs {
		cs = append(cs, c.Flip())
	}
	return cs
}

func peersOf(v *View, host uint32) int {
	x, ok := v.Find(benchHost(host))
	if !ok {
		return 0
	}
	return int(v.Degree(x))
}

// A full graph forgets old visits to a popular web server, but for a sample, and nothing else.
func TestVisitsGoFirst(t *testing.T) {
	const last, room = 60, 6000
	g := New(Config{MaxOutDegree: 1 << 20, MaxLinks: room})
	for s := flow.Slice(1); s <= last; s++ {
		g.Apply(1, edgeSlice(s))
		g.Expire(1)
	}
	stats, v := g.Stats(), g.Freeze()
	if g.Oldest() != 1 || stats.Drops != [Reasons]uint64{} || stats.Links > room || stats.Links < room*9/10 {
		t.Fatalf("got oldest slice %d and %+v, want all slices, no drops, and nearly %d links", g.Oldest(), stats, room)
	}
	for server, want := range map[uint32]int{smallWeb: last, popularMail: 5 * last, deadWeb: 5 * last, popularC2: bots} {
		if got := peersOf(v, server); got != want {
			t.Errorf("server %d: got %d clients, want all %d", server, got, want)
		}
	}
	old, recent := 0, 0
	for s := flow.Slice(1); s <= last; s++ {
		for _, c := range edgeSlice(s)[:100] {
			if _, kept := g.Link(c.Local, c.Remote); kept && s <= stats.Thinned {
				old++
			} else if kept {
				recent++
			}
		}
	}
	if sample := 100 * int(stats.Thinned) / keptEach; recent != 100*int(last-stats.Thinned) || old < sample*3/4 || old > sample*5/4 {
		t.Errorf("got %d visits up to slice %d and %d after it, want about %d and all", old, stats.Thinned, recent, sample)
	}
	if g.Expire(last + 1); g.Stats().Pairs != 0 || g.Stats().Hosts != 0 {
		t.Errorf("after the window: got %+v, want nothing", g.Stats())
	}
}

// Recent visits stay: where they are too many, slices go.
func TestRecentVisitsStay(t *testing.T) {
	g := New(Config{MaxOutDegree: 1 << 20, MaxLinks: 2000})
	for s := flow.Slice(1); s <= 30; s++ {
		g.Apply(1, edgeSlice(s))
		g.Expire(1)
	}
	if stats := g.Stats(); stats.Thinned != 0 || stats.Drops[LinkLimit] == 0 || stats.Links > 2000 {
		t.Errorf("got %+v, want evicted slices and no thinning", stats)
	}
}

// The same visits go whatever the order of contacts, the seed of the hash, and restarts.
func TestThinningLeavesNoTrace(t *testing.T) {
	cfg := Config{MaxOutDegree: 1 << 20, MaxLinks: 6000}
	plain, other, rng := New(cfg), New(cfg), rand.New(rand.NewPCG(1, 2))
	for s := flow.Slice(1); s <= 60; s++ {
		cs := slices.Concat(edgeSlice(s), withHalves([]flow.Contact{connection(firstClient+bots+100+rng.Uint32N(1000), popularWeb, 443, s)}))
		plain.Apply(1, cs)
		rng.Shuffle(len(cs), func(i, j int) { cs[i], cs[j] = cs[j], cs[i] })
		other.Apply(1, cs)
		plain.Expire(max(s, 51) - 50)
		other.Expire(max(s, 51) - 50)
		if s%7 == 0 {
			cfg.Seed = rng.Uint64()
			other = copyOf(t, NewSaver(other), cfg)
		}
	}
	if plain.Stats().Thinned == 0 {
		t.Fatal("nothing was thinned")
	}
	sameViews(t, "after restarts", plain.Freeze(), other.Freeze())
}
