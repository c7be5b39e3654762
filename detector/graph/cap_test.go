package graph

import (
	"maps"
	"math/rand/v2"
	"testing"

	"github.com/flowhound/flowhound/internal/flow"
)

// probes returns a contact from the scanner to each of n targets that target draws.
func probes(scanner flow.Host, s flow.Slice, n int, target func() uint32) []flow.Contact {
	cs := make([]flow.Contact, n)
	for i := range cs {
		cs[i] = flow.Contact{Local: scanner, Remote: benchHost(target()), Slice: s, Bits: flow.BitOut}
	}
	return cs
}

// Scanners whose links expire, come back and reuse each other's places keep the links that
// the definition gives, and their heaps stay in proportion to the cap.
func TestCapAcrossExpiry(t *testing.T) {
	const limit, window, targets = 40, 4, 150
	for seed := range uint64(10) {
		rng := rand.New(rand.NewPCG(seed, 2))
		g := New(Config{MaxOutDegree: limit})
		want := [3]map[flow.Host]flow.Slice{{}, {}, {}} // by scanner and target: when last seen
		for s := flow.Slice(100); s < 300; s++ {
			g.Expire(s - window)
			for i, links := range want {
				scanner := benchHost(uint32(targets + i))
				maps.DeleteFunc(links, func(_ flow.Host, seen flow.Slice) bool { return seen < s-window })
				cs := probes(scanner, s, rng.IntN(10<<i), func() uint32 { return rng.Uint32N(targets) })
				g.Apply(1, cs)
				for _, c := range cs {
					if links[c.Remote] = s; len(links) > limit {
						delete(links, lastInPriority(scanner, links))
					}
				}
				for x := range uint32(targets) {
					if got, _ := g.Link(scanner, benchHost(x)); got.LastSeen != links[benchHost(x)] {
						t.Fatalf("seed %d slice %d scanner %d target %d: got last seen %d, want %d", seed, s, i, x, got.LastSeen, links[benchHost(x)])
					}
				}
			}
			for _, c := range g.capped {
				if c.Len() > 2*limit {
					t.Fatalf("seed %d slice %d: got a heap of %d links, want at most %d", seed, s, c.Len(), 2*limit)
				}
			}
		}
		if g.Expire(400); len(g.capped) > 0 || g.Stats().Drops[DegreeCap] == 0 {
			t.Errorf("seed %d: got %d heaps in an empty graph after %d drops, want none after some", seed, len(g.capped), g.Stats().Drops[DegreeCap])
		}
	}
}

// lastInPriority returns the target whose link the cap takes out first.
func lastInPriority(scanner flow.Host, links map[flow.Host]flow.Slice) (last flow.Host) {
	var greatest uint64
	for h := range links {
		if p := priority(&scanner.Pseudonym, &h.Pseudonym); p >= greatest {
			last, greatest = h, p
		}
	}
	return last
}

// One operation is a slice in which a scanner at the cap loses its oldest links and probes
// new targets, beside a million pairs that stay.
func BenchmarkCappedScanner(b *testing.B) {
	const limit, window, perSlice = 1 << 17, 288, 1 << 10
	g := New(Config{MaxOutDegree: limit})
	g.Expire(1000)
	applyAll(g, benchContacts(1_000_000, 1000+maxSpan-1, 1))
	s, target := flow.Slice(1000), uint32(1<<30)
	slice := func() {
		g.Apply(1, probes(benchHost(1<<30), s, perSlice, func() uint32 { target++; return target }))
		s++
		g.Expire(s - window)
	}
	for range 2 * window {
		slice()
	}
	begin := cpuSeconds(b)
	for b.Loop() {
		slice()
	}
	b.ReportMetric(float64(b.N)*perSlice/(cpuSeconds(b)-begin), "probes/cpu-s")
}
