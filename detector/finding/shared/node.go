package shared

import (
	"maps"
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/internal/serveruse"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/bitset"
	"github.com/flowhound/flowhound/internal/flow"
)

// node is what one node knows of its customers and their peers.
type node struct {
	*finding.Window
	bots      knownBots
	peers     peerSets
	confirmed map[flow.Host]bool // the hosts of confirmed cases
	portUses  []portUse          // set by usage
}

// portUse says that a customer uses a port other than the web's.
type portUse struct {
	customer graph.Vertex
	port     finding.Service
}

func newNode(w *finding.Window, subjects []finding.Subject) *node {
	n := &node{Window: w, bots: newKnownBots(w, subjects), peers: newPeerSets(w), confirmed: map[flow.Host]bool{}}
	for _, botnet := range w.Verdicts.Confirmed {
		for _, h := range botnet.Servers {
			n.confirmed[h] = true
		}
		for _, bot := range botnet.Bots {
			n.confirmed[bot.Host] = true
		}
	}
	return n
}

// usage counts the links of the own customers, and notes who uses which port.
func (n *node) usage() usage {
	u := usage{OnPort: map[finding.Service]int{}}
	for x := range n.peers.shared.All {
		if n.Owns(x) && !n.View.Has(x, graph.Customer) && !n.peers.webSites.Has(x) {
			u.Servers.Add(n.Peers(x))
		}
	}
	var uses []serverUse
	var ports []finding.Service
	for x := range n.View.OwnedVertices() {
		if !n.View.Has(x, graph.Customer) {
			continue
		}
		uses = n.usesOf(x, uses, false)
		u.Links += len(uses)
		ports = ports[:0]
		for _, use := range uses {
			if use.service != anyWeb {
				ports = append(ports, use.service)
			}
		}
		slices.SortFunc(ports, finding.Service.Compare)
		for _, port := range slices.Compact(ports) {
			u.OnPort[port]++
			n.portUses = append(n.portUses, portUse{x, port})
		}
	}
	maps.DeleteFunc(u.OnPort, func(port finding.Service, _ int) bool { return !isTelling(port) })
	return u
}

// clientsOf returns the known bots, and the own customers that a request may ask for.
func (n *node) clientsOf(r request) bitset.Set[graph.Vertex] {
	clients := bitset.New[graph.Vertex](n.View.Len())
	for x := range n.bots {
		clients.Add(x)
	}
	for _, h := range r.Hosts {
		server, ok := n.View.Find(h)
		if !ok {
			continue
		}
		for _, p := range n.View.Of(server) {
			if x := p.Vertex(); n.Owns(x) && n.View.Has(x, graph.Customer) {
				clients.Add(x)
			}
		}
	}
	for _, use := range n.portUses {
		if r.hasPort(use.port) {
			clients.Add(use.customer)
		}
	}
	return clients
}

// originsOf returns those of a customer that may lead to a C2 server. Blocklists have mail servers for the spam of
// their users, and these share the servers of their trade.
func (n *node) originsOf(x graph.Vertex) []origin {
	bot := n.bots[x]
	if bot == nil {
		return nil
	}
	isMailServer := n.Activity.Counts(x).MailClients > 0
	return slices.DeleteFunc(slices.Clone(bot.origins), func(o origin) bool { return o.IsList && isMailServer })
}

// sight returns what the leader gets for a request.
func (n *node) sight(r request) (s sight) {
	indexes := slices.Repeat([]int32{-1}, n.View.Len()) // by vertex
	var isAsked []bool                                  // by server
	var uses []serverUse
	for x := range n.clientsOf(r).All {
		u := user{Member: n.Member(x), Origins: n.originsOf(x), Flood: n.bots[x].raid()}
		u.Seed = n.IsSeed(x)
		u.Customer = true
		u.MayRelay = serveruse.MayRelay(n.Window, x)
		history := n.historyOf(x)
		treatment, isTreated := n.treatmentOf(x)
		uses = n.usesOf(x, uses, true)
		markReturnsToPorts(uses)
		u.Links = slices.Grow(u.Links, len(uses))
		for _, use := range uses {
			index := indexes[use.host]
			if index < 0 {
				index = int32(len(s.Servers))
				indexes[use.host] = index
				s.Servers = append(s.Servers, n.server(use.host))
				isAsked = append(isAsked, r.hasHost(n.View.Host(use.host)))
			}
			l := userLink{Server: index, Service: use.service, Trace: use.trace, OwnPort: use.ownPort}
			l.IsWithAttack = n.beganWithAttack(history, use)
			l.MayFollowNotice = isTreated && n.mayFollowNotice(x, use, treatment, history)
			if use.service == anyWeb && isAsked[index] {
				l.Service = n.webService(x, use.host)
			}
			u.Links = append(u.Links, l)
		}
		s.Users = append(s.Users, u)
	}
	return s
}

// webService returns the port of a web link. It is not frozen, so it only describes the link.
func (n *node) webService(x, server graph.Vertex) finding.Service {
	if l, _ := n.Link(x, server); flow.IsWeb(l.Proto, l.Port) {
		return finding.Service{Proto: l.Proto, Port: l.Port}
	}
	return anyWeb
}

func (n *node) server(x graph.Vertex) server {
	s := server{Member: n.Member(x), Peers: n.Peers(x), Folded: n.Activity.FoldedClients(n.View, x)}
	s.Seed = n.IsSeed(x)
	s.Customer = n.View.Has(x, graph.Customer)
	s.Witness = n.Witnesses[s.Pseudonym]
	s.Confirmed = n.IsListed(x) && slices.ContainsFunc(n.Listed(s.Host), wire.Seed.IsVerdict)
	s.HasCase = !s.Confirmed && n.confirmed[s.Host]
	return s
}
