package group

import "github.com/flowhound/flowhound/detector/graph"

// Joint is a graph of which only a part was told.
type Joint struct {
	Links   graph.Rows // the hosts that were told, with their links among each other
	Degrees []uint32   // by host, how many peers it has, those that were not told included
	Rest    []Hosts    // the other hosts, for what chance gives
	Workers int        // goroutines, at least 1
}

// Hosts are hosts with the same number of peers.
type Hosts struct{ Degree, Number uint32 }

// Find returns the groups of a joint graph, with their Hosts and numbers, in an order that follows
// from the input alone.
func (j Joint) Find() []Group {
	s := j.scanner()
	return append(s.scan(dense(s.network, &s.chance, s.workers, nil)), s.scanOpen()...)
}

// Weigh returns some sets of hosts, ascending, as groups, and the groups inside them if these say
// more. Sets without a gain are left out.
func (j Joint) Weigh(sets [][]graph.Vertex) (groups []Group) {
	s := j.scanner()
	for _, hosts := range sets {
		if len(hosts) < leastHosts {
			continue
		}
		if g := s.weigh(s.network, hosts); g.Gain > 0 {
			groups = append(groups, g)
			if parts := s.split(g); len(parts) > 1 {
				groups = append(groups, parts...)
			}
		}
	}
	return groups
}

// scanner returns a scanner of all hosts. What was told is the dense part of one network, so that
// its components are no worlds of their own.
func (j Joint) scanner() *scanner {
	n, c := openNetwork(j.Links, j.Degrees), new(chance)
	for x := range j.Degrees {
		p := n.layers.peers(graph.Vertex(x))
		c.include(&p, new(layered))
	}
	for _, r := range j.Rest {
		c.hosts[classOf(r.Degree)] += r.Number
		c.volume[graph.Open] += uint64(r.Degree) * uint64(r.Number)
	}
	c.within = c.volume
	return newScanner(n, c, j.Workers, levels)
}
