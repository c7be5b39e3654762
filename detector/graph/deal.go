package graph

import (
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/huge"
)

// degree is what a restored host has. It is counted beside the hosts' entries:
// the degrees of a shard fit a cache, and the entries do not.
type degree struct {
	pairs, out uint32 // see hostEntry
}

// count adds a pair and out links that start here.
func (d *degree) count(out uint32) {
	d.pairs++
	d.out += out
}

// dealtHosts are the greater hosts of a shard's pairs by their own shard: their
// places, times two, plus one for a link that starts there. So no two processors
// count at a host.
type dealtHosts struct {
	list []uint32
	ends [flow.Shards]uint32
}

// count counts the dealt hosts of a shard.
func (d *dealtHosts) count(shard int, degrees []degree) {
	begin := uint32(0)
	if shard > 0 {
		begin = d.ends[shard-1]
	}
	for _, h := range d.list[begin:d.ends[shard]] {
		degrees[h>>1].count(h & 1)
	}
}

func (ps *pairs) dealGreater() (d dealtHosts) {
	for i := range ps.entries {
		d.ends[ps.entries[i].hi.shard()]++
	}
	begins(d.ends[:], 0)
	d.list = huge.Make[uint32](len(ps.entries))
	for i := range ps.entries {
		p := &ps.entries[i]
		end := &d.ends[p.hi.shard()]
		d.list[*end] = p.hi.local()<<1 | uint32(p.bits>>backward&1)
		*end++
	}
	return d
}

// dealtDue are the places of a shard's pairs by due slice, in ascending order.
type dealtDue struct {
	list []uint32
	runs []dueRun // parts of list
}

// dueRun are the pairs of a shard that wait for a slice, which counts from the
// oldest. In the list of all shards' they begin at place to.
type dueRun struct {
	slice, size, to uint32
}

func (ps *pairs) dealDue(oldest flow.Slice) (d dealtDue) {
	var ends [maxSpan]uint32
	after := func(p *pair) uint16 { return p.due - uint16(oldest) }
	for i := range ps.entries {
		if p := &ps.entries[i]; p.bits&liveBits != 0 {
			ends[after(p)]++
		}
	}
	at := uint32(0)
	for slice, size := range ends {
		if size > 0 {
			ends[slice] = at
			at += size
			d.runs = append(d.runs, dueRun{slice: uint32(slice), size: size})
		}
	}
	d.list = huge.Make[uint32](len(ps.entries))
	for i := range ps.entries {
		if p := &ps.entries[i]; p.bits&liveBits != 0 {
			d.list[ends[after(p)]] = uint32(i)
			ends[after(p)]++
		}
	}
	return d
}

// gatherDue makes the lists of the pairs that wait for each slice, in the order
// of their places.
func (g *Graph) gatherDue(dealt *[flow.Shards]dealtDue) {
	var sizes [maxSpan]uint32
	for s := range dealt {
		for i := range dealt[s].runs {
			run := &dealt[s].runs[i]
			run.to = sizes[run.slice]
			sizes[run.slice] += run.size
		}
	}
	for slice, size := range sizes {
		if size > 0 {
			g.due[g.oldest+flow.Slice(slice)] = huge.Make[ref](int(size))
		}
	}
	inParallel(flow.Shards, func(s int) {
		places := dealt[s].list
		for _, run := range dealt[s].runs {
			to := g.due[g.oldest+flow.Slice(run.slice)][run.to:]
			for i, local := range places[:run.size] {
				to[i] = makeRef(flow.Shard(s), local)
			}
			places = places[run.size:]
		}
	})
}
