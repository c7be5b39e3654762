package cases

import (
	"slices"

	"github.com/flowhound/flowhound/detector/roster"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// names are those that hosts have since the keys rotated, by their former ones. For
// a day the graph has both: such hosts are there twice, and so are their groups. No name
// of now is a former one.
type names map[flow.Pseudonym]wire.Name

// newNames follows each host through all rotations to its newest name. It leaves out what no key
// holder can have said: names that go round, and a pseudonym that two generations rename.
func newNames(now map[wire.Name]wire.Name) names {
	renamed := make(map[flow.Pseudonym]int, len(now)) // in how many generations
	for before := range now {
		renamed[before.Pseudonym]++
	}
	ns := make(names, len(now))
	for before, n := range now {
		for next, ok := now[n]; ok && next.Generation > n.Generation; next, ok = now[n] {
			n = next
		}
		if renamed[before.Pseudonym] == 1 && renamed[n.Pseudonym] == 0 {
			ns[before.Pseudonym] = n
		}
	}
	return ns
}

// Rename gives hosts the names that they have since the keys rotated: the hosts of
// cases, and from now on whoever is asked for or comes in groups, seeds and rules.
func (c *Cases) Rename(now map[wire.Name]wire.Name) {
	if c.names = nil; len(now) == 0 {
		return
	}
	c.names = newNames(now)
	for i := range c.Known {
		x := &c.Known[i]
		x.Group = c.names.rename(x.Group)
		c.names.renameTracks(x)
		c.names.renameEndpoints(x)
		x.Served = c.names.all(x.Served)
		x.Shown = Former(c.names.all(Members(x.Shown)))
		former := c.names.all(Members(x.Former))
		x.Former = Former(slices.DeleteFunc(former, func(m Member) bool { _, still := find(x.Members, m.Host); return still }))
	}
	c.Servers = c.names.all(c.Servers)
	c.renameDismissals()
	c.renameCleanups()
	c.renameStays()
	c.Roster = c.Roster.Rename(func(r roster.Record) roster.Record {
		if n, former := c.names[r.Pseudonym]; former {
			r.Pseudonym, r.Generation = n.Pseudonym, n.Generation
		}
		return r
	})
}

// Former returns the names that hosts had before the keys rotated, by those of now. For a
// day the graph has contacts under both.
func (c *Cases) Former() map[flow.Pseudonym][]flow.Pseudonym {
	former := make(map[flow.Pseudonym][]flow.Pseudonym, len(c.names))
	for before := range c.names {
		now := c.names.host(flow.Host{Pseudonym: before}).Pseudonym
		former[now] = append(former[now], before)
	}
	return former
}

// all returns hosts by their names of now, each once.
func (ns names) all(hosts Members) Members {
	hosts = slices.Clone(hosts)
	for i := range hosts {
		hosts[i] = ns.now(hosts[i])
	}
	return unique(hosts)
}

// now returns a host by the name that its host has now.
func (ns names) now(m Member) Member {
	if n, former := ns[m.Host.Pseudonym]; former {
		m.Host.Pseudonym, m.Generation = n.Pseudonym, n.Generation
	}
	return m
}

// newest returns the name that a host has now.
func (ns names) newest(n wire.Name) wire.Name {
	if now, former := ns[n.Pseudonym]; former {
		return now
	}
	return n
}

func (ns names) host(h flow.Host) flow.Host { return ns.now(Member{Host: h}).Host }

// rename returns a group with its hosts' names of now. Two that have the same one
// are one host.
func (ns names) rename(g Group) Group {
	if !slices.ContainsFunc(g.Members, func(m Member) bool { return ns.now(m) != m }) {
		return g
	}
	named := make(Members, len(g.Members))
	for i, m := range g.Members {
		named[i] = ns.now(m)
	}
	g.Centre = ns.host(flow.Host{Pseudonym: g.Centre}).Pseudonym
	g.Campaign = ns.renameCampaign(g.Campaign)
	return g.named(named)
}

// named returns the group with other names of its hosts, by their places.
func (g Group) named(named Members) Group {
	members := unique(slices.Clone(named))
	var pairs Pairs
	for _, p := range g.Pairs {
		a, _ := find(members, named[p[0]].Host)
		b, _ := find(members, named[p[1]].Host)
		if a != b {
			pairs = append(pairs, [2]uint32{uint32(min(a, b)), uint32(max(a, b))})
		}
	}
	slices.SortFunc(pairs, comparePairs)
	g.Hosts -= len(named) - len(members)
	if g.Customers != nil {
		g.SetCustomers(*g.Customers - named.customers() + members.customers())
	}
	g.Members, g.Pairs = members, slices.Compact(pairs)
	return g
}

// again reports whether a group is there already by the other names of its hosts.
// The map has the hosts of the groups before it: their names of now, and those in
// the graph.
func (ns names) again(g *Group, before map[flow.Host]flow.Host) bool {
	if len(ns) == 0 || g.Key != "" {
		return false
	}
	twins := 0
	for _, m := range g.Members {
		if other, ok := before[ns.host(m.Host)]; ok && other != m.Host {
			twins++
		}
	}
	// A group by port has its own hosts under both names, so they are recorded only after the count.
	for _, m := range g.Members {
		now := ns.host(m.Host)
		if _, ok := before[now]; !ok {
			before[now] = m.Host
		}
	}
	return 2*twins >= len(g.Members)
}
