package shared

import (
	"math"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/bruteforce"
	"github.com/flowhound/flowhound/detector/finding/flood"
	"github.com/flowhound/flowhound/detector/finding/shared/internal/campaign"
	"github.com/flowhound/flowhound/detector/finding/spam"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// anyWeb stands for all web ports of a server. The view does not keep the port of a link to a popular one.
var anyWeb = finding.Service{Proto: finding.TCP, Port: 443}

// serverUse is a customer's link to a host that may be its C2 server.
type serverUse struct {
	host    graph.Vertex
	service finding.Service // anyWeb for a web port
	// began is the slice in which the link began, 0 if the flows do not tell.
	began   flow.Slice
	pace    campaign.Pace
	ownPort uint16 // the customer's, if it may be the server
}

// mostLoneHosts bounds the hosts that only one customer uses, and that count for their ports. A customer with more
// runs a P2P program.
const mostLoneHosts = 16

// usesOf returns the links of a customer that may lead to its C2 server, in the memory of room.
func (n *node) usesOf(x graph.Vertex, room []serverUse) []serverUse {
	uses, bot := room[:0], n.bots[x]
	lone := 0
	take := func(l finding.Link, ownPort uint16) {
		isShared := n.peers.shared.Has(l.Peer())
		if !isShared && (lone > mostLoneHosts || !n.countsByPort(bot, l)) || !n.mayBeControl(x, bot, l) {
			return
		}
		if !isShared {
			lone++
		}
		uses = append(uses, useOf(l, ownPort))
	}
	for l := range n.Links(x).All() {
		take(l, 0)
	}
	sends := n.Sends(x)
	for l, ownPort := range n.UnsureLinks(x, n.peers.shared.Has) {
		// The victim of a flood sends its SYN-ACKs to unused addresses too.
		if sends || l.Handshake() == finding.AnswerNo {
			take(l, ownPort)
		}
	}
	if lone > mostLoneHosts {
		uses = slices.DeleteFunc(uses, func(use serverUse) bool { return !n.peers.shared.Has(use.host) })
	}
	return n.appendPopularWeb(x, sends, uses)
}

func useOf(l finding.Link, ownPort uint16) serverUse {
	use := serverUse{host: l.Peer(), service: l.Service(), pace: paceOf(l), ownPort: ownPort}
	if l.Service().Layer() == graph.Web {
		use.service = anyWeb
	}
	if l.Rate() == 0 {
		use.began = l.First()
	}
	return use
}

// paceOf returns how a link is used. A few large flows are a held connection with its keepalives, but on a web port
// they may be two attacks.
func paceOf(l finding.Link) campaign.Pace {
	const steadySlices, keepaliveBytes = 6, 200 // the second for each slice
	span := uint32(l.Last() - l.First())
	comesBack := span > 1 // one visit may cross the end of a slice
	isWeb := l.Service().Layer() == graph.Web
	if l.Rate() > 0 {
		return sampledPace(l, comesBack, isWeb)
	}
	isHeld := !isWeb && l.Volume().AtLeast(keepaliveBytes*uint64(span)) == finding.AnswerYes
	switch {
	case span >= steadySlices && (isHeld || l.Flows() >= span):
		return campaign.Steady
	case comesBack:
		return campaign.Repeated
	}
	return campaign.Once
}

// sampledPace is paceOf for a sampled link. Several samples at once are a transfer or an attack. Else, sampling shows
// hardly any link that is not steady, except for the visits to web servers.
func sampledPace(l finding.Link, comesBack, isWeb bool) campaign.Pace {
	const transferSamples = 3
	isTransfer := !comesBack && l.SurePackets() > (transferSamples-1)*l.Rate().AtLeast()
	switch {
	case isTransfer:
		return campaign.Once
	case !isWeb:
		return campaign.Steady
	case comesBack:
		return campaign.Repeated
	}
	return campaign.UnknownPace
}

// isTelling reports whether few programs use a port, so that it ties its hosts together.
func isTelling(s finding.Service) bool {
	const firstUserPort = 1024
	if s.Port < firstUserPort {
		return s.Port != 0 && s.Proto == finding.TCP && s.Uncommon() && !s.Login()
	}
	return s.Unusual() && !s.Swarm()
}

// countsByPort reports whether a link to a host without other clients may lead to one of many C2 servers. The bot
// may be nil.
func (n *node) countsByPort(bot *knownBot, l finding.Link) bool {
	hasTraffic := lasts(l) || l.Rate() > 0
	return hasTraffic && n.Peers(l.Peer()) == 1 && isTelling(l.Service()) && !bot.scans(l.Service())
}

// appendPopularWeb appends the web links of a customer that the activity leaves out as visits.
func (n *node) appendPopularWeb(x graph.Vertex, sends bool, uses []serverUse) []serverUse {
	for _, p := range n.View.Of(x) {
		y := p.Vertex()
		if sends && p.Layer() == graph.Web && n.peers.popularWeb.Has(y) && !n.hasFeedCase(y, anyWeb) {
			uses = append(uses, serverUse{host: y, service: anyWeb, pace: campaign.UnknownPace})
		}
	}
	return uses
}

// lasts reports whether a link was used in more than one slice.
func lasts(l finding.Link) bool { return l.Last() > l.First() }

// mayBeControl reports whether a link of a customer may lead to a C2 server that no feed lists. Clients of DNS and
// NTP go where they are sent. A single failed attempt is a probe, while a bot keeps trying a dead server. The bot
// may be nil.
func (n *node) mayBeControl(x graph.Vertex, bot *knownBot, l finding.Link) bool {
	layer := l.Service().Layer()
	isLookup := l.Service().Proto == finding.UDP && (layer == graph.Names || layer == graph.Time)
	isVisit := layer == graph.Web && n.peers.webSites.Has(l.Peer())
	if layer == graph.Ping || isLookup || isVisit {
		return false
	}
	isSampledDatagram := l.Service().Proto == finding.UDP && l.Rate() > 0 // its reply is rarely sampled too
	isProbe := !lasts(l) && l.Reply() == finding.AnswerNo && !isSampledDatagram
	if isProbe || n.hasFeedCase(l.Peer(), l.Service()) {
		return false
	}
	return bot == nil || !n.isAttack(x, l) && !bot.isRole(l.Service())
}

// hasFeedCase reports whether a feed lists a service of a host as C2, so that its clients have their case.
func (n *node) hasFeedCase(server graph.Vertex, s finding.Service) bool {
	if !n.IsListed(server) {
		return false
	}
	entries := n.Listed(n.View.Host(server))
	lists := func(e wire.Seed) bool {
		isOnPort := e.Port == 0 || e.Port == s.Port || s.Layer() == graph.Web && flow.IsWeb(finding.TCP, e.Port)
		return e.Role == wire.C2 && e.Doubt == "" && isOnPort
	}
	return slices.ContainsFunc(entries, lists) && !slices.ContainsFunc(entries, wire.Seed.IsVerdict)
}

// isRole reports whether a known bot may be listed for using a service, as relays and resolvers are.
func (bot *knownBot) isRole(s finding.Service) bool {
	return bot.sources == 1<<listed && (s.Incidental() || graph.IsSMTP(s.Port))
}

// isAttack reports whether a link of a known bot leads to one of its victims. Bots of one botnet share these too.
func (n *node) isAttack(x graph.Vertex, l finding.Link) bool {
	return slices.ContainsFunc(n.bots[x].attacks, func(f finding.Finding) bool {
		switch {
		case f.Kind == flood.Rule.Name: // the finding names only one of its victims
			return slices.ContainsFunc(n.Activity.Sent(x), func(s graph.Sent) bool { return s.Peer == l.Peer() && len(s.Bursts) > 0 })
		case f.Kind == spam.Rule.Name:
			return graph.IsSMTP(l.Service().Port)
		case f.Kind == bruteforce.Rule.Name:
			return isOnService(&f, l)
		}
		// Mirai scans TCP 23, and its C2 server listens there too.
		isSampledSession := l.Rate() > 0 && l.Handshake() == finding.AnswerNo
		isHeld := l.Reply() == finding.AnswerYes && (lasts(l) || isSampledSession)
		return !isHeld && isOnService(&f, l)
	})
}

// isOnService reports whether a link uses the service that a scan or a brute-force attack is aimed at.
func isOnService(f *finding.Finding, l finding.Link) bool {
	if f.Flow.Known() {
		return l.Service() == finding.Service{Proto: f.Flow.Proto, Port: f.Flow.DstPort}
	}
	return f.Key == l.Service().String()
}

// history has the times of a known bot that [node.beganWithAttack] needs. They are zero if they are not known.
type history struct{ online, attack time.Time }

// historyOf returns when a customer was first seen, and when its attack was.
func (n *node) historyOf(x graph.Vertex) (h history) {
	bot, links := n.bots[x], n.Links(x)
	if bot == nil || len(bot.attacks) == 0 || n.End == nil {
		return h
	}
	online, attack := flow.Slice(math.MaxUint32), flow.Slice(math.MaxUint32)
	for l := range links.All() {
		online = min(online, l.First())
		if l.First() < attack && n.isAttack(x, l) {
			attack = l.First()
		}
	}
	if attack == math.MaxUint32 {
		return h
	}
	return history{online: n.End(online), attack: n.End(attack)}
}

// beganWithAttack reports whether a link began within an hour of the attack. All links begin together at the start
// of the window, and when an address gets a new holder, which says nothing.
func (n *node) beganWithAttack(h history, use serverUse) bool {
	if h.attack.IsZero() || use.began == 0 {
		return false
	}
	began := n.End(use.began)
	wasOnline := began.Sub(h.online) >= time.Hour
	return wasOnline && h.attack.Sub(began).Abs() < time.Hour
}
