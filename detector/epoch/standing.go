package epoch

import (
	"cmp"
	"math"
	"slices"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/parallel"
)

// standing counts the hosts of one node that have a rank at least as high as a given one. It compares
// ranks to four digits, so that it is small enough to send, however many hosts the node has. It has
// an entry for each step that the rank of a host falls on, ascending.
type standing []standingStep

type standingStep struct {
	Step    int32
	AtLeast uint32 // hosts on this step or a higher one
}

// standings are those of one node.
type standings struct{ Client, Server standing }

// Multiples of the average rank are told apart by their exponent, from 1/16 to 2²⁸, and by 14
// bits more.
const (
	lowest   = 1.0 / 16
	exponent = 32
	digits   = 14
)

// step returns the place of a multiple in a standing.
func step(multiple float64) int32 {
	const shift = 52 - digits
	above := int64(math.Float64bits(multiple)>>shift) - int64(math.Float64bits(lowest)>>shift)
	return int32(min(max(0, above), exponent<<digits-1))
}

// newStandings returns the standings of this node.
func (e *Epoch) newStandings() standings {
	ranks := [][]float64{e.Ranks.Client, e.Ranks.Server}
	both := make([]standing, len(ranks))
	parallel.For(len(ranks), len(ranks), func(_, i int) { both[i] = e.newStanding(ranks[i]) })
	return standings{Client: both[0], Server: both[1]}
}

func (e *Epoch) newStanding(ranks []float64) (s standing) {
	hosts := make([]uint32, exponent<<digits) // by step
	atLeast := uint32(0)
	for x := range e.View.OwnedVertices() {
		hosts[step(float64(e.Hosts)*ranks[x])]++
		atLeast++
	}
	for i, n := range hosts {
		if n > 0 {
			s = append(s, standingStep{int32(i), atLeast})
			atLeast -= n
		}
	}
	return s
}

// atLeast returns how many hosts have a rank at least as high as a multiple of the average.
func (s standing) atLeast(multiple float64) int {
	i, _ := slices.BinarySearchFunc(s, step(multiple), func(a standingStep, step int32) int { return cmp.Compare(a.Step, step) })
	if i == len(s) {
		return 0
	}
	return int(s[i].AtLeast)
}

// shares returns which parts of the hosts of some nodes have a client rank, and a server rank, at least
// as high as the given multiples of the average.
func shares(nodes []standings, clientRank, serverRank float64, hosts int) (client, server float64) {
	var clients, servers int
	for _, s := range nodes {
		clients += s.Client.atLeast(clientRank)
		servers += s.Server.atLeast(serverRank)
	}
	return float64(clients) / float64(hosts), float64(servers) / float64(hosts)
}

// Shares returns which parts of the hosts have a client rank and a server rank at
// least as high as an owned one, in (0, 1].
func (e *Epoch) Shares(x graph.Vertex) (client, server float64) {
	clientRank, serverRank := e.Multiples(x)
	return shares(e.standings, clientRank, serverRank, e.Hosts)
}
