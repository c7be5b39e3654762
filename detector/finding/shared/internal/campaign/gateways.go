package campaign

import (
	"math"
	"slices"

	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/internal/chance"
)

// If each proxy has one gateway on a common port, neither clients nor a port tie the gateways together, and each may
// have too few known bots. Two things still do: the work that the bots do for them, and the sites that they scrape.

// leastAtGateway known bots make a gateway theirs. One may own a camera, or sell its bandwidth.
const leastAtGateway = 2

func (g *Graph) isGateway(server int32) bool {
	return g.servers[server].Use == group.UseUploads && !g.isPort(server)
}

func (g *Graph) isScraped(server int32) bool { return g.servers[server].MayBeScraped }

// joinGateways returns the campaign of the gateways among some starts that have the port of the best one. Each must
// stand out by the known bots that the better ones leave, so that their gains add up.
func (f *finder) joinGateways(starts []int32) (c Campaign, ok bool) {
	f.reset()
	c.Gain = -math.Log(float64(len(f.sources)))
	for _, server := range starts {
		hasOtherPort := len(f.servers) > 0 && f.Server(server).Port != f.Server(f.servers[0]).Port
		if !f.isGateway(server) || hasOtherPort {
			continue
		}
		if gain := f.gainOfGateway(server); gain > 0 {
			f.add(server)
			c.Gain += gain
		}
	}
	if len(f.servers) < 2 || c.IsLead() || f.size() > f.mostClients() {
		return Campaign{}, false
	}
	f.describe(&c)
	return c, true
}

// gainOfGateway returns what a gateway adds to the gain of the set.
func (f *finder) gainOfGateway(server int32) float64 {
	own := f.own(server)
	if own.bots < leastAtGateway || (tally{f.size(), f.bots}).isDenser(own) {
		return 0
	}
	// Whoever uploads to many servers, as the address of a CGNAT does, is the more likely to use this one too.
	uploads := 0
	for _, c := range f.with[server] {
		if f.isBot[c] && f.uses[c] == 0 {
			uploads += f.countGateways(f.of[c])
		}
	}
	share := float64(own.clients) / float64(f.Customers) * float64(uploads) / float64(own.bots)
	// The servers of a set can be drawn in any order.
	tests := float64(f.Servers.from(f.clients(server))) / float64(len(f.servers)+1)
	const oneIn = 5 // searches may take in a server by chance, if all servers took uploads
	return chance.Surprise(own.bots, len(f.known)-f.bots, min(1, share)) - math.Log(oneIn*max(1, tests))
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
	for {
		joining := f.tiedGateways()
		if len(joining) == 0 || len(f.servers)+len(joining) > MostServers {
			return
		}
		for _, server := range joining {
			f.add(server)
		}
	}
}

// tiedGateways returns the gateways that share the clients of the set. Those of a fleet have too few clients to
// stand out among all servers. But the clients upload to few others, so the test is among these alone, and
// bounds the share of wrong ones (Benjamini and Hochberg 1995).
func (f *finder) tiedGateways() (gateways []int32) {
	const wrongOneIn = 20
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

// widenScraped gives a set with scraped sites the other sites of its clients, and their gateways. Each site has only
// the busiest proxies, and has visitors, so these need not be tied as closely as the servers of a botnet.
func (f *finder) widenScraped() {
	if !slices.ContainsFunc(f.servers, f.isScraped) {
		return
	}
	const rounds = 2
	for range rounds {
		isStranger := func(server int32) bool {
			isTheirGateway := f.isGateway(server) && f.tieOf(server).share >= loose
			return !isTheirGateway && !f.isScraped(server)
		}
		joining := slices.DeleteFunc(f.tiedHosts(), isStranger)
		joining = joining[:min(len(joining), MostServers-len(f.servers))]
		f.become(slices.Concat(f.servers, joining))
	}
	// Other proxy networks, and the apps that sell bandwidth, have the same buyers.
	isOfOthers := func(server int32) bool {
		return f.classOf(server) == group.Candidate && f.countKnown(f.with[server]) < leastAtGateway
	}
	f.become(slices.DeleteFunc(slices.Clone(f.servers), isOfOthers))
}
