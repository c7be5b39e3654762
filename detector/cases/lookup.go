package cases

import (
	"cmp"
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/internal/flow"
)

// Name returns a host by the name that it has since the keys rotated.
func (c *Cases) Name(m Member) Member { return c.names.now(m) }

// ByKey returns a function that finds the remembered case with a key, gone or not. The centre may
// have a name of earlier keys, and is zero if the kind has none. The function returns nil if there
// is no such case.
func (c *Cases) ByKey() func(kind, key string, centre flow.Pseudonym) *Case {
	known := map[identity]*Case{}
	for i := range c.Known {
		if x := &c.Known[i]; x.Key != "" && known[x.identity()] == nil { // as in byKey, the older one goes on
			known[x.identity()] = x
		}
	}
	return func(kind, key string, centre flow.Pseudonym) *Case {
		return known[identity{kind, key, c.names.host(flow.Host{Pseudonym: centre}).Pseudonym}]
	}
}

// sampled is how many hosts of a group are looked for in the cases. Pseudonyms are random, so the
// first ones are a fair sample.
const sampled = 32

// OfGroup returns the case of a group without a key, nil if it has none. The cases may be some
// epochs ahead of the group, as they are on a detector that catches up: then it is the case of its
// kind that has most of its hosts. A star around a listed C2 server has the case of that server.
func (c *Cases) OfGroup(g *Group) *Case {
	if server := c.ofListedStar(g); server != nil {
		return server
	}
	if x := c.Find(c.NumberOf(g)); x != nil && x.Kind == g.Kind {
		return x
	}
	sample := g.Members[:min(sampled, len(g.Members))]
	var best *Case
	most := len(sample) / 2
	for i := range c.Known {
		x := &c.Known[i]
		isAlike := x.Kind == g.Kind || c.mayBeTwin(x, g)
		if !isAlike || x.Life == Gone {
			continue
		}
		shared := 0
		for _, m := range sample {
			if _, in := find(x.Members, c.names.host(m.Host)); in {
				shared++
			}
		}
		if shared > most {
			best, most = x, shared
		}
	}
	return best
}

// Has reports whether a host is among the Members.
func (g *Group) Has(p flow.Pseudonym) bool {
	_, found := g.member(p)
	return found
}

// member returns one of the Members. A pseudonym does not tell its shard, so it searches each.
func (g *Group) member(p flow.Pseudonym) (Member, bool) {
	for s := range flow.Shards {
		if i, in := find(g.Members, flow.Host{Pseudonym: p, Shard: flow.Shard(s)}); in {
			return g.Members[i], true
		}
	}
	return Member{}, false
}

// Of returns the case that a host is in, or was in last; nil if there is none. Of several it is one
// in which the host is a bot rather than a server or victim, then one that its own traffic put it in,
// then the least likely one. left is when it was there last, 0 if it did not leave and the case
// is not gone.
func (c *Cases) Of(p flow.Pseudonym) (found *Case, left flow.Slice) {
	host := Member{Host: c.names.host(flow.Host{Pseudonym: p})}
	is := func(m Member) bool { return m.Host.Pseudonym == host.Host.Pseudonym }
	newest := flow.Slice(0) // when it was in found
	for i := range c.Known {
		x := &c.Known[i]
		at, gone := x.Seen, flow.Slice(0)
		if found != nil && at < newest {
			continue
		}
		if x.Life == Gone {
			gone = x.Seen
		}
		if !slices.ContainsFunc(x.Members, is) {
			former := slices.IndexFunc(x.Former, is)
			if former < 0 {
				continue
			}
			gone = x.Former[former].Last
			at = gone
		}
		if found == nil || cmp.Or(cmp.Compare(at, newest), cmp.Compare(x.accuses(host), found.accuses(host)), cmp.Compare(x.Gain, found.Gain)) > 0 {
			found, newest, left = x, at, gone
		}
	}
	return found, left
}

// accuses says how much a case holds against one of its hosts: from 0 to 2.
func (x *Case) accuses(m Member) int {
	switch {
	case x.ActsAs(m) != finding.Bot:
		return 0
	case x.Key != "" && x.State() != Harmless:
		return 2
	}
	return 1
}

// Alerted returns how many hosts an alert about the group counts: the server or victim of a rule's
// group is not among them.
func (g *Group) Alerted() int {
	if g.Key != "" && g.Centre != (flow.Pseudonym{}) {
		return g.Hosts - 1
	}
	return g.Hosts
}
