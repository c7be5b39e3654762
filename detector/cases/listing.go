package cases

import (
	"cmp"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/internal/succession"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// The verdict botnet on a campaign lists its servers, as a feed would. The rule c2 then convicts their
// clients, and the campaign's case is that of these findings. To be a member convicts nobody, because a
// server that joins after the verdict brings clients that no person has seen.

// ListingDays is how long a verdict lists servers, unless it has days. An address outlives its C2 server.
const ListingDays = 30

// list makes the chosen servers the listed ones, among those that the person saw, and leaves the others out for good.
// A listing is extended unless the server has left the case, and no bots remain.
func (c *Cases) list(x *Case, v wire.Verdict) {
	isChosen := c.chosen(x, v)
	x.Reviewed = min(cmp.Or(v.Seen, c.At), c.At)
	until := c.At + flow.Slice(cmp.Or(v.Days, ListingDays))*c.day
	wasSeen, wasListed := map[flow.Host]bool{}, map[flow.Host]bool{}
	endpoints := slices.Clone(x.Endpoints)
	for i := range endpoints {
		e := &endpoints[i]
		if e.Joined > x.Reviewed {
			continue
		}
		wasSeen[e.Host] = true
		hasBots := e.isFollowed() && x.Track(e.Host).Remaining > 0
		wasListed[e.Host] = wasListed[e.Host] || e.IsListed() || hasBots
		_, isFound := x.Found(*e)
		isInUse := isFound || hasBots || !e.isFollowed()
		switch {
		case !isChosen[e.Host.Pseudonym] && hasBots:
			e.Listed, e.Until, e.Expired = 0, 0, 0
		case !isChosen[e.Host.Pseudonym]:
			e.Listed, e.Until = 0, 0
		case isInUse && e.Port != 0:
			e.Listed = cmp.Or(e.Listed, c.At)
			e.Until = until
			e.Expired = 0
		}
	}
	x.Endpoints = endpoints
	x.changeTracks(func(t *Track) {
		if wasSeen[t.Host] {
			x.decide(t, wasListed[t.Host])
		}
	})
	c.vouch(x, v.Vouched)
	for _, t := range x.Tracks {
		if wasListed[t.Parent] && !isChosen[t.Parent.Pseudonym] {
			x.withdrawSuccessors(t.Parent)
		}
	}
}

// decide gives a server that the person saw the standing that follows from the verdict.
func (x *Case) decide(t *Track, wasListed bool) {
	isListed := x.listedSince(t.Host) > 0
	hasExpired := slices.ContainsFunc(x.endpointsOf(t.Host), func(e Endpoint) bool { return e.Expired > 0 })
	isKept := isListed && wasListed || !isListed && (hasExpired || t.Standing == succession.Pending || t.Standing.IsFinal())
	if isKept {
		return
	}
	t.forgetListing()
	t.Standing = succession.Declined
	if isListed {
		t.Standing = succession.Unrelated
		t.Parent = flow.Host{}
	}
}

func (t *Track) forgetListing() {
	t.Alive, t.Bots, t.Pace = 0, nil, succession.Pace{}
	t.Remaining = 0
}

// unlist takes the listings of a case back, with all that has followed from them.
func (x *Case) unlist() {
	endpoints := slices.Clone(x.Endpoints)
	for i := range endpoints {
		e := &endpoints[i]
		e.Listed, e.Until, e.Expired = 0, 0, 0
	}
	x.changeTracks(func(t *Track) {
		*t = Track{Host: t.Host, Generation: t.Generation, Asked: t.Asked, IsShared: t.IsShared, IsPopular: t.IsPopular}
	})
	x.setEndpoints(endpoints)
}

// ListsServers reports whether the verdict on a case lists any server now.
func (x *Case) ListsServers() bool { return slices.ContainsFunc(x.Endpoints, Endpoint.IsListed) }

// lists reports whether the verdict on a case lists a host, by its newest name, on any port.
func (x *Case) lists(p flow.Pseudonym) bool {
	return slices.ContainsFunc(x.Endpoints, func(e Endpoint) bool { return e.IsListed() && e.Host.Pseudonym == p })
}

// seedOf returns the entry of an endpoint in the feed of a case, without its times.
func (x *Case) seedOf(e Endpoint) wire.Seed {
	s := wire.Seed{Host: e.Host, Generation: e.Generation, Feed: wire.VerdictFeed(x.Number), Role: wire.C2, Port: e.Port}
	if x.Track(e.Host).IsShared {
		return s.Doubted(wire.SharedServer)
	}
	return s
}

// Entries returns the feed entries that verdicts make, as they count in the epoch of a slice. They name
// the servers by their newest pseudonyms. end tells when a slice ends.
func (c *Cases) Entries(at flow.Slice, end func(flow.Slice) time.Time) (entries []wire.Seed) {
	for i := range c.Known {
		x := &c.Known[i]
		for _, e := range x.Endpoints {
			if e.Until <= at {
				continue
			}
			s := x.seedOf(e)
			s.Family = x.Verdict.Family
			s.Since = uint32(end(e.Listed).Unix())
			s.Until = uint32(end(e.Until).Unix())
			entries = append(entries, s)
		}
	}
	return slices.Compact(entries) // an entry has no protocol
}

// AllEntries is [Cases.Entries] with the entries that have expired lately. Their Until is in the past.
func (c *Cases) AllEntries(at flow.Slice, end func(flow.Slice) time.Time) []wire.Seed {
	entries := c.Entries(at, end)
	for i := range c.Known {
		x := &c.Known[i]
		for _, e := range x.Endpoints {
			until := cmp.Or(e.Until, e.Expired)
			if until == 0 || until > at {
				continue
			}
			s := x.seedOf(e)
			s.Until = uint32(end(until - 1).Unix())
			entries = append(entries, s)
		}
	}
	return slices.Compact(entries)
}

// ListedBy returns the case whose verdict lists a port of a server, with its endpoint. The server may have
// a name of earlier keys. The case is nil if there is none.
func (c *Cases) ListedBy(server flow.Pseudonym, port uint16) (*Case, Endpoint) {
	server = c.names.newest(wire.Name{Pseudonym: server}).Pseudonym
	for i := range c.Known {
		for _, e := range c.Known[i].Endpoints {
			if e.IsListed() && e.Host.Pseudonym == server && e.Port == port {
				return &c.Known[i], e
			}
		}
	}
	return nil, Endpoint{}
}

// Listing is [Cases.ListedBy] for the endpoint of a case, which it finds without reading all others.
func (c *Cases) Listing(of Endpoint) (*Case, Endpoint) {
	for i := range c.Known {
		for _, e := range c.Known[i].endpointsOf(of.Host) {
			if e.IsListed() && e.Port == of.Port {
				return &c.Known[i], e
			}
		}
	}
	return nil, Endpoint{}
}

// OfListing returns the case whose verdict a finding rests on, nil if it rests on none. stands is false if
// the listing was taken back: an epoch's findings are older than the newest verdicts.
func (c *Cases) OfListing(l *finding.Listing) (x *Case, stands bool) {
	if l == nil {
		return nil, false
	}
	server := c.names.newest(l.Server).Pseudonym
	for _, feed := range l.Feeds {
		known := c.Find(wire.CaseOfFeed(feed))
		hasExpired := func(e Endpoint) bool { return e.Expired > 0 && e.Host.Pseudonym == server }
		if known != nil && (known.lists(server) || slices.ContainsFunc(known.Endpoints, hasExpired)) {
			return known, true
		}
		x = cmp.Or(x, known)
	}
	return x, false
}

// isListed reports whether any verdict lists a host, by its newest name.
func (c *Cases) isListed(p flow.Pseudonym) bool {
	for i := range c.Known {
		if c.Known[i].lists(p) {
			return true
		}
	}
	return false
}

// CountEndpoints returns how many endpoints the verdict on a case lists, and how many wait for a repeated
// verdict, because they joined later or because the bots may have moved to them.
func (x *Case) CountEndpoints() (listed, unreviewed int) {
	for _, e := range x.Endpoints {
		if e.IsListed() {
			listed++
		}
	}
	if x.Verdict.Is != Botnet || x.Life == Gone {
		return listed, 0
	}
	for _, p := range x.Proposals() {
		t := x.Track(p.Host)
		isUndecided := t.Standing.NeedsDecision() && t.Clients > 0
		if !p.IsListed() && !x.hasLapsed(t) && (p.IsProposed || isUndecided) {
			unreviewed++
		}
	}
	return listed, unreviewed
}

// isCovered reports whether the verdict on a case is about one of its members. That on a campaign is about
// the servers that it lists, and the clients that the person saw.
func (x *Case) isCovered(m Member) bool {
	switch {
	case !x.isCampaign():
		return true
	case x.isTarget(m):
		return x.listedSince(m.Host) > 0
	}
	return m.Since <= x.Reviewed
}

// leavesMainOut reports whether a verdict has left out a main server. Some members may use only that one.
func (x *Case) leavesMainOut() bool {
	isLeftOut := func(e Endpoint) bool { return e.Joined <= x.Reviewed && !e.isFollowed() }
	return slices.ContainsFunc(x.mainEndpoints(), isLeftOut)
}
