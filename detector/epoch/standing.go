package epoch

import (
	"math"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/parallel"
)

// standing tells how many hosts of this member have a rank at least as high as another one,
// compared to four digits: a host's place among millions is known without looking at them.
type standing []uint32

// Multiples of the average rank are told apart by their exponent, from 1/16 to 2²⁸, and by 14
// bits more.
const (
	lowest   = 1.0 / 16
	exponent = 32
	digits   = 14
)

// step returns the place of a multiple in a standing.
func step(multiple float64) int {
	const shift = 52 - digits
	above := int64(math.Float64bits(multiple)>>shift) - int64(math.Float64bits(lowest)>>shift)
	return int(min(max(0, above), exponent<<digits-1))
}

// newStandings returns the standing of client ranks and that of server ranks.
func (e *Epoch) newStandings() (s [2]standing) {
	parallel.For(len(s), len(s), func(_, which int) {
		hosts, ranks := make(standing, exponent<<digits), [...][]float64{e.Ranks.Client, e.Ranks.Server}[which]
		for x := range e.View.OwnedVertices() {
			hosts[step(float64(e.Hosts)*ranks[x])]++
		}
		for i := len(hosts) - 1; i > 0; i-- {
			hosts[i-1] += hosts[i]
		}
		s[which] = hosts
	})
	return s
}

// atLeast returns how many hosts have a client rank, and a server rank, at least as high as these
// multiples of the average.
func (e *Epoch) atLeast(client, server float64) [2]int {
	return [2]int{int(e.standings[0][step(client)]), int(e.standings[1][step(server)])}
}

// Shares returns which parts of the hosts have a client rank and a server rank at
// least as high as x, in (0, 1]. In a ring they are those of this member's hosts: a
// fair sample, for chance deals hosts to members.
func (e *Epoch) Shares(x graph.Vertex) (client, server float64) {
	hosts, all := e.atLeast(e.Multiples(x)), float64(e.Owned[e.Ring.Self])
	return float64(hosts[0]) / all, float64(hosts[1]) / all
}
