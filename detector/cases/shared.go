package cases

import (
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/internal/flow"
)

// Each listed server has a case of its own, up to a bound. The clients of the others share the case
// [finding.Others], which takes neither botnet nor harmless: it names no server that a person could check.
//
// Earlier releases had such a case from a dozen cases on, and took verdicts on it. That verdict passes to the
// own cases of the servers that the shared case had at the upgrade, and to no later server.

// isShared reports whether a case is of the clients of several listed servers.
func (x *Case) isShared() bool { return x.Key == finding.Others && x.isAboutServers() }

// decidesFindings reports whether a verdict changes what the findings of a case count.
func decidesFindings(verdict string) bool { return verdict == Botnet || verdict == Harmless }

// Server is a listed server with some of its clients, as a rule finds it.
type Server struct {
	Kind    string // of the finding
	Host    flow.Pseudonym
	Clients Members
	Own     *Case // nil if it has no case of its own
}

// SharedCase returns the shared case in which a server was seen last, nil if there is none.
func (c *Cases) SharedCase(s Server) *Case {
	if s.Own != nil && s.Own.Seen == c.At {
		return nil
	}
	return c.sharedAmong(c.Known, s)
}

// sharedAmong returns the shared case that has had a server since its own case was seen, nil if there is none.
func (c *Cases) sharedAmong(known []Case, s Server) *Case {
	for i := range known {
		x := &known[i]
		isNewer := s.Own == nil || s.Own.Seen < x.Seen
		if x.Kind == s.Kind && x.isShared() && x.Life != Gone && isNewer && c.hasFolded(x, s) {
			return x
		}
	}
	return nil
}

// hasFolded reports whether a shared case has a server. One that does not know its servers goes by the clients.
func (c *Cases) hasFolded(x *Case, s Server) bool {
	if s.Host == (flow.Pseudonym{}) { // the group is a shared one itself
		return false
	}
	if len(x.FoldedServers) == 0 {
		return slices.ContainsFunc(s.Clients, func(m Member) bool {
			_, isMember := find(x.Members, c.names.host(m.Host))
			return isMember
		})
	}
	newest := func(p flow.Pseudonym) flow.Pseudonym { return c.names.host(flow.Host{Pseudonym: p}).Pseudonym }
	return slices.ContainsFunc(x.FoldedServers, func(p flow.Pseudonym) bool { return newest(p) == newest(s.Host) })
}

// judgedShared returns copies of the shared cases that have a verdict.
func (c *Cases) judgedShared() (shared []Case) {
	for i := range c.Known {
		if x := &c.Known[i]; x.isShared() && x.Verdict.Is != Open {
			shared = append(shared, *x)
		}
	}
	return shared
}

// parentOf returns the one of some shared cases whose verdict a group takes into its own case, nil if there is none.
// The own case has not seen the group yet.
func (c *Cases) parentOf(g *Group, own *Case, shared []Case) *Case {
	if own.Verdict.Is == Harmless { // it held in the shared case too
		return nil
	}
	return c.sharedAmong(shared, Server{Kind: g.Kind, Host: g.Centre, Clients: g.Members, Own: own})
}

// inherit gives a server's own case the verdict of the shared case that it has left.
func (x *Case) inherit(s flow.Slice, shared *Case) {
	x.Verdict = shared.Verdict
	x.Verdict.Hosts = max(x.Hosts, shared.Verdict.Hosts)
	x.Verdict.Seeds = x.Seeds
	x.Shown = nil
	x.addShown(s, slices.DeleteFunc(slices.Clone(x.Members), func(m Member) bool { return !shared.hasReviewed(m.Host.Pseudonym) }))
	x.joinedAsIn(shared)
	x.tell(Event{Slice: s, What: SplitFrom, Case: shared.Number, Reason: "with its verdict " + shared.Verdict.Is})
}
