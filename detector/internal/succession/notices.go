package succession

import (
	"slices"

	"github.com/flowhound/flowhound/detector/graph"
)

// Notices make bots leave their C2 server too. An updated device turns to a server of its vendor, and a walled line to
// the garden's page. A bot is treated if its cleanup or its stay in the garden is known. The others are witnesses, though
// an owner may update without a word, and a garden may not tell whom it walls.

// withoutTreated returns the server without the uses by treated bots.
func (c *candidate) withoutTreated() *Server {
	s := *c.Server
	s.Uses = slices.DeleteFunc(slices.Clone(s.Uses), func(u Use) bool { return c.Bots[u.Client].Treated > 0 })
	return &s
}

// RestsOnTreated reports whether a server has too few witnesses for a move, and more treated bots.
func RestsOnTreated(witnesses, treated int) bool {
	return witnesses < leastClients && treated > witnesses
}

// followsTreatment reports whether the bots came to the server with their treatment, and nothing points to the botnet.
func (c *candidate) followsTreatment() bool {
	if c.uses(c.Botnet.Services) { // their claims may be false
		return false
	}
	if c.Before[c.Host].Standing == AfterNotice { // the window forgets when they came
		return c.witnesses.clients < leastClients
	}
	came := 0
	for _, u := range c.Uses {
		if treated := c.Bots[u.Client].Treated; treated > 0 && u.First >= treated {
			came++
		}
	}
	return c.isNew && RestsOnTreated(c.witnesses.clients, came)
}

// mayFollowNotices reports whether updates or a garden explain the bots of the server as well as a move does.
func (c *candidate) mayFollowNotices() bool {
	treated := c.fromC2.clients - c.witnesses.clients
	switch {
	case c.keepsRarePort(): // a vendor or a garden seldom has it
		return RestsOnTreated(c.witnesses.clients, treated)
	case treated > c.witnesses.clients: // the few others have probably done the same
		return true
	case c.mainService().Layer() == graph.Web && !c.uses(c.Botnet.Services): // as a garden's page
		return true
	}
	return goodShare*c.leftBehind() > c.fromC2.clients // owners update one by one
}

// IsCrowd reports whether a server that had so many bots has more newcomers than new infections explain.
func IsCrowd(newcomers, bots int) bool { return newcomers > max(fewBots, bots/goodShare) }
