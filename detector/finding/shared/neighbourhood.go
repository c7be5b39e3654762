package shared

import (
	"cmp"
	"errors"
	"maps"
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/shared/internal/campaign"
	"github.com/flowhound/flowhound/internal/flow"
)

// neighbourhood is what the leader sees of the graph around the known bots. Users, servers and ports are in
// canonical order, so that it is the same in a ring of any size.
type neighbourhood struct {
	asked request
	usage
	customers int
	holders   finding.Holders

	users   []user
	servers []server
	// ports and twins may tie servers together. In the graph, they have the numbers after the servers.
	ports []finding.Service
	twins [][]int32
}

func compareServers(a, b server) int { return a.Compare(b.Host) }

// join makes one list of the users of all sights, and one of their servers.
func (h *neighbourhood) join(sights []sight) error {
	for _, s := range sights {
		h.servers = append(h.servers, s.Servers...)
	}
	slices.SortFunc(h.servers, func(a, b server) int {
		// A node may not know of a verdict or a report yet.
		return cmp.Or(compareServers(a, b), compareBools(b.Confirmed, a.Confirmed), compareBools(b.HasCase, a.HasCase), cmp.Compare(b.Witness, a.Witness))
	})
	h.servers = slices.CompactFunc(h.servers, func(a, b server) bool { return a.Host == b.Host })
	for _, s := range sights {
		indexes := make([]int32, len(s.Servers))
		for i, own := range s.Servers {
			index, _ := slices.BinarySearchFunc(h.servers, own, compareServers)
			indexes[i] = int32(index)
		}
		for _, u := range s.Users {
			for i := range u.Links {
				u.Links[i].Server = indexes[u.Links[i].Server]
			}
			u.Links = distinctLinks(u.Links)
			h.users = append(h.users, u)
		}
	}
	slices.SortFunc(h.users, func(a, b user) int { return a.Compare(b.Host) })
	for i := 1; i < len(h.users); i++ {
		if h.users[i-1].Host == h.users[i].Host {
			return errors.New("a customer has two owners")
		}
	}
	h.mergeHosts()
	h.dropServed()
	h.splitTreated()
	h.ports = h.portsOfBots()
	h.twins = h.twinServers()
	return nil
}

// mergeHosts makes one user of the hosts of one subscriber.
func (h *neighbourhood) mergeHosts() {
	if len(h.holders) == 0 {
		return
	}
	places := map[flow.Pseudonym]int{}
	var merged []user
	for _, u := range h.users {
		customer := h.holders.Of(u.Host).Pseudonym
		if place, isKnown := places[customer]; isKnown {
			merged[place] = merged[place].with(u)
			continue
		}
		places[customer] = len(merged)
		merged = append(merged, u)
	}
	h.users = merged
}

// with returns a user that has the links and origins of another host too.
func (u user) with(other user) user {
	u.hosts = append(u.eachHost(), other)
	u.Origins = slices.Concat(u.Origins, other.Origins)
	u.Links = distinctLinks(slices.Concat(u.Links, other.Links))
	u.Flood = cmp.Or(u.Flood, other.Flood)
	u.MayRelay = u.MayRelay || other.MayRelay
	return u
}

// eachHost returns the hosts that a user is in the graph.
func (u user) eachHost() []user {
	if u.hosts == nil {
		return []user{u}
	}
	return u.hosts
}

// distinctLinks orders links by their server, and keeps the first to each.
func distinctLinks(links []userLink) []userLink {
	slices.SortStableFunc(links, func(a, b userLink) int { return cmp.Compare(a.Server, b.Server) })
	return slices.CompactFunc(links, func(a, b userLink) bool { return a.Server == b.Server })
}

// dropServed drops the links on which users are the servers after all. Clients choose their ports at random, so a
// host that reaches the same port of several users is their client, as an ACS or a scanner is.
func (h *neighbourhood) dropServed() {
	type visit struct {
		by   int32
		port uint16
	}
	users := map[visit]int{}
	for _, u := range h.users {
		for _, l := range u.Links {
			if l.OwnPort != 0 {
				users[visit{l.Server, l.OwnPort}]++
			}
		}
	}
	isServed := func(l userLink) bool { return l.OwnPort != 0 && users[visit{l.Server, l.OwnPort}] > 1 }
	for i := range h.users {
		h.users[i].Links = slices.DeleteFunc(h.users[i].Links, isServed)
	}
}

// anyOrigin is that of all known bots together. Those of one botnet may be known in different ways.
var anyOrigin = origin{Text: "known bots", IsList: true}

// sources returns the origins with their known bots, if these are enough. Bots that are known without their C2
// server come first, so that they keep explaining it once it is confirmed. Of these the most come first.
func (h *neighbourhood) sources() (origins []origin, sources []campaign.Source) {
	bots := map[origin][]int32{}
	var all []int32
	for c, u := range h.users {
		for _, o := range u.Origins {
			bots[o] = append(bots[o], int32(c))
		}
		if slices.ContainsFunc(u.Origins, func(o origin) bool { return !o.ByServer }) {
			all = append(all, int32(c))
		}
	}
	if !slices.ContainsFunc(slices.Collect(maps.Values(bots)), func(some []int32) bool { return slices.Equal(some, all) }) {
		bots[anyOrigin] = all
	}
	maps.DeleteFunc(bots, func(_ origin, some []int32) bool { return len(some) < campaign.LeastBots })
	origins = slices.SortedFunc(maps.Keys(bots), func(a, b origin) int {
		return cmp.Or(
			compareBools(a.ByServer, b.ByServer),
			compareBools(a == anyOrigin, b == anyOrigin),
			cmp.Compare(len(bots[b]), len(bots[a])),
			a.compare(b))
	})
	for _, o := range origins {
		sources = append(sources, campaign.Source{Bots: slices.Compact(bots[o]), IsList: o.IsList, IsByServer: o.ByServer})
	}
	return origins, sources
}
