package cases

import (
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/c2"
	"github.com/flowhound/flowhound/detector/result"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// A feed entry that has ended takes nothing back. So the cases remember whom it has convicted, and whether a
// group has lost its listed hosts that way.

// JoinedAddress is an address whose place in a case a subscriber has taken, with its evidence flow.
type JoinedAddress struct {
	Host flow.Pseudonym // as the graph has it
	Flow flow.OwnFlow
}

// restsOnEntries reports whether feed entries convict the members of a kind of group one by one.
func restsOnEntries(kind string) bool {
	return kind == c2.Rule.Name || kind == c2.Popular.Name || kind == c2.Listed.Name
}

// joinedAddresses returns [Group.JoinedAddresses].
func joinedAddresses(g *result.Group) (addresses []JoinedAddress) {
	if !restsOnEntries(g.Kind) {
		return nil
	}
	for i := range g.Members {
		if m := &g.Members[i]; m.Join() != nil {
			addresses = append(addresses, JoinedAddress{m.Pseudonym, m.Flow})
		}
	}
	return addresses
}

// convictions returns [finding.Verdicts.Convictions], under the hosts' newest and former names.
func (c *Cases) convictions(former map[flow.Pseudonym][]flow.Pseudonym) map[finding.Conviction]flow.OwnFlow {
	all := map[finding.Conviction]flow.OwnFlow{}
	namesOf := func(p flow.Pseudonym) []flow.Pseudonym { return append([]flow.Pseudonym{p}, former[p]...) }
	for i := range c.Known {
		x := &c.Known[i]
		if x.Life == Gone || !restsOnEntries(x.Kind) {
			continue
		}
		add := func(host flow.Pseudonym, f flow.OwnFlow) {
			listed := namesOf(x.Centre)
			if x.Kind == c2.Listed.Name {
				listed = []flow.Pseudonym{host}
			}
			for _, name := range listed {
				key := finding.Conviction{Host: host, Listed: name}
				all[key] = all[key].Newer(f)
			}
		}
		for _, m := range x.Members {
			if x.isTarget(m) {
				continue
			}
			for _, name := range namesOf(m.Host.Pseudonym) {
				add(name, m.Flow)
			}
		}
		for _, a := range x.JoinedAddresses {
			add(a.Host, a.Flow)
		}
	}
	return all
}

// c2Clients returns [finding.Verdicts.C2Clients], under the hosts' newest and former names.
func (c *Cases) c2Clients(former map[flow.Pseudonym][]flow.Pseudonym) map[finding.Conviction]bool {
	all := map[finding.Conviction]bool{}
	for i := range c.Known {
		x := &c.Known[i]
		if x.Kind != c2.Rule.Name || x.Seen != c.At {
			continue
		}
		for _, m := range x.Members {
			all[finding.Conviction{Host: m.Host.Pseudonym, Listed: x.Centre}] = true
			for _, client := range former[m.Host.Pseudonym] {
				for _, server := range former[x.Centre] {
					all[finding.Conviction{Host: client, Listed: server}] = true
				}
			}
		}
	}
	return all
}

// maxListedHosts bounds [Group.ListedHosts].
const maxListedHosts = 1 << 8

// listedHosts returns [Group.ListedHosts].
func listedHosts(r *result.Result, g *result.Group) (hosts []flow.Host) {
	if g.IsRule() {
		return nil
	}
	for i := range g.Members {
		if m := &g.Members[i]; m.Listed && r.IsListed(m.Host) && len(hosts) < maxListedHosts {
			hosts = append(hosts, m.Host)
		}
	}
	return hosts
}

// listedBefore is what a case had of listed hosts before an epoch.
type listedBefore struct {
	hosts []flow.Host
	seen  flow.Slice
}

// listedHostsByCase returns the listed hosts of the cases that have some, by the number of the case.
func (c *Cases) listedHostsByCase() map[uint32]listedBefore {
	listed := map[uint32]listedBefore{}
	for i := range c.Known {
		if x := &c.Known[i]; len(x.ListedHosts) > 0 {
			listed[x.Number] = listedBefore{x.ListedHosts, x.Seen}
		}
	}
	return listed
}

// noteEndedListings sets [Case.ListingLost] and [Case.ListingEnded] in the cases that the newest epoch has seen.
func (c *Cases) noteEndedListings(r *result.Result, before map[uint32]listedBefore) {
	for number, old := range before {
		x := c.Find(number)
		if x.Seen != c.At {
			continue
		}
		isWithdrawn := slices.ContainsFunc(old.hosts, func(h flow.Host) bool { return c.isWithdrawn(r, x, h, old.seen) })
		if isWithdrawn || len(x.ListedHosts) < len(old.hosts) {
			x.ListingLost = c.At
			x.ListingEnded = !isWithdrawn
		}
	}
}

// isWithdrawn reports whether the entries that listed a host of a case in an earlier epoch have been removed, or
// set aside as doubtful.
func (c *Cases) isWithdrawn(r *result.Result, x *Case, h flow.Host, earlier flow.Slice) bool {
	entries := slices.Concat(r.Entries[h.Pseudonym], r.Entries[c.names.host(h).Pseudonym])
	if slices.ContainsFunc(entries, func(e wire.Seed) bool { return e.Doubt == "" }) {
		_, isMember := find(x.Members, h)
		return isMember && !r.IsListed(h) // it is a popular server
	}
	oldest := r.OldestSlice - min(r.OldestSlice, r.At-earlier) // of that epoch's window
	countedThen := func(e wire.Seed) bool {
		return e.Doubt == wire.Outdated && r.EndOf != nil && int64(e.Until) >= r.EndOf(oldest).Unix()
	}
	return !slices.ContainsFunc(entries, countedThen)
}
