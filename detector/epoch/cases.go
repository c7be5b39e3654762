package epoch

import (
	"cmp"
	"slices"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/internal/flow"
)

// CaseGroups returns the groups as the cases keep them, and the known bots in them.
func (e *Epoch) CaseGroups() (groups []cases.Group, seeds []flow.Host) {
	groups = make([]cases.Group, len(e.Groups))
	for i, g := range e.Groups {
		c := cases.Group{Facts: e.Facts[i], Members: caseMembers(g.Members), Ports: ports(g.Pairs)}
		if centre := g.Centre(); centre != nil {
			c.Centre = centre.Pseudonym
		}
		if i < len(e.Contacts) {
			for j, at := range e.Contacts[i] {
				c.Members[j].Contact = at
			}
		}
		if i < len(e.Flows) {
			for j, f := range e.Flows[i] {
				c.Members[j].Flow = f
			}
		}
		for _, m := range g.Members {
			if m.Seed {
				seeds = append(seeds, m.Host)
				c.Feeds = append(c.Feeds, e.Feeds(m.Host)...)
			}
		}
		slices.Sort(c.Feeds)
		c.Feeds = slices.Compact(c.Feeds)
		for _, p := range g.Pairs {
			c.Pairs = append(c.Pairs, p.Members)
		}
		groups[i] = c
	}
	return groups, seeds
}

func caseMembers(hosts []group.Member) cases.Members {
	list := make(cases.Members, len(hosts))
	for i, m := range hosts {
		list[i] = cases.Member{Host: m.Host, Generation: m.Generation, Customer: m.Customer}
	}
	return list
}

// TellSuspects tells the suspects which cases they are in, and since when. The groups are
// those that the cases took.
func (e *Epoch) TellSuspects(groups []cases.Group, c *cases.Cases) {
	found := make([]*cases.Case, len(groups)+1) // by the number of the group
	for i := range groups {
		found[i+1] = c.Find(c.NumberOf(&groups[i]))
		if found[i+1] == nil && groups[i].Key == "" {
			// An earlier release may have ranked this epoch first, and found other hosts in the group.
			found[i+1] = c.OfGroup(&groups[i])
		}
	}
	for i := range e.Suspects {
		s := &e.Suspects[i]
		if x := found[s.Group]; x != nil {
			s.Case, s.Since = x.Number, e.End(x.Joined(s.Host))
		}
	}
}

// ports counts the services that linked pairs use, the most used first.
func ports(pairs []group.Pair) (found []cases.Port) {
	links := map[cases.Port]int{}
	for _, p := range pairs {
		if p.Proto != 0 {
			links[cases.Port{Proto: p.Proto, Number: p.Port}]++
		}
	}
	for p, n := range links {
		p.Links = n
		found = append(found, p)
	}
	slices.SortFunc(found, func(a, b cases.Port) int {
		return cmp.Or(cmp.Compare(b.Links, a.Links), cmp.Compare(a.Proto, b.Proto), cmp.Compare(a.Number, b.Number))
	})
	return found
}
