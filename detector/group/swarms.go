package group

import (
	"slices"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/bitset"
)

// The owner of a bot may share files. The swarm then hangs on the botnet, and can grow into one group with it. Or
// the bot has too many other peers to look like a member. So each group is looked at again, with the
// links of swarms apart from the small ones.
//
// A link counts as a swarm's if both of its hosts have the habit [graph.Bulk]. That takes in the handshakes and
// failed connections of a swarm too, which are as small as a bot's messages.

// apartFromSwarms returns the parts of a group that small links hold together, and then the rest if it is a
// group too. A group without such a part stays as it is.
func (s *scanner) apartFromSwarms(group Group) []Group {
	if s.bulk == nil {
		return []Group{group}
	}
	g := &growth{scanner: s}
	defer g.forget()
	sharers := g.sharersAmong(group.Hosts)
	if len(sharers) == 0 {
		return []Group{g.withBulkHosts(group)}
	}
	var parts []Group
	rest := group.Hosts
	for _, core := range s.connected(without(group.Hosts, sharers)) {
		part := g.withSharers(core, sharers)
		if part.Gain <= 0 || s.isOfSharers(part, sharers) {
			continue
		}
		parts = append(parts, g.withBulkHosts(part))
		rest = without(rest, part.Hosts)
	}
	if parts == nil {
		return []Group{group}
	}
	swarm := s.weigh(s.network, twoCore(s.network, rest))
	if len(swarm.Hosts) >= leastHosts && swarm.Gain > 0 {
		parts = append(parts, swarm)
	}
	return parts
}

// isSwarmLink reports whether a link of a host with the habit [graph.Bulk] counts as a swarm's.
func (n *network) isSwarmLink(p graph.Peer) bool {
	return p.Layer() == graph.Open && n.bulk.Has(p.Vertex())
}

// sharersAmong returns those of some hosts, ascending, that have a swarm's link with another of them.
func (g *growth) sharersAmong(hosts []graph.Vertex) (sharers []graph.Vertex) {
	g.change(hosts)
	isInside := func(p graph.Peer) bool { return g.isSwarmLink(p) && g.ties[p.Vertex()].member }
	for _, x := range hosts {
		if g.bulk.Has(x) && slices.ContainsFunc(g.Of(x), isInside) {
			sharers = append(sharers, x)
		}
	}
	return sharers
}

// connected returns the connected components of some hosts, ascending, that are large enough for a group.
func (n network) connected(hosts []graph.Vertex) (sets [][]graph.Vertex) {
	if len(hosts) < leastHosts {
		return nil
	}
	root, size := components(n.part(hosts), make([]uint32, len(hosts)))
	setOf := map[graph.Vertex]int{} // by root, which is the first host of its component
	for place, r := range root {
		if size[r] < leastHosts {
			continue
		}
		if graph.Vertex(place) == r {
			setOf[r] = len(sets)
			sets = append(sets, nil)
		}
		sets[setOf[r]] = append(sets[setOf[r]], hosts[place])
	}
	return sets
}

// withSharers returns the group of some hosts and of the sharers that have two small links with them.
func (g *growth) withSharers(core, sharers []graph.Vertex) Group {
	g.change(core)
	g.listen()
	hosts := slices.Clone(core)
	for _, x := range sharers {
		if g.smallLinks(x).canJoin() {
			hosts = append(hosts, x)
		}
	}
	slices.Sort(hosts)
	return g.settled(Group{Hosts: hosts})
}

// isOfSharers reports whether most links of a group have a sharer at one end. Its small links are then the control
// traffic of the program that makes the transfers, such as BitTorrent's DHT, and alone would pass for a botnet.
func (n *network) isOfSharers(group Group, sharers []graph.Vertex) bool {
	others := without(group.Hosts, sharers)
	in := bitset.New[graph.Vertex](n.len())
	for _, x := range others {
		in.Add(x)
	}
	ends := int64(0)
	for _, x := range others {
		ends += peersIn(in, n.Of(x))
	}
	linksOfOthers := int(ends / 2)
	return 2*linksOfOthers <= group.Links
}

// areSwarms reports whether each of some groups is a swarm, which is so if there is none.
func (s *scanner) areSwarms(groups []Group) bool {
	if s.bulk == nil {
		return len(groups) == 0
	}
	g := &growth{scanner: s}
	defer g.forget()
	for _, group := range groups {
		if !s.isOfSharers(group, g.sharersAmong(group.Hosts)) {
			return false
		}
	}
	return true
}

// withBulkHosts returns a group with the hosts that look like members if their links of swarms do not count. They
// may be in the group of a swarm too, and chance then no longer knows them. So the gain stays as it is.
func (g *growth) withBulkHosts(group Group) Group {
	g.change(group.Hosts)
	g.listen()
	least := uint32(group.Links / len(group.Hosts)) // half of the mean member's links
	var more []graph.Vertex
	for _, x := range g.around {
		if !g.bulk.Has(x) || g.ties[x].member || g.ties[x].links < least {
			continue
		}
		l := g.smallLinks(x)
		isMostlyInside := 2*l.inside > l.all
		if l.canJoin() && l.inside >= least && isMostlyInside {
			more = append(more, x)
		}
	}
	if more == nil {
		return group
	}
	slices.Sort(more)
	g.change(slices.Sorted(slices.Values(slices.Concat(group.Hosts, more))))
	larger := Group{Hosts: g.hosts, Links: int(g.now.ends / 2), Gain: group.Gain}
	larger.Expected = group.Expected * float64(larger.Links) / float64(group.Links)
	if g.isOfSharers(larger, more) {
		return group
	}
	return larger
}

// smallLinks counts the links of a host that are not a swarm's, in the layer that has most links of a group.
type smallLinks struct {
	all, inside uint32 // to any host, and to those of the group that grows
	hasSent     bool   // on one of the latter
}

// canJoin reports whether a host has the least that every member has.
func (l smallLinks) canJoin() bool { return l.inside >= 2 && l.hasSent }

// smallLinks returns those of a host with the habit [graph.Bulk].
func (g *growth) smallLinks(x graph.Vertex) (l smallLinks) {
	layer := graph.Layer(slices.Index(g.inside[:], slices.Max(g.inside[:])))
	visited := g.mutedWebPeers(x)
	for _, p := range g.Of(x) {
		_, isVisit := slices.BinarySearch(visited, p.Vertex())
		if p.Layer() != layer || isVisit || g.isSwarmLink(p) {
			continue
		}
		l.all++
		if g.ties[p.Vertex()].member {
			l.inside++
			l.hasSent = l.hasSent || p.Has(graph.Out)
		}
	}
	return l
}

// without returns some hosts except for others, which are ascending.
func without(hosts, others []graph.Vertex) []graph.Vertex {
	return slices.DeleteFunc(slices.Clone(hosts), func(x graph.Vertex) bool {
		_, isOther := slices.BinarySearch(others, x)
		return isOther
	})
}
