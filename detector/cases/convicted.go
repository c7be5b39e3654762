package cases

import (
	"cmp"
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/c2"
	"github.com/flowhound/flowhound/detector/finding/shared"
	hostgroup "github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/internal/succession"
	"github.com/flowhound/flowhound/detector/result"
	"github.com/flowhound/flowhound/internal/flow"
)

// The search needs bots that are known without their C2 server. A confirmed case lasts without these: its members are
// the clients that its verdict convicts. What the search finds of its bots only adds servers that nobody has judged.

// conviction is a client with the listed server that convicts it.
type conviction struct {
	client Member
	server flow.Pseudonym // by its newest name
}

// convictedGroups returns the listed servers of each case with the clients that they convict, by its number.
func (c *Cases) convictedGroups(r *result.Result) map[uint32]Group {
	convictions := map[uint32][]conviction{}
	for _, subject := range r.Subjects {
		for i := range subject.Findings {
			f := &subject.Findings[i]
			if f.Kind != c2.Rule.Name || f.Weight < finding.Convicts || !f.Listing.IsConfirmed() {
				continue
			}
			m := Member{Host: subject.Host, Generation: subject.Generation, Customer: subject.Customer, Contact: min(f.Slice, r.At), Flow: f.Flow}
			x, stands := c.OfListing(f.Listing)
			for _, j := range r.JoinsOf(subject.Host, f) {
				if stands && j.IsEvidence() {
					convictions[x.Number] = append(convictions[x.Number], conviction{c.names.now(m.as(j)), c.names.newest(f.Listing.Server).Pseudonym})
				}
			}
		}
	}
	groups := map[uint32]Group{}
	for number, all := range convictions {
		if g := c.Find(number).groupOf(all); len(g.Members) > 0 {
			groups[number] = g.cut()
		}
	}
	return groups
}

// groupOf returns the group of some convictions by the servers that a case still lists.
func (x *Case) groupOf(convictions []conviction) Group {
	g := Group{Facts: finding.Facts{Group: finding.Group{Kind: shared.Servers}}}
	listed := map[flow.Pseudonym][]Endpoint{}
	for _, e := range x.Endpoints {
		if e.IsListed() {
			listed[e.Host.Pseudonym] = append(listed[e.Host.Pseudonym], e)
		}
	}
	clients := map[Endpoint]int{}
	for _, v := range convictions {
		endpoints := listed[v.server]
		if len(endpoints) == 0 {
			continue
		}
		e := endpoints[max(0, slices.IndexFunc(endpoints, func(e Endpoint) bool { return e.Port == v.client.Flow.DstPort }))]
		clients[e]++
		place := uint32(len(g.Members))
		g.Members = append(g.Members, v.client, Member{Host: e.Host, Generation: e.Generation})
		g.Pairs = append(g.Pairs, [2]uint32{place, place + 1})
	}
	g.Hosts = len(g.Members)
	g = g.named(g.Members)
	g.Links = len(g.Pairs)
	g.SetCustomers(g.Members.customers())
	g.describeListed(clients)
	return g
}

// describeListed completes a group with the numbers of clients of its endpoints.
func (g *Group) describeListed(clients map[Endpoint]int) {
	var servers []hostgroup.Server
	links := map[Port]int{}
	for e, n := range clients {
		servers = append(servers, hostgroup.Server{Host: e.Host, Generation: e.Generation, Proto: e.Proto, Port: e.Port, Clients: n, Bots: n})
		links[Port{Proto: e.Proto, Number: e.Port}] += n
	}
	g.Campaign = withServers(&hostgroup.Campaign{IsFollowed: true, Clients: g.Links}, servers)
	g.Evidence = []string{"each client's own traffic shows that it connects to a known C2 server"}
	for p, n := range links {
		p.Links = n * min(g.Links, MaxPairs) / g.Links // of the pairs that are kept
		g.Ports = append(g.Ports, p)
	}
	slices.SortFunc(g.Ports, func(a, b Port) int {
		return cmp.Or(cmp.Compare(b.Links, a.Links), cmp.Compare(a.Proto, b.Proto), cmp.Compare(a.Number, b.Number))
	})
}

// with returns the group of a search with the hosts of a group of convicted clients, which may be the zero value.
func (g Group) with(convicted Group) Group {
	if len(convicted.Members) == 0 || !g.isCampaign() {
		return g
	}
	isFound := func(s hostgroup.Server) bool { return g.Campaign.IsServer(s.Host) }
	convicted.Campaign = withServers(convicted.Campaign, slices.DeleteFunc(slices.Clone(convicted.Campaign.Servers), isFound))
	g = g.union(&convicted)
	g.Links = max(g.Links, len(g.Pairs))
	return g.cut()
}

// seeConvicted lets the confirmed cases go on that no search has found in the newest epoch.
func (c *Cases) seeConvicted(convicted map[uint32]Group, seeds map[flow.Host]bool) {
	for i := range c.Known {
		x := &c.Known[i]
		g, hasClients := convicted[x.Number]
		switch {
		case x.Seen == c.At:
		case hasClients:
			x.see(c.At, g, seeds, c.day)
		case x.IsUndecided():
			x.see(c.At, x.Group, seeds, c.day)
		}
		if x.IsUndecided() {
			x.Alarm = Alarm{finding.Likely, c.At}
			x.Surest = finding.Likely
		}
	}
}

// IsKnown reports whether a group of a search is a campaign that a confirmed case has dealt with. Its clients are on no
// list because of it.
func (c *Cases) IsKnown(g *result.Group) bool { return c.knowing(g) != nil }

// knowing returns the confirmed case that has the known bots of a campaign, and has judged all its main servers. It
// returns nil for a group of only its listed servers and most of its members, which is that case itself.
func (c *Cases) knowing(g *result.Group) *Case {
	if g.Campaign == nil {
		return nil
	}
	for i := range c.Known {
		if x := &c.Known[i]; x.IsFollowed() && c.knows(x, g) {
			return x
		}
	}
	return nil
}

func (c *Cases) knows(x *Case, g *result.Group) bool {
	isAllListed := true
	for _, s := range g.Campaign.Main() {
		h := c.names.host(s.Host)
		isListed := x.listedSince(h) > 0 || x.hasLapsed(x.Track(h))
		if !isListed && x.Track(h).Standing == succession.Unrelated {
			return false
		}
		isAllListed = isAllListed && isListed
	}
	bots, members := 0, 0
	for i := range g.Members {
		h := c.names.host(g.Members[i].Host)
		_, isBot := find(x.Bots, h)
		_, isMember := find(x.Members, h)
		if isMember {
			members++
		}
		if isBot || isMember && len(x.Bots) == 0 {
			bots++
		}
	}
	if isAllListed {
		return 2*members < len(x.Members) && 2*members >= len(g.Members)
	}
	return 2*bots >= g.Campaign.Bots
}
