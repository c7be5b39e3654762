package succession

import "slices"

// The bots also use their vendor's cloud, or a mining pool. If that moves while the C2 server does, or while it is
// down, its new address looks like the successor.

// rival is another server of the bots that a candidate may have taken over from.
type rival struct {
	*Server
	handover
	clients Clients
}

// findRivals takes the servers that most clients of the candidate used before it, until the C2 server ended at
// least, and that they are not known to use still. clients has those of each of the Others.
func (c *candidate) findRivals(clients []Clients) {
	for i := range c.Others {
		old := &c.Others[i]
		if born, _ := old.Span(); born >= c.born && born > c.Oldest || old.Host == c.Host {
			continue
		}
		h := newHandover(clients[i], c.Server)
		hasMostClients := 2*h.clients >= len(c.Uses)
		endedLately := float64(h.ended)+leastSlices+h.pause >= float64(min(c.fromC2.ended, c.born))
		if hasMostClients && endedLately && !h.isRefuted() && !c.mayBeShortLived(old) {
			c.rivals = append(c.rivals, rival{old, h, clients[i]})
		}
	}
}

// mayBeShortLived reports whether another server may have been the C2 server, for too short a time to prove it.
func (c *candidate) mayBeShortLived(old *Server) bool {
	other := candidate{Botnet: c.Botnet, Server: old, fromC2: newHandover(c.Bots, old)}
	isOpen := !c.Before[old.Host].Standing.IsFinal() && !other.fromC2.isRefuted()
	return isOpen && other.keepsRarePort() && !other.hasOwnClients(0)
}

// ownClients returns how many clients a rival has that are no bots, and how many of them use the candidate. expected
// of them would if it had taken over from the rival.
func (c *candidate) ownClients(r rival) (own, moved int, expected float64) {
	bots := r.Count(c.Bots)
	movedBots := 0
	for _, u := range c.Uses {
		_, usedRival := r.clients[u.Client]
		_, isBot := c.Bots[u.Client]
		switch {
		case usedRival && isBot:
			movedBots++
		case usedRival:
			moved++
		}
	}
	own = len(r.Uses) - bots
	return own, moved, float64(own*movedBots) / float64(max(1, bots))
}

// follows reports whether the candidate goes on from a rival, and not from the C2 server: it has the rival's other
// clients, or its port.
func (c *candidate) follows(r rival) bool {
	own, moved, expected := c.ownClients(r)
	areUnseenBots := float64(own) <= 2*c.Unseen*float64(len(c.Bots))
	hasItsClients := !areUnseenBots && moved >= leastClients && float64(2*moved) >= expected
	hasItsPort := c.uses(r.Services()) && !c.uses(c.Botnet.Services)
	return hasItsClients || hasItsPort
}

// mayFollow reports whether the flows leave it open that the candidate goes on from a rival.
func (c *candidate) mayFollow(r rival) bool {
	const tellingClients = 6
	_, moved, expected := c.ownClients(r)
	lacksItsClients := expected >= tellingClients && float64(4*moved) <= expected
	hasOnlyC2Port := c.uses(c.Botnet.Services) && !c.uses(r.Services())
	return r.isPlausible() && (c.follows(r) || !lacksItsClients && !hasOnlyC2Port)
}

func (c *candidate) isFinal(r rival) bool { return c.Before[r.Host].Standing.IsFinal() }

// isHeir reports whether the candidate has taken over from a server that never inherits.
func (c *candidate) isHeir() bool {
	return slices.ContainsFunc(c.rivals, func(r rival) bool {
		return c.isFinal(r) && r.isProven() && (c.fromC2.isRefuted() || c.follows(r))
	})
}

// mayBeHeir reports whether more flows may show that.
func (c *candidate) mayBeHeir() bool { return slices.ContainsFunc(c.rivals, c.isFinal) }
