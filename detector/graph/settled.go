package graph

import (
	"slices"

	"github.com/flowhound/flowhound/internal/bitset"
	"github.com/flowhound/flowhound/internal/flow"
)

// Settled returns the activity as it is on whichever node has a host: without the visits that only
// all nodes together can tell, and with the hosts of v, which may be the view with fewer links.
func (a *Activity) Settled(v *View, isVisit func(server Vertex, l Layer) bool) *Activity {
	if a.view == nil || a.view == v && v.owned == flow.AllShards() {
		return a
	}
	kept := newActivity(v, func(yield func(Vertex) bool) {
		for x := range v.OwnedVertices() {
			if a.Has(a.vertexOf(v, x)) && !yield(x) {
				return
			}
		}
	})
	kept.flows, kept.lastReplies = a.flows, a.lastReplies
	kept.oldest, kept.span = a.oldest, a.span
	kept.watched, kept.flagged = a.renumberedSet(a.watched, v), a.renumberedSet(a.flagged, v)
	if a.visits != nil {
		kept.visits = make([][]Outbound, len(kept.counts))
	}
	var room record
	for x := range v.OwnedVertices() {
		if !kept.Has(x) {
			continue
		}
		stays := func(l *Outbound) bool {
			watched := a.watched.Has(l.Peer)
			return a.renumber(l, x, v) && (watched || l.IsTunnel() || !isVisit(l.Peer, LayerOf(l.Proto, l.Port)))
		}
		was, host := a.vertexOf(v, x), kept.hosts.of(uint32(x))
		kept.counts[host] = a.Counts(was)
		kept.setRecord(x, record{
			links:  staying(a.Links(was), &room.links, stays),
			chains: staying(a.Recurring(was), &room.chains, func(r *Recurring) bool { return stays(&r.Outbound) }),
			unsure: staying(a.Unsure(was), &room.unsure, func(u *Unsure) bool { return stays(&u.Outbound) }),
			visits: a.settledVisits(x, v, &room.visits, isVisit),
			extra:  a.renumberedExtra(was, x, v),
		})
	}
	return kept
}

// staying returns copies of those elements that stays lets stay, and may change. Activities do not change, so they
// share a list that stays as it is.
func staying[T comparable](list []T, room *[]T, stays func(*T) bool) []T {
	kept := (*room)[:0]
	for _, item := range list {
		kept = append(kept, item)
		if !stays(&kept[len(kept)-1]) {
			kept = kept[:len(kept)-1]
		}
	}
	*room = kept
	if slices.Equal(kept, list) {
		return list
	}
	return cloneOrNil(kept)
}

// renumberedSet returns a set of the activity's vertices with the numbers that they have in v. It may be nil.
func (a *Activity) renumberedSet(set bitset.Set[Vertex], v *View) bitset.Set[Vertex] {
	if set == nil || a.view.isNumberedAs(v) {
		return set
	}
	renumbered := bitset.New[Vertex](v.Len())
	for was := range set.All {
		if x, isKept := v.Find(a.view.Host(was)); isKept {
			renumbered.Add(x)
		}
	}
	return renumbered
}

// renumberedExtra returns the extra of a host that is x in v.
func (a *Activity) renumberedExtra(was, x Vertex, v *View) *extra {
	own := valueOf(a, a.extras, was)
	if own == nil || a.view.isNumberedAs(v) {
		return own
	}
	kept := *own
	kept.sent = nil
	for _, s := range own.sent {
		if a.renumber(&s.Outbound, x, v) {
			kept.sent = append(kept.sent, s)
		}
	}
	return &kept
}

// Renumbered returns the activity with the hosts of v, which may be the view with fewer links.
func (a *Activity) Renumbered(v *View) *Activity {
	if a.view == nil || a.view == v {
		return a
	}
	if a.view.isNumberedAs(v) {
		same := *a
		same.view = v
		return &same
	}
	return a.Settled(v, func(Vertex, Layer) bool { return false })
}

// vertexOf returns the activity's own number of a vertex of v.
func (a *Activity) vertexOf(v *View, x Vertex) Vertex {
	if !a.view.isNumberedAs(v) {
		x, _ = a.view.Find(v.Host(x))
	}
	return x
}

// renumber gives a link the number that its peer has in v, and reports whether x has that link there.
func (a *Activity) renumber(l *Outbound, x Vertex, v *View) (ok bool) {
	if a.view.isNumberedAs(v) {
		return true
	}
	if l.Peer, ok = v.Find(a.view.Host(l.Peer)); ok {
		_, ok = v.Peer(x, l.Peer)
	}
	return ok
}
