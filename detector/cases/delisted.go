package cases

import (
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/c2"
	"github.com/flowhound/flowhound/detector/result"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// EntryGone is the reason of the event [WentAway] if a case ended with the feed entries that it rested on.
const EntryGone = "the feed entry was removed or set aside"

// maxFoldedServers bounds [Group.FoldedServers].
const maxFoldedServers = 1 << 10

// foldedServers returns [Group.FoldedServers].
func foldedServers(r *result.Result, g *result.Group) (servers []flow.Pseudonym) {
	if g.Key != finding.Others || g.Entry == nil {
		return nil
	}
	isKnown := map[flow.Pseudonym]bool{}
	for _, m := range g.Members {
		if f, found := r.FindingOf(g, m.Host); found && !isKnown[f.Target] {
			isKnown[f.Target] = true
			servers = append(servers, f.Target)
		}
	}
	if len(servers) > maxFoldedServers {
		return nil
	}
	return servers
}

// closeDelisted ends the cases that the newest epoch has not seen, and whose feed entries are gone. It does
// not wait an hour for them, because their absence is no accident of one epoch.
func (c *Cases) closeDelisted(entries map[flow.Pseudonym][]wire.Seed) {
	for i := range c.Known {
		x := &c.Known[i]
		if x.Life == Gone || x.Seen == c.At {
			continue
		}
		isListed := func(p flow.Pseudonym) bool {
			newest := c.names.host(flow.Host{Pseudonym: p}).Pseudonym
			return slices.ContainsFunc(entries[p], x.restsOn) || slices.ContainsFunc(entries[newest], x.restsOn)
		}
		hosts := x.hostsInFeeds()
		if len(hosts) == 0 || slices.ContainsFunc(hosts, isListed) {
			continue
		}
		x.Life = Gone
		x.Delisted = true
		x.tell(Event{Slice: c.At, What: WentAway, Reason: EntryGone})
	}
}

// isAboutServers reports whether a case is of the clients of listed servers.
func (x *Case) isAboutServers() bool { return x.Kind == c2.Rule.Name || x.Kind == c2.Popular.Name }

// hostsInFeeds returns the hosts of which a feed must list one for the case to hold. It returns none if the
// case does not rest on a feed, or if these hosts are not known.
func (x *Case) hostsInFeeds() (hosts []flow.Pseudonym) {
	if x.isAboutServers() {
		if x.Key == finding.Others {
			return x.FoldedServers
		}
		return []flow.Pseudonym{x.Centre}
	}
	isOwnTraffic := x.Key != "" && x.Kind != c2.Listed.Name
	if isOwnTraffic || len(x.Feeds) == 0 || x.Hosts > len(x.Members) {
		return nil
	}
	for _, m := range x.Members {
		hosts = append(hosts, m.Host.Pseudonym)
	}
	return hosts
}

// restsOn reports whether an entry of one of its [Case.hostsInFeeds] supports a case.
func (x *Case) restsOn(e wire.Seed) bool {
	if !x.isAboutServers() {
		return e.Doubt == ""
	}
	// A pair has the newest port of a client, which need not be the listed one. Its evidence flow has that.
	usesPort := slices.ContainsFunc(x.Ports, func(p Port) bool { return p.Number == e.Port }) ||
		slices.ContainsFunc(x.Members, func(m Member) bool { return m.Flow.Known() && m.Flow.Evidence().DstPort == e.Port })
	mayUsePort := e.Port == 0 || len(x.Ports) == 0 || usesPort
	return e.Role == wire.C2 && e.Doubt == "" && mayUsePort
}
