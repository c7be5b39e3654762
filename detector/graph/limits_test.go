package graph

import (
	"math/rand/v2"
	"runtime"
	"testing"

	"github.com/flowhound/flowhound/internal/flow"
)

// Of n links of one source the cap keeps MaxOutDegree, and counts each of the
// others, in whatever order they come: those refused, and those that had to go
// for a later one.
func TestDegreeCapCounts(t *testing.T) {
	for seed := range uint64(30) {
		rng := rand.New(rand.NewPCG(seed, 7))
		n, most := 1+rng.IntN(60), 1+rng.IntN(20)
		g := New(Config{MaxOutDegree: uint32(most)})
		source := flow.Host{Pseudonym: flow.Pseudonym{1}, Shard: 200}
		for _, i := range rng.Perm(n) {
			to := flow.Host{Pseudonym: flow.Pseudonym{2, byte(i)}, Shard: flow.Shard(100 + 10*i)}
			g.Apply(1, []flow.Contact{{Local: source, Remote: to, Slice: 100, Bits: flow.BitOut}})
		}
		s, kept := g.Stats(), min(n, most)
		if s.Links != uint64(kept) || s.Drops[DegreeCap] != uint64(n-kept) {
			t.Errorf("seed %d, %d links of at most %d: got %d links, %d dropped", seed, n, most, s.Links, s.Drops[DegreeCap])
		}
		if s.Hosts != uint64(kept)+1 || s.Pairs != uint64(kept) {
			t.Errorf("seed %d, %d links of at most %d: got %d hosts, %d pairs", seed, n, most, s.Hosts, s.Pairs)
		}
	}
}

// Strangers' contacts enter until half of the memory is taken, and all others
// until a quarter more than all of it is; then only known pairs change. The end of
// a slice makes room by the oldest ones, so that the next finds some.
func TestRoom(t *testing.T) {
	const pairs = 1000
	cfg := DefaultConfig()
	cfg.MaxBytes = pairs * (2*hostBytes + pairBytes) // of hosts with one link each
	g, next := New(cfg), uint32(0)
	apply := func(slice flow.Slice, bits uint8, n int) (entered uint64) {
		before := g.Stats().Pairs
		for range n {
			next++
			a, b := benchHost(2*next), benchHost(2*next+1)
			c := flow.Contact{Local: a, Remote: b, Slice: slice, Bits: flow.BitOut | bits}
			g.Apply(1, []flow.Contact{c, c.Flip()})
		}
		return g.Stats().Pairs - before
	}
	f := func(what string, got, want uint64) {
		t.Helper()
		if got != want {
			t.Errorf("%s: got %d pairs, want %d", what, got, want)
		}
	}
	f("strangers", apply(100, flow.BitStranger, 2*pairs), pairs/2)
	f("known exporters", apply(100, 0, pairs/10), pairs/10)
	f("known exporters in the next slice", apply(101, 0, 2*pairs), pairs*125/100-pairs*6/10)
	s := g.Stats()
	f("drops of strangers' halves", s.Drops[Stranger], 2*pairs*3/2)
	f("drops of others' halves", s.Drops[LinkLimit], 2*(2*pairs-pairs*65/100))
	g.Expire(100)
	f("after the slice", g.Stats().Pairs, pairs*65/100)
	f("strangers while more than half is taken", apply(102, flow.BitStranger, 10), 0)
	f("known exporters when there is room again", apply(102, 0, pairs/10), pairs/10)
}

// The memory that a graph says it has is what the heap has grown by, which
// rounds the sizes of arrays up.
func TestBytesAreThoseOfTheHeap(t *testing.T) {
	if testing.Short() {
		t.Skip("fills graphs with 200,000 contacts")
	}
	heap := func() float64 {
		runtime.GC()
		runtime.GC() // what the first one freed is swept
		var m runtime.MemStats
		runtime.ReadMemStats(&m)
		return float64(m.HeapAlloc)
	}
	rng := rand.New(rand.NewPCG(1, 8))
	few, many := randomContacts(rng, 1000, 200_000, 100), randomContacts(rng, 60_000, 200_000, 100)
	f := func(what string, most uint32, contacts []flow.Contact) *Graph {
		t.Helper()
		before := heap()
		g := New(Config{MaxOutDegree: most})
		g.Apply(1, contacts)
		got, want := float64(g.Stats().Bytes), heap()-before
		if got < 0.88*want || got > want {
			t.Errorf("%s: the graph says %.0f bytes, the heap %.0f", what, got, want)
		}
		return g
	}
	a, b := f("many hosts", 1<<20, many), f("capped sources", 90, few)
	if len(b.capped) < 900 {
		t.Errorf("got %d capped sources, want most of 1000", len(b.capped))
	}
	runtime.KeepAlive(a)
	runtime.KeepAlive(few)
	runtime.KeepAlive(many)
}

// The reasons are labels that alert rules name.
func TestReasons(t *testing.T) {
	want := map[Reason]string{
		NotOwned: "not_owned", SelfLink: "self_link", Empty: "empty", TooOld: "too_old", TooNew: "too_new",
		DegreeCap: "degree_cap", LinkLimit: "link_limit", Stranger: "stranger", Full: "full",
	}
	for r := range Reasons {
		if r.String() != want[r] {
			t.Errorf("reason %d: got %q, want %q", r, r, want[r])
		}
	}
}
