package campaign

import (
	"cmp"
	"slices"

	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/internal/chance"
)

// Beside its own servers, a campaign names up to mostShared shared ones, and mostOthers that only bots use.
const mostShared, mostOthers = 3, 100

// classOf returns the class of a server, unless it is shared: that takes a campaign to compare with.
func (f *finder) classOf(server int32) group.Class {
	s := &f.Graph.servers[server]
	switch {
	case s.IsSinkhole:
		return group.Sinkhole
	case s.IsConfirmed:
		return group.Candidate
	case !s.Use.IsEvidence():
		return group.BotsOnly
	case f.hasOnlyKnownBots(server) && !f.mayControlAll(s):
		return group.BotsOnly
	}
	return group.Candidate
}

// mayControlAll reports whether a server without quiet clients is a candidate. All bots of a botnet may scan. But a
// server that only listed hosts poll is as likely what listed them, unless they work for it.
func (f *finder) mayControlAll(s *Server) bool {
	if f.source.IsList {
		return s.IsSteady && s.Use == group.UseUploads
	}
	return s.IsSteady
}

// hasOnlyKnownBots reports whether nearly all clients of a server are known bots.
func (f *finder) hasOnlyKnownBots(server int32) bool {
	return tally{f.clients(server), f.countKnown(f.with[server])}.hasOnlyBots()
}

// hasOnlyBots reports whether nearly all clients are known bots. A victim has some visitors too.
func (t tally) hasOnlyBots() bool {
	const visitorsOneIn = 5
	return t.bots >= LeastBots && visitorsOneIn*(t.clients-t.bots) <= t.clients
}

func (f *finder) countKnown(clients []int32) (known int) {
	for _, c := range clients {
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
		return !f.repeatsCase(server)
	case group.Sinkhole:
		return f.takesAll && f.countKnown(f.with[server]) < len(f.with[server])
	}
	// The sites that proxies scrape are the last way to the others. With a known gateway they are no news.
	if f.Graph.servers[server].MayBeScraped && f.source.IsByServer {
		return false
	}
	return f.takesAll
}

// repeatsCase reports whether a server leads to no quiet client, and most of its known bots have a campaign.
func (f *finder) repeatsCase(server int32) bool {
	inCase := 0
	for _, c := range f.with[server] {
		if f.hasCase[c] && f.isBot[c] {
			inCase++
		}
	}
	return 2*inCase > f.clients(server) && f.hasOnlyKnownBots(server)
}

// classify sets the classes of a campaign. A sinkhole of its bots joins it.
func (f *finder) classify(c *Campaign) {
	f.begin(&f.sources[c.Source], c.Bots)
	f.become(c.Servers)
	c.Classes = map[int32]group.Class{}
	for _, server := range c.Servers {
		c.Classes[server] = f.classOf(server)
	}
	room := map[group.Class]int{group.SharedServer: mostShared, group.BotsOnly: mostOthers, group.Sinkhole: mostOthers}
	for _, server := range f.tiedHosts() {
		class := f.classBeside(server)
		if room[class] == 0 || len(c.Classes) >= MostServers {
			continue
		}
		room[class]--
		c.Classes[server] = class
		f.isTaken[server] = class != group.SharedServer
	}
	f.addSinkholes(c)
	f.describe(c)
}

// keepOneClass leaves the set its candidates if these have most of its known bots, and else its other servers. A case
// is about the one or the other, see [group.Campaign.IsMain].
func (f *finder) keepOneClass() {
	all, bots := slices.Clone(f.servers), f.bots
	without := func(class group.Class) []int32 {
		return slices.DeleteFunc(slices.Clone(all), func(server int32) bool { return f.classOf(server) == class })
	}
	f.become(without(group.BotsOnly))
	if 2*f.bots <= bots {
		f.become(without(group.Candidate))
	}
}

// classBeside returns the class of a server that shares the clients of the set, and is not in it.
func (f *finder) classBeside(server int32) group.Class {
	class, t := f.classOf(server), f.tieOf(server)
	switch {
	case class == group.Candidate:
		return group.SharedServer
	case class == group.Sinkhole && t.dilutes: // a report may name a CDN that the C2 server hides behind
		return group.SharedServer
	case class == group.BotsOnly && t.share < tight && !f.hasOnlyKnownBots(server):
		return group.SharedServer
	}
	return class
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
		isShared := bringsOthers || f.addsOnlyStrangers(server) || f.lacksKnownBots(server)
		if isShared && !f.Graph.servers[server].IsConfirmed {
			f.remove(server)
		}
	}
	if len(f.servers) < len(all) {
		dropped := f.strangersTo(f.servers, all)
		f.become(slices.DeleteFunc(all, func(server int32) bool { return slices.Contains(dropped, server) }))
	}
}

// lacksKnownBots reports whether a server of the set brings clients of its own, and is too large to have no known bot
// by chance.
func (f *finder) lacksKnownBots(server int32) bool {
	if f.own(server).clients < leastOwn || f.countKnown(f.with[server]) > 0 {
		return false
	}
	its := tally{clients: f.clients(server)}
	return tally{f.size(), f.bots}.without(its).isDenser(its)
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
