package graph

import (
	"sync"

	"github.com/flowhound/flowhound/internal/bitset"
	"github.com/flowhound/flowhound/internal/flow"
)

// A slice changes few pairs. So a view is made of an earlier one, its base, and of the pairs that have changed or gone
// since. Without a base, all pairs count as changed.

// changes are what a graph remembers from one [Graph.FreezeScreened] to the next, beside pairs.changed.
type changes struct {
	mu     sync.Mutex // excludes two freezes, which only read the rest of the graph
	base   *View      // nil if no changes are kept
	screen string     // the name of that which has weighed the links of the base

	dropped [flow.Shards][][2]flow.Host // pairs, by their shard and end
	drops   uint64                      // their number
}

// touch notes that the pair at a place has changed.
func (ps *pairs) touch(local uint32) {
	if ps.keepsChange(local) {
		ps.changed.Add(local)
	}
}

// keepsChange reports whether changed has room for a place. A pair at any other place counts as changed.
func (ps *pairs) keepsChange(local uint32) bool { return int(local/64) < len(ps.changed) }

// appendChanged appends the places of the live pairs that have changed, or of all.
func (ps *pairs) appendChanged(places []uint32, all bool) []uint32 {
	add := func(local uint32) bool {
		if ps.entries[local].bits&liveBits != 0 {
			places = append(places, local)
		}
		return true
	}
	rest := 0
	if !all {
		ps.changed.All(add)
		rest = 64 * len(ps.changed)
	}
	for local := rest; local < len(ps.entries); local++ {
		add(uint32(local))
	}
	return places
}

// noteDrop notes that the pair of two hosts goes. If many go before the next freeze, that begins anew.
func (g *Graph) noteDrop(lo, hi ref) {
	const pairsPerDrop = 4
	c := &g.changes
	if c.base == nil {
		return
	}
	host := func(r ref) flow.Host { return flow.Host{Pseudonym: g.hostEntry(r).key, Shard: r.shard()} }
	c.dropped[lo.shard()] = append(c.dropped[lo.shard()], [2]flow.Host{host(lo), host(hi)})
	c.drops++
	if pairsPerDrop*c.drops > g.stats.Pairs {
		g.setBase(nil, "")
	}
}

// setBase forgets the changes, and keeps those from a view on, which may be nil.
func (g *Graph) setBase(v *View, screen string) {
	c := &g.changes
	c.base, c.screen, c.drops = v, screen, 0
	clear(c.dropped[:])
	for s := range g.pairs {
		ps := &g.pairs[s]
		ps.changed = nil
		if v != nil && len(ps.entries) > 0 {
			ps.changed = bitset.New[uint32](len(ps.entries))
		}
	}
}

// baseFor returns the view that the next one is made of, nil if there is none for a screen.
func (c *changes) baseFor(s *Screen) *View {
	if s == nil || s.Name != c.screen {
		return nil
	}
	return c.base
}

// successors returns, for each vertex of an earlier view, that of the same host in this one, or noVertex.
func (v *View) successors(earlier *View) []Vertex {
	next := make([]Vertex, earlier.Len())
	inParallel(flow.Shards, func(s int) {
		x, end := v.Shard(flow.Shard(s))
		for was, last := earlier.Shard(flow.Shard(s)); was < last; was++ {
			key := &earlier.keys[was]
			for x < end && v.keys[x] != *key && v.ComparePseudonym(x, key) < 0 {
				x++
			}
			next[was] = noVertex
			if x < end && v.keys[x] == *key {
				next[was] = x
				x++
			}
		}
	})
	return next
}
