package rank

import (
	"math"
	"math/bits"
	"slices"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/bitset"
	"github.com/flowhound/flowhound/internal/huge"
	"github.com/flowhound/flowhound/internal/parallel"
)

// Bounds of the number of hosts of a tile, as powers of two. The largest is what 16 bits
// address; its shares, or its sums, fit the second-level cache. Smaller graphs get smaller
// tiles: as small as leaves wantLinks from one to another, on average.
const (
	minTileBits = 10
	maxTileBits = 16
	wantLinks   = 256
)

func tileBitsFor(hosts, links int) int {
	tiles := 1 + int(math.Sqrt(float64(links/wantLinks)))
	return min(maxTileBits, max(minTileBits, bits.Len(uint(hosts/tiles))))
}

// bins are links in the order in which a superstep carries shares over them: propagation
// blocking (Beamer, Asanović and Patterson 2017) in a fixed order (Lakhotia, Kannan and
// Prasanna 2018).
//
//	shares ──one sending tile at a time──► values ──one receiving tile at a time──► sums
//
// A link's value is written and read in sequence, and all random reads and writes fall into
// one tile. A receiving tile's values lie together, sending tile by sending tile.
type bins struct {
	tileBits  int
	senders   int      // sending tiles
	receivers int      // hosts that receive
	begin     []uint32 // by receiving tile · (sending tiles + 1) + sending tile
	from      []uint16 // by link: the sender's place in its tile
	to        []uint16 // by link: the receiver's place in its tile
}

// links says which links go into bins: those by which a rank comes to some hosts.
type links struct {
	graph.Rows
	entering  graph.Peer               // the directions by which the rank comes
	receivers []graph.Vertex           // by place; nil if every vertex receives in its own place
	except    bitset.Set[graph.Vertex] // of these, the ones that receive nothing; nil for none
}

// of returns the peers of the receiver in a place.
func (l *links) of(place int) []graph.Peer {
	switch {
	case l.receivers != nil:
		return l.Of(l.receivers[place])
	case l.except != nil && l.except.Has(graph.Vertex(place)):
		return nil
	}
	return l.Of(graph.Vertex(place))
}

// put puts links into bins.
func (l *links) put(receivers, tileBits, workers int) *bins {
	senders := len(l.Start) - 1
	b := &bins{tileBits: tileBits, senders: (senders + 1<<tileBits - 1) >> tileBits, receivers: receivers}
	b.begin = huge.Make[uint32](b.tiles() * (b.senders + 1))
	parallel.For(b.tiles(), workers, func(_, i int) {
		sizes := b.begin[i*(b.senders+1):][:b.senders+1]
		lo, hi := b.tile(i)
		for y := lo; y < hi; y++ {
			for _, p := range l.of(y) {
				if p.Has(l.entering) {
					sizes[p.Vertex()>>tileBits]++
				}
			}
		}
	})
	at := uint32(0)
	for i, size := range b.begin { // of the last one of each tile, 0
		b.begin[i] = at
		at += size
	}
	b.from, b.to = huge.Make[uint16](int(at)), huge.Make[uint16](int(at))
	parallel.For(b.tiles(), workers, func(_, i int) {
		next := slices.Clone(b.begin[i*(b.senders+1):][:b.senders])
		lo, hi := b.tile(i)
		for y := lo; y < hi; y++ {
			for _, p := range l.of(y) {
				if x := p.Vertex(); p.Has(l.entering) {
					k := next[x>>tileBits]
					next[x>>tileBits] = k + 1
					b.from[k], b.to[k] = uint16(x&(1<<tileBits-1)), uint16(y-lo)
				}
			}
		}
	})
	return b
}

// tiles returns the number of receiving tiles.
func (b *bins) tiles() int { return (b.receivers + 1<<b.tileBits - 1) >> b.tileBits }

// tile returns the places of a receiving tile.
func (b *bins) tile(i int) (lo, hi int) {
	return i << b.tileBits, min(b.receivers, (i+1)<<b.tileBits)
}

// scatter carries the shares of one sending tile over its links. After the last share
// there is room for a tile.
func scatter[T share](b *bins, s int, all, values []T) {
	shares := (*[1 << maxTileBits]T)(all[s<<b.tileBits:])
	for i := range b.tiles() {
		begin, end := b.begin[i*(b.senders+1)+s], b.begin[i*(b.senders+1)+s+1]
		out := values[begin:end]
		from := b.from[begin:end:end][:len(out)]
		for k, x := range from {
			out[k] = shares[x]
		}
	}
}

// gather adds what came over one receiving tile's links to its sums.
func gather[T share](b *bins, i int, values []T, sums *[1 << maxTileBits]int64) {
	begin, end := b.begin[i*(b.senders+1)], b.begin[i*(b.senders+1)+b.senders]
	in := values[begin:end]
	to := b.to[begin:end:end][:len(in)]
	for k, y := range to {
		sums[y] += int64(in[k])
	}
}
