package graph

import (
	"math/rand/v2"
	"testing"

	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

// A graph put together from its parts, in any order, goes on like the whole one.
func TestJoin(t *testing.T) {
	if testing.Short() {
		t.Skip("copies a graph for each shard")
	}
	for seed := range uint64(peer.Size(2, 1)) {
		rng := rand.New(rand.NewPCG(seed, 7))
		cfg := DefaultConfig()
		cfg.MaxOutDegree = []uint32{4, 1 << 20}[seed]
		g := New(cfg)
		g.Expire(100)
		g.Apply(1, randomContacts(rng, 900, 3000, 100))
		var parts []*Graph
		for first := range 3 { // a third of the shards at a time
			var some []flow.Shard
			for s := first; s < flow.Shards; s += 3 {
				some = append(some, flow.Shard(s))
			}
			for _, part := range g.Parts(some) {
				parts = append(parts, copyOf(t, part, cfg))
			}
		}
		rng.Shuffle(len(parts), func(i, j int) { parts[i], parts[j] = parts[j], parts[i] })
		h := Of(flow.ShardSet{}, cfg)
		for _, part := range parts {
			h.Join(part)
		}
		for round := range flow.Slice(5) {
			sameViews(t, "joined", h.Freeze(), g.Freeze())
			if a, b := h.Stats(), g.Stats(); a.Links != b.Links || a.Hosts != b.Hosts || a.Pairs != b.Pairs {
				t.Errorf("seed %d round %d: got %+v, want %+v", seed, round, a, b)
			}
			more := randomContacts(rng, 2000, 2000, 101)
			g.Apply(3, more)
			h.Apply(3, more)
			g.Expire(101 + 2*round)
			h.Expire(101 + 2*round)
		}
	}
}
