package rank

import (
	"encoding/binary"
	"iter"
	"math/bits"
	"sync/atomic"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/round"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/parallel"
)

// border is what this member and another one tell each other of a rank in a superstep. One
// of them carries each link between them: either the share of the host where it begins is
// told, once for all of its links to the other's hosts, or the sum of the shares that come to
// the host where it ends. A share is told if its host has as many links to the other's hosts
// as one of these has from the first one's. Both members know both numbers.
type border struct {
	shares []uint32 // own hosts whose shares are told, by place
	sums   *bins    // the other's hosts for which sums are told, with the links to them
	heard  int      // the first place of the other's hosts whose shares are heard,
	count  int      // and how many there are
	added  []uint32 // own hosts for which sums are heard, by place
	// tells and hears say whom that is, so that members find out if they disagree.
	tells, hears [2]Mirrors
}

// cut finds the borders of one rank, and leaves the places of all senders in place.
type cut struct {
	*graph.View
	*round.Ring
	own               []graph.Vertex // by place
	owner             []uint8        // by vertex
	leaving, entering graph.Peer     // directions by which the rank leaves a host, and comes to it
	out, in           []uint32       // by vertex: such links; of others' hosts those with own ones
	place             []uint32       // by vertex: where its share is
	senders           int
	tileBits          int
	workers           int
}

// find returns the borders by member.
func (c *cut) find() []border {
	borders := make([]border, c.Members)
	told := c.collect(c.own, func(x graph.Vertex, near []uint32, to [][]graph.Vertex) {
		c.count(near, x, c.leaving)
		for _, p := range c.Of(x) {
			if m := c.owner[p.Vertex()]; p.Has(c.leaving) && near[m] > 0 && near[m] >= c.in[p.Vertex()] {
				to[m], near[m] = append(to[m], x), 0
			}
		}
	})
	c.hear(borders)
	added := c.collect(c.own, func(y graph.Vertex, near []uint32, from [][]graph.Vertex) {
		c.count(near, y, c.entering)
		for _, p := range c.Of(y) {
			if m := c.owner[p.Vertex()]; p.Has(c.entering) && near[m] > 0 && c.place[p.Vertex()] == none {
				from[m], near[m] = append(from[m], y), 0
			}
		}
	})
	for m := range borders {
		if m != c.Self {
			b := &borders[m]
			b.hears[1], b.added = c.mirrors(added[m]), c.places(added[m])
			b.tells[0], b.shares = c.mirrors(told[m]), c.places(told[m])
			c.add(m, b)
		}
	}
	return borders
}

// hear gives places to the hosts of others whose shares are heard, member by member.
func (c *cut) hear(borders []border) {
	c.collect(c.own, func(y graph.Vertex, near []uint32, _ [][]graph.Vertex) {
		c.count(near, y, c.entering)
		for _, p := range c.Of(y) {
			x := p.Vertex()
			if m := c.owner[x]; p.Has(c.entering) && near[m] > 0 && c.out[x] >= near[m] {
				atomic.StoreUint32(&c.place[x], 0)
			}
		}
	})
	for m := range borders {
		b := &borders[m]
		b.heard = c.senders
		var heard []graph.Vertex
		for x := range c.hosts(m) {
			if m != c.Self && c.place[x] != none {
				heard = append(heard, x)
				c.place[x] = uint32(c.senders)
				c.senders++
			}
		}
		b.count, b.hears[0] = len(heard), c.mirrors(heard)
	}
}

// add finds the links for whose ends sums are told: those from hosts whose shares are not.
func (c *cut) add(m int, b *border) {
	for _, at := range b.shares {
		c.place[c.own[at]] = none
	}
	var ends []graph.Vertex
	for y := range c.hosts(m) {
		for _, p := range c.Of(y) {
			if p.Has(c.entering) && c.place[p.Vertex()] != none {
				ends = append(ends, y)
				break
			}
		}
	}
	l := links{Rows: c.Rows, receivers: ends, entering: c.entering, place: c.place, senders: len(c.own)}
	b.tells[1], b.sums = c.mirrors(ends), l.put(len(ends), c.tileBits, c.workers)
	for _, at := range b.shares {
		c.place[c.own[at]] = at
	}
}

// count sets how many links x has with the hosts of each other member.
func (c *cut) count(near []uint32, x graph.Vertex, dirs graph.Peer) {
	clear(near)
	for _, p := range c.Of(x) {
		if p.Has(dirs) {
			near[c.owner[p.Vertex()]]++
		}
	}
	near[c.Self] = 0
}

// collect calls f for each host with room for numbers by member, and returns by member what
// f appended, in the order of the hosts.
func (c *cut) collect(hosts []graph.Vertex, f func(x graph.Vertex, near []uint32, lists [][]graph.Vertex)) [][]graph.Vertex {
	const step = 1 << 14
	parts := make([][][]graph.Vertex, (len(hosts)+step-1)/step)
	parallel.Ranges(len(hosts), step, c.workers, func(lo, hi int) {
		near, lists := make([]uint32, c.Members), make([][]graph.Vertex, c.Members)
		for _, x := range hosts[lo:hi] {
			f(x, near, lists)
		}
		parts[lo/step] = lists
	})
	all := make([][]graph.Vertex, c.Members)
	for _, lists := range parts {
		for m := range all {
			all[m] = append(all[m], lists[m]...)
		}
	}
	return all
}

// hosts yields the hosts of a member in canonical order.
func (c *cut) hosts(m int) iter.Seq[graph.Vertex] {
	return func(yield func(graph.Vertex) bool) {
		for s, owner := range c.Owner {
			lo, hi := c.Shard(flow.Shard(s))
			for x := lo; x < hi && owner == m; x++ {
				if !yield(x) {
					return
				}
			}
		}
	}
}

// places returns the places of own hosts.
func (c *cut) places(hosts []graph.Vertex) []uint32 {
	places := make([]uint32, len(hosts))
	for i, x := range hosts {
		places[i] = c.place[x]
	}
	return places
}

// mirrors describes a list of hosts.
func (c *cut) mirrors(list []graph.Vertex) Mirrors {
	digest := uint64(1)
	for _, x := range list {
		h := c.Host(x)
		hi, lo := bits.Mul64(digest^binary.LittleEndian.Uint64(h.Pseudonym[:8]), 0x9e3779b97f4a7c15)
		hi, lo = bits.Mul64(hi^lo^binary.LittleEndian.Uint64(h.Pseudonym[8:]), 0xe7037ed1a0b428db)
		digest = hi ^ lo ^ uint64(h.Shard)
	}
	return Mirrors{len(list), digest}
}
