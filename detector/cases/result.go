package cases

import (
	"cmp"
	"slices"

	"github.com/flowhound/flowhound/detector/result"
	"github.com/flowhound/flowhound/internal/flow"
)

// Advance takes the result of the next epoch: the baseline learns its beacon servers, and its groups
// begin or continue cases. A result that is not newer than the last one is ignored. The cases copy
// what they keep, and change nothing in the result.
func (c *Cases) Advance(r *result.Result) {
	servers := make([]Member, len(r.Centres))
	for i, m := range r.Centres {
		servers[i] = Member{Host: m.Host, Generation: m.Generation}
	}
	c.Learn(r.At, servers)

	found, joined := joinServers(r)
	if r.At > c.At {
		c.Trails = r.Trails
		c.followJoins(found)
		c.passDismissals(r.Joins)
		c.follow(r)
	}
	found = c.withoutUnaccused(found)
	found = slices.DeleteFunc(found, func(g result.Group) bool { return c.IsKnown(&g) })
	groups := make([]Group, len(found))
	var listed []flow.Host
	for i := range found {
		groups[i] = NewGroup(r, &found[i])
		for _, m := range found[i].Members {
			if m.Listed {
				listed = append(listed, Member{Host: m.Host}.as(m.Join()).Host)
			}
		}
	}
	groups = slices.DeleteFunc(groups, func(g Group) bool { return c.listsStar(&g) != nil })
	before := c.listedHostsByCase()
	c.step(r.At, groups, listed, c.convictedGroups(r), func() {
		c.notePopular(r.Popular)
		c.noteEndedListings(r, before)
		c.mergeStars(joined)
		c.releaseStars()
		c.closeDelisted(r.Entries)
		c.keepSuspected(r.Suspected)
	})
}

// For returns the case of a group of the newest result, nil if the group has none.
func (c *Cases) For(g *result.Group) *Case {
	if confirmed := c.knowing(g); confirmed != nil {
		return confirmed
	}
	sample := g.Members[:min(sampled, len(g.Members))]
	head := Group{Facts: g.Facts, Centre: g.Centre, Members: newMembers(sample)}.joinMembers(sample)
	if g.IsRule() {
		return c.Find(c.NumberOf(&head))
	}
	return c.OfGroup(&head)
}

// Annotate returns copies of some suspects of the newest result. Each copy has the number of the case
// that the suspect's group belongs to, and the time at which the suspect joined that case.
func (c *Cases) Annotate(r *result.Result, suspects ...result.Suspect) []result.Suspect {
	caseOf := map[int]*Case{0: nil} // by the number of a group; 0 stands for none
	copies := make([]result.Suspect, len(suspects))
	for i, s := range suspects {
		x, isKnown := caseOf[s.Group]
		if !isKnown {
			x = c.For(&r.Groups[s.Group-1])
			caseOf[s.Group] = x
		}
		if x != nil {
			s.Case = x.Number
			s.Since = r.EndOf(x.Joined(c.names.host(s.Host)))
		}
		copies[i] = s
	}
	return copies
}

// NewGroup returns a group of a result in the form in which a case keeps it.
func NewGroup(r *result.Result, g *result.Group) Group {
	kept := Group{Facts: g.Facts, Centre: g.Centre, Members: newMembers(g.Members), Ports: ports(g)}
	kept.FoldedServers = foldedServers(r, g)
	kept.ListedHosts = listedHosts(r, g)
	kept.JoinedAddresses = joinedAddresses(g)
	if !g.IsRule() {
		kept.SearchedAt = r.SearchedAt
	}
	for _, p := range g.Pairs {
		kept.Pairs = append(kept.Pairs, p.Members)
	}
	for i := range g.Members {
		if m := &g.Members[i]; m.Listed {
			kept.Feeds = append(kept.Feeds, r.FeedsOf(m.Host)...)
		}
	}
	slices.Sort(kept.Feeds)
	kept.Feeds = slices.Compact(kept.Feeds)
	return kept.joinMembers(g.Members)
}

func newMembers(members []result.Member) Members {
	kept := make(Members, len(members))
	for i := range members {
		m := &members[i]
		kept[i] = Member{Host: m.Host, Generation: m.Generation, Customer: m.Customer, Contact: m.LastSent, Flow: m.Flow}
	}
	return kept
}

// ports counts the services that linked pairs use, the most used first.
func ports(g *result.Group) (found []Port) {
	links := map[Port]int{}
	for _, p := range g.Pairs {
		if p.Proto != 0 {
			links[Port{Proto: p.Proto, Number: p.Port}]++
		}
	}
	for p, n := range links {
		p.Links = n
		found = append(found, p)
	}
	slices.SortFunc(found, func(a, b Port) int {
		return cmp.Or(cmp.Compare(b.Links, a.Links), cmp.Compare(a.Proto, b.Proto), cmp.Compare(a.Number, b.Number))
	})
	return found
}
