package shared

import (
	"slices"

	"github.com/flowhound/flowhound/detector/bipartite"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/internal/flow"
)

// overlay is a group that package p2p found.
type overlay struct {
	*group.Group
	clients []int32 // its members that are clients, ascending
	// edge says that it is no more than customers and their outside peers, seen in part. Then its
	// signs claim too much, and this search tells better who belongs to it.
	edge     bool
	replaced bool
}

// merge returns the groups that other searches found with those of this one, so that one botnet is one
// group.
func (n *network) merge(found []group.Group) []group.Group {
	overlays, starts := n.overlays(found)
	var groups []group.Group
	candidates := n.candidates(starts)
	n.markSeeded(candidates)
	for _, c := range candidates {
		g := n.group(&c)
		isNew, replaces := n.settle(&g, &c, overlays)
		if replaces || isNew && stands(n, &c, g.Shared) {
			groups = append(groups, g)
		}
	}
	for _, o := range overlays {
		if !o.replaced {
			groups = append(groups, n.explain(&o))
		}
	}
	return groups
}

// explain returns an overlay as it is, or as a group of this search if it is a P2P program or moves data.
// No candidate stands for a few customers, nor for the players of a game, whose links are all bulk.
func (n *network) explain(o *overlay) group.Group {
	if !o.edge {
		return *o.Group
	}
	c := candidate{Set: union(bipartite.Set{}, o.clients), Cohesion: bipartite.Cohesion{Shared: float64(o.Links), Expected: o.Expected, Gain: o.Gain}}
	g := n.group(&c)
	if !movesData(g.Shared) && !isP2P(g.Shared) || covered(&g, o.Group) < leastCovered {
		return *o.Group
	}
	return g
}

// stands reports whether a group is worth a case of its own.
func stands(n *network, c *candidate, s *group.Shared) bool {
	switch {
	case !isP2P(s):
		return false
	case s.Seeds > 0:
		return true
	case s.OnePort:
		return !movesData(s)
	}
	return c.layer == open && s.Customers >= leastAlone && n.areUnseen(c.Members)
}

// overlays returns the groups of other searches, and the clients of those that have some.
func (n *network) overlays(found []group.Group) (overlays []overlay, starts [][]int32) {
	for i := range found {
		o, isClient := overlay{Group: &found[i]}, make([]bool, len(found[i].Members))
		for place, m := range o.Members {
			c, ok := slices.BinarySearchFunc(n.clients, m.Host, func(k client, h flow.Host) int { return k.Compare(h) })
			if isClient[place] = ok; ok {
				o.clients = append(o.clients, int32(c))
			}
		}
		across := 0
		for _, p := range o.Pairs {
			if isClient[p.Members[0]] != isClient[p.Members[1]] {
				across++
			}
		}
		o.edge = 10*across >= 9*len(o.Pairs) && n.arePartial(o.clients)
		overlays, starts = append(overlays, o), append(starts, o.clients)
	}
	return overlays, starts
}

// settle compares a group with the overlays. It replaces those at the edge that it covers. Any other
// one that covers it stays, and takes its ranks.
func (n *network) settle(g *group.Group, c *candidate, overlays []overlay) (isNew, replaces bool) {
	for i := range overlays {
		if o := &overlays[i]; !o.edge && covered(o.Group, g) > 0.5 {
			if g.Ranks != nil && !movesData(g.Shared) {
				n.setRanks(o.Group, c)
			}
			return false, false
		}
	}
	for i := range overlays {
		o := &overlays[i]
		inside := func(m int32) bool { return has(c.Members, m) }
		if o.edge && most(o.clients, inside) && covered(g, o.Group) >= leastCovered {
			o.replaced, replaces = true, true
		}
	}
	return true, replaces
}

// leastCovered is the share of an overlay's pairs that a group of its customers must have to stand for it.
// The overlay also has the links on which only the peer's packets were sampled.
const leastCovered = 0.1

// covered returns the share of another group's pairs of which a group has both hosts.
func covered(g, other *group.Group) float64 {
	in := func(place uint32) bool { _, ok := placeOf(g.Members, other.Members[place].Host); return ok }
	n := 0
	for _, p := range other.Pairs {
		if in(p.Members[0]) && in(p.Members[1]) {
			n++
		}
	}
	return float64(n) / float64(max(1, len(other.Pairs)))
}
