package campaign

import "slices"

// best returns the candidate that explains the known bots best. That is the one with the highest gain, with
// two exceptions.
func (g *Graph) best(candidates []Campaign) Campaign {
	slices.SortStableFunc(candidates, byGain)
	winner := candidates[0]
	candidates = slices.DeleteFunc(candidates, func(c Campaign) bool { return c.IsLead() && !winner.IsLead() })
	// A vendor's cloud can have the known bots of several botnets, among many more clients.
	for _, c := range candidates {
		if c.outshines(&winner) {
			winner = c
		}
	}
	// A fallback server adds a few clients, of whom none need be known. One on the same rare port may add many.
	const fewClientsCost = 2
	leastGain := winner.Gain - fewClientsCost
	for _, c := range candidates {
		if hasAllServers := common(winner.Servers, c.Servers) == len(winner.Servers); !hasAllServers {
			continue
		}
		added := g.strangersTo(winner.Servers, c.Servers)
		isWorthIt := len(added) == 0 || c.Gain >= leastGain && g.areUsedBy(added, winner.Clients)
		if isWorthIt && !winner.outshines(&c) {
			winner = c
		}
	}
	return winner
}

// areUsedBy reports whether some clients are a good part of those of some servers. A vendor's cloud with a few of the
// bots has servers that only hold each other.
func (g *Graph) areUsedBy(servers, clients []int32) bool {
	var links, shared int
	for _, server := range servers {
		links += g.clients(server)
		shared += common(g.with[server], clients)
	}
	return float64(shared) >= loose*float64(links)
}

// outshines reports whether known bots are far more common among the clients than among the other clients of
// a campaign that has most of these bots too.
func (c *Campaign) outshines(other *Campaign) bool {
	both := tally{common(c.Clients, other.Clients), common(c.Bots, other.Bots)}
	rest := tally{other.Size, len(other.Bots)}.without(both)
	isMostlyShared := 2*both.bots > len(c.Bots)
	return isMostlyShared && tally{c.Size, len(c.Bots)}.isDenser(rest)
}

// common counts the numbers that two ascending lists both have.
func common(a, b []int32) (n int) {
	for _, x := range a {
		if _, found := slices.BinarySearch(b, x); found {
			n++
		}
	}
	return n
}
