package group

import (
	"slices"

	"github.com/flowhound/flowhound/detector/graph"
)

// island is a connected component of the layer Open.
type island struct {
	sums // without the links in other layers
	// outside describes the hosts without web traffic: at an edge, the outside peers or servers.
	outside struct{ hosts, ends, squares float64 }
}

// addHost adds a host of a network, which has so many links in the island.
func (i *island) addHost(n *network, x graph.Vertex, links uint32) {
	i.add(n, x)
	i.ends += uint64(links)
	i.open = i.ends
	if n.layers.peers(x).all[graph.Web] == 0 {
		i.outside.hosts++
		i.outside.ends += float64(links)
		i.outside.squares += float64(links) * float64(links)
	}
}

// isMesh reports whether most links join two subscribers. A link to a server has one end outside.
func (i *island) isMesh() bool { return 4*i.outside.ends < float64(i.ends) }

// hasPopularServers reports whether the degrees of the outside hosts vary much: their variance is more
// than half of their squared mean. Bots choose their peers more evenly than people choose servers.
func (i *island) hasPopularServers() bool {
	return 2*i.outside.squares*i.outside.hosts > 3*i.outside.ends*i.outside.ends
}

// isCandidate reports whether the island may be a botnet that the cores of the layer Open miss. The layer
// has so many ends of links.
func (i *island) isCandidate(layerEnds uint64) bool {
	// A few clients of one pool of servers are many hosts, but no group.
	subscribers := i.size() - int(i.outside.hosts)
	isAllOutside := subscribers == 0 // bots that do nothing else
	hasFewSubscribers := !isAllOutside && subscribers < leastHosts
	if hasFewSubscribers || !i.isSelfContained() {
		return false
	}
	// Subscribers and outside hosts with most links of the layer are just the network's use of high ports.
	isWholeLayer := 3*i.ends >= 2*layerEnds
	return i.isMesh() || !isWholeLayer && !i.hasPopularServers()
}

// islands returns the connected components of the layer Open that are candidates, best first. Among the
// links of that layer alone, a core explains itself if its botnets together have most of them. The
// arguments are the results of [scanner.open].
func (s *scanner) islands(open *scanner, hosts []graph.Vertex) (found []candidate) {
	root, size := components(open.network, make([]uint32, open.len()))
	next := make([]graph.Vertex, open.len())
	head := make([]graph.Vertex, open.len()) // by root, the first host of the island's chain
	byRoot := map[graph.Vertex]*island{}
	for x := range graph.Vertex(open.len()) {
		r := root[x]
		if size[r] < leastHosts {
			continue
		}
		if byRoot[r] == nil {
			byRoot[r] = new(island)
		}
		byRoot[r].addHost(&s.network, hosts[x], open.Degree(x))
		next[x] = head[r]
		head[r] = x
	}
	for r, i := range byRoot {
		if gain := s.gain(&i.sums); gain > 0 && i.isCandidate(uint64(len(open.Peers))) {
			n := int(size[r])
			found = append(found, candidate{gain: gain, size: n, left: n, first: head[r], lowest: r, next: next})
		}
	}
	slices.SortFunc(found, candidate.compare)
	return found
}
