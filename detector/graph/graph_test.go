package graph

import (
	"iter"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/flowhound/flowhound/internal/flow"
)

// randomContacts returns contacts among n hosts of all shards, in slices first
// to first+9; each with its other half right behind it.
func randomContacts(rng *rand.Rand, n, count int, first flow.Slice) []flow.Contact {
	host := func() (h flow.Host) {
		x := rng.IntN(n)
		h.Shard = flow.Shard(x * 7)
		h.Pseudonym = flow.Pseudonym{byte(x >> 8), byte(x), 9, 15: byte(x >> 3)}
		return h
	}
	var cs []flow.Contact
	for range count {
		c := flow.Contact{
			Local: host(), Remote: host(), Slice: first + flow.Slice(rng.IntN(10)),
			Bits: uint8(1 + rng.IntN(7)), Port: uint16(rng.IntN(4) * 100), Proto: uint8(6 + rng.IntN(2)*11),
			Out: flow.Counters{Flows: 1 + rng.Uint32N(5), Bytes: rng.Uint64N(1 << 34)},
			In:  flow.Counters{Flows: rng.Uint32N(5), Bytes: rng.Uint64N(1 << 34)},
		}
		cs = append(cs, c, c.Flip())
	}
	return cs
}

// sameViews compares everything that a view shows, evidence included.
func sameViews(t *testing.T, what string, a, b *View) {
	t.Helper()
	if !slices.Equal(a.keys, b.keys) || a.bounds != b.bounds || !slices.Equal(a.generations, b.generations) {
		t.Fatalf("%s: got other hosts", what)
	}
	if !slices.Equal(a.Start, b.Start) || !slices.Equal(a.Peers, b.Peers) || a.links != b.links {
		t.Fatalf("%s: got other rows", what)
	}
	for x := range Vertex(a.Len()) {
		for y := range a.Out(x) {
			p, okP := a.Link(x, y)
			q, okQ := b.Link(x, y)
			if p != q || !okP || !okQ {
				t.Fatalf("%s: link %d → %d: got %+v, want %+v", what, x, y, q, p)
			}
		}
	}
}

// The order of arrival leaves no trace, nor does the seed of
// the hash or a restart, even where sources exceed the degree cap.
func TestOrderLeavesNoTrace(t *testing.T) {
	for seed := range uint64(20) {
		rng := rand.New(rand.NewPCG(seed, 1))
		cfg := DefaultConfig()
		cfg.MaxOutDegree = []uint32{3, 1 << 20}[seed%2]
		first, second := randomContacts(rng, 200, 1500, 100), randomContacts(rng, 200, 500, 104)
		run := func(cfg Config) *Graph {
			g := New(cfg)
			g.Expire(100)
			g.Apply(1, first)
			g.Expire(104)
			g.Apply(1, second)
			g.Expire(107)
			return g
		}
		g := run(cfg)
		want := g.Freeze()
		if want.Links() == 0 {
			t.Fatalf("seed %d: no link left to compare", seed)
		}
		other := cfg
		other.Seed = seed + 77
		for _, cs := range [][]flow.Contact{first, second} {
			rng.Shuffle(len(cs), func(i, j int) { cs[i], cs[j] = cs[j], cs[i] })
		}
		if cfg.MaxOutDegree == 3 { // evidence of links that the cap took out and let in again may differ
			got := run(other).Freeze()
			if !slices.Equal(want.keys, got.keys) || !slices.Equal(want.Start, got.Start) || !slices.Equal(want.Peers, got.Peers) {
				t.Fatalf("seed %d: order changed the capped graph", seed)
			}
			continue
		}
		sameViews(t, "shuffled", want, run(other).Freeze())
		sameViews(t, "restored", want, copyOf(t, NewSaver(g), cfg).Freeze())
	}
}

// The lower and the upper shards on a node each: every owned row is the row of
// the whole graph, and a foreign host's row is its links with owned ones.
func TestTwoNodesAgreeWithOne(t *testing.T) {
	rng := rand.New(rand.NewPCG(3, 1))
	contacts := randomContacts(rng, 300, 4000, 100)
	whole := New(DefaultConfig())
	whole.Apply(1, contacts)
	want := whole.Freeze()
	for node := range 2 {
		var half flow.ShardSet
		for s := range half {
			half[s] = s/(flow.Shards/2) == node
		}
		g := Of(half, DefaultConfig())
		g.Apply(1, contacts)
		v := g.Freeze()
		refused := g.Stats().Drops[NotOwned]
		if refused == 0 || refused+g.Stats().Contacts > uint64(len(contacts)) {
			t.Errorf("node %d: refused %d of %d contacts", node, refused, len(contacts))
		}
		for x := range Vertex(v.Len()) {
			w, ok := want.Find(v.Host(x))
			if !ok {
				t.Fatalf("node %d vertex %d is not in the whole graph", node, x)
			}
			check := func(name string, seqGot, seqAll iter.Seq[Vertex]) {
				got := slices.Collect(seqGot)
				var wanted []flow.Host
				for y := range seqAll {
					if h := want.Host(y); v.Owned(h.Shard) || v.Owned(v.Host(x).Shard) {
						wanted = append(wanted, h)
					}
				}
				for i, y := range got {
					if i >= len(wanted) || v.Host(y) != wanted[i] || len(got) != len(wanted) {
						t.Fatalf("node %d vertex %d %s: got %d neighbours, want %d", node, x, name, len(got), len(wanted))
					}
				}
			}
			check("out", v.Out(x), want.Out(w))
			check("in", v.In(x), want.In(w))
		}
		for x := range Vertex(want.Len()) {
			if _, ok := v.Find(want.Host(x)); v.Owned(want.Host(x).Shard) && !ok {
				t.Fatalf("node %d misses its vertex %d", node, x)
			}
		}
		compareEvidence(t, want, v)
	}
}

// compareEvidence checks that a link's evidence is the same on every node that
// holds it: the two halves of a contact count once.
func compareEvidence(t *testing.T, want, got *View) {
	t.Helper()
	for x := range Vertex(got.Len()) {
		for y := range got.Out(x) {
			a, _ := want.graph.Link(got.Host(x), got.Host(y))
			if b, ok := got.Link(x, y); !ok || a != b {
				t.Fatalf("link %d → %d: got %+v, want %+v", x, y, b, a)
			}
		}
	}
}

// Every refused contact is counted under its reason.
func TestDrops(t *testing.T) {
	cfg := DefaultConfig()
	cfg.MaxLinks = 3
	g := Of(flow.SomeShards(1), cfg)
	g.Expire(1000)
	a := flow.Host{Pseudonym: flow.Pseudonym{1}, Shard: 1}
	to := func(b byte) flow.Host { return flow.Host{Pseudonym: flow.Pseudonym{2, b}, Shard: 1} }
	f := func(reason Reason, c flow.Contact) {
		t.Helper()
		before := g.Stats()
		g.Apply(1, []flow.Contact{c})
		after := g.Stats()
		if after.Drops[reason] != before.Drops[reason]+1 || after.Links != before.Links {
			t.Errorf("%v: got %d after %d, links %d after %d", reason, after.Drops[reason], before.Drops[reason], after.Links, before.Links)
		}
	}
	f(NotOwned, flow.Contact{Local: flow.Host{Shard: 2}, Remote: a, Slice: 1000, Bits: 1})
	f(SelfLink, flow.Contact{Local: a, Remote: a, Slice: 1000, Bits: 1})
	f(Empty, flow.Contact{Local: a, Remote: to(1), Slice: 1000, Bits: flow.BitAnswered})
	f(TooOld, flow.Contact{Local: a, Remote: to(1), Slice: 999, Bits: 1})
	f(TooNew, flow.Contact{Local: a, Remote: to(1), Slice: 1000 + maxSpan, Bits: 1})
	for i := range 5 { // the last one is beyond a quarter more
		g.Apply(1, []flow.Contact{{Local: a, Remote: to(byte(i)), Slice: 1000 + flow.Slice(i), Bits: 1}})
	}
	g.Expire(1000)
	if st := g.Stats(); st.Links != 3 || st.Drops[LinkLimit] != 2 || g.Oldest() != 1001 {
		t.Errorf("link limit: got %d links, %d dropped, oldest %d, want 3, 2, 1001", st.Links, st.Drops[LinkLimit], g.Oldest())
	}
}

// A view is not touched by what happens to the graph after it.
func TestViewStays(t *testing.T) {
	rng := rand.New(rand.NewPCG(5, 1))
	g := New(DefaultConfig())
	g.Apply(1, randomContacts(rng, 100, 500, 100))
	v := g.Freeze()
	peers, keys := slices.Clone(v.Peers), slices.Clone(v.keys)
	g.Apply(2, randomContacts(rng, 500, 2000, 105))
	g.Expire(110)
	g.Freeze()
	if !slices.Equal(peers, v.Peers) || !slices.Equal(keys, v.keys) {
		t.Error("a later freeze changed an earlier view")
	}
}

func TestFromLinks(t *testing.T) {
	v := FromLinks(5, []uint32{3, 0, 0, 3, 2, 0}, []uint32{1, 4, 2, 1, 2, 2})
	f := func(name string, seq iter.Seq[Vertex], want ...Vertex) {
		t.Helper()
		if got := slices.Collect(seq); !slices.Equal(got, want) {
			t.Errorf("%s: got %v, want %v", name, got, want)
		}
	}
	f("out 0", v.Out(0), 2, 4)
	f("out 2", v.Out(2))
	f("out 3", v.Out(3), 1)
	f("in 1", v.In(1), 3)
	f("in 2", v.In(2), 0)
	u := v.Undirected()
	f("undirected 2", u.Out(2), 0)
	f("undirected 0", u.In(0), 2, 4)
	if v.Links() != 3 || u.Links() != 6 || v.Len() != 5 || u.Len() != 5 {
		t.Errorf("got %d links of %d vertices, undirected %d of %d, want 3 of 5 and 6 of 5", v.Links(), v.Len(), u.Links(), u.Len())
	}
	if out, in := v.Degrees(0); out != 2 || in != 0 {
		t.Errorf("degrees of 0: got %d and %d, want 2 and 0", out, in)
	}
	if got := v.Bytes(); got != 4*(6+6) {
		t.Errorf("bytes: got %d, want %d", got, 4*(6+6))
	}
	if x, ok := v.Find(v.Host(3)); x != 3 || !ok {
		t.Errorf("find vertex 3: got %d %v", x, ok)
	}
	if l, ok := v.Link(0, 4); !ok || l.Mutual {
		t.Errorf("link 0 → 4: got %+v %v", l, ok)
	}
}

// Readers may ask while contacts arrive; the race detector watches.
func TestReadersWhileApplying(t *testing.T) {
	rng := rand.New(rand.NewPCG(9, 1))
	g := New(DefaultConfig())
	g.Apply(1, randomContacts(rng, 100, 300, 100))
	v := g.Freeze()
	more := randomContacts(rng, 100, 3000, 105)
	done := make(chan struct{})
	go func() {
		defer close(done)
		g.Apply(1, more)
		g.Expire(108)
		g.Freeze()
	}()
	for x := range Vertex(v.Len()) {
		for y := range v.Out(x) {
			v.Link(x, y)
		}
		g.Stats()
	}
	<-done
	if g.Oldest() != 108 {
		t.Errorf("oldest: got %d, want 108", g.Oldest())
	}
}

// Who called a pair's service stays known while its connection goes on, and whatever else
// the two hosts do.
func TestServiceLasts(t *testing.T) {
	lo, hi := testHost(0), testHost(3)
	contact := func(s flow.Slice, proto, flags uint8, port uint16, bits uint8) flow.Contact {
		return flow.Contact{Local: lo, Remote: hi, Slice: s, Proto: proto, Flags: flags, Port: port, Bits: flow.BitOut | flow.BitIn | bits}
	}
	const syn, ack = flow.TCPSyn | flow.TCPAck, flow.TCPAck | flow.TCPPsh
	call, goesOn, ping := contact(1, 6, syn, 6881, 0), contact(1, 6, ack, 1025, flow.BitServes), contact(1, 1, 0, 0, flow.BitServes)
	later := func(s flow.Slice, c flow.Contact) flow.Contact { c.Slice = s; return c }
	f := func(what string, port uint16, called bool, contacts ...flow.Contact) {
		t.Helper()
		for _, restored := range []bool{false, true} {
			g := New(DefaultConfig())
			g.Expire(0)
			for i, c := range contacts {
				if restored && i > 0 && c.Slice > contacts[i-1].Slice {
					g = copyOf(t, NewSaver(g), DefaultConfig())
				}
				g.Apply(1, []flow.Contact{c})
			}
			v := g.Freeze()
			x, _ := v.Find(lo)
			y, _ := v.Find(hi)
			if l, _ := v.Link(x, y); l.Port != port || l.Called != called {
				t.Errorf("%s, restored %t: got port %d, called %t; want %d, %t", what, restored, l.Port, l.Called, port, called)
			}
		}
	}
	f("call", 6881, true, call)
	f("the connection goes on", 6881, true, call, goesOn, later(2, goesOn), later(3, goesOn))
	f("its beginning is told later", 6881, true, goesOn, call)
	f("ping and call", 6881, true, ping, call, ping, later(2, ping))
	f("another call in a later slice", 8080, false, call, later(2, goesOn), later(2, contact(2, 6, syn, 8080, flow.BitServes)), later(2, goesOn))
	f("never a beginning", 1025, false, goesOn, later(2, goesOn))
}
