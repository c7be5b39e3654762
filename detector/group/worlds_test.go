package group

import (
	"testing"

	"github.com/flowhound/flowhound/detector/graph"
)

// A network's chance is the same whether or not there is another one beside it, also where links
// of peers alone are looked at.
func TestWorldsApart(t *testing.T) {
	const hosts = leastWorld + 1 // each is linked with the next four, and with one that knows nobody else
	f := func(networks uint32) (chances []sums) {
		var src, dst []uint32
		for x := range networks * hosts {
			for next := range uint32(4) {
				src, dst = append(src, x), append(dst, x/hosts*hosts+(x%hosts+next+1)%hosts)
			}
			src, dst = append(src, x), append(dst, networks*hosts+x)
		}
		v := graph.FromLinks(int(2*networks*hosts), src, dst)
		for _, w := range reduce(&everything{visitsOf: new(graph.View).Visits, Rows: v.Rows, peerIn: make([]uint8, v.Len())}, 1).worlds() {
			open, _ := newScanner(w.network, w.chance, 1, 1).open()
			chances = append(chances, sums{volume: open.volume})
		}
		return chances
	}
	alone, both := f(1), f(2)
	if len(alone) != 1 || len(both) != 2 || both[0] != alone[0] || both[1] != alone[0] {
		t.Errorf("got chances %v of two networks, want %v of each", both, alone)
	}
}
