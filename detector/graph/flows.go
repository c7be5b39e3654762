package graph

import (
	"iter"
	"sort"

	"github.com/flowhound/flowhound/internal/flow"
)

// A report needs a flow that the host itself sent. The graph keeps the newest one of each link that a
// finding can be about, beside the pairs: most links are visits, and have none.

// flows are the newest flows of some of a shard's links, by [linkAt].
type flows struct {
	last    map[uint32]flow.LastFlow
	publics map[uint32]public // of those that are translated
	pending []pendingFlow     // since the last Expire, see beacons.go
}

// public is the address that a flow had outside a NAT.
type public struct {
	flow.Pseudonym
	gen flow.Generation
}

// The memory of an element in each of these maps.
const lastBytes, publicBytes = 26, 38

// linkAt returns the key of a direction of the pair at a place.
func linkAt(local uint32, dir int) uint32 { return local<<1 | uint32(dir) }

// of returns the flow of a link, the zero value if it has none.
func (fs *flows) of(link uint32) (f flow.OwnFlow) {
	if f.LastFlow = fs.last[link]; f.Translated {
		p := fs.publics[link]
		f.Public, f.Generation = p.Pseudonym, p.gen
	}
	return f
}

// add gives a link a flow, unless it has a newer one.
func (fs *flows) add(link uint32, f flow.OwnFlow) {
	if !f.Known() {
		return
	}
	if fs.last == nil {
		fs.last, fs.publics = map[uint32]flow.LastFlow{}, map[uint32]public{}
	}
	if fs.last[link].Second >= f.Second {
		f = fs.of(link).Newer(f)
	}
	if fs.last[link] = f.LastFlow; f.Translated {
		fs.publics[link] = public{f.Public, f.Generation}
	} else {
		delete(fs.publics, link)
	}
}

func (fs *flows) remove(link uint32) {
	delete(fs.last, link)
	delete(fs.publics, link)
}

// linksWithFlow has by shard the links that have a flow. Few have, and it spares the others the maps.
type linksWithFlow [flow.Shards]placeNumbers

func (g *Graph) linksWithFlow() *linksWithFlow {
	sets := new(linksWithFlow)
	inParallel(flow.Shards, func(s int) {
		sets[s] = make(placeNumbers, 2*len(g.pairs[s].entries)/64+1)
		for link := range g.pairs[s].flows.last {
			sets[s].add(link)
		}
	})
	return sets
}

// noteFlows enters the flows of a contact into the pair at a place, which has the contact.
func (ps *pairs) noteFlows(local uint32, l *lookup) {
	p, c := &ps.entries[local], l.contact
	if c.OutFlow.Second|c.InFlow.Second == 0 || c.Skipped != (flow.Skipped{}) { // that one went to another target
		return
	}
	if c.Bare() && (p.answered() || p.bits&liveBits == liveBits) { // may be a reset by the address's next holder
		return
	}
	sent := [2]*flow.LastFlow{&c.OutFlow, &c.InFlow}
	if l.lo != &c.Local {
		sent[forward], sent[backward] = sent[backward], sent[forward]
	}
	if mayBeVisit(c) {
		dir := int(l.loServes / loServesBit)
		if (c.Listed || p.mayBeacon() || p.returnsForLittle()) && sent[dir].Second != 0 {
			ps.flows.await(linkAt(local, dir), c, sent[dir], l.gen)
		}
		return
	}
	for dir := forward; dir <= backward; dir++ {
		if l.bits&(1<<dir) != 0 && sent[dir].Second != 0 {
			ps.flows.add(linkAt(local, dir), c.Own(*sent[dir], l.gen))
		}
	}
}

// Everyday reports whether every subscriber uses a layer, and now and then gets no answer there.
func (l Layer) Everyday() bool { return l == Web || l == Names || l == Time || l == Ping }

// Flows are the newest flows that a node's own hosts, and the outside peers of its customers, sent to each
// peer. They are frozen with a view, and immutable; nil is empty.
type Flows struct {
	hosts   *View
	sent    [flow.Shards][]sentFlow // by the shard of the sender, ordered by sender and peer
	publics []public                // of the translated flows
}

type sentFlow struct {
	from, to Vertex
	public   uint32 // in Flows.publics, if the flow is translated
	flow.LastFlow
}

// freezeFlows returns the flows of a view that was just made.
func (g *Graph) freezeFlows(v *View, n *numbers) *Flows {
	fs := &Flows{hosts: v.Hosts()}
	all := new([flow.Shards]dealt[sentFlow])
	var firstPublic [flow.Shards + 1]uint32 // by the shard of the pair
	for s := range g.pairs {
		firstPublic[s+1] = firstPublic[s] + uint32(len(g.pairs[s].flows.publics))
	}
	fs.publics = make([]public, firstPublic[flow.Shards])
	withOwn(flowSorter{publics: fs.publics}, func(by *flowSorter, s flow.Shard) { by.deal(&all[s], g, s, n, firstPublic[s]) })
	withOwn(flowSorter{}, func(by *flowSorter, s flow.Shard) { fs.sent[s] = by.sorted(all, v, s) })
	return fs
}

// storedFlow is an element of flows.last.
type storedFlow struct {
	link     uint32
	from, to ref
	flow.LastFlow
}

// flowSorter is the memory in which one processor deals and sorts flows.
type flowSorter struct {
	publics  []public // of the Flows; each shard fills its own part
	stored   []storedFlow
	unsorted []sentFlow
	radix    // has a key for each unsorted flow, with its index in the lower half
}

// deal deals the flows of a shard's pairs to their senders, but for those whose own node stores the pair.
// Their public addresses get the places from nextPublic on.
func (by *flowSorter) deal(d *dealt[sentFlow], g *Graph, s flow.Shard, n *numbers, nextPublic uint32) {
	ps := &g.pairs[s]
	if len(ps.flows.last) == 0 {
		return
	}
	all := by.stored[:0]
	for link, f := range ps.flows.last { // the steps of a map cannot overlap the cache misses of the pairs
		all = append(all, storedFlow{link: link, LastFlow: f})
	}
	by.stored = all[:0]
	for _, f := range all {
		p, dir := &ps.entries[f.link>>1], int(f.link&1)
		if f.from, f.to = p.ordered(dir); g.owned[f.from.shard()] || isOutside(p.ends, dir) {
			by.stored = append(by.stored, f)
			d.count(f.from.shard())
		}
	}
	d.makeRoom()
	for _, f := range by.stored {
		*d.place(f.from.shard()) = sentFlow{n.of(f.from), n.of(f.to), nextPublic, f.LastFlow}
		if f.Translated {
			by.publics[nextPublic] = ps.flows.publics[f.link]
			nextPublic++
		}
	}
}

// sorted returns the flows of a shard's hosts, by sender and peer.
func (by *flowSorter) sorted(all *[flow.Shards]dealt[sentFlow], v *View, s flow.Shard) []sentFlow {
	const half = 32
	lo, hi := v.Shard(s)
	by.unsorted, by.keys = by.unsorted[:0], by.keys[:0]
	for from := 0; from < flow.Shards && lo < hi; from++ {
		by.unsorted = append(by.unsorted, all[from].to(s)...)
	}
	for i, f := range by.unsorted {
		by.keys = append(by.keys, uint64(f.to)<<half|uint64(i))
	}
	by.sortBy(half, v.Len())
	for i, key := range by.keys {
		by.keys[i] = uint64(by.unsorted[uint32(key)].from-lo)<<half | uint64(uint32(key))
	}
	by.sortBy(half, int(hi-lo))
	flows := make([]sentFlow, len(by.keys))
	for i, key := range by.keys {
		flows[i] = by.unsorted[uint32(key)]
	}
	return flows
}

// from returns the flows of a host.
func (fs *Flows) from(h flow.Host) []sentFlow {
	if fs == nil {
		return nil
	}
	x, ok := fs.hosts.Find(h)
	if !ok {
		return nil
	}
	all := fs.sent[h.Shard]
	all = all[sort.Search(len(all), func(i int) bool { return all[i].from >= x }):]
	return all[:sort.Search(len(all), func(i int) bool { return all[i].from > x })]
}

func (fs *Flows) whole(s sentFlow) flow.OwnFlow {
	f := flow.OwnFlow{LastFlow: s.LastFlow}
	if f.Translated {
		p := fs.publics[s.public]
		f.Public, f.Generation = p.Pseudonym, p.gen
	}
	return f
}

// From yields the peers to which a host sent a known flow, each with the newest one.
func (fs *Flows) From(h flow.Host) iter.Seq2[flow.Host, flow.OwnFlow] {
	return func(yield func(flow.Host, flow.OwnFlow) bool) {
		for _, s := range fs.from(h) {
			if !yield(fs.hosts.Host(s.to), fs.whole(s)) {
				return
			}
		}
	}
}

// Between returns the newest flow that a host sent to a peer, the zero value if none is known.
func (fs *Flows) Between(h, peer flow.Host) flow.OwnFlow {
	if fs == nil {
		return flow.OwnFlow{}
	}
	x, hasHost := fs.hosts.Find(h)
	y, hasPeer := fs.hosts.Find(peer)
	if !hasHost || !hasPeer {
		return flow.OwnFlow{}
	}
	return fs.between(x, y)
}

func (fs *Flows) between(x, y Vertex) flow.OwnFlow {
	all := fs.sent[fs.hosts.ShardOf(x)]
	i := sort.Search(len(all), func(i int) bool { return all[i].from > x || all[i].from == x && all[i].to >= y })
	if i == len(all) || all[i].from != x || all[i].to != y {
		return flow.OwnFlow{}
	}
	return fs.whole(all[i])
}

// Flow is [Flows.Between] for two vertices of the activity's view.
func (a *Activity) Flow(x, peer Vertex) flow.OwnFlow {
	switch {
	case a.flows == nil:
		return flow.OwnFlow{}
	case a.flows.hosts.isNumberedAs(a.view):
		return a.flows.between(x, peer)
	}
	return a.flows.Between(a.view.Host(x), a.view.Host(peer))
}
