package cases

import (
	"cmp"
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	hostgroup "github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/internal/flow"
)

// A campaign is a group of servers that known bots lead to, with their clients. Its verdict is about the
// servers, and that on any other group is about the members. So neither continues the case of the other.

// isCampaign reports whether a group is a campaign.
func (g *Group) isCampaign() bool { return g.Campaign != nil }

// Endpoint is one port of a campaign's server, as a case follows it.
type Endpoint struct {
	Host       flow.Host
	Generation flow.Generation
	Proto      uint8
	Port       uint16
	Joined     flow.Slice // when the case got it
	// Listed is when a verdict made it a C2 server, and Until the first slice in whose epoch it is none any
	// more. Both are 0 unless it is one.
	Listed flow.Slice `json:",omitzero"`
	Until  flow.Slice `json:",omitzero"`
	// Expired is the Until of a listing that has run out in the last week, 0 if there is none.
	Expired flow.Slice `json:",omitzero"`
}

// IsListed reports whether a verdict lists the endpoint as a C2 server.
func (e Endpoint) IsListed() bool { return e.Until > 0 }

func (e Endpoint) service() finding.Service { return finding.Service{Proto: e.Proto, Port: e.Port} }

func compareEndpoints(a, b Endpoint) int {
	return cmp.Or(a.Host.Compare(b.Host), cmp.Compare(a.Port, b.Port), cmp.Compare(a.Proto, b.Proto))
}

func endpointOf(s hostgroup.Server) Endpoint {
	return Endpoint{Host: s.Host, Generation: s.Generation, Proto: s.Proto, Port: s.Port}
}

// Found returns what the search found of an endpoint when it saw the case last. It returns false for an
// endpoint that the case has only because a verdict lists it.
func (x *Case) Found(e Endpoint) (hostgroup.Server, bool) {
	if !x.isCampaign() {
		return hostgroup.Server{}, false
	}
	compare := func(s hostgroup.Server, e Endpoint) int { return compareEndpoints(endpointOf(s), e) }
	place, isFound := slices.BinarySearchFunc(x.Campaign.Servers, e, compare)
	if !isFound {
		return hostgroup.Server{}, false
	}
	return x.Campaign.Servers[place], true
}

// mainEndpoints returns those of [hostgroup.Campaign.Main].
func (x *Case) mainEndpoints() (main []Endpoint) {
	if !x.isCampaign() {
		return nil
	}
	for _, s := range x.Campaign.Main() {
		if place, ok := slices.BinarySearchFunc(x.Endpoints, endpointOf(s), compareEndpoints); ok {
			main = append(main, x.Endpoints[place])
		}
	}
	return main
}

// followEndpoints sets the endpoints of a case that has just taken a group: those of the group, and those
// that are listed.
func (x *Case) followEndpoints(s flow.Slice) {
	if !x.isCampaign() {
		return
	}
	endpoints := slices.Clone(x.Endpoints)
	for _, server := range x.Campaign.Servers {
		e := endpointOf(server)
		e.Joined = s
		endpoints = append(endpoints, e)
	}
	x.setEndpoints(endpoints)
}

// setEndpoints takes over a list, without the endpoints that are neither found nor listed, now or lately, and have no
// standing. Of equal ones, that with the longest listing stays, and then the oldest.
func (x *Case) setEndpoints(endpoints []Endpoint) {
	slices.SortFunc(endpoints, func(a, b Endpoint) int {
		return cmp.Or(compareEndpoints(a, b), cmp.Compare(b.Until, a.Until), cmp.Compare(a.Joined, b.Joined))
	})
	endpoints = slices.CompactFunc(endpoints, func(a, b Endpoint) bool { return compareEndpoints(a, b) == 0 })
	x.Endpoints = slices.DeleteFunc(endpoints, func(e Endpoint) bool {
		_, isFound := x.Found(e)
		hasStanding := byStanding[x.Track(e.Host).Standing] != "" || x.Track(e.Host).Standing.NeedsDecision()
		return !isFound && !e.IsListed() && e.Expired == 0 && !hasStanding
	})
}

// hasOnlyNewServers reports whether a campaign has none of the main servers that it had in a slice.
func (x *Case) hasOnlyNewServers(s flow.Slice) bool {
	return x.isCampaign() && !slices.ContainsFunc(x.mainEndpoints(), func(e Endpoint) bool { return e.Joined <= s })
}

// renameEndpoints gives the endpoints of a case their newest names. Its group must have them already.
func (ns names) renameEndpoints(x *Case) {
	endpoints := slices.Clone(x.Endpoints)
	for i := range endpoints {
		e := &endpoints[i]
		m := ns.now(Member{Host: e.Host, Generation: e.Generation})
		e.Host, e.Generation = m.Host, m.Generation
	}
	x.setEndpoints(endpoints)
}

// renameCampaign returns a campaign with its servers' newest names. The campaign may be nil.
func (ns names) renameCampaign(c *hostgroup.Campaign) *hostgroup.Campaign {
	if c == nil {
		return nil
	}
	servers := slices.Clone(c.Servers)
	for i := range servers {
		s := &servers[i]
		m := ns.now(Member{Host: s.Host, Generation: s.Generation})
		s.Host, s.Generation = m.Host, m.Generation
	}
	return withServers(c, servers)
}

// withServers returns a copy of a campaign with other servers, each once. Of a server that is there under
// two keys, the figures with more clients stay: most clients are there twice too.
func withServers(c *hostgroup.Campaign, servers []hostgroup.Server) *hostgroup.Campaign {
	compare := func(a, b hostgroup.Server) int { return compareEndpoints(endpointOf(a), endpointOf(b)) }
	slices.SortStableFunc(servers, func(a, b hostgroup.Server) int {
		return cmp.Or(compare(a, b), cmp.Compare(b.Clients, a.Clients))
	})
	changed := *c
	changed.Servers = slices.CompactFunc(servers, func(a, b hostgroup.Server) bool { return compare(a, b) == 0 })
	return &changed
}
