package accuracy

import (
	"cmp"
	"context"
	"math/bits"
	"slices"
	"sync"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/testbench/edge"
)

// Bounds of the subscribers of a played day. A network with more gets none of it: those who did
// would be a group.
const (
	leastPlayed = 256
	mostPlayed  = 16_384
)

// residues are the days that were played, by their subscribers. A day takes minutes, and does not
// depend on what else the subscribers do.
var residues struct {
	sync.Mutex
	of map[int]*edge.Residue
}

// residueFor returns the residue of a day with enough subscribers.
func residueFor(subscribers int) (r *edge.Residue, err error) {
	played := max(1<<bits.Len(uint(subscribers-1)), leastPlayed)
	residues.Lock()
	defer residues.Unlock()
	if r = residues.of[played]; r != nil {
		return r, nil
	}
	if r, err = edge.PlayResidue(context.Background(), played); err != nil {
		return nil, err
	}
	if residues.of == nil {
		residues.of = map[int]*edge.Residue{}
	}
	residues.of[played] = r
	return r, nil
}

// withResidue returns a view with the web traffic and the background scanning of its subscribers.
// The outside hosts of these come after the view's own.
func (n *network) withResidue(v *graph.View) (*graph.View, error) {
	if len(n.subscribers) > mostPlayed {
		return v, nil
	}
	r, err := residueFor(len(n.subscribers))
	if err != nil {
		return nil, err
	}
	var src, dst []uint32
	for x := range graph.Vertex(v.Len()) {
		for y := range v.Out(x) {
			src, dst = append(src, uint32(x)), append(dst, uint32(y))
		}
	}
	first := graph.Vertex(v.Len())
	for i, x := range n.subscribers {
		for _, p := range r.Of[i] {
			y := uint32(first + p.Vertex())
			if p.Has(graph.Out) && n.sees(graph.Vertex(x)) {
				src, dst = append(src, x), append(dst, y)
			}
			if p.Has(graph.In) && n.sees(graph.Vertex(x)) {
				src, dst = append(src, y), append(dst, x)
			}
		}
	}
	all := graph.FromLinks(v.Len()+r.Outside, src, dst)
	for i, x := range n.subscribers {
		for _, p := range r.Of[i] {
			setLayer(all, graph.Vertex(x), first+p.Vertex(), p.Layer())
			setLayer(all, first+p.Vertex(), graph.Vertex(x), p.Layer())
		}
	}
	return all, nil
}

// sees draws whether one more link of a subscriber is seen.
func (n *network) sees(x graph.Vertex) bool { return n.local(x) && n.rng.IntN(n.Sampling) == 0 }

// setLayer puts y into a layer in the row of x, if it is there.
func setLayer(v *graph.View, x, y graph.Vertex, l graph.Layer) {
	row := v.Of(x)
	if i, ok := slices.BinarySearchFunc(row, y, func(p graph.Peer, y graph.Vertex) int { return cmp.Compare(p.Vertex(), y) }); ok {
		row[i] = row[i].InLayer(l)
	}
}
