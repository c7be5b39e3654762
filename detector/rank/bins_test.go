package rank

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/peer"
)

// Whatever the tiles, what comes to a host is the sum of the shares of those that link to it.
func TestBinsAddRows(t *testing.T) {
	for seed := range uint64(peer.Size(40, 6)) {
		rng := rand.New(rand.NewPCG(seed, 3))
		n := 1 + rng.IntN(2000)
		src, dst := randomLinks(rng, n, 6*n)
		v := graph.FromLinks(n, src, dst)
		l := links{Rows: v.Rows, entering: graph.In}
		receivers := n
		if seed%2 == 1 { // some hosts, in places of their own
			for _, x := range rng.Perm(n)[:rng.IntN(n)] {
				l.receivers = append(l.receivers, graph.Vertex(x))
			}
			slices.Sort(l.receivers)
			receivers = len(l.receivers)
		}
		tileBits := 1 + rng.IntN(12)
		b := l.put(receivers, tileBits, 1+rng.IntN(3))
		shares := make([]float32, n+1<<maxTileBits)
		for place := range n {
			shares[place] = float32(rng.IntN(1 << 20))
		}
		values := make([]float32, len(b.from))
		for s := range b.senders {
			scatter(b, s, shares, values)
		}
		for i := range b.tiles() {
			got := make([]int64, 1<<maxTileBits)
			gather(b, i, values, (*[1 << maxTileBits]int64)(got))
			lo, hi := b.tile(i)
			for at := lo; at < hi; at++ {
				want, y := int64(0), graph.Vertex(at)
				if l.receivers != nil {
					y = l.receivers[at]
				}
				for x := range v.In(y) {
					want += int64(shares[x])
				}
				if got[at-lo] != want {
					t.Fatalf("seed %d vertex %d of %d, tiles of 2^%d: got %v, want %v", seed, y, n, tileBits, got[at-lo], want)
				}
			}
		}
	}
}
