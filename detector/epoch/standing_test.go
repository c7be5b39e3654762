package epoch

import (
	"math/rand/v2"
	"testing"

	"github.com/flowhound/flowhound/detector/graph"
)

// Shares counts the hosts with at least as high a rank.
func TestShares(t *testing.T) {
	const hosts = 500
	rng := rand.New(rand.NewPCG(1, 1))
	ranks := make([]float64, hosts)
	for i := range ranks {
		ranks[i] = float64(rng.IntN(60))
	}
	e := &Epoch{Window: Window{View: graph.FromLinks(hosts, nil, nil)}, Hosts: hosts, Owned: []int{hosts}}
	e.Ranks.Client, e.Ranks.Server = ranks, ranks
	e.standings = []standings{e.newStandings()}
	for range 50 {
		x, n := rng.IntN(hosts), 0
		for _, r := range ranks {
			if r >= ranks[x] {
				n++
			}
		}
		want := float64(n) / hosts
		if client, server := e.Shares(graph.Vertex(x)); client != want || server != want {
			t.Errorf("vertex %d rank %v: got %v and %v, want %v", x, ranks[x], client, server, want)
		}
	}
}
