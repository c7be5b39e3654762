package graph

import (
	"iter"

	"github.com/flowhound/flowhound/internal/flow"
)

// finder finds the pairs of a new view's hosts in the store. Each processor has its own.
type finder struct {
	graph *Graph
	view  *View
	refs  []ref // by vertex
	batch []foundPair
}

// foundPair is a pair as one of its hosts sees it.
type foundPair struct {
	peer  Peer
	dir   int // from the host
	pairs *pairs
	local uint32

	lo, hi ref
	hash   uint32
}

func (f *foundPair) pair() *pair { return &f.pairs.entries[f.local] }

// outbound returns the pair as the link of its host, which has sent.
func (f *foundPair) outbound(oldest flow.Slice) Outbound {
	l := f.pair().outbound(f.dir, f.peer.Vertex(), oldest)
	l.Balance = f.pairs.balance(f.local, f.dir)
	return l
}

// pairsOf yields the pairs of a host with the wanted ones of its peers, each of which has a place in its row.
func (f *finder) pairsOf(x Vertex, isWanted func(place int, p Peer) bool) iter.Seq[*foundPair] {
	return func(yield func(*foundPair) bool) {
		row := f.view.Of(x)
		for next := 0; next < len(row); {
			for f.batch = f.batch[:0]; next < len(row) && len(f.batch) < group; next++ {
				if isWanted(next, row[next]) {
					f.add(x, row[next])
				}
			}
			f.find()
			for i := range f.batch {
				if !yield(&f.batch[i]) {
					return
				}
			}
		}
	}
}

func (f *finder) add(x Vertex, p Peer) {
	y, dir := p.Vertex(), forward
	if y < x {
		dir = backward
	}
	f.batch = append(f.batch, foundPair{peer: p, dir: dir, lo: f.refs[min(x, y)], hi: f.refs[max(x, y)]})
}

// find looks up the batch stage by stage: each stage asks for the memory that the next one reads.
func (f *finder) find() {
	for i := range f.batch {
		b := &f.batch[i]
		b.pairs, b.hash = &f.graph.pairs[b.lo.shard()], hashPair(b.lo, b.hi)
		b.pairs.fetch(b.hash)
	}
	for i := range f.batch {
		b := &f.batch[i]
		b.pairs.fetchEntry(b.pairs.candidate(b.hash))
	}
	for i := range f.batch {
		b := &f.batch[i]
		b.local, _ = b.pairs.find(b.hash, b.lo, b.hi)
	}
}
