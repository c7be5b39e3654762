package shared

import (
	"cmp"
	"maps"
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/shared/internal/campaign"
	"github.com/flowhound/flowhound/detector/group"
)

// campaignGroup is the group of a campaign.
type campaignGroup struct {
	group.Group
	isFleet bool // see [neighbourhood.isFleet]
}

// group returns a campaign as a group of its servers and their clients, without its Hosts.
func (h *neighbourhood) group(in *campaign.Graph, c *campaign.Campaign, o origin) group.Group {
	g := group.Group{Kind: Servers, Gain: c.Gain}
	g.Campaign = &group.Campaign{
		Servers: h.serversOf(in, c), Source: o.Text,
		Clients: len(c.Clients), Bots: len(c.Bots), Expected: c.Expected, AllBots: c.AllBots,
		Along: h.countWithAttack(c), Flooding: h.countFlooding(c), IsLead: c.IsLead(),
	}
	clients := h.hostsIn(c)
	for _, u := range clients {
		g.Members = append(g.Members, u.Member)
	}
	for server := range c.Classes {
		g.Members = append(g.Members, h.servers[server].Member)
	}
	setMembers(&g)
	for _, u := range clients {
		for _, l := range u.Links {
			if class, isNamed := c.Classes[l.Server]; isNamed && class != group.SharedServer {
				addPair(&g, u.Host, h.servers[l.Server].Host, l.Service)
			}
		}
	}
	setPairs(&g)
	g.Expected = float64(g.Links) * float64(c.Size) / float64(max(c.Size, h.customers))
	return g
}

// hostsIn returns the hosts by which the clients of a campaign use its servers.
func (h *neighbourhood) hostsIn(c *campaign.Campaign) (hosts []user) {
	isInCampaign := func(l userLink) bool { return has(c.Servers, l.Server) }
	for _, client := range c.Clients {
		own := h.users[client].eachHost()
		for _, u := range own {
			if len(own) == 1 || slices.ContainsFunc(u.Links, isInCampaign) {
				hosts = append(hosts, u)
			}
		}
	}
	return hosts
}

// linksIn returns the links of a user to the servers of a campaign.
func (h *neighbourhood) linksIn(c *campaign.Campaign, client int32) []userLink {
	return slices.DeleteFunc(slices.Clone(h.users[client].Links), func(l userLink) bool { return !has(c.Servers, l.Server) })
}

// serversOf returns the ports on which the servers that a campaign names have clients.
func (h *neighbourhood) serversOf(in *campaign.Graph, c *campaign.Campaign) []group.Server {
	type port struct {
		server  int32
		service finding.Service
	}
	servers := map[port]group.Server{}
	for client, u := range h.users {
		for _, l := range u.Links {
			class, isNamed := c.Classes[l.Server]
			if !isNamed {
				continue
			}
			s := servers[port{l.Server, l.Service}]
			s.Host = h.servers[l.Server].Host
			s.Generation = h.servers[l.Server].Generation
			s.Proto = l.Service.Proto
			s.Port = l.Service.Port
			s.Class = class
			s.Use = in.Server(l.Server).Use
			s.Clients++
			if has(c.Bots, int32(client)) {
				s.Bots++
			}
			servers[port{l.Server, l.Service}] = s
		}
	}
	return slices.SortedFunc(maps.Values(servers), func(a, b group.Server) int {
		return cmp.Or(a.Host.Compare(b.Host), cmp.Compare(a.Port, b.Port), cmp.Compare(a.Proto, b.Proto))
	})
}

// countFlooding returns [group.Campaign.Flooding]. One command may reach into the next slice.
func (h *neighbourhood) countFlooding(c *campaign.Campaign) (most int) {
	clients := map[raid]int{}
	for _, client := range c.Clients {
		if r := h.users[client].Flood; r != (raid{}) {
			clients[r]++
		}
	}
	for r, n := range clients {
		most = max(most, n+clients[raid{r.Victim, r.Slice + 1}])
	}
	return most
}

// countWithAttack counts the known bots that began to use the servers of a campaign when they began to attack.
func (h *neighbourhood) countWithAttack(c *campaign.Campaign) (n int) {
	for _, bot := range c.Bots {
		if !slices.ContainsFunc(h.linksIn(c, bot), func(l userLink) bool { return !l.IsWithAttack }) {
			n++
		}
	}
	return n
}
