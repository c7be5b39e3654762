package cases

import (
	"cmp"
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Families returns the bots and servers of the cases that are [Cases.Confirmed] with a family, ordered by
// the family's name. Victims, former members and dismissed ones are left out.
func (c *Cases) Families() []finding.Family {
	return c.confirmedBy(func(x *Case) string { return x.Verdict.Family })
}

// confirmedBy returns the hosts of the cases that are [Cases.Confirmed], joined and ordered by a name.
// It leaves out the cases whose name is "".
func (c *Cases) confirmedBy(nameOf func(*Case) string) (families []finding.Family) {
	former := c.Former()
	for i := range c.Known {
		x := &c.Known[i]
		if !c.Confirmed(x) || nameOf(x) == "" {
			continue
		}
		at, known := slices.BinarySearchFunc(families, nameOf(x), func(f finding.Family, name string) int { return cmp.Compare(f.Name, name) })
		if !known {
			families = slices.Insert(families, at, finding.Family{Name: nameOf(x)})
		}
		c.addTo(&families[at], x, former)
	}
	return families
}

// botnetName returns the family of a confirmed case, or "case 12" if its verdict names none.
func (x *Case) botnetName() string { return cmp.Or(x.Verdict.Family, wire.VerdictFeed(x.Number)) }

// CampaignSource returns what the known bots that led to a campaign have in common, "" for any other case. A verdict
// keeps it, because the notices go on when the reports of those bots have expired.
func (x *Case) CampaignSource() string {
	if !x.isCampaign() {
		return ""
	}
	return cmp.Or(x.Verdict.Source, x.Campaign.Source)
}

// Verdicts returns the bots of the cases that are [Cases.Confirmed], and the hosts whose findings are
// dismissed, or harmless by a verdict or a rule.
func (c *Cases) Verdicts() finding.Verdicts {
	former := c.Former()
	v := finding.Verdicts{Cleared: c.cleared(former)}
	v.Cleaned = c.cleaned(former)
	v.Treated = c.treatments(former)
	v.Walled = c.walled(former)
	v.Targets = c.targets(former)
	v.Convictions = c.convictions(former)
	v.C2Clients = c.c2Clients(former)
	c.addTracks(&v, former)
	v.Confirmed = c.confirmedBy((*Case).botnetName)
	for _, botnet := range v.Confirmed {
		for _, bot := range botnet.Bots {
			v.Bots = append(v.Bots, bot.Host)
		}
	}
	return v
}

// cleared returns [finding.Verdicts.Cleared].
func (c *Cases) cleared(former map[flow.Pseudonym][]flow.Pseudonym) map[flow.Pseudonym][]string {
	kinds := map[flow.Pseudonym][]string{}
	for i := range c.Known {
		if x := &c.Known[i]; x.Key != "" && x.State() == Harmless {
			for _, m := range x.Members {
				for _, name := range append([]flow.Pseudonym{m.Host.Pseudonym}, former[m.Host.Pseudonym]...) {
					kinds[name] = append(kinds[name], x.Kind)
				}
			}
		}
	}
	for _, d := range c.Dismissals {
		for _, name := range append([]flow.Pseudonym{d.Host.Pseudonym}, former[d.Host.Pseudonym]...) {
			kinds[name] = append(kinds[name], d.Kind)
		}
	}
	return kinds
}

// targets returns [finding.Verdicts.Targets].
func (c *Cases) targets(former map[flow.Pseudonym][]flow.Pseudonym) map[string][]flow.Pseudonym {
	targets := map[string][]flow.Pseudonym{}
	for i := range c.Known {
		x := &c.Known[i]
		hasTarget := x.Key != "" && x.Centre != flow.Pseudonym{}
		if hasTarget && x.Life != Gone && !c.Confirmed(x) {
			targets[x.Kind] = append(append(targets[x.Kind], x.Centre), former[x.Centre]...)
		}
	}
	return targets
}

// addTo adds the hosts of a case to a family, under their newest and their former names.
func (c *Cases) addTo(f *finding.Family, x *Case, former map[flow.Pseudonym][]flow.Pseudonym) {
	if x.isCampaign() && !x.IsFollowed() && !x.HasExpired() { // a verdict that lists no server says nothing of any client
		return
	}
	kind := all.KindOf(x.Kind)
	hasVisitors := x.leavesMainOut()
	for _, m := range x.Members {
		if c.IsDismissed(x, m.Host.Pseudonym) || !x.isCovered(m) {
			continue
		}
		role := x.roleIn(kind, m)
		_, usesListed := find(x.Bots, m.Host)
		if role == finding.Bot && hasVisitors && !usesListed {
			continue
		}
		add := func(name flow.Pseudonym) {
			switch h := (flow.Host{Pseudonym: name, Shard: m.Host.Shard}); role {
			case finding.Bot:
				f.Bots = append(f.Bots, finding.KnownBot{Host: h, Newest: m.Host.Pseudonym})
			case finding.Server:
				f.Servers = append(f.Servers, h)
			}
		}
		add(m.Host.Pseudonym)
		for _, name := range former[m.Host.Pseudonym] {
			add(name)
		}
	}
}
