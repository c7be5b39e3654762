package graph

import (
	"slices"

	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/huge"
)

// dealtPair is a pair that has changed, on its way into the rows of its hosts. It is dealt to the shard of the greater
// one. A pair that has gone has no direction.
type dealtPair struct {
	peers [2]Peer // by end, the other host
	marks [2]mark
}

// fillRows gives a view its rows, marks, roles and habits. It has its hosts, and their degrees in Start. The screen may
// be nil. It returns the sums of the hosts by shard.
func (g *Graph) fillRows(v *View, n *numbers, s *Screen) *[flow.Shards]sums {
	begins(v.Start, 0)
	v.Peers = huge.Make[Peer](int(v.Start[v.Len()]))
	v.marks = huge.Make[mark](len(v.Peers))
	v.roles = huge.Make[roles](v.Len())
	filler := rowFiller{graph: g, view: v, numbers: n, scale: scale{Screen: s}, dealt: new([flow.Shards]dealt[dealtPair])}
	if filler.base = g.changes.baseFor(s); filler.base != nil {
		filler.successors = v.successors(filler.base)
	}
	withOwn(filler, (*rowFiller).deal)
	all := new([flow.Shards]sums)
	withOwn(filler, func(f *rowFiller, shard flow.Shard) {
		f.fill(shard)
		all[shard] = v.addUp(shard, s)
	})
	return all
}

// rowFiller makes the rows of one shard after the other. Each processor has its own.
type rowFiller struct {
	graph      *Graph
	view       *View
	numbers    *numbers
	base       *View    // or nil
	successors []Vertex // of the base's vertices
	dealt      *[flow.Shards]dealt[dealtPair]
	scale

	// These are of the current shard, and their memory is used again.
	places  []uint32    // of the changed pairs
	ends    [][2]Vertex // of these pairs, and then of those that have gone
	news    []markedPeer
	newsEnd []uint32 // by row
	olds    []Peer   // those of the base with their new vertices, 0 if a host has gone
}

// deal deals the pairs of a shard that have changed or gone.
func (f *rowFiller) deal(s flow.Shard) {
	ps, d := &f.graph.pairs[s], &f.dealt[s]
	f.places = ps.appendChanged(f.places[:0], f.base == nil)
	f.ends = f.ends[:0]
	for _, local := range f.places { // a short loop, so that its cache misses overlap
		p := &ps.entries[local]
		f.ends = append(f.ends, [2]Vertex{f.numbers.of(p.lo), f.numbers.of(p.hi)})
		d.count(p.hi.shard())
	}
	if f.base != nil {
		f.countDropped(s)
	}
	if len(f.ends) == 0 {
		return
	}
	d.makeRoom()
	for i, local := range f.places {
		p := &ps.entries[local]
		to := d.place(p.hi.shard())
		p.setPeers(to, f.ends[i])
		if to.peers[loEnd].Layer().IsForLookups() {
			ps.markLookup(to, local)
		}
		if f.Screen != nil {
			to.marks[loEnd] |= f.concern(ps, local, forward, f.graph.oldest).mark()
			to.marks[hiEnd] |= f.concern(ps, local, backward, f.graph.oldest).mark()
		}
	}
	for _, ends := range f.ends[len(f.places):] {
		*d.place(f.view.ShardOf(ends[hiEnd])) = dealtPair{peers: [2]Peer{newPeer(ends[hiEnd], 0), newPeer(ends[loEnd], 0)}}
	}
}

// countDropped counts the pairs of a shard that have gone, unless one of their hosts has too.
func (f *rowFiller) countDropped(s flow.Shard) {
	for _, hosts := range f.graph.changes.dropped[s] {
		lo, hasLo := f.view.Find(hosts[loEnd])
		hi, hasHi := f.view.Find(hosts[hiEnd])
		if hasLo && hasHi {
			f.ends = append(f.ends, [2]Vertex{lo, hi})
			f.dealt[s].count(hosts[hiEnd].Shard)
		}
	}
}

// markedPeer is a peer above its marks, so that sorting a row keeps the two together.
type markedPeer uint64

const markBits = 16

func (m markedPeer) peer() Peer { return Peer(m >> markBits) }

// fill makes the rows of a shard.
func (f *rowFiller) fill(s flow.Shard) {
	lo, hi := f.view.Shard(s)
	if lo == hi {
		return
	}
	f.takeNews(s)
	was, end := f.takeOlds(s)
	olds, newsBegin := f.olds, uint32(0)
	for x := lo; x < hi; x++ {
		var oldRow []Peer
		var oldMarks []mark
		for ; was < end && (f.successors[was] == x || f.successors[was] == noVertex); was++ {
			degree := f.base.Degree(was)
			if f.successors[was] == x {
				oldRow, oldMarks = olds[:degree], f.base.marks[f.base.Start[was]:]
			}
			olds = olds[degree:]
		}
		news := f.news[newsBegin:f.newsEnd[x-lo]]
		newsBegin = f.newsEnd[x-lo]
		sortRow(news)
		merge(f.view.Of(x), f.view.marks[f.view.Start[x]:], oldRow, oldMarks, news)
	}
}

// takeNews sets news and newsEnd to what was dealt to the rows of a shard.
func (f *rowFiller) takeNews(s flow.Shard) {
	lo, hi := f.view.Shard(s)
	each := func(take func(pairs []dealtPair, end int)) {
		for from := range int(s) + 1 {
			if pairs := f.dealt[from].to(s); len(pairs) > 0 {
				take(pairs, hiEnd)
			}
		}
		take(f.dealt[s].all, loEnd)
	}
	next, total := zeroed(f.newsEnd, int(hi-lo)), 0
	each(func(pairs []dealtPair, end int) {
		total += len(pairs)
		for i := range pairs {
			next[pairs[i].peers[1-end].Vertex()-lo]++
		}
	})
	begins(next, 0)
	news := zeroed(f.news, total)
	each(func(pairs []dealtPair, end int) {
		for i := range pairs {
			p := &pairs[i]
			at := &next[p.peers[1-end].Vertex()-lo]
			news[*at] = markedPeer(p.peers[end])<<markBits | markedPeer(p.marks[end])
			*at++
		}
	})
	f.news, f.newsEnd = news, next
}

// takeOlds sets olds to the peers of a shard's rows in the base, and returns the vertices of these rows.
func (f *rowFiller) takeOlds(s flow.Shard) (lo, hi Vertex) {
	if f.base == nil {
		return 0, 0
	}
	lo, hi = f.base.Shard(s)
	olds, successors := append(f.olds[:0], f.base.Peers[f.base.Start[lo]:f.base.Start[hi]]...), f.successors
	for i, p := range olds {
		x := successors[p.Vertex()]
		olds[i] = p.At(x)
		if x == noVertex {
			olds[i] = 0
		}
	}
	f.olds = olds
	return lo, hi
}

// merge fills a row and its marks with the old peers and the news, which replace them. Peers without a direction are left out.
func merge(row []Peer, marks []mark, olds []Peer, oldMarks []mark, news []markedPeer) {
	n := 0
	put := func(p Peer, m mark) {
		if p.Has(peerDirs) {
			row[n], marks[n] = p, m
			n++
		}
	}
	for i, old := range olds {
		if old == 0 {
			continue
		}
		isReplaced := false
		for ; len(news) > 0 && news[0].peer().Vertex() <= old.Vertex(); news = news[1:] {
			isReplaced = news[0].peer().Vertex() == old.Vertex()
			put(news[0].peer(), mark(news[0]))
		}
		if !isReplaced {
			put(old, oldMarks[i])
		}
	}
	for _, m := range news {
		put(m.peer(), mark(m))
	}
	if n != len(row) {
		panic("BUG: a row lacks peers")
	}
}

// sortRow sorts a row; most have a handful of entries.
func sortRow[T Peer | markedPeer](row []T) {
	if len(row) > 16 {
		slices.Sort(row)
		return
	}
	for i := 1; i < len(row); i++ {
		x := row[i]
		j := i
		for ; j > 0 && row[j-1] > x; j-- {
			row[j] = row[j-1]
		}
		row[j] = x
	}
}
