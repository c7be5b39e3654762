package cases

import (
	"slices"

	"github.com/flowhound/flowhound/internal/flow"
)

// A group with a key continues the case of that key, whichever hosts it has: 3,000 scanners of one
// service are one case, also when none of them scanned yesterday. Such cases never split or merge.

// identity is what a case with a key continues by. The centre is a part of it, and so follows a
// rotation of the pseudonyms.
type identity struct {
	kind, key string
	centre    flow.Pseudonym
}

func (g *Group) identity() identity { return identity{g.Kind, g.Key, g.Centre} }

// byKey sets the places of the cases that groups with a key continue.
func (c *Cases) byKey(groups []Group, of []int) {
	known := map[identity]int{}
	for i := range slices.Backward(c.Known) { // if a late rename gave two one identity, the older one goes on
		if x := &c.Known[i]; x.Key != "" {
			known[x.identity()] = i
		}
	}
	for i := range groups {
		if place, ok := known[groups[i].identity()]; ok {
			of[i] = place
		}
	}
}

// numberOfKey is [Cases.NumberOf] for a group with a key.
func (c *Cases) numberOfKey(g *Group) uint32 {
	id := identity{g.Kind, g.Key, c.names.host(flow.Host{Pseudonym: g.Centre}).Pseudonym}
	for i := range c.Known {
		if x := &c.Known[i]; x.identity() == id && x.Seen == c.At {
			return x.Number
		}
	}
	return 0
}

// joinKeys returns the groups with one for each identity. For a day after a rotation a centre has
// two names, and a group under each.
func (ns names) joinKeys(groups []Group) (joined []Group) {
	places := map[identity]int{}
	for _, g := range groups {
		if g.Key == "" {
			joined = append(joined, g)
			continue
		}
		g = ns.rename(g)
		if place, ok := places[g.identity()]; ok {
			joined[place] = joined[place].join(&g)
		} else {
			places[g.identity()], joined = len(joined), append(joined, g)
		}
	}
	return joined
}

// join is union for two groups with one key.
func (g Group) join(other *Group) Group {
	g = g.union(other)
	g.Links = g.Hosts - 1 // each with the centre
	return g
}

// union returns a group with the hosts and pairs of another one, too.
func (g Group) union(other *Group) Group {
	first := uint32(len(g.Members))
	g.Members, g.Pairs = slices.Concat(g.Members, other.Members), slices.Clip(g.Pairs)
	for _, p := range other.Pairs {
		g.Pairs = append(g.Pairs, [2]uint32{first + p[0], first + p[1]})
	}
	g.Hosts += other.Hosts
	g.JoinedAddresses = slices.Concat(g.JoinedAddresses, other.JoinedAddresses)
	if g.isCampaign() && other.isCampaign() {
		g.Campaign = withServers(g.Campaign, slices.Concat(g.Campaign.Servers, other.Campaign.Servers))
	}
	if g.Customers != nil && other.Customers != nil {
		g.SetCustomers(*g.Customers + *other.Customers)
	}
	return g.named(g.Members)
}
