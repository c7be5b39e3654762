package graph

import (
	"cmp"
	"container/heap"
	"encoding/binary"
	"slices"

	"github.com/flowhound/flowhound/internal/flow"
)

// A source with more links than MaxOutDegree keeps those with the least
// priority numbers (a bottom-k sample): whatever the order in which a set of
// links arrives, the same ones stay.

// cappedSource orders the links of a source that has reached the cap. Building it
// takes a pass over all pairs, so it is kept until the source is down to half of
// the cap. It has every live link of the source, and is cleaned lazily: a link that
// expired stays until it comes to the top or is swept, and is there twice if it
// came back meanwhile.
type cappedSource struct {
	links []cappedLink // a heap, the greatest priority first
}

// cappedLink is the direction dir of a pair.
type cappedLink struct {
	priority uint64
	pair     ref
	dir      uint8
}

func (c *cappedSource) Len() int           { return len(c.links) }
func (c *cappedSource) Less(i, j int) bool { return c.links[i].priority > c.links[j].priority }
func (c *cappedSource) Swap(i, j int)      { c.links[i], c.links[j] = c.links[j], c.links[i] }
func (c *cappedSource) Push(x any)         { c.links = append(c.links, x.(cappedLink)) }
func (c *cappedSource) Pop() any {
	last := c.links[len(c.links)-1]
	c.links = c.links[:len(c.links)-1]
	return last
}

func (c *cappedSource) bytes() uint64 { return 16 * uint64(cap(c.links)) }

// priority numbers a link independently of the store's layout and seed.
func priority(from, to *flow.Pseudonym) uint64 {
	word := binary.LittleEndian.Uint64
	a := mix(word(from[:8]), word(to[:8]))
	b := mix(word(from[8:])^uint64(a)<<32, word(to[8:]))
	return uint64(a)<<32 | uint64(b)
}

// admit returns which of the new directions of a contact may enter.
func (g *Graph) admit(l *lookup, dirs uint8) uint8 {
	for dir := forward; dir <= backward; dir++ {
		if dirs&(1<<dir) == 0 {
			continue
		}
		from, to, local := l.lo, l.hi, l.placeLo
		if dir == backward {
			from, to, local = l.hi, l.lo, l.placeHi
		}
		if local == absent {
			continue
		}
		source := makeRef(from.Shard, local)
		if g.hostEntry(source).out < g.cfg.MaxOutDegree {
			continue
		}
		if priority(&from.Pseudonym, &to.Pseudonym) >= g.top(g.cap(source), source).priority {
			dirs &^= 1 << dir
			g.stats.Drops[DegreeCap]++
		}
	}
	return dirs
}

// cap returns the ordered links of a source that has reached the cap.
func (g *Graph) cap(source ref) *cappedSource {
	if c := g.capped[source]; c != nil {
		return c
	}
	c := &cappedSource{links: make([]cappedLink, 0, g.hostEntry(source).out+1)}
	for s := range g.pairs {
		for local := range g.pairs[s].entries {
			p := &g.pairs[s].entries[local]
			for dir := forward; dir <= backward; dir++ {
				if p.live(dir) && p.source(dir) == source {
					c.links = append(c.links, g.cappedLink(makeRef(flow.Shard(s), uint32(local)), dir))
				}
			}
		}
	}
	heap.Init(c)
	g.capped[source] = c
	return c
}

func (g *Graph) cappedLink(r ref, dir int) cappedLink {
	p := g.pairEntry(r)
	return cappedLink{
		priority(&g.hostEntry(p.source(dir)).key, &g.hostEntry(p.source(1-dir)).key), r, uint8(dir),
	}
}

// nearCap reports whether a source has enough links to keep their order.
func (g *Graph) nearCap(source ref) bool { return g.hostEntry(source).out > g.cfg.MaxOutDegree/2 }

// stale reports whether a link of a source is gone. Another pair may have its place.
func (g *Graph) stale(l cappedLink, source ref) bool {
	p, dir := g.pairEntry(l.pair), int(l.dir)
	return !p.live(dir) || p.source(dir) != source || g.cappedLink(l.pair, dir) != l
}

// top returns the live link of greatest priority, and leaves it at the top of the heap.
func (g *Graph) top(c *cappedSource, source ref) cappedLink {
	for g.stale(c.links[0], source) {
		heap.Pop(c)
	}
	return c.links[0]
}

// sweep leaves each live link once, in descending order, which is a heap.
func (g *Graph) sweep(c *cappedSource, source ref) {
	c.links = slices.DeleteFunc(c.links, func(l cappedLink) bool { return g.stale(l, source) })
	slices.SortFunc(c.links, func(a, b cappedLink) int {
		if a.priority != b.priority {
			return cmp.Compare(b.priority, a.priority)
		}
		return cmp.Compare(a.pair, b.pair)
	})
	c.links = slices.Compact(c.links)
}

// trim puts a link that admit let in among its source's ordered links, if there
// are any, and takes out those of greatest priority until the cap holds.
func (g *Graph) trim(r ref, dir int) {
	source := g.pairEntry(r).source(dir)
	if !g.nearCap(source) {
		return
	}
	c := g.capped[source]
	if c == nil {
		if g.hostEntry(source).out > g.cfg.MaxOutDegree {
			panic("BUG: a source above the degree cap has no ordered links")
		}
		return
	}
	heap.Push(c, g.cappedLink(r, dir))
	for g.hostEntry(source).out > g.cfg.MaxOutDegree {
		victim := g.top(c, source)
		heap.Pop(c)
		g.unlink(victim.pair, int(victim.dir))
		g.stats.Drops[DegreeCap]++
	}
	if live := int(g.hostEntry(source).out); c.Len() > live+live/2 {
		g.sweep(c, source)
	}
}
