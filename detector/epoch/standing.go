package epoch

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"github.com/flowhound/flowhound/detector/graph"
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
	clients, servers := map[int32]uint32{}, map[int32]uint32{}
	for x := range e.View.OwnedVertices() {
		client, server := e.Multiples(x)
		clients[step(client)]++
		servers[step(server)]++
	}
	return standings{Client: newStanding(clients), Server: newStanding(servers)}
}

// newStanding returns the standing with so many hosts on each step.
func newStanding(hosts map[int32]uint32) (s standing) {
	atLeast := uint32(0)
	for _, step := range slices.Backward(slices.Sorted(maps.Keys(hosts))) {
		atLeast += hosts[step]
		s = append(s, standingStep{step, atLeast})
	}
	slices.Reverse(s)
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
// as high as the given multiples of the average. A host that is newer than the standings counts itself.
func shares(nodes []standings, clientRank, serverRank float64) (client, server float64) {
	var clients, servers, hosts int
	for _, s := range nodes {
		clients += s.Client.atLeast(clientRank)
		servers += s.Server.atLeast(serverRank)
		hosts += s.Client.atLeast(0)
	}
	all := float64(max(1, hosts))
	return float64(max(1, clients)) / all, float64(max(1, servers)) / all
}

// Shares returns which parts of the hosts have a client rank and a server rank at
// least as high as an owned one, in (0, 1].
func (e *Epoch) Shares(x graph.Vertex) (client, server float64) {
	clientRank, serverRank := e.Multiples(x)
	return shares(e.standings, clientRank, serverRank)
}
