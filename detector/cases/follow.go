package cases

import (
	"cmp"
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/internal/succession"
	"github.com/flowhound/flowhound/detector/result"
	"github.com/flowhound/flowhound/internal/flow"
)

// A verdict follows its botnet: a server that takes over the bots of a listed one is listed too. A server that the
// bots have left stays listed, because their flows from before are evidence, but it convicts no newcomer.

// follower follows the botnet of one case through one epoch.
type follower struct {
	*Case
	succession.Window
	known  *Cases
	day    flow.Slice
	listed map[flow.Host]succession.Server
	others census // without the track that is being followed
}

// follow takes what an epoch has observed of the confirmed botnets.
func (c *Cases) follow(r *result.Result) {
	for _, o := range r.Botnets {
		x := c.Find(o.Case)
		if x == nil || !x.IsFollowed() {
			continue
		}
		f := follower{x, succession.Window{Oldest: r.OldestSlice, Now: r.At}, c, c.day, map[flow.Host]succession.Server{}, newCensus(x)}
		listed := c.names.renameObserved(o.Listed)
		for _, s := range listed {
			f.listed[s.Host] = s
		}
		if r.OldestSlice == 0 { // nothing is forgotten
			f.Oldest = r.At - min(r.At, c.day-1)
		}
		f.followListed()
		others := slices.Clone(c.names.renameObserved(o.Others))
		others = slices.DeleteFunc(others, func(s succession.Server) bool { return c.isListed(s.Host.Pseudonym) })
		f.followOthers(others)
		f.reviewSuccessors()
		f.findParents(slices.Concat(listed, others))
	}
}

// followListed notes who uses the listed servers.
func (f follower) followListed() {
	botnet := f.botnet()
	isMoving := slices.ContainsFunc(f.Tracks, func(t Track) bool { return t.Standing == succession.Pending })
	f.changeTracks(func(t *Track) {
		t.Clients, t.KnownBots = 0, 0
		if f.follows(t.Host) {
			f.others.count(t, -1)
			f.followBots(t, f.listed[t.Host], &botnet, isMoving)
			f.others.count(t, 1)
			t.Remaining = f.countRemaining(t)
		}
	})
}

// followBots notes whether a listed server still has its own bots, or others of the botnet. isMoving says that
// some may have left for a new server, which would make the pace seem slower.
func (f follower) followBots(t *Track, s succession.Server, botnet *succession.Botnet, isMoving bool) {
	isFirstLook := t.Pace.Pause == 0
	if isFirstLook && len(s.Uses) == 0 { // its bots may come back
		t.Alive = f.Now
		t.Pace = s.Pace(f.Window)
		if len(f.Endpoints) <= succession.FleetSize { // a gateway of a fleet had few of the members
			t.Bots = Former(unique(withLast(f.customerBots(f.Members), f.Seen)))
		}
		return
	}
	if isFirstLook {
		t.Bots = botsOf(s.Uses)
		f.showClients(t)
	}
	if !t.IsAlive(f.Now) && f.isEmptied(t) {
		t.Bots = f.withNextBots(t, s.Uses)
	}
	own := t.clients()
	alive := max(s.LastWith(own), s.LastWith(f.untreated(own)), s.LastWith(botnet.Bots))
	if botnet.IsSpread() {
		alive = max(alive, f.lastArrival(t, s.Uses, botnet.Bots))
	}
	isNews := alive > t.Alive
	t.Alive = max(t.Alive, alive)
	isAlive := isNews && t.IsAlive(f.Now) // else the window has lost many of its bots
	s.Uses = slices.DeleteFunc(slices.Clone(s.Uses), func(u succession.Use) bool { return !t.admits(u) })
	t.noteUses(&s, len(s.Uses))
	switch {
	case isAlive || isFirstLook:
		t.Bots = f.renewed(t, s.Uses)
		if isFirstLook || !isMoving || t.Began > f.Oldest {
			t.Pace = s.Pace(f.Window)
		}
	case f.Now-t.Alive > formerDays*f.day && len(s.Uses) == 0 && f.hasLivelier(t):
		t.Bots = nil
	case len(s.Uses) > 0:
		t.Bots = withNewer(t.Bots, s.Uses)
	}
}

// showClients lets a new verdict cover the clients that a server had then, if the person has added the server. The case
// showed their number, but only the clients of its main servers are members.
func (f follower) showClients(t *Track) {
	if f.others.isMain[t.Host] || t.Standing == succession.Successor {
		return
	}
	unshown := slices.DeleteFunc(slices.Clone(t.Bots), func(m Member) bool {
		_, isShown := find(f.Shown, flow.Host{Pseudonym: m.Host.Pseudonym})
		return isShown || m.Since > f.Reviewed
	})
	if len(unshown) > 0 {
		f.addShown(f.Now, unshown)
	}
}

// renewed returns the bots of a live server with some uses. Those of the window before stay: sampling may have missed
// them, or they may be on their way to the next server. So do those that the garden hides.
func (f follower) renewed(t *Track, uses []succession.Use) Former {
	bots := slices.DeleteFunc(Members(withNewer(t.Bots, uses)), func(m Member) bool { return m.Last+f.Length() < f.Oldest && !f.remains(m) })
	for _, m := range botsOf(uses) {
		if _, isKnown := find(t.Bots, m.Host); !isKnown {
			bots = append(bots, m)
		}
	}
	for i := range bots {
		if m := &bots[i]; m.Since > 0 && f.others.servers[m.Host] > 0 {
			m.Since = 0
		}
	}
	return Former(unique(bots))
}

// hasLivelier reports whether the botnet was at another server after it was at this one.
func (f follower) hasLivelier(t *Track) bool {
	return slices.ContainsFunc(f.Tracks, func(other Track) bool { return other.Alive > t.Alive })
}

// admits is [finding.Admission.Admits].
func (t *Track) admits(u succession.Use) bool {
	place, isBot := find(t.Bots, u.Client)
	return u.First <= t.lastBegin() || isBot && u.First <= t.Bots[place].Last
}

func (t *Track) noteUses(s *succession.Server, bots int) {
	t.Clients = len(s.Uses) + s.Hidden
	t.KnownBots = bots
	if first, last := s.Span(); last > 0 {
		t.Began = min(cmp.Or(t.Began, first), first)
		t.Used = max(t.Used, last)
	}
}

func (t *Track) clients() succession.Clients {
	all := make(succession.Clients, len(t.Bots))
	for _, m := range t.Bots {
		all[m.Host] = succession.Client{Last: m.Last, Pause: t.Pace.Pause}
	}
	return all
}

func botsOf(uses []succession.Use) (bots Former) {
	for _, u := range uses {
		bots = append(bots, Member{Host: u.Client, Generation: u.Generation, Since: u.First, Last: u.Last})
	}
	return bots
}

// withLast returns some hosts as [Track.Bots] that were seen last in a slice.
func withLast(hosts []Member, last flow.Slice) (bots Members) {
	for _, m := range hosts {
		bots = append(bots, Member{Host: m.Host, Generation: m.Generation, Last: last})
	}
	return bots
}

// withNewer returns a copy of some bots with their newest uses.
func withNewer(bots Former, uses []succession.Use) Former {
	bots = slices.Clone(bots)
	for _, u := range uses {
		if place, isBot := find(bots, u.Client); isBot {
			bots[place].Last = max(bots[place].Last, u.Last)
		}
	}
	return bots
}

// current returns the tracks of the servers that the botnet had in the last window in which it was seen.
func (f follower) current() []Track {
	tracks := slices.DeleteFunc(slices.Clone(f.Tracks), func(t Track) bool { return t.Pace.Pause == 0 || t.IsShared })
	newest := flow.Slice(0)
	for _, t := range tracks {
		newest = max(newest, t.Alive)
	}
	return slices.DeleteFunc(tracks, func(t Track) bool { return t.Alive+f.Length() <= newest })
}

// botnet returns what the listed servers tell of the botnet.
func (f follower) botnet() succession.Botnet {
	b := succession.Botnet{Bots: succession.Clients{}, Confirmed: f.Reviewed, Window: f.Window}
	for i, t := range f.current() {
		server := f.listed[t.Host]
		clients := server.WithoutRetries(t.clients())
		b.Listed = append(b.Listed, succession.Listed{Bots: clients, Began: t.Began})
		for h, client := range clients {
			if known, isKnown := b.Bots[h]; !isKnown || client.Last > known.Last {
				client.Treated = f.treated(h, client.Last)
				b.Bots[h] = client
			}
		}
		if i == 0 || t.Pace.Unseen < b.Unseen {
			b.Unseen = t.Pace.Unseen
		}
		for _, e := range f.endpointsOf(t.Host) {
			b.Services = append(b.Services, e.service())
		}
	}
	slices.SortFunc(b.Services, finding.Service.Compare)
	b.Services = slices.Compact(b.Services)
	return b
}

// followOthers judges the servers of the bots that no verdict lists.
func (f follower) followOthers(servers []succession.Server) {
	var bots Members
	for _, t := range f.current() {
		bots = append(bots, withLast(t.Bots, 0)...)
	}
	f.Bots = unique(bots)
	b := f.botnet()
	b.Others = servers
	b.Before = map[flow.Host]succession.Known{}
	for _, t := range f.Tracks {
		b.Before[t.Host] = succession.Known{Standing: t.Standing, Began: t.Began}
	}
	f.changeTracks(func(t *Track) {
		if t.Standing == succession.Pending { // unless the epoch still has it
			t.Standing = succession.Unrelated
		}
	})
	for i, standing := range b.Judge() {
		f.take(&b.Others[i], standing, b.Bots)
	}
}

// take notes the standing of a server of a botnet.
func (f follower) take(s *succession.Server, standing succession.Standing, botnet succession.Clients) {
	place, isKnown := slices.BinarySearchFunc(f.Tracks, Track{Host: s.Host}, compareTracks)
	if !isKnown && standing != succession.Successor && len(f.Tracks) >= len(f.Endpoints)+maxTracks {
		return
	}
	if !isKnown {
		f.Tracks = slices.Insert(f.Tracks, place, Track{Host: s.Host, Generation: s.Generation})
	}
	t := &f.Tracks[place]
	wasUndecided := t.Standing.NeedsDecision()
	standing = f.checked(t, standing)
	t.Standing = standing
	t.Use = s.UseBy(botnet)
	bots := s.Count(botnet)
	t.noteUses(s, bots)
	if standing != succession.Unrelated {
		f.addEndpoints(s, standing)
	}
	switch moved := finding.Plural(bots, "bot"); {
	case standing == succession.Successor:
		f.tell(Event{Slice: f.Now, What: Moved, Reason: "a new server has taken over " + moved + ", and is confirmed"})
	case standing.NeedsDecision() && !wasUndecided:
		f.tell(Event{Slice: f.Now, What: Reopened, Reason: moved + " left for a server that may be their next C2 server; the verdict still holds"})
	}
}

// checked returns a standing with what the collectors say of the server. Behind a CDN, the flows do not tell bots from visitors.
func (f follower) checked(t *Track, standing succession.Standing) succession.Standing {
	switch {
	case standing != succession.Successor:
		return standing
	case t.IsShared:
		return succession.UnsureWithOthers
	case f.known.newRules(f.known.rules).infrastructure[t.Host]: // as the garden's page is
		return succession.UnsureAfterNotice
	case !f.ListsServers(): // there is nothing to inherit
		return succession.Unsure
	case !isAnswered(t.Asked, f.Now):
		return succession.Pending
	}
	return standing
}

// addEndpoints adds the ports of a server to the case, or only the main one if it never inherits.
func (f follower) addEndpoints(s *succession.Server, standing succession.Standing) {
	const mostPorts = 64
	services := s.Services()
	services = services[:min(len(services), mostPorts)]
	if standing.IsRuledOut() {
		services = services[:min(len(services), 1)]
	}
	endpoints := slices.Clone(f.Endpoints)
	for _, service := range services {
		e := Endpoint{Host: s.Host, Generation: s.Generation, Proto: service.Proto, Port: service.Port, Joined: f.Now}
		if standing == succession.Successor {
			e.Listed = f.Now
			e.Until = f.listedUntil()
		}
		endpoints = append(endpoints, e)
	}
	f.setEndpoints(endpoints)
}

// listedUntil returns when the last listing ends. A successor does not extend it: only a person does.
func (x *Case) listedUntil() (until flow.Slice) {
	for _, e := range x.Endpoints {
		until = max(until, e.Until)
	}
	return until
}

// IsUndecided reports whether the bots of a confirmed case use a server on which a person must decide.
func (x *Case) IsUndecided() bool {
	return slices.ContainsFunc(x.Tracks, func(t Track) bool { return t.Standing.NeedsDecision() && t.Clients > 0 || x.hasLapsed(t) })
}

// MayBeControlledBy reports whether a confirmed case lists a server, or has it and nothing has ruled it out yet.
func (x *Case) MayBeControlledBy(server flow.Host) bool {
	standing := x.Track(server).Standing
	isInCase := standing != succession.Unrelated || len(x.endpointsOf(server)) > 0
	return x.listedSince(server) > 0 || isInCase && !standing.IsRuledOut()
}

// renameObserved returns servers and clients by their newest names, each once.
func (ns names) renameObserved(servers []succession.Server) []succession.Server {
	if len(ns) == 0 {
		return servers
	}
	servers = slices.Clone(servers)
	for i := range servers {
		s := &servers[i]
		m := ns.now(Member{Host: s.Host, Generation: s.Generation})
		s.Host, s.Generation = m.Host, m.Generation
		s.Uses = slices.Clone(s.Uses)
		for j := range s.Uses {
			u := &s.Uses[j]
			m := ns.now(Member{Host: u.Client, Generation: u.Generation})
			u.Client, u.Generation = m.Host, m.Generation
		}
	}
	return succession.Merge(servers)
}
