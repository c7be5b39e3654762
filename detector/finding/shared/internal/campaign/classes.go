package campaign

import (
	"cmp"
	"slices"

	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/internal/chance"
)

// mostShared bounds the shared servers that a campaign names.
const mostShared = 3

// classOf returns the class of a server, unless it is shared: that takes a campaign to compare with.
func (f *finder) classOf(server int32) group.Class {
	s := &f.Graph.servers[server]
	// All bots of a botnet may scan. But a server that only listed hosts poll is as likely what listed them.
	controlsAll := s.Pace == Steady && !f.source.IsList
	switch {
	case s.IsSinkhole:
		return group.Sinkhole
	case !s.IsConfirmed && !controlsAll && f.hasOnlyKnownBots(server):
		return group.BotsOnly
	}
	return group.Candidate
}

// hasOnlyKnownBots reports whether nearly all clients of a server are known bots. A victim has some visitors too.
func (f *finder) hasOnlyKnownBots(server int32) bool {
	const visitorsOneIn = 5
	known := f.countKnown(server)
	return known >= LeastBots && visitorsOneIn*(f.clients(server)-known) <= f.clients(server)
}

func (f *finder) countKnown(server int32) (known int) {
	for _, c := range f.with[server] {
		if f.isKnown[c] || f.isBot[c] {
			known++
		}
	}
	return known
}

// hasUsableClass reports whether the search takes the class of a server now. A sinkhole without a quiet client
// tells nothing that the report does not.
func (f *finder) hasUsableClass(server int32) bool {
	switch f.classOf(server) {
	case group.Candidate:
		return true
	case group.Sinkhole:
		return f.takesAll && f.countKnown(server) < len(f.with[server])
	}
	return f.takesAll
}

// classify sets the classes of a campaign. A sinkhole of its bots joins it.
func (f *finder) classify(c *Campaign) {
	f.begin(&f.sources[c.Source], c.Bots)
	f.become(c.Servers)
	c.Classes = map[int32]group.Class{}
	for _, server := range c.Servers {
		c.Classes[server] = f.classOf(server)
	}
	f.markPassing(c)
	shared := 0
	for _, server := range f.tiedHosts() {
		class := f.classOf(server)
		// A report may name a CDN that the C2 server hides behind.
		hasOtherUsers := class == group.Sinkhole && f.tieOf(server).dilutes
		switch {
		case len(c.Classes) >= MostServers:
		case class != group.Candidate && !hasOtherUsers:
			c.Classes[server] = class
			f.isTaken[server] = true
		case shared < mostShared:
			c.Classes[server] = group.SharedServer
			shared++
		}
	}
	f.addSinkholes(c)
	f.describe(c)
}

// markPassing takes the candidates out of the set that the bots use once, while they come back to others. A loader,
// a service that tells a bot its address and the sites that a proxy visits look like that.
func (f *finder) markPassing(c *Campaign) {
	var lasting, passing []int32
	hasReturns := false
	for _, server := range f.servers {
		s := &f.Graph.servers[server]
		if s.Pace == Once && !s.IsConfirmed && c.Classes[server] == group.Candidate {
			passing = append(passing, server)
			continue
		}
		lasting = append(lasting, server)
		hasReturns = hasReturns || s.Pace >= Repeated && c.Classes[server] == group.Candidate
	}
	if !hasReturns {
		return
	}
	f.become(lasting)
	var needed []int32
	for _, server := range passing {
		if bringsClients := 10*f.own(server).clients > f.clients(server); bringsClients {
			needed = append(needed, server)
		} else {
			c.Classes[server] = group.BotsOnly
		}
	}
	f.become(append(lasting, needed...))
}

// addSinkholes adds the sinkholes among the classes of a campaign to the set. The known bots that they bring count.
func (f *finder) addSinkholes(c *Campaign) {
	servers := slices.Clone(f.servers)
	bots := slices.Clone(c.Bots)
	for server, class := range c.Classes {
		if class != group.Sinkhole || f.has[server] {
			continue
		}
		servers = append(servers, server)
		for _, client := range f.with[server] {
			if slices.Contains(f.source.Bots, client) {
				bots = append(bots, client)
			}
		}
	}
	f.begin(f.source, bots)
	f.become(servers)
}

// leastOwn clients that use only one server of a set may show that it is shared.
const leastOwn = 3

// dropShared takes the servers out of the set that other customers use too, as they do a public mining pool. Such a
// server has many clients to itself, none of them known, although hardly any known bot uses just one server. One on
// the rare port of the others stays.
func (f *finder) dropShared() {
	const beyondChance = 5
	links, alone := 0, 0
	for _, c := range f.known {
		links += int(f.uses[c])
		if f.uses[c] == 1 {
			alone++
		}
	}
	usual := float64(alone+1) / float64(links+1)
	all := slices.Clone(f.servers)
	for _, server := range all {
		own := f.own(server)
		bringsOthers := own.bots == 0 && own.clients >= leastOwn && chance.Surprise(own.clients, f.clients(server), usual) >= beyondChance
		if (bringsOthers || f.addsOnlyStrangers(server)) && !f.Graph.servers[server].IsConfirmed {
			f.remove(server)
		}
	}
	if len(f.servers) < len(all) {
		dropped := f.strangersTo(f.servers, all)
		f.become(slices.DeleteFunc(all, func(server int32) bool { return slices.Contains(dropped, server) }))
	}
}

// addsOnlyStrangers reports whether a server of the set has nearly all clients of the rest, and a few quiet ones more.
// Sampling hides as many bots at one server as at another. A listing of it would convict few more bots at best.
func (f *finder) addsOnlyStrangers(server int32) bool {
	const fewOneIn = 4
	own, clients := f.own(server), f.clients(server)
	lacking := f.size() - clients
	hasMore := own.clients >= leastOwn && own.clients > 2*lacking
	areFew := fewOneIn*own.clients <= clients
	areQuiet := own.bots*f.size() <= own.clients*f.bots
	return hasMore && areFew && areQuiet
}

// tiedHosts returns the hosts outside the set that share its clients beyond chance, the closest first.
func (f *finder) tiedHosts() (hosts []int32) {
	surprise := map[int32]float64{}
	for _, server := range f.touched {
		if f.has[server] || f.shared[server] < LeastBots || f.isPort(server) || !f.isFree(server) {
			continue
		}
		if t := f.tieOf(server); f.isBeyondChance(t) {
			hosts = append(hosts, server)
			surprise[server] = t.surprise
		}
	}
	slices.SortFunc(hosts, func(a, b int32) int { return cmp.Or(cmp.Compare(surprise[b], surprise[a]), cmp.Compare(a, b)) })
	return hosts
}
