package shared

import (
	"cmp"
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/p2p"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/internal/flow"
)

// withCampaigns returns some groups with those of campaigns, so that one botnet is one group. A campaign
// that is no lead replaces a group that is no more than its servers and their clients. It gives way to a P2P network, whose
// known bots share their peers too. confirmed are the bots of confirmed cases.
func withCampaigns(groups []group.Group, campaigns []campaignGroup, confirmed []flow.Host) []group.Group {
	var kept []group.Group
	for i := range campaigns {
		c := &campaigns[i].Group
		isItsNetwork := func(g group.Group) bool { return isPartOfP2P(&campaigns[i], &g, confirmed) }
		if campaigns[i].isSwarm() || slices.ContainsFunc(groups, isItsNetwork) {
			continue
		}
		isWithinCase := func(g group.Group) bool { return covered(&g, c) > 0.5 && !standsFor(c, &g) }
		switch {
		case !c.Campaign.IsLead:
			groups = slices.DeleteFunc(groups, func(g group.Group) bool { return standsFor(c, &g) })
		case slices.ContainsFunc(groups, isWithinCase): // any of its servers would do as well
			continue
		}
		kept = append(kept, *c)
	}
	return append(groups, kept...)
}

// standsFor reports whether a campaign has most links of a group. Its own links all begin at its clients, so a
// group that has many more among the same hosts is something else too.
func standsFor(c, g *group.Group) bool {
	share := covered(c, g)
	hasOtherLinks := float64(c.Links) < 0.9*share*float64(g.Links)
	return share > 0.5 && !hasOtherLinks
}

// isPartOfP2P reports whether most servers and clients of a campaign are in a group that is no pool of servers or gateways, or that a
// person has confirmed as a P2P botnet.
func isPartOfP2P(c *campaignGroup, g *group.Group, confirmed []flow.Host) bool {
	isInGroup := func(h flow.Host) bool {
		_, found := placeOf(g.Members, h)
		return found
	}
	servers := c.Campaign.Main()
	hasServers := most(servers, func(s group.Server) bool { return isInGroup(s.Host) })
	if !hasServers {
		return false
	}
	// A swarm can take in a C2 server with those of its bots whose owners share files.
	clients := slices.DeleteFunc(slices.Clone(c.Members), func(m group.Member) bool { return !m.Customer })
	if !most(clients, func(m group.Member) bool { return isInGroup(m.Host) }) {
		return false
	}
	peers, sides := peersIn(g, &c.Group)
	isConfirmedPeer := func(h flow.Host) bool { return peers[h] }
	if slices.ContainsFunc(confirmed, isConfirmedPeer) {
		return true
	}
	f := finding.Facts{Shared: cmp.Or(g.Shared, sides), FixedPorts: haveFixedPorts(servers)}
	return !c.isFleet && !p2p.IsPool(&f)
}

// isSwarm reports whether the servers of a campaign are peers: very many, and on UDP or each on a port of its own.
func (c *campaignGroup) isSwarm() bool {
	const leastPeers = 200
	servers := c.Campaign.Main()
	if c.isFleet || countHosts(servers) <= leastPeers {
		return false
	}
	return !haveFixedPorts(servers) || most(servers, func(s group.Server) bool { return s.Proto == finding.UDP })
}

func haveFixedPorts(servers []group.Server) bool {
	ports := map[uint16]bool{}
	for _, s := range servers {
		ports[s.Port] = true
	}
	return 2*len(ports) <= len(servers)
}

// peersIn returns the hosts that the clients of a campaign are linked with in a group, and their numbers. A
// campaign may have only some of them. A large group has only some of its pairs, so the campaign's own
// numbers are the least.
func peersIn(g, c *group.Group) (map[flow.Host]bool, *group.Shared) {
	isClient := func(h flow.Host) bool {
		place, found := placeOf(c.Members, h)
		return found && c.Members[place].Customer
	}
	peers := map[flow.Host]bool{}
	links := 0
	for _, p := range g.Pairs {
		client, peer := g.Members[p.Members[0]].Host, g.Members[p.Members[1]].Host
		if isClient(peer) {
			client, peer = peer, client
		}
		if isClient(client) && !isClient(peer) {
			peers[peer] = true
			links++
		}
	}
	clients := c.Campaign.Clients
	servers := countHosts(c.Campaign.Main())
	return peers, &group.Shared{Customers: clients, Peers: max(servers, len(peers)), Partners: max(c.Links, links) / clients}
}
