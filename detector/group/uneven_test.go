package group

import (
	"cmp"
	"math"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/flowhound/flowhound/internal/peer"
)

// choosy draws Kademlia's tables of a botnet in which some bots are more popular than others: in
// each bucket a bot knows 8, and the more popular ones more likely.
func choosy(bots int, skew float64, rng *rand.Rand) (links [][2]int) {
	ids, popular := make([]uint64, bots), make([]float64, bots)
	for i := range ids {
		ids[i], popular[i] = rng.Uint64(), math.Exp(skew*rng.NormFloat64())
	}
	type entry struct {
		rank float64 // exponential with a rate of the popularity: the least k are a weighted draw
		bot  int
	}
	for i := range ids {
		var buckets [65][]entry
		for j := range ids {
			if distance := ids[i] ^ ids[j]; distance > 0 {
				b := 64 - int(math.Log2(float64(distance)))
				buckets[b] = append(buckets[b], entry{rng.ExpFloat64() / popular[j], j})
			}
		}
		for _, b := range buckets {
			slices.SortFunc(b, func(a, b entry) int { return cmp.Compare(a.rank, b.rank) })
			for _, e := range b[:min(8, len(b))] {
				links = append(links, [2]int{i, e.bot})
			}
		}
	}
	return links
}

// A botnet whose members prefer some peers is one group, and not one for those who prefer the
// same.
func TestUnevenBotnetIsOneGroup(t *testing.T) {
	for seed := range uint64(peer.Size(3, 1)) {
		for _, skew := range []float64{1, 2, 3} {
			n := newTown(t, 10_000, 600, seed)
			const first, bots = 2000, 600
			for _, l := range choosy(bots, skew, n.rng) {
				n.talk(first+l[0], first+l[1])
			}
			groups := n.groups()
			if len(groups) != 1 || within(groups[0], first, bots) < bots*97/100 || len(groups[0].Hosts) > bots*103/100 {
				t.Errorf("seed %d, skew %v: got %d groups, the first of %d hosts; want one of %d bots", seed, skew, len(groups), len(groups[0].Hosts), bots)
			}
		}
	}
}
