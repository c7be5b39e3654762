package beacon

import (
	"math"
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/round"
	"github.com/flowhound/flowhound/internal/flow"
)

// Most beacons are benign: mail, updates, monitoring. So a star counts if its server is not in the
// baseline, or there is none; a fan if its client walks a list of C2 servers (fallback.go); and
// either if its clients scan or spam, or feeds list its hosts (listed.go).

// company is what a node knows of the hosts of a star or fan that it owns.
type company struct {
	Asked, Scan, Mail int // clients, and those that do so

	Popular int // servers of a fan

	// Swept counts the clients whose beacon is part of their sweep.
	Swept int
}

// add adds what another node knows.
func (c *company) add(o company) {
	c.Asked, c.Scan, c.Mail, c.Popular = c.Asked+o.Asked, c.Scan+o.Scan, c.Mail+o.Mail, c.Popular+o.Popular
	c.Swept += o.Swept
}

// bad reports whether half of the callers scan, or half of them send spam.
func (c company) bad() bool {
	return c.Asked > 0 && 2*max(c.Scan, c.Mail) >= c.Asked
}

// counts reports whether a star or fan is worth a case.
func (s *Search) counts(g *group.Group, c company, l listing) bool {
	switch {
	case 2*c.Swept > c.Asked: // the servers are victims
		return false
	case c.bad() || finding.Infected(l.reasons, len(g.Members)):
		return true
	case g.Kind == Star:
		return s.Usual == nil || g.Clock.New
	}
	return g.Clock.List != group.NoList && 2*c.Popular < g.Links
}

// Read implements [finding.Reader].
func (s *Search) Read(_ *finding.Window, subjects []finding.Subject) error {
	s.subjects = subjects
	return nil
}

// Find adds the stars and fans that count to the groups.
func (s *Search) Find(w *finding.Window, found *finding.Result) error {
	s.Window = w
	own := make([]company, len(s.clocks))
	for i := range s.clocks {
		own[i] = s.companyOf(&s.clocks[i])
	}
	all, err := round.GatherEach(s.Ring, own)
	if err != nil {
		return err
	}
	bots := make(map[flow.Host]bool, len(s.Bots))
	for _, h := range s.Bots {
		bots[h] = true
	}
	var counting []group.Group
	for i, g := range s.clocks {
		var c company
		for _, told := range all {
			c.add(told[i])
		}
		if g.Kind == Star {
			found.Servers = append(found.Servers, g.Clock.Centre)
		}
		for j := range g.Members {
			m := &g.Members[j]
			if m.Seed = bots[m.Host]; m.Seed {
				g.Seeds++
			}
			if x, ok := s.View.Find(m.Host); ok {
				g.Hosts = append(g.Hosts, x)
			}
		}
		g.Gain -= math.Log(float64(s.Hosts)) // each host might have had such a group
		if g.Gain <= 0 {
			continue // among so many hosts it may well be an accident
		}
		l := s.listingOf(&g)
		if g.Clock.LoneSeeds = g.Seeds - l.signs; s.counts(&g, c, l) {
			counting = append(counting, g)
		}
	}
	lists, others := splitLists(counting)
	// Bots of one botnet have the same list, and each is a case, however many servers they share.
	found.Result = group.NewResult(s.View, slices.Concat(found.Groups, lists)).With(s.View, others)
	return nil
}

// companyOf returns what this node knows of a star or fan.
func (s *Search) companyOf(g *group.Group) company {
	var c company
	for _, m := range g.Members {
		x, ok := s.View.Find(m.Host)
		switch centre := m.Host == g.Clock.Centre.Host; {
		case !ok || !s.Owns(x):
		case g.Kind == Star && !centre:
			c.ask(s.AbuseOf(g, x, s.subjects))
			if _, swept := slices.BinarySearchFunc(s.swept(x), g.Clock.Centre.Host, flow.Host.Compare); swept {
				c.Swept++
			}
		case g.Kind == Fan && centre:
			c.ask(s.AbuseOf(g, x, s.subjects))
			// The servers of a steady list accept its requests, so they are no targets of a sweep.
			if g.Clock.List != group.SteadyList {
				c.Swept = min(len(s.swept(x)), 1)
			}
		case g.Kind == Fan && s.Peers(x) >= popular:
			c.Popular++
		}
	}
	return c
}

// ask adds what a caller does.
func (c *company) ask(abuse finding.Abuse) {
	c.Asked++
	if abuse.Scans {
		c.Scan++
	}
	if abuse.Spams {
		c.Mail++
	}
}
