package rank

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/flowhound/flowhound/detector/graph"
)

// Whatever the tiles, what comes to a host is the sum of the shares of those that link to it
// and have a place.
func TestBinsAddRows(t *testing.T) {
	for seed := range uint64(40) {
		rng := rand.New(rand.NewPCG(seed, 3))
		n := 1 + rng.IntN(2000)
		src, dst := randomLinks(rng, n, 6*n)
		v := graph.FromLinks(n, src, dst)
		l := links{Rows: v.Rows, entering: graph.In, senders: n}
		receivers := n
		if seed%2 == 1 { // some hosts, some of which send, from places of their own
			l.place = make([]uint32, n)
			l.senders = n + rng.IntN(n)
			for x, place := range rng.Perm(l.senders)[:n] {
				if l.place[x] = uint32(place); rng.IntN(3) == 0 {
					l.place[x] = none
				}
			}
			for _, x := range rng.Perm(n)[:rng.IntN(n)] {
				l.receivers = append(l.receivers, graph.Vertex(x))
			}
			slices.Sort(l.receivers)
			receivers = len(l.receivers)
		}
		tileBits := 1 + rng.IntN(12)
		b := l.put(receivers, tileBits, 1+rng.IntN(3))
		shares := make([]float32, l.senders+1<<maxTileBits)
		for place := range l.senders {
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
					if l.place == nil {
						want += int64(shares[x])
					} else if l.place[x] != none {
						want += int64(shares[l.place[x]])
					}
				}
				if got[at-lo] != want {
					t.Fatalf("seed %d vertex %d of %d, tiles of 2^%d: got %v, want %v", seed, y, n, tileBits, got[at-lo], want)
				}
			}
		}
	}
}
