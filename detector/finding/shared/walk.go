package shared

import (
	"maps"
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/shared/internal/campaign"
	"github.com/flowhound/flowhound/detector/round"
)

// The walk goes from the known bots to their servers, and on to the other clients of these. That reaches few
// hosts, and the nodes send only them:
//
//	step 1   nodes → leader   the known bots with their links; the leader counts them at each server
//	step 2   leader → nodes   the best servers and ports
//	         nodes → leader   the clients of these, with their links; the leader looks for campaigns
//
// If a campaign has grown into servers that were not asked for, the leader asks for their clients too.

const (
	// reachedClients bounds the customers that the second step reaches, on all nodes.
	reachedClients = 1 << 14
	// mostRequests bounds how often the leader asks for clients.
	mostRequests = 4
)

// walk returns a group for each campaign to the leader.
func (n *node) walk() ([]campaignGroup, error) {
	if n.Customers() == 0 { // nobody can tell servers from clients
		return nil, nil
	}
	if hasBots, err := n.hasBots(); err != nil || !hasBots {
		return nil, err
	}
	all, err := n.collectUsage()
	if err != nil {
		return nil, err
	}
	seen, err := n.look(request{}, all)
	if err != nil {
		return nil, err
	}
	var campaigns []campaignGroup
	next := seen.propose()
	for requests := 1; requests <= mostRequests; requests++ {
		asked, err := round.Announce(n.Ring, n.Ring.Leader, next, func(request) error { return nil })
		if err != nil || asked.isEmpty() {
			return campaigns, err
		}
		if seen, err = n.look(asked, all); err != nil {
			return nil, err
		}
		campaigns, next = seen.search(requests == mostRequests)
	}
	return campaigns, nil
}

// hasBots reports whether the nodes have enough known bots for a walk. It takes one round.
func (n *node) hasBots() (bool, error) {
	all, err := round.Gather(n.Ring, len(n.bots))
	bots := 0
	for _, own := range all {
		bots += own
	}
	return bots >= campaign.LeastBots, err
}

// collectUsage returns that of all nodes to the leader. It takes one round.
func (n *node) collectUsage() (usage, error) {
	sum := usage{OnPort: map[finding.Service]int{}}
	all, err := round.Collect(n.Ring, n.usage())
	if err != nil {
		return sum, err
	}
	for _, own := range all {
		sum.Links += own.Links
		for size, servers := range own.Servers {
			sum.Servers[size] += servers
		}
		for port, customers := range own.OnPort {
			sum.OnPort[port] += customers
		}
	}
	return sum, round.CheckOthers(n.Ring, all, usage.check)
}

// look returns what the leader sees for a request, and an empty neighbourhood to the other nodes. It takes
// one round.
func (n *node) look(asked request, all usage) (*neighbourhood, error) {
	sights, err := round.Collect(n.Ring, n.sight(asked))
	if err != nil {
		return nil, err
	}
	if err := round.CheckOthers(n.Ring, sights, sight.check); err != nil {
		return nil, err
	}
	h := &neighbourhood{asked: asked, usage: all, customers: n.Customers(), holders: n.Holders}
	return h, h.join(sights)
}

// propose returns a request for the servers and ports with the most surprising numbers of known bots.
func (h *neighbourhood) propose() request {
	_, sources := h.sources()
	return request{}.with(h.requestFor(h.graph(false).Propose(sources, reachedClients)))
}

// search returns a group for each campaign. If these have servers that were not asked for, it returns the
// next request instead. The last search leaves such servers out.
func (h *neighbourhood) search(isLast bool) (groups []campaignGroup, next request) {
	origins, sources := h.sources()
	g := h.graph(isLast)
	found := g.Find(sources)
	var missing []int32
	for _, c := range found {
		missing = slices.AppendSeq(append(missing, c.Ports...), maps.Keys(c.Classes))
	}
	if missing = slices.DeleteFunc(missing, h.isAsked); len(missing) > 0 {
		return nil, h.asked.with(h.requestFor(missing))
	}
	for i := range found {
		c := &found[i]
		h.dropVisitors(g, c)
		groups = append(groups, campaignGroup{h.group(g, c, origins[c.Source]), h.isFleet(c)})
	}
	return groups, request{}
}
