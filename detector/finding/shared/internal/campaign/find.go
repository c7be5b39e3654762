package campaign

import (
	"cmp"
	"math"
	"slices"

	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/internal/chance"
)

// Campaign is a set of servers whose clients include more known bots of one source than chance explains.
type Campaign struct {
	Source  int     // its index
	Servers []int32 // hosts, ascending
	Ports   []int32 // that have led to some of them
	Clients []int32 // ascending, without the hidden ones
	// Classes has those of the servers, and of the other hosts that the clients share beyond chance.
	Classes map[int32]group.Class
	// Bots are the known bots among the clients, ascending, that no earlier campaign has. The source has AllBots.
	Bots     []int32
	AllBots  int
	Size     int     // the number of clients, with the hidden ones
	Expected float64 // known bots among as many customers drawn at random
	// Gain says how unlikely it is: chance alone makes such a campaign anywhere with a probability of at
	// most e^−Gain.
	Gain float64
}

// IsLead reports whether the campaign is worth a look, and no alert.
func (c *Campaign) IsLead() bool { return c.Gain < leastGain }

const (
	// LeastBots is the least number of known bots in a campaign. Two may own the same device.
	LeastBots = 3
	// leastGain lets one in 1,000 networks have a campaign by chance, and a lead needs only more than leadGain.
	leastGain, leadGain = 7, 0
	// mostCampaigns bounds those of one source, and mostLeads those of all.
	mostCampaigns, mostLeads = 32, 3
)

// Find returns the campaigns of each source, and then the best leads. A server is in one campaign at most. A known
// bot counts for one too: once its C2 server is found, it says nothing of its vendor's cloud.
//
// Victims, loaders and sinkholes have more known bots than any C2 server. So they come last, for the known bots
// that no candidate explains. A candidate that only known bots use may be their loader, and explains none away.
func (g *Graph) Find(sources []Source) []Campaign {
	f := newFinder(g, sources)
	found, leads := f.findAll()
	isExplained := slices.Clone(f.hasCase)
	copy(f.isExplained, f.hasCase)
	f.takesAll = true
	others, _ := f.findAll()
	f.isExplained = isExplained
	found = slices.Concat(found, others, f.bestLeads(leads))
	for i := range found {
		f.classify(&found[i])
	}
	return found
}

// finder finds campaigns, one after the other.
type finder struct {
	*set
	sources     []Source
	isKnown     []bool // by client: it is a known bot of any source, and not by its server
	isTaken     []bool // by server
	hasCase     []bool // by client: a campaign has it
	isExplained []bool // by client: it leads to no further campaign
	takesAll    bool   // servers need not be candidates

	// Of the search for one campaign:
	source     *Source
	known      []int32  // the bots that are not explained
	isProposed []bool   // by server
	usable     []cached // by server
}

// cached is the answer to a question that is asked many times.
type cached struct{ isKnown, isSo bool }

func newFinder(g *Graph, sources []Source) *finder {
	f := &finder{set: newSet(g), sources: sources}
	f.isKnown = make([]bool, len(g.of))
	f.isTaken = make([]bool, len(g.servers))
	f.usable = make([]cached, len(g.servers))
	f.hasCase = make([]bool, len(g.of))
	f.isExplained = make([]bool, len(g.of))
	for _, source := range sources {
		for _, c := range source.Bots {
			f.isKnown[c] = f.isKnown[c] || !source.IsByServer
		}
	}
	return f
}

// findAll returns the campaigns of each source, and its best lead.
func (f *finder) findAll() (found, leads []Campaign) {
	for i := range f.sources {
		for range mostCampaigns {
			c, ok := f.next(&f.sources[i])
			if !ok {
				break
			}
			c.Source = i
			if c.IsLead() {
				leads = append(leads, c)
				break
			}
			if f.isCloudOf(&c, found) {
				f.explain(c.Bots)
				continue
			}
			found = append(found, c)
			f.take(&c)
		}
	}
	return found, leads
}

// bestLeads returns those that have their servers and known bots to themselves.
func (f *finder) bestLeads(leads []Campaign) (kept []Campaign) {
	slices.SortStableFunc(leads, byGain)
	for _, c := range leads {
		hasLostServer := slices.ContainsFunc(c.Servers, func(server int32) bool { return f.isTaken[server] })
		hasLostBot := slices.ContainsFunc(c.Bots, func(bot int32) bool { return f.isExplained[bot] })
		// The few bots that other campaigns have left can stand out at a server that has no more than its share.
		isUsual := float64(len(c.Bots)) < leastLift*c.Expected
		if !hasLostServer && !hasLostBot && !isUsual && len(kept) < mostLeads {
			kept = append(kept, c)
			f.take(&c)
		}
	}
	return kept
}

// byGain puts the highest gain first.
func byGain(a, b Campaign) int { return cmp.Compare(b.Gain, a.Gain) }

func (f *finder) take(c *Campaign) {
	for _, server := range c.Servers {
		f.isTaken[server] = true
	}
	for _, client := range c.Clients {
		f.hasCase[client] = true
	}
	hasQuietBots := !tally{c.Size, f.countKnown(c.Clients)}.hasOnlyBots()
	if hasQuietBots || f.takesAll {
		f.explain(c.Clients)
	}
}

func (f *finder) explain(clients []int32) {
	for _, client := range clients {
		f.isExplained[client] = true
	}
}

// isCloudOf reports whether a campaign is the vendor's cloud of earlier ones: most of its known bots stay connected
// to their servers, as nobody does to a loader, and it is far larger than each.
func (f *finder) isCloudOf(c *Campaign, earlier []Campaign) bool {
	const devicesPerBot = 5
	isHeld := func(server int32) bool { return f.Server(server).Use == group.UseStays }
	controlled := 0
	for _, botnet := range earlier {
		if c.Size > devicesPerBot*botnet.Size && slices.ContainsFunc(botnet.Servers, isHeld) {
			controlled += common(c.Bots, botnet.Bots)
		}
	}
	return 2*controlled > len(c.Bots)
}

// begin empties the set for a search from some bots of a source.
func (f *finder) begin(source *Source, bots []int32) {
	f.reset()
	f.source = source
	f.known = bots
	f.isProposed = make([]bool, len(f.with))
	clear(f.usable)
	clear(f.isBot)
	for _, c := range bots {
		f.isBot[c] = true
	}
}

// isFree reports whether a campaign of the source may name a server. The one by which its bots are known proves
// nothing.
func (f *finder) isFree(server int32) bool {
	s := &f.Graph.servers[server]
	madeThemKnown := s.IsConfirmed && f.source.IsByServer
	return !s.IsBarred && !f.isTaken[server] && !madeThemKnown
}

// isUsable reports whether a server may be in the set.
func (f *finder) isUsable(server int32) bool {
	usable := &f.usable[server]
	if !usable.isKnown {
		isRare := f.clients(server) <= f.mostClients()
		usable.isSo = isRare && f.isFree(server) && f.hasUsableClass(server) && !f.isPortOfOneHost(server)
		usable.isKnown = true
	}
	return usable.isSo
}

// next returns the best explanation of the known bots of a source that no campaign has yet.
func (f *finder) next(source *Source) (Campaign, bool) {
	bots := slices.DeleteFunc(slices.Clone(source.Bots), func(c int32) bool { return f.isExplained[c] })
	if len(bots) < LeastBots {
		return Campaign{}, false
	}
	f.begin(source, bots)
	c, ok := f.bestFrom(f.starts())
	if !ok {
		return Campaign{}, false
	}
	f.become(c.Servers)
	f.replaceScraped()
	f.widenScraped()
	f.keepOneClass()
	if !c.IsLead() {
		f.addGateways()
	}
	f.describe(&c)
	return c, true
}

// bestFrom returns the best campaign that some starts lead to.
func (f *finder) bestFrom(starts []int32) (Campaign, bool) {
	candidates := f.grown(starts)
	gateways, hasGateways := f.joinGateways(starts)
	if len(candidates) == 0 {
		return gateways, hasGateways
	}
	// Gateways that were picked for their known bots would outshine the whole fleet, so they must add to it.
	c := f.best(candidates)
	if hasGateways && (c.IsLead() || len(gateways.Bots) > len(c.Bots)) {
		return gateways, true
	}
	return c, true
}

// starts returns the proposed servers that no earlier search has started from, the best first.
func (f *finder) starts() (starts []int32) {
	for _, p := range f.proposals(f.known) {
		f.isProposed[p.server] = true
		wasTried := f.takesAll && f.classOf(p.server) == group.Candidate
		if !wasTried && f.isUsable(p.server) {
			starts = append(starts, p.server)
		}
	}
	return starts
}

// test returns a set of hosts as a campaign, unless chance explains its known bots. It has grown from a server with
// so many clients. The shared servers leave it only after the test, which they would flatter.
func (f *finder) test(largest int) (Campaign, bool) {
	if f.bots < LeastBots || f.size() > f.mostClients() {
		return Campaign{}, false
	}
	tests := f.Servers.tests(largest) + math.Log(float64(len(f.sources)))
	gain := chance.Surprise(f.bots, len(f.known), f.chance()) - tests
	if gain <= leadGain {
		return Campaign{}, false
	}
	c := Campaign{Gain: gain}
	f.dropShared()
	f.describe(&c)
	return c, true
}

// describe gives a campaign the servers and clients of the set.
func (f *finder) describe(c *Campaign) {
	c.Servers = slices.Sorted(slices.Values(f.servers))
	c.Clients = f.clientList()
	c.Bots = slices.DeleteFunc(slices.Clone(c.Clients), func(client int32) bool { return !f.isBot[client] })
	c.AllBots = len(f.source.Bots)
	c.Size = f.size()
	c.Expected = float64(c.AllBots) * float64(c.Size) / float64(f.Customers)
}

// chance returns the mean probability that a known bot is among the set's clients by chance. That is their share
// of all customers if the servers are a program's. If they are like web sites, a customer with many servers, such as
// the address of a CGNAT or a proxy, is the more likely to use these too. The greater of both counts.
func (f *finder) chance() float64 {
	sum := 0.
	share := float64(f.size()) / float64(f.Customers)
	meanDegree := max(1, float64(f.Links)/float64(f.Customers))
	for _, c := range f.known {
		otherServers := f.degrees[c] - int(f.uses[c])
		sum += min(1, share*float64(otherServers)/meanDegree)
	}
	likeWebSites := sum / float64(len(f.known))
	if areGateways := 2*f.countGateways(f.servers) > len(f.servers); areGateways { // no page leads a proxy there
		likeWebSites = min(likeWebSites, f.chanceOfUpload(f.size(), f.known))
	}
	return max(share, likeWebSites)
}
