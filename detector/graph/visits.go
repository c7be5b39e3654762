package graph

import (
	"cmp"
	"slices"

	"github.com/flowhound/flowhound/internal/bitset"
)

// Crowded is the number of peers above which an activity has none of a server's [Activity.Visits].
const Crowded = 4096

// Visits returns a host's visits to web servers that are not [Crowded], by peer. As in an [Unsure], only the server's
// packets may have been sampled. A thin activity has those of flagged hosts. The slice belongs to the activity.
func (a *Activity) Visits(x Vertex) []Outbound { return valueOf(a, a.visits, x) }

func byPeer(a, b Outbound) int { return cmp.Compare(a.Peer, b.Peer) }

// uncrowded returns those of some servers that are not [Crowded].
func (a *Activity) uncrowded(servers bitset.Set[Vertex]) bitset.Set[Vertex] {
	uncrowded := bitset.New[Vertex](a.view.Len())
	for x := range servers.All {
		uncrowded.AddIf(x, a.Peers(a.view, x) <= Crowded)
	}
	return uncrowded
}

// keepsVisit reports whether a visit is one of [Activity.Visits].
func (in *gatherer) keepsVisit(p Peer) bool {
	return p.Layer() == Web && in.uncrowded.Has(p.Vertex())
}

// addVisit adds a pair to the visits of the host that calls.
func (in *gatherer) addVisit(f *foundPair) {
	switch p := f.pair(); {
	case !in.keepsVisit(f.peer):
	case p.live(f.dir):
		in.lists.visits = append(in.lists.visits, f.outbound(in.graph.oldest))
	case p.isUnsureOf(f.dir):
		in.lists.visits = append(in.lists.visits, f.unsure(in.graph.oldest).Outbound)
	}
}

// settledVisits returns the visits of a host that is x in v, with those of its links that isVisit makes visits.
func (a *Activity) settledVisits(x Vertex, v *View, room *[]Outbound, isVisit func(Vertex, Layer) bool) []Outbound {
	if a.visits == nil {
		return nil
	}
	was := a.vertexOf(v, x)
	visits := slices.Clip(staying(a.Visits(was), room, func(l *Outbound) bool { return a.renumber(l, x, v) }))
	frozen := len(visits)
	take := func(l Outbound) {
		mayBeVisit := LayerOf(l.Proto, l.Port) == Web && !a.watched.Has(l.Peer)
		if mayBeVisit && a.renumber(&l, x, v) && isVisit(l.Peer, Web) {
			visits = append(visits, l)
		}
	}
	for _, l := range a.Links(was) {
		take(l)
	}
	for _, u := range a.Unsure(was) {
		take(u.Outbound)
	}
	if len(visits) > frozen {
		slices.SortFunc(visits, byPeer)
	}
	return visits
}
