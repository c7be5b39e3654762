package campaign

import (
	"math"
	"slices"

	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/internal/chance"
)

// If each proxy has one gateway on a common port, neither clients nor a port tie the gateways together, and each may
// have too few known bots. But few servers take uploads or tunnels, so these are tested among their like.

// leastAtGateway known bots make a gateway theirs. One may own a camera, or sell its bandwidth.
const leastAtGateway = 2

func (g *Graph) isGateway(server int32) bool {
	return g.servers[server].MayBeGateway && !g.isPort(server)
}

// joinGateways returns the campaign of the gateways among some starts that have the port of the best one. Each must
// stand out by the known bots that the others leave.
func (f *finder) joinGateways(starts []int32) (Campaign, bool) {
	f.reset()
	for _, server := range starts {
		hasOtherPort := len(f.servers) > 0 && f.Server(server).Port != f.Server(f.servers[0]).Port
		if f.isGateway(server) && !hasOtherPort && f.own(server).bots >= leastAtGateway {
			f.add(server)
		}
	}
	for _, server := range slices.Backward(slices.Clone(f.servers)) {
		f.remove(server)
		if f.standsOut(server) {
			f.add(server)
		}
	}
	if len(f.servers) < 2 || f.size() > f.mostClients() {
		return Campaign{}, false
	}
	tests := math.Log(float64(len(f.sources)))
	for i, server := range f.servers {
		tests += f.choicesOf(server, i)
	}
	bots := slices.DeleteFunc(f.clientList(), func(client int32) bool { return !f.isBot[client] })
	c := Campaign{Gain: chance.Surprise(f.bots, len(f.known), f.chanceOfUpload(f.size(), bots)) - tests}
	f.describe(&c)
	return c, !c.IsLead()
}

// standsOut reports whether chance does not explain the known bots that a gateway would add to the set.
func (f *finder) standsOut(server int32) bool {
	const oneIn = 5 // searches would take in a server by chance, if all servers took uploads
	own := f.own(server)
	if own.bots < leastAtGateway || (tally{f.size(), f.bots}).isDenser(own) {
		return false
	}
	bots := slices.DeleteFunc(slices.Clone(f.with[server]), func(client int32) bool { return !f.isBot[client] })
	surprise := chance.Surprise(own.bots, len(f.known)-f.bots, f.chanceOfUpload(own.clients, bots))
	return surprise > f.choicesOf(server, len(f.servers))+math.Log(oneIn)
}

// choicesOf returns ln of the factor by which a server multiplies the number of sets with so many others.
func (g *Graph) choicesOf(server int32, others int) float64 {
	return math.Log(max(1, float64(g.Servers.from(g.clients(server)))/float64(others+1)))
}

// chanceOfUpload returns the probability that one of some bots is among so many clients of gateways by chance. Whoever
// uploads to many other servers, as the address of a CGNAT does, is the more likely to use these too.
func (f *finder) chanceOfUpload(clients int, bots []int32) float64 {
	uploads := 0
	for _, c := range bots {
		uploads += max(1, f.countGateways(f.of[c])-int(f.uses[c]))
	}
	return min(1, float64(clients)/float64(f.Customers)*float64(uploads)/float64(len(bots)))
}

func (g *Graph) countGateways(servers []int32) (n int) {
	for _, server := range servers {
		if g.isGateway(server) {
			n++
		}
	}
	return n
}

// addGateways gives a set of candidates the other gateways of its clients, until there is none.
func (f *finder) addGateways() {
	if slices.ContainsFunc(f.servers, f.isScraped) {
		return
	}
	before := len(f.servers)
	for {
		joining := f.tiedGateways()
		if len(joining) == 0 || len(f.servers)+len(joining) > MostServers {
			break
		}
		for _, server := range joining {
			f.add(server)
		}
	}
	if len(f.servers) == before {
		return
	}
	mayBeIdleGateway := func(server int32) bool {
		return !f.isPort(server) && f.isUsable(server) && f.classOf(server) == group.Candidate
	}
	f.fill(tight, mayBeIdleGateway)
	f.dropShared() // the server that has led to them may be a public one
}

// tiedGateways returns the gateways that share the clients of the set. Those of a fleet have too few clients to
// stand out among all servers. But the clients upload to few others, so the test is among these alone, and
// bounds the share of wrong ones (Benjamini and Hochberg 1995).
func (f *finder) tiedGateways() (gateways []int32) {
	const wrongOneIn = 10
	var all []proposal
	for _, server := range f.touched {
		isOpen := !f.has[server] && f.shared[server] > 0 && f.clients(server) > 1
		if isOpen && f.isGateway(server) && f.isUsable(server) {
			all = append(all, proposal{server, f.surpriseOfGateway(server)})
		}
	}
	slices.SortFunc(all, bySurprise)
	passed := 0
	for i, p := range all {
		if p.surprise >= math.Log(wrongOneIn*float64(len(all))/float64(i+1)) {
			passed = i + 1
		}
	}
	// A single server that the search has left out is no fleet: its test among all servers stands.
	if passed < LeastBots && !f.isFleet() {
		return nil
	}
	for _, p := range all[:passed] {
		gateways = append(gateways, p.server)
	}
	return gateways
}

// isFleet reports whether the set has so many gateways that it is likely to have more.
func (f *finder) isFleet() bool {
	const leastGateways = 5
	return f.countGateways(f.servers) >= leastGateways
}

// surpriseOfGateway returns −ln of the probability that so many of its clients are in the set or known bots by chance.
// The first one does not count, for it has led to the gateway.
func (f *finder) surpriseOfGateway(server int32) float64 {
	const leastShare = 0.25
	tied, clients := int(f.shared[server])+f.own(server).bots, f.clients(server)
	// A server with half as many clients as the set may be the cloud of the bots' cameras.
	if float64(tied) < leastShare*float64(clients) || clients > f.size()/2 || f.tieOf(server).dilutes {
		return 0
	}
	coverage := float64(f.size()+len(f.known)-f.bots) / float64(f.Customers)
	return chance.Surprise(tied-1, clients-1, min(1, coverage))
}
