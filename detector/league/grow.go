package league

import (
	"math"
	"slices"

	"github.com/flowhound/flowhound/detector/graph"
)

// growth lets groups grow in a part of the joint graph. Nearly all of its links lead from a
// customer to an outside host, and a customer has many more of them: so each of the two sides is
// judged by its own members.
type growth struct {
	*part
	sides  [2]side // outside hosts, customers
	links  []uint32
	volume float64 // peers of all hosts, told or not
}

// side are all hosts of one kind.
type side struct {
	lo, hi graph.Vertex
	ends   float64 // of their links with the other side
}

func newGrowth(p *part) *growth {
	g := &growth{part: p, links: make([]uint32, len(p.hosts))}
	g.sides = [2]side{{hi: p.outside}, {lo: p.outside, hi: graph.Vertex(len(p.hosts))}}
	for i := range g.sides {
		for x := g.sides[i].lo; x < g.sides[i].hi; x++ {
			g.sides[i].ends += float64(len(g.across(x)))
		}
	}
	for _, peers := range p.Degrees {
		g.volume += float64(peers)
	}
	for _, r := range p.Rest {
		g.volume += float64(r.Degree) * float64(r.Number)
	}
	return g
}

// across returns the peers of a host that are on the other side. Each row has the outside hosts
// first.
func (g *growth) across(x graph.Vertex) []graph.Peer {
	row := g.Links.Of(x)
	inner, _ := slices.BinarySearchFunc(row, g.outside, func(p graph.Peer, x graph.Vertex) int { return int(p.Vertex()) - int(x) })
	if x < g.outside {
		return row[inner:]
	}
	return row[:inner]
}

// growRounds bounds the rounds of growing; most groups are whole after four.
const growRounds = 12

// grow returns the hosts, ascending, that belong to the group that some hosts are in: customers by
// their outside hosts, then these by their customers, until nothing changes.
func (g *growth) grow(hosts []graph.Vertex) []graph.Vertex {
	begin, _ := slices.BinarySearch(hosts, g.outside)
	outside, customers := hosts[:begin], hosts[begin:]
	for range growRounds {
		nextCustomers := g.belonging(&g.sides[1], customers, outside)
		nextOutside := g.belonging(&g.sides[0], outside, nextCustomers)
		if slices.Equal(nextCustomers, customers) && slices.Equal(nextOutside, outside) {
			break
		}
		customers, outside = nextCustomers, nextOutside
	}
	return slices.Concat(outside, g.withoutHubs(customers, outside))
}

// withoutHubs returns the customers that have more links with the outside hosts than chance gives to
// a host with so many peers. Growing sees told links only, but the gain counts all peers: one file
// sharer with 20,000 of them would cost a whole botnet its gain.
func (g *growth) withoutHubs(customers, outside []graph.Vertex) (kept []graph.Vertex) {
	share := 0. // of the ends of all links
	for _, y := range outside {
		g.links[y] = 1
		share += float64(g.Degrees[y]) / g.volume
	}
	for _, x := range customers {
		inside := uint32(0)
		for _, p := range g.across(x) {
			inside += g.links[p.Vertex()]
		}
		if float64(inside) > share*float64(g.Degrees[x]) {
			kept = append(kept, x)
		}
	}
	for _, y := range outside {
		g.links[y] = 0
	}
	return kept
}

// mostStrangers bounds the share of their links that strangers are taken to have with a group. Where
// a botnet is most of what a small league tells, the hosts around a part of it are bots too, and
// against them nobody would belong. On a real campus 1/4 to 1/10 find the same.
const mostStrangers = 1. / 8

// belonging returns the hosts of one side, ascending, that are linked with members of the other
// side as the present members are, and not as strangers are. It takes the likelihood of both
// against the choice among all hosts of the side.
func (g *growth) belonging(s *side, members, others []graph.Vertex) (next []graph.Vertex) {
	var around []graph.Vertex
	reached := 0.
	for _, y := range others {
		for _, p := range g.across(y) {
			if g.links[p.Vertex()]++; g.links[p.Vertex()] == 1 {
				around = append(around, p.Vertex())
			}
			reached++
		}
	}
	inside, ends := 0., 0.
	for _, x := range members {
		inside += float64(g.links[x])
		ends += float64(len(g.across(x)))
	}
	// The share of their links that others have here. Perhaps there are no others: hosts that were not
	// told have few here, too.
	strangers := min((reached-inside+1)/(s.ends-ends+100), mostStrangers)
	more := (inside - ends*strangers) / float64(len(members)+1)
	choice := math.Log(float64(s.hi-s.lo) / float64(len(members)+1))
	for _, x := range around {
		links := float64(g.links[x])
		g.links[x] = 0
		if more > 0 && links >= 2 && links*math.Log1p(more/(float64(len(g.across(x)))*strangers))-more > choice {
			next = append(next, x)
		}
	}
	slices.Sort(next)
	return next
}

const (
	leastHosts = 8 // of a group
	mostParts  = 8 // of a group that are looked for
)

// inside returns the things that a group consists of, if it is not one. It looks for them around
// single customers.
func (g *growth) inside(hosts []graph.Vertex) (parts [][]graph.Vertex) {
	begin, _ := slices.BinarySearch(hosts, g.outside)
	customers := slices.Clone(hosts[begin:])
	for range mostParts {
		if len(customers) == 0 {
			break
		}
		first := slices.MaxFunc(customers, func(x, y graph.Vertex) int { return len(g.across(x)) - len(g.across(y)) })
		var around []graph.Vertex
		for _, p := range g.across(first) {
			around = append(around, p.Vertex())
		}
		part := g.grow(append(around, first))
		if g.apart(part, hosts) {
			parts = append(parts, part)
		}
		customers = slices.DeleteFunc(customers, func(x graph.Vertex) bool {
			_, in := slices.BinarySearch(part, x)
			return in || x == first
		})
	}
	return parts
}

// apart reports whether a part of a group is a thing of its own: whether it has less than a tenth
// of the links with the rest that it would have if it were mixed with it. In generated networks
// parts of one botnet have a seventh or more, and a botnet and a swarm that share hosts a twelfth or
// less.
func (g *growth) apart(part, whole []graph.Vertex) bool {
	common := 0
	for _, x := range part {
		if _, in := slices.BinarySearch(whole, x); in {
			common++
		}
	}
	return 4*common > 3*len(part) && len(part)+leastHosts <= len(whole) && g.ties(part, whole) < .1
}

// ties returns how many links a part of a group has with the rest, as a share of those that it would
// have if it were mixed with it. Links among customers do not count.
func (g *growth) ties(part, whole []graph.Vertex) float64 {
	const inRest, inPart = 1, 2
	for _, x := range whole {
		g.links[x] = inRest
	}
	for _, x := range part {
		g.links[x] = inPart
	}
	var links [3][3]float64 // by where the customer is, and the outside host
	for _, x := range whole {
		if x >= g.outside {
			for _, p := range g.across(x) {
				links[g.links[x]][g.links[p.Vertex()]]++
			}
		}
	}
	for _, x := range whole {
		g.links[x] = 0
	}
	for _, x := range part {
		g.links[x] = 0
	}
	a, b, c, d := links[inPart][inPart], links[inPart][inRest], links[inRest][inPart], links[inRest][inRest]
	mixed := ((a+b)*(b+d) + (c+d)*(a+c)) / (a + b + c + d)
	return (b + c) / mixed
}
