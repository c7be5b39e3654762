package cases

import (
	"cmp"
	"math"
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	hostgroup "github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/internal/succession"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Track is what the case of a campaign knows of one server, on all its ports.
type Track struct {
	Host       flow.Host
	Generation flow.Generation
	Standing   succession.Standing `json:",omitempty"`
	// Began and Used are the first and the last slice in which it had clients. It has Clients in the newest window,
	// and the botnet's KnownBots among them. All are 0 before the verdict.
	Began, Used        flow.Slice `json:",omitzero"`
	Clients, KnownBots int        `json:",omitempty"`
	// Use is how the clients used it when it was last observed without a listing.
	Use hostgroup.Use `json:",omitempty"`

	// Asked is the slice since which the collectors are asked about it, 0 if they are not. IsShared is their answer.
	Asked    flow.Slice `json:",omitzero"`
	IsShared bool       `json:",omitempty"`
	// IsPopular says that customers use it like a legitimate server, see [c2.Popular].
	IsPopular bool `json:",omitempty"`

	// Alive is the last slice in which a good share of its bots used a listed server. It had the Bots then, at a Pace.
	// That is zero until an epoch has seen the listing. A bot's Since is 0 if it came from another listed server.
	Alive flow.Slice      `json:",omitzero"`
	Bots  Former          `json:",omitempty"`
	Pace  succession.Pace `json:",omitzero"`
	// Remaining counts the Bots that are not known to have stopped: the window has them, or the garden hides them.
	Remaining int `json:",omitempty"`
	// Parent is the server whose listing it has inherited. It is zero once a person has vouched for it.
	Parent flow.Host `json:",omitzero"`
}

// maxTracks bounds those of a case that have no endpoint.
const maxTracks = 1 << 10

func compareTracks(a, b Track) int { return a.Host.Compare(b.Host) }

// Track returns that of a server, the zero value if the case has none.
func (x *Case) Track(h flow.Host) Track {
	if place, found := slices.BinarySearchFunc(x.Tracks, Track{Host: h}, compareTracks); found {
		return x.Tracks[place]
	}
	return Track{}
}

// changeTracks changes a copy of the tracks, in which each endpoint has one.
func (x *Case) changeTracks(change func(*Track)) {
	tracks := slices.Clone(x.Tracks)
	for _, e := range x.Endpoints {
		tracks = append(tracks, Track{Host: e.Host, Generation: e.Generation})
	}
	x.setTracks(tracks)
	for i := range x.Tracks {
		change(&x.Tracks[i])
	}
}

// setTracks takes over a list. Of two for one host, the first stays.
func (x *Case) setTracks(tracks []Track) {
	slices.SortStableFunc(tracks, compareTracks)
	x.Tracks = slices.CompactFunc(tracks, func(a, b Track) bool { return a.Host == b.Host })
}

// endpointsOf returns those of a server. The slice belongs to the case.
func (x *Case) endpointsOf(h flow.Host) []Endpoint {
	begin, _ := slices.BinarySearchFunc(x.Endpoints, Endpoint{Host: h}, compareEndpoints)
	end := begin
	for end < len(x.Endpoints) && x.Endpoints[end].Host == h {
		end++
	}
	return x.Endpoints[begin:end]
}

// listedSince returns when the verdict listed a server, 0 if it does not.
func (x *Case) listedSince(h flow.Host) (since flow.Slice) {
	for _, e := range x.endpointsOf(h) {
		if e.IsListed() {
			since = min(cmp.Or(since, e.Listed), e.Listed)
		}
	}
	return since
}

// reviewTracks forgets the servers that nobody uses any more, and notes which ones the collectors are asked about.
func (x *Case) reviewTracks(s, day flow.Slice) {
	if !x.isCampaign() {
		return
	}
	isProposed := map[flow.Host]bool{}
	for _, e := range x.Proposed() {
		isProposed[e.Host] = true
	}
	isFollowed := x.IsFollowed()
	if !isFollowed {
		x.Bots = nil
	}
	mayBeListed := x.Life != Gone && x.Verdict.Is != Harmless
	x.changeTracks(func(t *Track) {
		listed := x.listedSince(t.Host)
		if !x.follows(t.Host) || t.IsShared { // no epoch observes it
			t.Remaining = 0
		}
		if listed == 0 && (!isFollowed || s-max(t.Used, x.Reviewed) > formerDays*day) {
			t.Standing = succession.Unrelated
		}
		isUndecided := t.Standing == succession.Pending || t.Standing.NeedsDecision()
		switch {
		case listed > 0:
			t.Asked = cmp.Or(t.Asked, listed)
		case mayBeListed && (isProposed[t.Host] || t.IsShared), isUndecided:
			t.Asked = cmp.Or(t.Asked, s)
		default:
			t.Asked = 0
		}
	})
	x.setEndpoints(slices.Clone(x.Endpoints))
	x.Tracks = slices.DeleteFunc(x.Tracks, func(t Track) bool {
		isInUse := isFollowed && (t.Clients > 0 || t.Standing != succession.Unrelated)
		return !isInUse && len(x.endpointsOf(t.Host)) == 0
	})
}

// Asked returns the servers that the collectors must know: they keep all connections to them, and tell which are
// shared addresses. The listed ones come first, and of these the ones on web ports, where CDNs are, and then those
// of the newest cases.
func (c *Cases) Asked() []wire.Seed {
	var onWeb, listed, others []wire.Seed
	for i := range slices.Backward(c.Known) {
		x := &c.Known[i]
		for _, t := range x.Tracks {
			if t.Asked > 0 && len(x.endpointsOf(t.Host)) == 0 {
				others = append(others, wire.Seed{Host: t.Host, Generation: t.Generation})
			}
		}
		for _, e := range x.Endpoints {
			server := wire.Seed{Host: e.Host, Generation: e.Generation, Port: e.Port}
			switch {
			case e.IsListed() && e.service().Layer() == graph.Web:
				onWeb = append(onWeb, server)
			case e.IsListed():
				listed = append(listed, server)
			case x.Track(e.Host).Asked > 0:
				others = append(others, server)
			}
		}
	}
	return slices.Concat(onWeb, listed, others)
}

// isAnswered reports whether the epoch of a slice has the answer to a question of an earlier one, which is 0 for none. The
// collectors get it with the end of the next slice, and answer in the slice after that.
func isAnswered(asked, now flow.Slice) bool { return asked > 0 && now >= asked+2 }

// UseShared takes the answers of all collectors to [Cases.Asked], and their exemptions.
func (c *Cases) UseShared(sources map[string]wire.Rules) {
	c.rules = sources
	isShared := map[flow.Host]bool{}
	for _, s := range sources {
		for _, h := range s.Shared {
			isShared[c.names.host(h.Host)] = true
		}
	}
	for i := range c.Known {
		x := &c.Known[i]
		if len(isShared) > 0 || slices.ContainsFunc(x.Tracks, func(t Track) bool { return t.IsShared }) {
			x.changeTracks(func(t *Track) { t.IsShared = isShared[t.Host] })
		}
	}
}

// notePopular sets [Track.IsPopular].
func (c *Cases) notePopular(hosts []flow.Host) {
	isPopular := map[flow.Host]bool{}
	for _, h := range hosts {
		isPopular[c.names.host(h)] = true
	}
	for i := range c.Known {
		c.Known[i].changeTracks(func(t *Track) { t.IsPopular = isPopular[t.Host] })
	}
}

// lastBegin returns the last slice in which a link to a listed server may begin, and still convict a newcomer.
func (t *Track) lastBegin() flow.Slice {
	const leastPause = 2 // the bots' flows of a slice may come in the next one
	if t.Pace.Pause == 0 {
		return math.MaxUint32
	}
	return t.Alive + max(leastPause, flow.Slice(math.Ceil(t.Pace.Pause)))
}

// IsAlive reports whether a listed server still has its bots in a slice.
func (t *Track) IsAlive(s flow.Slice) bool { return s <= t.lastBegin() }

// admission returns whom a listed server may convict in the epoch after a slice. namesOf gives all names of a host.
func (x *Case) admission(t *Track, s flow.Slice, namesOf func(flow.Host) []flow.Host) finding.Admission {
	listed := x.listedSince(t.Host)
	if listed > 0 && !isAnswered(cmp.Or(t.Asked, listed), s+1) {
		return finding.Admission{}
	}
	a := finding.Admission{LastBegin: t.lastBegin(), Listed: listed, Bots: map[flow.Pseudonym]flow.Slice{}, Vouched: map[flow.Pseudonym]bool{}}
	for _, m := range t.Bots {
		for _, name := range namesOf(m.Host) {
			a.Bots[name.Pseudonym] = m.Last
			a.Vouched[name.Pseudonym] = m.Since <= listed
		}
	}
	return a
}

// addTracks tells an epoch of the servers and bots of the campaigns, under all their names.
func (c *Cases) addTracks(v *finding.Verdicts, former map[flow.Pseudonym][]flow.Pseudonym) {
	namesOf := func(h flow.Host) []flow.Host {
		all := []flow.Host{h}
		for _, name := range former[h.Pseudonym] {
			all = append(all, flow.Host{Pseudonym: name, Shard: h.Shard})
		}
		return all
	}
	v.Admissions = map[finding.ListedServer]finding.Admission{}
	v.Botnets = map[uint32][]flow.Host{}
	for i := range c.Known {
		x := &c.Known[i]
		for _, m := range x.Bots {
			v.Botnets[x.Number] = append(v.Botnets[x.Number], namesOf(m.Host)...)
		}
		for _, s := range c.suspectedBy(x) {
			for _, name := range namesOf(s.Host) {
				v.Suspected = append(v.Suspected, finding.Socket{Host: name, Port: s.Port})
				v.Watched = append(v.Watched, name)
			}
		}
		for j := range x.Tracks {
			t := &x.Tracks[j]
			for _, name := range namesOf(t.Host) {
				c.addTrack(v, x, t, name, namesOf)
			}
		}
	}
}

// addTrack is addTracks for one name of a server.
func (c *Cases) addTrack(v *finding.Verdicts, x *Case, t *Track, name flow.Host, namesOf func(flow.Host) []flow.Host) {
	if t.Asked > 0 || t.Clients > 0 {
		v.Watched = append(v.Watched, name)
	}
	if x.listedSince(t.Host) > 0 || t.Pace.Pause > 0 {
		v.Admissions[finding.ListedServer{Case: x.Number, Server: name.Pseudonym}] = x.admission(t, c.At, namesOf)
		return
	}
	if t.Asked == 0 {
		return
	}
	for _, e := range x.endpointsOf(t.Host) {
		v.Proposed = append(v.Proposed, finding.Socket{Host: name, Port: e.Port})
	}
}

// renameTracks gives the tracks of a case, and its bots, their newest names.
func (ns names) renameTracks(x *Case) {
	tracks := slices.Clone(x.Tracks)
	// If a server is there under both names, the older track knows more.
	slices.SortStableFunc(tracks, func(a, b Track) int { return cmp.Compare(a.Generation, b.Generation) })
	for i := range tracks {
		t := &tracks[i]
		m := ns.now(Member{Host: t.Host, Generation: t.Generation})
		t.Host, t.Generation = m.Host, m.Generation
		t.Parent = ns.host(t.Parent)
		t.Bots = Former(ns.all(Members(t.Bots)))
	}
	x.setTracks(tracks)
	x.Bots = ns.all(x.Bots)
}

// validTracks reports whether tracks that were read are some that a case could have.
func validTracks(tracks []Track) bool {
	isBad := func(t Track) bool { return !Members(t.Bots).canonical() || t.Pace.Pause < 0 || t.Pace.Unseen < 0 }
	return slices.IsSortedFunc(tracks, compareTracks) && !slices.ContainsFunc(tracks, isBad)
}
