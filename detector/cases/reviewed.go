package cases

import (
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/internal/flow"
)

// The verdict botnet says what a case is, and so convicts whoever joins it. But it is the review only of the
// customers that the person saw. The notices of later members wait for a review of their own.

// IsReviewed reports whether the verdict on a case is the review of a host, which may have a name of earlier keys.
func (c *Cases) IsReviewed(x *Case, p flow.Pseudonym) bool {
	return x.hasReviewed(c.names.host(flow.Host{Pseudonym: p}).Pseudonym)
}

// hasReviewed is [Cases.IsReviewed] for a host by its newest name.
func (x *Case) hasReviewed(p flow.Pseudonym) bool {
	if x.Verdict.Is != Botnet {
		return false
	}
	_, wasShown := find(x.Shown, flow.Host{Pseudonym: p})
	return wasShown || x.Verdict.FutureMembers
}

// CountReviewed returns how many bots of a confirmed case its verdict has reviewed, and how many joined later.
// Outside hosts do not count.
func (x *Case) CountReviewed() (reviewed, later int) {
	if x.Verdict.Is != Botnet {
		return 0, 0
	}
	for _, m := range x.customerBots(x.Members) {
		if x.hasReviewed(m.Host.Pseudonym) {
			reviewed++
		} else {
			later++
		}
	}
	return reviewed, later
}

// customerBots returns those of some hosts that can get a notice from a case.
func (x *Case) customerBots(hosts []Member) (bots []Member) {
	kind := all.KindOf(x.Kind)
	for _, m := range hosts {
		if x.roleIn(kind, m) == finding.Bot && x.isAccusedCustomer(kind, m) {
			bots = append(bots, m)
		}
	}
	return bots
}

// membersAt returns the bots that a case had in the epoch of a slice, and that can get a notice.
func (x *Case) membersAt(s flow.Slice) []Member {
	return slices.DeleteFunc(x.customerBots(slices.Concat(x.Members, Members(x.Former))), func(m Member) bool {
		hadLeft := m.Last != 0 && m.Last < min(s, x.Seen)
		return m.Since > s || hadLeft
	})
}

// addShown adds hosts to [Case.Shown] in a slice.
func (x *Case) addShown(s flow.Slice, hosts []Member) {
	shown := slices.Clone(Members(x.Shown))
	for _, m := range hosts {
		shown = append(shown, Member{Host: flow.Host{Pseudonym: m.Host.Pseudonym}, Generation: m.Generation, Last: s})
	}
	x.Shown = Former(unique(shown))
}

// followShown forgets the shown hosts that have been out of a case for a day. An address that comes back later
// may be another subscriber's.
func (x *Case) followShown(s, day flow.Slice) {
	if x.Verdict.Is != Botnet || len(x.Shown) == 0 {
		x.Shown = nil
		return
	}
	shown := slices.Clone(x.Shown)
	for _, m := range x.Members {
		if i, found := find(shown, flow.Host{Pseudonym: m.Host.Pseudonym}); found {
			shown[i].Last = max(shown[i].Last, x.Seen)
		}
	}
	x.Shown = slices.DeleteFunc(shown, func(m Member) bool { return s-m.Last > day })
}

// keepShownMembers forgets the shown hosts that are no members now.
func (x *Case) keepShownMembers() {
	x.Shown = slices.DeleteFunc(slices.Clone(x.Shown), func(m Member) bool { return m.Last < x.Seen })
}

// showPresentMembers migrates the cases of a release whose verdicts covered all members, present and future.
// They go on covering the hosts whose notices they have released.
func (c *Cases) showPresentMembers() {
	// The clients of a campaign's listed servers need not be its members.
	convicted := map[uint32][]Member{}
	for _, r := range c.Roster.Records {
		if r.Until == c.Roster.At {
			convicted[r.Case] = append(convicted[r.Case], Member{Host: flow.Host{Pseudonym: r.Pseudonym}, Generation: r.Generation})
		}
	}
	for i := range c.Known {
		x := &c.Known[i]
		// The verdict on a server's own case did not apply while the server was in a shared one.
		server := Server{Kind: x.Kind, Host: x.Centre, Clients: x.Members, Own: x}
		if x.Verdict.Is == Botnet && c.SharedCase(server) == nil {
			x.addShown(c.At, slices.Concat(x.membersAt(c.At), convicted[x.Number]))
		}
	}
}
