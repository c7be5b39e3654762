package cases

import (
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/beacon"
	"github.com/flowhound/flowhound/detector/finding/c2"
	hostgroup "github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/result"
	"github.com/flowhound/flowhound/internal/flow"
)

// One C2 server is one case. The rule c2 finds the server's clients, and the search for beacons finds
// them again as a star. The cases take both as one group of the kind c2. A star on a port that no feed
// lists stays a case of its own: it is another service, and its clients may be innocent.

// joinServers returns the groups of a result with one for each listed C2 server, and the servers whose
// stars it has joined to their clients.
func joinServers(r *result.Result) (groups []result.Group, joined map[flow.Pseudonym]bool) {
	joined = map[flow.Pseudonym]bool{}
	ofServer := map[int]result.Group{} // by the place of the star
	for i := range r.Groups {
		if g, ok := serverGroup(r, &r.Groups[i]); ok {
			ofServer[i] = g
			joined[g.Centre] = true
		}
	}
	for i, g := range r.Groups {
		server, isJoined := ofServer[i]
		switch {
		case isJoined:
			groups = append(groups, server)
		case g.Kind == beacon.Star:
			groups = append(groups, withoutStaleListing(r, g))
		case g.Kind != c2.Rule.Name:
			groups = append(groups, g)
		case g.Key == finding.Others:
			if rest := withoutClientsOf(r, g, joined); rest.Hosts > 0 {
				groups = append(groups, rest)
			}
		case !joined[g.Centre]:
			groups = append(groups, g)
		}
	}
	return groups, joined
}

// serverGroup returns the clients of a star's server as a group of the kind c2. It returns false unless a
// feed lists the star's service as C2, and one of the star's clients has that finding.
func serverGroup(r *result.Result, star *result.Group) (result.Group, bool) {
	if star.Kind != beacon.Star || len(r.Entries[star.Centre]) == 0 {
		return result.Group{}, false
	}
	server := star.Members[centreOf(star)]
	listing := c2.ListingOf(r.Entries[star.Centre], star.Service)
	isConvicted := func(m result.Member) bool {
		f, _ := r.Finding(c2.Rule.Name, m.Host)
		return f.Key != ""
	}
	if listing == nil || listing.IsConfirmed() || !r.IsListed(server.Host) || !slices.ContainsFunc(star.Members, isConvicted) {
		return result.Group{}, false
	}
	g := result.Group{Facts: star.Facts, Members: slices.Clone(star.Members), Centre: star.Centre}
	g.Members[centreOf(star)].Listed = true // a large graph may have been searched before the listing
	services := map[flow.Host]finding.Service{}
	noteServices(services, star)
	g.Entry = new(finding.Entry)
	g.Entry.Add(listing, true)
	for i := range r.Groups {
		if clients := &r.Groups[i]; clients.Kind == c2.Rule.Name {
			addClients(r, &g, clients, services)
		}
	}
	// A client has one finding c2, which may name another server. The star shows that it beacons to this one.
	g.Entry.Beaconing = max(g.Entry.Beaconing, star.Links)
	g.Entry.Browsing = min(g.Entry.Browsing, len(g.Members)-1-g.Entry.Beaconing)
	g.Kind = c2.Rule.Name
	g.Key = c2.Key
	g.Gain = 0
	g.Expected = 0
	g.LoneSeeds = 0
	g.Evidence = slices.Concat(c2.Rule.Kind().Evidence(&hostgroup.Group{Key: c2.Key}), star.Evidence[:min(1, len(star.Evidence))])
	recount(&g)
	g.Links = g.Hosts - 1
	g.Pairs = pairsAround(&g, services)
	return g, true
}

// addClients adds those hosts of a group of the kind c2 whose finding names the centre of g.
func addClients(r *result.Result, g, clients *result.Group, services map[flow.Host]finding.Service) {
	if clients.Centre == g.Centre {
		noteServices(services, clients)
	} else if clients.Key != finding.Others {
		return
	}
	known := len(g.Members)
	for _, m := range clients.Members {
		f, found := r.FindingOf(clients, m.Host)
		if !found || f.Target != g.Centre {
			continue
		}
		if f.Listing != nil {
			g.Entry.Add(f.Listing, true)
		}
		place, isKnown := slices.BinarySearchFunc(g.Members[:known], m, compareMembers)
		if isKnown {
			g.Members[place] = m // the evidence flow of a finding is on the listed port
		} else {
			g.Members = append(g.Members, m)
		}
	}
	slices.SortFunc(g.Members, compareMembers)
}

func compareMembers(a, b result.Member) int { return a.Compare(b.Host) }

// centreOf returns the place of the centre in a group that has one.
func centreOf(g *result.Group) int {
	return slices.IndexFunc(g.Members, func(m result.Member) bool { return m.Pseudonym == g.Centre })
}

// noteServices notes which service each host of a group uses with the centre, as far as the pairs tell.
func noteServices(services map[flow.Host]finding.Service, g *result.Group) {
	for _, p := range g.Pairs {
		for _, place := range p.Members {
			services[g.Members[place].Host] = finding.Service{Proto: p.Proto, Port: p.Port}
		}
	}
}

// pairsAround returns the first pairs of a group in which every host is linked with the centre.
func pairsAround(g *result.Group, services map[flow.Host]finding.Service) (pairs []hostgroup.Pair) {
	centre := uint32(centreOf(g))
	for i, m := range g.Members {
		place := uint32(i)
		if place == centre || len(pairs) == hostgroup.MaxPairs {
			continue
		}
		s, isKnown := services[m.Host]
		if !isKnown {
			s = g.Service
		}
		pairs = append(pairs, hostgroup.Pair{Members: [2]uint32{min(place, centre), max(place, centre)}, Proto: s.Proto, Port: s.Port})
	}
	return pairs
}

// withoutClientsOf returns the group that the clients of several servers are folded into, without the
// clients of some of these servers.
func withoutClientsOf(r *result.Result, folded result.Group, servers map[flow.Pseudonym]bool) result.Group {
	return withoutMembers(folded, func(m result.Member) bool {
		f, _ := r.FindingOf(&folded, m.Host)
		return servers[f.Target]
	})
}

// withoutMembers returns a group without some of its members, and without their pairs.
func withoutMembers(g result.Group, leaves func(result.Member) bool) result.Group {
	rest := g
	rest.Members, rest.Pairs = nil, nil
	places := make([]uint32, len(g.Members)) // in rest
	for i, m := range g.Members {
		places[i] = uint32(len(rest.Members))
		if !leaves(m) {
			rest.Members = append(rest.Members, m)
		}
	}
	for _, p := range g.Pairs {
		first, second := p.Members[0], p.Members[1]
		if !leaves(g.Members[first]) && !leaves(g.Members[second]) {
			p.Members = [2]uint32{places[first], places[second]}
			rest.Pairs = append(rest.Pairs, p)
		}
	}
	rest.Links -= len(g.Pairs) - len(rest.Pairs)
	recount(&rest)
	return rest
}

// withoutStaleListing returns a star whose server counts as listed only if it still is. A large graph keeps
// the stars of an earlier search, and these must not raise the alert that the server's case has just ended.
func withoutStaleListing(r *result.Result, star result.Group) result.Group {
	centre := centreOf(&star)
	isFresh := r.SearchedAt == r.At
	if isFresh || centre < 0 || !star.Members[centre].Listed || r.IsListed(star.Members[centre].Host) {
		return star
	}
	star.Members = slices.Clone(star.Members)
	star.Members[centre].Listed = false
	recount(&star)
	return star
}

// recount sets the numbers of a group's hosts from its members.
func recount(g *result.Group) {
	g.Hosts = len(g.Members)
	g.Seeds = 0
	customers := 0
	for i := range g.Members {
		if g.Members[i].Listed {
			g.Seeds++
		}
		if g.Members[i].Customer {
			customers++
		}
	}
	if g.Customers != nil {
		g.SetCustomers(customers)
	}
}
