package cases

import (
	"slices"

	"github.com/flowhound/flowhound/detector/result"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// The result says whose the findings of a host are, and a case has them under these customers alone.

// as returns a member as the customer of a join, which may be nil.
func (m Member) as(j *result.Join) Member {
	if j != nil {
		m.Host, m.Generation = j.Subscriber.Host, j.Subscriber.Generation
		m.Flow = j.Flow(m.Flow)
	}
	return m
}

// withSubscribers returns the group with other hosts, by their places. Two that are one customer count once.
func (g Group) withSubscribers(named Members) Group {
	hosts := g.Hosts
	if centre := slices.IndexFunc(g.Members, func(m Member) bool { return m.Host.Pseudonym == g.Centre }); centre >= 0 {
		g.Centre = named[centre].Host.Pseudonym
	}
	g = g.named(named)
	if g.Centre != (flow.Pseudonym{}) { // each host has one link
		g.Links = max(0, g.Links-(hosts-g.Hosts))
	}
	return g
}

// joinMembers returns a group, which has the members of a result's group, with the subscribers of their joins.
func (g Group) joinMembers(members []result.Member) Group {
	if !slices.ContainsFunc(members, func(m result.Member) bool { return m.Join() != nil }) {
		return g
	}
	named := slices.Clone(g.Members)
	for i, m := range g.Members {
		joins := members[i].Joins()
		named[i] = m.as(joins[0])
		for _, j := range joins[1:] {
			named = append(named, m.as(j))
		}
	}
	further := named[len(g.Members):]
	g.Hosts += len(further)
	if g.Customers != nil {
		g.SetCustomers(*g.Customers + further.customers())
	}
	return g.withSubscribers(named)
}

// withoutUnaccused leaves out of the groups of rules the members whose flows are disputed, or those of an exempt
// subscriber. The rules have examined only the host.
func (c *Cases) withoutUnaccused(groups []result.Group) (rest []result.Group) {
	exempt := map[behaviour]bool{}
	for name, kind := range c.Exempt() {
		exempt[behaviour{name.Pseudonym, kind}] = true
	}
	accuses := func(j *result.Join) bool {
		return j == nil || j.Proof != flow.Disputed && !exempt[behaviour{c.names.host(j.Subscriber.Host).Pseudonym, j.Kind}]
	}
	isUnaccused := func(m result.Member) bool { return !slices.ContainsFunc(m.Joins(), accuses) }
	for _, g := range groups {
		if g.IsRule() && slices.ContainsFunc(g.Members, isUnaccused) {
			g = withoutMembers(g, isUnaccused)
		}
		if hasBot := slices.ContainsFunc(g.Members, func(m result.Member) bool { return m.Pseudonym != g.Centre }); hasBot || !g.IsRule() {
			rest = append(rest, g)
		}
	}
	return rest
}

// behaviour is a kind of finding of a host, by its newest name.
type behaviour struct {
	host flow.Pseudonym
	kind string
}

func (c *Cases) behaviourOf(j *result.Join, kind string) behaviour {
	return behaviour{c.names.newest(j.Host).Pseudonym, kind}
}

// followJoins gives customers the places that the hosts of their findings have in the cases, so that they are no
// newcomers in the groups of the next epoch.
func (c *Cases) followJoins(groups []result.Group) {
	joins := map[behaviour][]*result.Join{}
	for _, g := range groups {
		for i := range g.Members {
			if j := g.Members[i].Join(); j != nil && !j.IsOwn() {
				b := c.behaviourOf(j, g.Kind)
				joins[b] = append(joins[b], j)
			}
		}
	}
	if len(joins) == 0 {
		return
	}
	for i := range c.Known {
		c.followJoinsIn(&c.Known[i], joins)
	}
}

func (c *Cases) followJoinsIn(x *Case, joins map[behaviour][]*result.Join) {
	var named, shown Members
	for i, m := range x.Members {
		candidates := joins[behaviour{m.Host.Pseudonym, x.Kind}]
		// With a flow from before the tenure, the place is that of an earlier holder.
		place := slices.IndexFunc(candidates, func(j *result.Join) bool { return !m.Flow.Known() || j.Has(m.Flow.Second) })
		if place < 0 {
			continue
		}
		j := candidates[place]
		m.Since = max(m.Since, min(j.Since, x.Seen))
		if m.First != 0 {
			m.First = max(m.First, min(j.Since, x.Seen))
		}
		if named == nil {
			named = slices.Clone(x.Members)
		}
		named[i] = c.names.now(m.as(j))
		sawAnother := j.OfSubscriber || j.Since > x.Verdict.Since
		if x.hasReviewed(m.Host.Pseudonym) && !sawAnother {
			shown = append(shown, named[i])
		}
	}
	if named == nil {
		return
	}
	x.addShown(x.Seen, shown)
	x.Group = x.withSubscribers(named)
	x.Former = slices.DeleteFunc(slices.Clone(x.Former), func(m Member) bool {
		_, isMember := find(x.Members, m.Host)
		return isMember
	})
}

// CoversNextHolder reports whether a subscriber's dismissal of a kind is one of release 0.6.0. That listed a finding
// under the former holder, and took the dismissal there for the true holder's.
func (c *Cases) CoversNextHolder(p flow.Pseudonym, kind string) bool {
	return slices.ContainsFunc(c.DismissalsOf(p), func(d Dismissal) bool { return d.Kind == kind && d.At <= c.FormerDismissedAt })
}

// passDismissals gives subscribers the dismissals of their findings at addresses. One from before a tenure
// was meant for an earlier holder, and stays with the address.
func (c *Cases) passDismissals(joins []*result.Join) {
	if len(joins) == 0 || len(c.Dismissals) == 0 {
		return
	}
	sole := map[behaviour]*result.Join{}
	for _, j := range joins {
		if j.Sole {
			sole[c.behaviourOf(j, j.Kind)] = j
		}
	}
	c.Dismissals = slices.Clone(c.Dismissals)
	for i, d := range c.Dismissals {
		madeIn := d.Since + 1
		if j := sole[behaviour{d.Host.Pseudonym, d.Kind}]; j != nil && madeIn >= j.Since {
			c.Dismissals[i].Host = wire.Name{Pseudonym: j.Subscriber.Host.Pseudonym, Generation: j.Subscriber.Generation}
		}
	}
	c.renameDismissals()
}
