package cases

import (
	"slices"

	"github.com/flowhound/flowhound/detector/finding/beacon"
	"github.com/flowhound/flowhound/detector/finding/c2"
	"github.com/flowhound/flowhound/internal/flow"
)

// Hosts may beacon to a server before a feed lists it, and after the feed has dropped it. The case of the
// star then merges into that of the server, or goes on without it. The verdict goes along both ways.

// caseAround returns the case of a kind whose centre is a host, nil if there is none or it is gone.
func (c *Cases) caseAround(kind string, centre flow.Pseudonym) *Case {
	centre = c.names.host(flow.Host{Pseudonym: centre}).Pseudonym
	for i := range c.Known {
		if x := &c.Known[i]; x.Centre == centre && x.Kind == kind && x.Life != Gone {
			return x
		}
	}
	return nil
}

// ofListedStar returns the case of the server that a star was joined to, nil for any other group.
func (c *Cases) ofListedStar(g *Group) *Case {
	if g.Kind != beacon.Star || c.caseAround(beacon.Star, g.Centre) != nil {
		return nil
	}
	if campaign := c.listsStar(g); campaign != nil {
		return campaign
	}
	return c.caseAround(c2.Rule.Name, g.Centre)
}

// listsStar returns the campaign whose verdict lists the service of a star, nil for any other group. That
// verdict covers the star, which needs no case of its own.
func (c *Cases) listsStar(g *Group) *Case {
	if g.Kind != beacon.Star {
		return nil
	}
	campaign, _ := c.ListedBy(g.Centre, g.Service.Port)
	return campaign
}

// mergeStars ends the cases of the stars that the newest epoch joined to the clients of their servers, or
// whose servers a verdict lists.
func (c *Cases) mergeStars(servers map[flow.Pseudonym]bool) {
	joined := make(map[flow.Pseudonym]bool, len(servers))
	for p := range servers {
		joined[c.names.host(flow.Host{Pseudonym: p}).Pseudonym] = true
	}
	for i := range c.Known {
		star := &c.Known[i]
		isLeftOver := star.Kind == beacon.Star && star.Life != Gone && star.Seen < c.At
		if !isLeftOver {
			continue
		}
		if campaign := c.listsStar(&star.Group); campaign != nil {
			campaign.absorb(c.At, star, "a verdict confirms the server")
		} else if server := c.caseAround(c2.Rule.Name, star.Centre); server != nil && joined[star.Centre] {
			server.absorb(c.At, star, "a feed names the server")
		}
	}
}

// absorb merges the case of a star into that of its server. The server's case keeps its own verdict, and takes
// the star's if it never had one. A harmless verdict from before the listing then ends by itself, because
// the case has one more listed host.
func (x *Case) absorb(s flow.Slice, star *Case, why string) {
	star.Life = Gone
	star.Into = x.Number
	star.tell(Event{Slice: s, What: MergedInto, Case: x.Number, Reason: why})

	event := Event{Slice: s, What: TookIn, Case: star.Number}
	wasJudged := x.Verdict.Is != Open || x.Verdict.Place > 0
	if !wasJudged && star.Verdict.Is != Open {
		x.Verdict = star.Verdict
		event.Reason = "with its verdict " + star.Verdict.Is
	}
	x.tell(event)

	if x.Verdict.Is == Botnet && star.Verdict.Is == Botnet {
		x.addShown(s, star.Shown)
	}
	if !x.isCampaign() { // its verdict covers the members by when they joined it
		x.joinedAsIn(star)
	}
}

// joinedAsIn dates the members of a case back to when they joined another one. They are no new hosts of a
// confirmed botnet.
func (x *Case) joinedAsIn(other *Case) {
	x.Members = slices.Clone(x.Members)
	for i := range x.Members {
		m := &x.Members[i]
		if place, was := find(other.Members, m.Host); was && other.Members[place].Since < m.Since {
			m.Since = other.Members[place].Since
			m.First = other.Members[place].First
		}
	}
}

// isAbsorbed reports whether a case has merged into that of its listed server, whose verdict holds since.
func (c *Cases) isAbsorbed(x *Case) bool {
	into := c.Find(x.Into)
	return into != nil && (into.Key != "" || into.isCampaign() && !x.isCampaign())
}

// releaseStars gives the verdict on a server's case to the star that goes on without it. The verdict botnet
// does not pass: it may rest on the feed entry, which has just ceased to apply.
func (c *Cases) releaseStars() {
	for i := range c.Known {
		server := &c.Known[i]
		hadStar := server.Kind == c2.Rule.Name && server.Period > 0
		if !hadStar || server.Life == Gone || server.Seen == c.At || server.Verdict.Is == Botnet {
			continue
		}
		star := c.caseAround(beacon.Star, server.Centre)
		if star != nil && server.Verdict.Place > star.Verdict.Place {
			star.Verdict = server.Verdict
			star.tell(Event{Slice: c.At, What: SplitFrom, Case: server.Number, Reason: "with its verdict " + server.Verdict.Is})
		}
	}
}
