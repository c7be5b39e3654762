package shared

import (
	"cmp"
	"maps"
	"math"
	"slices"

	"github.com/flowhound/flowhound/detector/bipartite"
	"github.com/flowhound/flowhound/detector/finding"
)

// The least sizes of a group, in customers.
const (
	leastAlone  = 10 // by shared peers alone
	leastOnPort = 5
	leastSeeded = 3
)

// candidate is a set of clients that may become a group.
type candidate struct {
	bipartite.Set // a member has no rank if only its port or one peer brought it
	bipartite.Cohesion
	layer int
	port  finding.Service // of a group by port, else zero
}

// uses reports whether the candidate is a group by this port.
func (c *candidate) uses(port finding.Service) bool {
	return port == c.port && port != finding.Service{}
}

// candidates returns the sets of both layers. more are further sets to start from in the layer open.
func (n *network) candidates(more [][]int32) (all []candidate) {
	for layer, g := range n.graphs {
		s := search{network: n, Walker: g.NewWalker(), layer: layer, taken: make([]bool, len(n.clients))}
		s.touchesSeed = n.touchingSeeds(layer)
		if layer == open {
			s.addPorts()
		}
		if s.mayFindWorthy() {
			// Rare peers show small groups, and popular ones dense groups.
			starts := slices.Concat(g.Communities(8), g.Communities(256))
			if layer == open {
				starts = append(starts, more...)
			}
			s.addGrown(starts)
		}
		all = append(all, s.found...)
	}
	return all
}

// search is the search in one layer.
type search struct {
	*network
	*bipartite.Walker
	layer int
	taken []bool // by client: it is in a candidate
	found []candidate

	touchesSeed []bool // see [network.touchingSeeds]
}

// addPorts adds the customers of each unusual port, with those that share their peers.
func (s *search) addPorts() {
	on, all := map[finding.Service][]int32{}, 0
	for c, k := range s.clients {
		if k.Port != (finding.Service{}) {
			on[k.Port], all = append(on[k.Port], int32(c)), all+1
		}
	}
	const unusualPorts = 1<<16 - 1<<10
	for _, port := range slices.SortedFunc(maps.Keys(on), finding.Service.Compare) {
		members := on[port]
		gain := float64(len(members)-1)*math.Log(unusualPorts) - bipartite.LogChoose(all, len(members))
		if len(members) < leastOnPort || gain <= 0 {
			continue
		}
		grown := s.grow(members)
		if len(grown.Members) > 2*len(members) { // the port is not what holds these together
			continue
		}
		c := candidate{Set: union(grown, members), port: port}
		c.Cohesion = s.Weigh(c.Members)
		c.Gain = max(c.Gain, gain)
		s.take(c)
	}
}

// union returns a set with more members, which have no rank.
func union(s bipartite.Set, more []int32) (u bipartite.Set) {
	u.Members = slices.Compact(slices.Sorted(slices.Values(slices.Concat(s.Members, more))))
	u.Ranks = make([]bipartite.Rank, len(u.Members))
	for i, c := range s.Members {
		at, _ := slices.BinarySearch(u.Members, c)
		u.Ranks[at] = s.Ranks[i]
	}
	return u
}

// addGrown adds what some sets grow into, those with the highest gain first.
func (s *search) addGrown(starts [][]int32) {
	var queue []candidate
	for _, members := range starts {
		if !s.worthy(members) {
			continue
		}
		if c := s.Weigh(members); c.Gain > 0 || s.isSeeded(members) { // growing costs more, and most are no group
			queue = append(queue, candidate{Set: bipartite.Set{Members: members}, Cohesion: c})
		}
	}
	slices.SortStableFunc(queue, func(a, b candidate) int { return cmp.Compare(b.Gain, a.Gain) })
	for _, start := range queue {
		if s.mostlyTaken(start.Members) {
			continue
		}
		c := candidate{Set: s.grow(start.Members), layer: s.layer}
		if !s.worthy(c.Members) || s.mostlyTaken(c.Members) {
			continue
		}
		if c.Cohesion = s.Weigh(c.Members); c.Gain >= bipartite.Bar {
			c.Set = s.withFringe(c.Set)
			s.take(c)
		}
	}
}

// grow returns the set that some clients grow into, without the users of other programs that single
// members bring in. Its known bots say which part is the botnet, else a sample of its members does.
func (s *search) grow(start []int32) bipartite.Set {
	const sample = 5 // pseudonyms are random, so the first ones are a fair sample
	set := s.Grow(start)
	seeded := s.isSeeded(set.Members)
	from := only(set, func(c int32) bool { return seeded && s.clients[c].Sources != 0 || !seeded && !s.clients[c].Mover }).Members
	if !seeded {
		from = from[:min(sample, len(from))]
	}
	core := s.Core(set.Members, from, func(c int32) int { return s.clients[c].vouchers(len(from)) })
	switch {
	case 2*len(core) > len(set.Members):
		return only(set, func(c int32) bool { return has(core, c) })
	case seeded: // the known bots say nothing of the larger part
		return only(set, func(c int32) bool { return !has(core, c) })
	}
	return set
}

// vouchers returns with how many members of a core a client must share peers, if so many begin it. The
// more peers it has, the more it meets by chance, and a file sharer meets some in its swarms.
func (k *client) vouchers(first int) int {
	if k.Mover {
		return bipartite.MostVouchers
	}
	return max(2, min(k.Small/8, first, bipartite.MostVouchers))
}

func has(members []int32, c int32) bool {
	_, ok := slices.BinarySearch(members, c)
	return ok
}

// only returns a set with the members that keep accepts.
func only(s bipartite.Set, keep func(int32) bool) (kept bipartite.Set) {
	for i, c := range s.Members {
		if keep(c) {
			kept.Members, kept.Ranks = append(kept.Members, c), append(kept.Ranks, s.Ranks[i])
		}
	}
	return kept
}

// withFringe returns a set with the customers that run a P2P program, and share its peers with nobody but
// members. Of a slow bot few packets are sampled, and one peer may be all that it shares.
func (s *search) withFringe(set bipartite.Set) bipartite.Set {
	if s.layer != open {
		return set
	}
	fringe := slices.DeleteFunc(s.Fringe(set.Members), func(c int32) bool { return s.clients[c].Small < leastPartners || s.clients[c].Mover })
	if len(fringe) == 0 {
		return set
	}
	all := union(set, fringe).Members
	named := only(s.Name(all), func(c int32) bool { return has(all, c) }) // two of the fringe may name each other
	return union(named, all)
}

// worthy reports whether some clients can be a group: with known bots, or where package p2p is blind.
func (s *search) worthy(members []int32) bool {
	if len(members) < leastSeeded {
		return false
	}
	return s.layer == open && len(members) >= leastAlone && s.areUnseen(members) || s.hasSeeds(members)
}

// mayFindWorthy reports whether any set of clients can be [search.worthy].
func (s *search) mayFindWorthy() bool {
	seeds := 0
	anyPartial := false
	for c := range s.clients {
		if s.touchesSeed[c] {
			seeds++
		}
		anyPartial = anyPartial || s.clients[c].Partial
	}
	anyUnseen := s.lacksReturnPaths || anyPartial
	return s.layer == open && anyUnseen || seeds >= leastSeeds
}

// areUnseen reports whether package p2p may miss a group of some clients. It needs the replies on most links.
func (n *network) areUnseen(members []int32) bool { return n.lacksReturnPaths || n.arePartial(members) }

func (n *network) arePartial(members []int32) bool {
	return most(members, func(c int32) bool { return n.clients[c].Partial })
}

// hasSeeds reports whether some clients, or their peers in the layer, include known bots.
func (s *search) hasSeeds(members []int32) bool {
	seeds := 0
	for _, c := range members {
		if s.touchesSeed[c] {
			seeds++
		}
	}
	return seeds >= leastSeeds
}

// touchingSeeds returns, by client, whether it is a known bot or has one as a peer in a layer.
func (n *network) touchingSeeds(layer int) []bool {
	leadsToSeed := func(l link) bool { return l.layer() == layer && n.peers[l.Peer].Seed }
	touches := make([]bool, len(n.clients))
	for c := range n.clients {
		k := &n.clients[c]
		isSeed := k.Sources != 0
		touches[c] = isSeed || slices.ContainsFunc(k.Links, leadsToSeed)
	}
	return touches
}

// isSeeded reports whether more of some clients are known bots than chance explains.
func (n *network) isSeeded(members []int32) bool {
	seeds, _ := n.seedsAmong(members, nil)
	return seeds > 0
}

func (s *search) mostlyTaken(members []int32) bool {
	return most(members, func(c int32) bool { return s.taken[c] })
}

func (s *search) take(c candidate) {
	s.found = append(s.found, c)
	for _, m := range c.Members {
		s.taken[m] = true
	}
}

// most reports whether something holds for more than half of a list.
func most[T any](list []T, holds func(T) bool) bool {
	n := 0
	for _, x := range list {
		if holds(x) {
			n++
		}
	}
	return 2*n > len(list)
}
