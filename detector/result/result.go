// Package result holds what one epoch found. Package epoch writes a [Result] once. The cases, the
// bot score, the API and the commands for files only read it.
//
// A result names hosts by their pseudonyms, and refers to no graph. It is therefore the same on every
// node of a ring, and stays valid after the window has moved on.
package result

import (
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/internal/succession"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Result is what one epoch found. Neither it nor anything that it refers to changes after the epoch,
// so it is safe for concurrent use. A reader that wants to change a part must copy the part first.
type Result struct {
	// At is the last slice of the window. EndOf returns the time at which a slice ended; it is nil if
	// the window has no times, as with an edge list.
	At    flow.Slice
	EndOf func(flow.Slice) time.Time
	// OldestSlice is the first slice of the window, 0 if the graph has forgotten nothing.
	OldestSlice flow.Slice
	// SearchedAt is the last slice of the window in which the searches found their groups. In a large
	// graph it is before At. What is known of their members is that of the first epoch that had them.
	SearchedAt flow.Slice
	// CustomersKnown says that the window has a host within the customer prefixes.
	CustomersKnown bool
	// Groups have the surest botnet first, then the highest gain. The order ignores the indicators that
	// need the number of customers in a group.
	Groups []Group
	// Subjects are the customers with findings of rules, in canonical order.
	Subjects []finding.Subject
	// Listed are the listed hosts in the window, in a group or not, in canonical order.
	Listed []Listed
	// Entries has what the feeds say of each host that they list, in the window or not, and with or
	// without a doubt. An entry that has ended within the window has none.
	Entries map[flow.Pseudonym][]wire.Seed
	// Centres are the servers that many hosts beacon to, in a group or not. In the first week the
	// cases remember them as usual.
	Centres []group.Member
	// Botnets are what the window shows of the cases whose verdicts list servers.
	Botnets []succession.Observed
	// Suspected are the servers of the cases that alert and wait for a verdict, in canonical order.
	Suspected []succession.Server
	// Popular are the listed and the proposed servers that customers use like legitimate ones, in canonical order.
	Popular []flow.Host
	// Joins say which findings and members of groups are another customer's than their host's.
	Joins []*Join
	// Trails are those of the epoch before, until [Result.Attribute] has added the flows of this one.
	Trails Trails
	// Reports are what outside reports say of customers, in the window or not. Issues has, for each feed with
	// the role infected, when its newest reports about bots begin.
	Reports []wire.Report
	Issues  map[string][]time.Time

	joined  map[findingID][]*Join // those of findings
	trailed []wire.Question       // about the flows in Trails
}

// Group is a set of hosts that a search or a rule put together.
type Group struct {
	finding.Facts
	// Members are all its hosts, in canonical order.
	Members []Member
	// Pairs are the first [group.MaxPairs] pairs of members that have a link.
	Pairs []group.Pair
	// Centre is the member that all others are linked with. It is zero if the kind has none.
	Centre flow.Pseudonym
}

// Listed is a host that a threat feed or a honeypot lists without a doubt.
type Listed struct {
	// Member has the facts that hold for the host in any group.
	Member
	// Feeds are the names of the lists that have the host, ascending. An edge list names none.
	Feeds []string
}

// IsListed reports whether a host is among Listed.
func (r *Result) IsListed(h flow.Host) bool {
	_, found := slices.BinarySearchFunc(r.Listed, h, func(l Listed, h flow.Host) int { return l.Compare(h) })
	return found
}

// EndOfListing returns when the last entry that lists a host without a doubt has ended. It returns the zero
// time if one still holds, or if there is none.
func (r *Result) EndOfListing(p flow.Pseudonym) (last time.Time) {
	for _, e := range r.Entries[p] {
		if e.Doubt != "" {
			continue
		}
		until := time.Unix(int64(e.Until), 0)
		if e.Until == 0 || r.EndOf == nil || !until.Before(r.EndOf(r.At)) {
			return time.Time{}
		}
		if until.After(last) {
			last = until
		}
	}
	return last
}

// FeedsOf returns the names of the lists that have a host, ascending.
func (r *Result) FeedsOf(h flow.Host) []string {
	i, found := slices.BinarySearchFunc(r.Listed, h, func(l Listed, h flow.Host) int { return l.Compare(h) })
	if !found {
		return nil
	}
	return r.Listed[i].Feeds
}

// FindingOf returns the finding that puts a member into the group of a rule. It returns false for
// the centre of the group, and in the group of a search.
func (r *Result) FindingOf(g *Group, h flow.Host) (finding.Finding, bool) {
	if !g.IsRule() || h.Pseudonym == g.Centre {
		return finding.Finding{}, false
	}
	return r.Finding(g.Kind, h)
}

// Finding returns a host's finding of a kind, and whether it has one.
func (r *Result) Finding(kind string, h flow.Host) (finding.Finding, bool) {
	i, found := slices.BinarySearchFunc(r.Subjects, h, func(s finding.Subject, h flow.Host) int { return s.Compare(h) })
	if !found {
		return finding.Finding{}, false
	}
	for _, f := range r.Subjects[i].Findings {
		if f.Kind == kind {
			return f, true
		}
	}
	return finding.Finding{}, false
}

// Self returns r. An epoch embeds its result, and so has this method too. Package score therefore
// accepts an epoch without importing package epoch.
func (r *Result) Self() *Result { return r }
