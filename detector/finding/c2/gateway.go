package c2

import "github.com/flowhound/flowhound/detector/finding"

// The bots of a proxy network use their gateway at random and with content, as visitors use a web site. But they
// upload. So do backups and cameras, whose cloud may have taken over a listed address. The origin of the data tells
// them apart: a proxy has fetched it from many other servers, and a camera has made it.

const (
	// fetchedBytes is the most that a proxy fetches from each server of its line, on average: about ten pages.
	fetchedBytes = 400_000
	// fetchedSamples is what sampling adds to that, in bytes of sampled packets. It hides most servers, and shows
	// the rest by a packet or two.
	fetchedSamples = 2 * 1500
	// strangersOneIn bounds the clients of a gateway that do not relay. An address with more is shared.
	strangersOneIn = 3
)

func isMost(some, all int) bool { return strangersOneIn*(all-some) <= all }

// gateway is a listed socket that is popular with proxies. That excuses only its other clients.
type gateway struct {
	// isConfirmed says that a verdict calls its uploaders bots, so that their flows need not show that.
	isConfirmed bool
	// hasBulk says that many of these exceed [connection.mostFetched], as proxies do that scrape few sites.
	hasBulk bool
	// usualSites are those of the median customer, if it is not confirmed.
	usualSites int
}

// findGateways sets [popularServer.gateway]. It takes a round if only a feed names a server that may be one.
func (p popularServers) findGateways(w *finding.Window) error {
	candidates := map[socket]bool{}
	for at, s := range p {
		hasUploaders := s.Relays+s.Bulk >= several // beacons alone make no gateway
		switch {
		case s.isCrowded(w.Customers()): // telemetry is uploaded too
		case isMost(s.Confirmed, s.Clients) && hasUploaders:
			s.gateway = &gateway{isConfirmed: true, hasBulk: !isMost(s.Clients-s.Bulk, s.Clients)}
			p[at] = s
		case isMost(s.Relays, s.Clients):
			candidates[at] = true
		}
	}
	if len(candidates) == 0 {
		return nil
	}
	r, err := surveyReach(w, candidates)
	if err != nil {
		return err
	}
	for at, s := range p {
		if candidates[at] && r.showsProxies(at, w.OneDirection()) {
			s.gateway = &gateway{usualSites: r.median()}
			p[at] = s
		}
	}
	return nil
}

// convicts reports whether a client of the gateway is one of its bots.
func (g *gateway) convicts(w *finding.Window, c connection) bool {
	isUpload := c.Uploads() == finding.AnswerYes
	switch {
	case !g.isConfirmed:
		return isUpload && c.mayRelay(w) && sitesOf(w, c.client) > g.usualSites
	case c.isBulk(w) && !g.hasBulk: // a camera among the bots
		return false
	case w.LacksReplies(c.client) || w.LacksReturnPaths(): // less may be a visitor's request, or its ACKs
		return isUpload
	}
	return c.mayWork(w)
}

// mayWork reports whether the client uses the server as a proxy does, which beacons while it is idle.
func (c connection) mayWork(w *finding.Window) bool {
	return c.LeansToUpload() == finding.AnswerYes || c.MayUpload() || c.pattern(w) == beacons
}

// isBulk reports whether the client uploads, and cannot have relayed that.
func (c connection) isBulk(w *finding.Window) bool {
	return c.LeansToUpload() == finding.AnswerYes && !c.mayRelay(w)
}

// mayRelay reports whether the client uploads no more than it may have fetched. One sampled packet is enough for that.
func (c connection) mayRelay(w *finding.Window) bool {
	switch {
	case c.LeansToUpload() != finding.AnswerYes:
		return false
	case c.precedesListing(w): // the address may have had another owner then
		return false
	case c.outlastsWindow(w) && c.wasConvicted(w): // its bytes go on adding up, while the servers expire
		return true
	}
	return c.Volume().AtMost(c.mostFetched(w)) == finding.AnswerYes
}

// mostFetched returns how many bytes a proxy on the client's line may have fetched from its other servers.
func (c connection) mostFetched(w *finding.Window) uint64 {
	otherPeers := uint64(w.Peers(c.client) - 1)
	servers := otherPeers + uint64(w.Activity.Counts(c.client).Folded)
	return servers * (fetchedBytes + fetchedSamples*c.Rate().AtLeast())
}

// outlastsWindow reports whether the link may have begun before the window.
func (c connection) outlastsWindow(w *finding.Window) bool { return c.First() == w.Activity.Oldest() }

// wasConvicted reports whether the server convicted the client in the last epoch.
func (c connection) wasConvicted(w *finding.Window) bool {
	client, server := w.View.Host(c.client), w.View.Host(c.Peer())
	return w.Verdicts.C2Clients[finding.Conviction{Host: client.Pseudonym, Listed: server.Pseudonym}]
}
