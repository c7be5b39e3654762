package shared

import (
	"cmp"
	"slices"

	"github.com/flowhound/flowhound/detector/graph"
)

// Notices lead known bots to the same servers: the garden's page, or the vendor's server after an update. There, they
// are clients like any other.

// treatmentOf returns the time around a known bot's cleanup or its stay in the garden, and whether it has one. The new
// servers of confirmed bots are left to their case, which knows where the bots came from.
func (n *node) treatmentOf(x graph.Vertex) (treatment graph.Period, ok bool) {
	if bot := n.bots[x]; bot == nil || bot.sources.has(confirmed) {
		return graph.Period{}, false
	}
	treatment, ok = n.Verdicts.Treated[n.View.Host(x).Pseudonym]
	return treatment, ok
}

// mayFollowNotice reports whether the treatment of a known bot may have caused one of its links.
func (n *node) mayFollowNotice(x graph.Vertex, use serverUse, treatment graph.Period, h history) bool {
	first := cmp.Or(use.first, n.Activity.WebLinkBegan(x, n.View.Host(use.host)))
	if !treatment.HasBegin(first, n.Activity.Oldest()) {
		return false
	}
	// The notice comes after the attack, however soon the claim follows.
	return h.attack.IsZero() || n.End(first).After(h.attack)
}

// splitTreated gives the links that may follow a notice to a second user, which is no known bot.
func (h *neighbourhood) splitTreated() {
	follows := func(l userLink) bool { return l.MayFollowNotice }
	isOwn := func(l userLink) bool { return !l.MayFollowNotice }
	var clients []user
	for i, bot := range h.users {
		if !slices.ContainsFunc(bot.Links, follows) {
			continue
		}
		h.users[i] = bot.without(follows)
		client := bot.without(isOwn)
		client.Origins, client.Flood = nil, raid{}
		clients = append(clients, client)
	}
	h.users = append(h.users, clients...)
}

// without returns a copy of a user that lacks some links.
func (u user) without(drop func(userLink) bool) user {
	u.Links = slices.DeleteFunc(slices.Clone(u.Links), drop)
	u.hosts = slices.Clone(u.hosts)
	for i, host := range u.hosts {
		u.hosts[i] = host.without(drop)
	}
	return u
}
