package shared

import (
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/internal/serveruse"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// anyWeb stands for all web ports of a server.
var anyWeb = finding.Service{Proto: finding.TCP, Port: 443}

// serverUse is a customer's link to a host that may be its C2 server.
type serverUse struct {
	host    graph.Vertex
	service finding.Service // anyWeb for a web port
	first   flow.Slice      // see [finding.Link.First]; 0 for a popular web server
	// began is the slice in which the link began, 0 if the flows do not tell.
	began   flow.Slice
	trace   serveruse.Trace
	ownPort uint16 // the customer's, if it may be the server
}

// mostLoneHosts and mostLonePorts bound the hosts that only one customer uses, and that count for their ports. A
// customer with more runs a P2P program.
const mostLoneHosts, mostLonePorts = 128, 16

// loneHosts counts those of one customer.
type loneHosts struct {
	hosts, ports int
	seen         [mostLonePorts + 1]finding.Service
}

// add counts a host. They must not be too many yet.
func (lone *loneHosts) add(port finding.Service) {
	lone.hosts++
	if !slices.Contains(lone.seen[:lone.ports], port) {
		lone.seen[lone.ports] = port
		lone.ports++
	}
}

func (lone *loneHosts) areTooMany() bool {
	return lone.hosts > mostLoneHosts || lone.ports > mostLonePorts
}

// usesOf returns the links of a customer that may lead to its C2 server, in the memory of room. A count of
// all customers' links does without their traces.
func (n *node) usesOf(x graph.Vertex, room []serverUse, withTraces bool) []serverUse {
	uses, bot, sends := room[:0], n.bots[x], n.Sends(x)
	add := func(l finding.Link, use serverUse) {
		if withTraces {
			use.trace = serveruse.TraceOf(l)
		}
		uses = append(uses, use)
	}
	takeVisit := func(l finding.Link) {
		if sends && !n.hasFeedCase(l.Peer(), anyWeb) {
			add(l, serverUse{host: l.Peer(), service: anyWeb})
		}
	}
	var lone loneHosts
	take := func(l finding.Link, ownPort uint16) {
		// A case has its web servers watched, which must not change what the next search finds.
		if n.peers.popularWeb.Has(l.Peer()) && l.Service().Layer() == graph.Web {
			takeVisit(l)
			return
		}
		isShared := n.peers.shared.Has(l.Peer())
		mayTie := isShared || !lone.areTooMany() && n.countsByPort(bot, l)
		if !mayTie || !n.mayBeControl(x, bot, l) {
			return
		}
		if !isShared {
			lone.add(l.Service())
		}
		add(l, useOf(l, ownPort))
	}
	for l := range n.Links(x).All() {
		take(l, 0)
	}
	for l, ownPort := range n.UnsureLinks(x, n.peers.shared.Has) {
		// The victim of a flood sends its SYN-ACKs to unused addresses too.
		if sends || l.Handshake() == finding.AnswerNo {
			take(l, ownPort)
		}
	}
	for l := range n.VisitLinks(x, n.peers.popularWeb.Has) {
		takeVisit(l)
	}
	if lone.areTooMany() {
		uses = slices.DeleteFunc(uses, func(use serverUse) bool { return !n.peers.shared.Has(use.host) })
	}
	return uses
}

func useOf(l finding.Link, ownPort uint16) serverUse {
	use := serverUse{host: l.Peer(), service: l.Service(), first: l.First(), ownPort: ownPort}
	if l.Service().Layer() == graph.Web {
		use.service = anyWeb
	}
	if l.Rate() == 0 {
		use.began = l.First()
	}
	return use
}

// countsByPort reports whether a link to a host without other clients may lead to one of many C2 servers. The bot
// may be nil.
func (n *node) countsByPort(bot *knownBot, l finding.Link) bool {
	hasTraffic := lasts(l) || l.Rate() > 0
	return hasTraffic && n.Peers(l.Peer()) == 1 && isTelling(l.Service()) && !bot.scans(l.Service())
}

// lasts reports whether a link was used in more than one slice.
func lasts(l finding.Link) bool { return l.Last() > l.First() || l.Held() > 0 }

// mayBeControl reports whether a link of a customer may lead to a C2 server that no feed lists. Clients of DNS and
// NTP go where they are sent. A single failed attempt is a probe, while a bot keeps trying a dead server. The bot
// may be nil.
func (n *node) mayBeControl(x graph.Vertex, bot *knownBot, l finding.Link) bool {
	layer := l.Service().Layer()
	isLookup := l.Service().Proto == finding.UDP && layer.IsForLookups() && l.Uploads() != finding.AnswerYes
	isVisit := layer == graph.Web && n.peers.webSites.Has(l.Peer())
	if layer == graph.Ping || isLookup || isVisit {
		return false
	}
	isSampledDatagram := l.Service().Proto == finding.UDP && l.Rate() > 0 // its reply is rarely sampled too
	isProbe := !lasts(l) && l.Reply() == finding.AnswerNo && !isSampledDatagram
	if isProbe || n.hasFeedCase(l.Peer(), l.Service()) {
		return false
	}
	return bot == nil || !n.isAttack(x, l) && !n.isRole(x, l)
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

// isRole reports whether a known bot may be listed for using a service, as mail servers and Tor relays are.
func (n *node) isRole(x graph.Vertex, l finding.Link) bool {
	s := l.Service()
	if n.bots[x].sources != 1<<listed {
		return false
	}
	if s.Layer() == graph.Names {
		return l.IsLookup()
	}
	if !s.Swarm() {
		return s.IsRelayed()
	}
	mayBeGateway := s.Proto == finding.TCP && l.Volume().IsKnown() && serveruse.MayCarryRelay(l)
	return !mayBeGateway || n.isInSwarm(x)
}

// isInSwarm reports whether a customer has more peers on the ports of P2P programs than a proxy has gateways.
func (n *node) isInSwarm(x graph.Vertex) bool {
	const mostGateways = 48
	peers := 0
	for l := range n.Links(x).All() {
		if l.Service().Swarm() {
			peers++
		}
		if peers > mostGateways {
			return true
		}
	}
	return false
}
