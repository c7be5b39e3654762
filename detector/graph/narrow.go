package graph

import "github.com/flowhound/flowhound/internal/flow"

// Keep gives all shards away but some, and forgets the links that are left without
// an owner here. What remains is what a graph of those shards would hold.
func (g *Graph) Keep(owned flow.ShardSet) {
	g.mu.Lock()
	defer g.mu.Unlock()
	g.owned = owned
	for s := range g.pairs {
		for local := range g.pairs[s].entries {
			r := makeRef(flow.Shard(s), uint32(local))
			p := g.pairEntry(r)
			if p.bits&liveBits == 0 || g.owned[p.lo.shard()] || g.owned[p.hi.shard()] {
				continue
			}
			for dir, live := forward, p.bits; dir <= backward; dir++ {
				if live&(1<<dir) != 0 {
					g.unlink(r, dir)
				}
			}
		}
	}
	g.dropFolded()
	g.compact()
}
