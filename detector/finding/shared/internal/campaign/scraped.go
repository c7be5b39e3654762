package campaign

import (
	"slices"

	"github.com/flowhound/flowhound/detector/group"
)

// The sites that proxies scrape are never candidates. But they tie the proxies together where no gateway does.

func (g *Graph) isScraped(server int32) bool { return g.servers[server].MayBeScraped }

// replaceScraped makes a set with scraped sites that of its clients' gateways, if these hold together and have most
// of its known bots.
func (f *finder) replaceScraped() {
	if !slices.ContainsFunc(f.servers, f.isScraped) {
		return
	}
	before, bots := slices.Clone(f.servers), f.bots
	own := slices.DeleteFunc(slices.Clone(before), func(server int32) bool { return !f.isGateway(server) })
	f.become(slices.Concat(own, f.tiedGateways()))
	standsAlone := func(server int32) bool { return f.tieOf(server).share < loose }
	f.become(slices.DeleteFunc(slices.Clone(f.servers), standsAlone))
	f.dropPartsOfOthers()
	if !f.isFleet() || 2*f.bots <= bots {
		f.become(before)
	}
}

// dropPartsOfOthers takes the gateways out of the set that hold each other, and have hardly a known bot.
func (f *finder) dropPartsOfOthers() {
	var kept []int32
	for _, part := range f.parts() {
		f.become(part)
		if f.bots >= leastAtGateway {
			kept = append(kept, part...)
		}
	}
	f.become(kept)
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
