package graph

import "github.com/flowhound/flowhound/internal/flow"

// Keep gives all shards away but some, and forgets the links that are left without
// an owner here. What remains is what a graph of those shards would hold.
func (g *Graph) Keep(owned flow.ShardSet) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.owned = owned
	g.dropUnowned()
	g.dropFolded()
	g.compact()
}

// dropUnowned forgets the pairs that are stored for no owned host, and reports whether there were any.
// It notes the customers first, which a restored graph does not know yet.
func (g *Graph) dropUnowned() (dropped bool) {
	for _, p := range g.livePairs {
		g.noteCustomers(p)
	}
	if g.owned == flow.AllShards() {
		return false
	}
	for r, p := range g.livePairs {
		if forLo, forHi := g.storesFor(&g.owned, p); forLo || forHi {
			continue
		}
		dropped = true
		for dir, live := forward, p.bits; dir <= backward; dir++ {
			if live&(1<<dir) != 0 {
				g.unlink(r, dir)
			}
		}
	}
	return dropped
}

// livePairs yields the pairs that have a live direction.
func (g *Graph) livePairs(yield func(ref, *pair) bool) {
	for s := range g.pairs {
		for local := range g.pairs[s].entries {
			p := &g.pairs[s].entries[local]
			if p.bits&liveBits != 0 && !yield(makeRef(flow.Shard(s), uint32(local)), p) {
				return
			}
		}
	}
}
