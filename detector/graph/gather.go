package graph

import (
	"cmp"
	"runtime"
	"slices"

	"github.com/flowhound/flowhound/internal/bitset"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/parallel"
)

// FreezeActivity is [Graph.FreezeChains] with the activity of the customers. watch returns the hosts of
// the view to which no link is a visit; it must not use the graph.
func (g *Graph) FreezeActivity(watch func(*View) []Vertex) (*View, []Chain, *Activity) {
	return g.FreezeScreened(nil, false, func(v *View) Choice { return Choice{Watched: watch(v), FlagsAll: true} })
}

// FreezeScreened is [Graph.FreezeActivity] for an activity in which only some customers are flagged: see
// [Activity.IsFlagged]. A thin one has no links of the others, and comes without chains. choose must not use the graph.
//
// Unless the screen is nil, the graph keeps the view, and makes the next one of it and of the changes since.
func (g *Graph) FreezeScreened(s *Screen, isThin bool, choose func(*View) Choice) (*View, []Chain, *Activity) {
	g.mu.RLock()
	defer g.mu.RUnlock()
	g.changes.mu.Lock()
	defer g.changes.mu.Unlock()
	v, n, sums := g.freeze(s)
	if s != nil {
		g.setBase(v, s.Name)
	}
	choice := choose(v)
	a := newCountedActivity(v, sums)
	a.oldest, a.span = g.oldest, g.span()
	for _, x := range choice.Watched {
		a.watched.Add(x)
	}
	a.flows = g.freezeFlows(v, n)
	g.freezeFolded(a, n)
	in := gatherer{finder: finder{graph: g, view: v, refs: n.refs(v.Len())}, activity: a, visited: a.visitedServers()}
	if s != nil && !choice.FlagsAll && v.hasCustomers() {
		a.flag(screener{finder: in.finder, scale: scale{Screen: s}}, sums, choice, in.visited)
	}
	if !isThin {
		in.dated = choice.Dated
	}
	in.uncrowded = a.uncrowded(in.visited)
	a.visits = make([][]Outbound, len(a.counts))
	a.gather(in, isThin)
	if isThin {
		return v, nil, a
	}
	return v, in.withoutWalled(g.pacedChains(n), choice.Walled), a
}

// newCountedActivity returns the activity of a new view, with the counts of its links.
func newCountedActivity(v *View, sums *[flow.Shards]sums) *Activity {
	all := !v.hasCustomers()
	a := newActivity(v, func(yield func(Vertex) bool) {
		for x := range v.OwnedVertices() {
			if (all || v.Has(x, Customer)) && !yield(x) {
				return
			}
		}
	})
	for s := range sums {
		for _, c := range sums[s].counts {
			if a.Has(c.host) {
				a.counts[a.hosts.of(uint32(c.host))] = c.Counts
			}
		}
	}
	return a
}

// visitedServers returns the servers to which a link may be a visit.
func (a *Activity) visitedServers() bitset.Set[Vertex] {
	v := a.view
	visited := bitset.New[Vertex](v.Len())
	for x := range Vertex(v.Len()) {
		if IsVisit(Web, a.Peers(v, x), a.Serves(v, x)) && !a.watched.Has(x) {
			visited.Add(x)
		}
	}
	return visited
}

// gather gives an activity the records of its hosts. A thin one gets only those of the flagged hosts.
func (a *Activity) gather(in gatherer, isThin bool) {
	const step = 1 << 9 // vertices; not a shard, since that of a replay can have all customers
	gatherers := slices.Repeat([]gatherer{in}, runtime.GOMAXPROCS(0))
	parallel.For((a.view.Len()+step-1)/step, len(gatherers), func(worker, part int) {
		for x, end := Vertex(part*step), Vertex(min(a.view.Len(), (part+1)*step)); x < end; x++ {
			if (!isThin || a.IsFlagged(x)) && a.Has(x) {
				a.setRecord(x, gatherers[worker].recordOf(x))
			}
		}
	})
	a.lastReplies = map[[2]flow.Host]flow.Slice{}
	for i := range gatherers {
		for _, r := range gatherers[i].replies {
			a.lastReplies[[2]flow.Host{a.view.Host(r.client), a.view.Host(r.server)}] = r.slice
		}
	}
}

// gatherer reads the pairs of one host after the other. Each processor has its own.
type gatherer struct {
	finder
	activity  *Activity
	visited   bitset.Set[Vertex]
	uncrowded bitset.Set[Vertex] // of the visited
	dated     map[flow.Pseudonym]Period
	replies   []lastReply // of all its hosts
	links     slab[Outbound]
	chains    slab[Recurring]
	unsure    slab[Unsure]
	visits    slab[Outbound]

	// These are of the current host, and their memory is used again.
	detail Detail
	lists  record
	extra  extra
}

// recordOf returns the record of a host.
func (in *gatherer) recordOf(x Vertex) record {
	isFlagged := in.activity.IsFlagged(x)
	in.lists = record{links: in.lists.links[:0], chains: in.lists.chains[:0], unsure: in.lists.unsure[:0], visits: in.lists.visits[:0]}
	in.extra = extra{sent: in.extra.sent[:0], inbox: in.extra.inbox[:0], intakes: in.extra.intakes[:0]}
	marks := in.view.marks[in.view.Start[x]:]
	isWanted := func(i int, p Peer) bool {
		return isFlagged || !in.isVisit(p) || in.keepsVisit(p) || marks[i]&tunnelMark != 0
	}
	for f := range in.pairsOf(x, isWanted) {
		in.addLink(x, f)
		if isFlagged {
			in.addExtra(f)
		}
	}
	if isFlagged {
		in.extra.history = in.graph.historyOf(in.view.Host(x))
	}
	in.extra.webBegins = in.webBeginsOf(x)
	return record{
		links:  in.links.sortedCopy(in.lists.links, func(a, b Outbound) int { return byLastUse(&a, &b) }),
		chains: in.chains.sortedCopy(in.lists.chains, func(a, b Recurring) int { return byLastUse(&a.Outbound, &b.Outbound) }),
		unsure: in.unsure.sortedCopy(in.lists.unsure, func(a, b Unsure) int { return byLastUse(&a.Outbound, &b.Outbound) }),
		visits: in.visits.sortedCopy(in.lists.visits, byPeer),
		extra:  in.extra.clone(),
	}
}

func (in *gatherer) isVisit(p Peer) bool {
	return IsVisit(p.Layer(), Popular, in.visited.Has(p.Vertex())) && in.view.Offers(p.Vertex(), p.Layer())
}

// addLink adds a pair to the lists of its host x.
func (in *gatherer) addLink(x Vertex, f *foundPair) {
	p, dir, peer, oldest := f.pair(), f.dir, f.peer, in.graph.oldest
	switch isCaller := p.calling() == dir; {
	case isCaller && in.isVisit(peer) && !f.isTunnel():
		in.addVisit(f)
	case isCaller && p.live(dir):
		l := f.outbound(oldest)
		in.lists.links = append(in.lists.links, l)
		if state := f.pairs.chains.state(p.chain()); state.Recurs() {
			in.lists.chains = append(in.lists.chains, Recurring{l, state.State, state.period})
		}
		if in.activity.watched.Has(l.Peer) {
			in.noteReply(p, x, &l)
		}
	case p.isUnsureOf(dir) || f.mayServeGateway():
		u := f.unsure(oldest)
		if u.IsReversed && p.live(dir) && !u.Syn {
			u.PeerPort = f.pairs.flows.last[linkAt(f.local, dir)].DstPort
		}
		in.lists.unsure = append(in.lists.unsure, u)
	}
}

// addExtra adds a pair to the extra of its host.
func (in *gatherer) addExtra(f *foundPair) {
	p, dir, oldest := f.pair(), f.dir, in.graph.oldest
	var sent Sent
	if d := &in.detail; p.live(dir) && f.pairs.loadDetail(f.local, d) && d.tell(&sent, f.outbound(oldest), dir, oldest) {
		in.extra.sent = append(in.extra.sent, sent)
	}
	if p.calling() == dir {
		return
	}
	in.extra.intakes = append(in.extra.intakes, p.intake(oldest))
	if _, own := p.outcomes(); own == tookMail {
		flows, _ := p.unpack()
		in.extra.inbox = append(in.extra.inbox, Inbound{p.first(oldest), flows})
	}
}

// clone returns the finished extra of a host, nil if it is empty.
func (e *extra) clone() *extra {
	if len(e.sent) == 0 {
		e.intakes = slices.DeleteFunc(e.intakes, func(l intake) bool { return !l.isLarge() })
	}
	if len(e.sent)+len(e.inbox)+len(e.intakes)+len(e.webBegins) == 0 && e.history.last == (Visits{}) {
		return nil
	}
	slices.SortFunc(e.inbox, func(a, b Inbound) int { return cmp.Or(cmp.Compare(a.First, b.First), cmp.Compare(a.Flows, b.Flows)) })
	return &extra{sent: cloneOrNil(e.sent), inbox: cloneOrNil(e.inbox), intakes: cloneOrNil(e.intakes), history: e.history, webBegins: e.webBegins}
}

// byLastUse is the order of [Activity.Links].
func byLastUse(a, b *Outbound) int {
	if a.Last != b.Last {
		return cmp.Compare(a.Last, b.Last)
	}
	return cmp.Compare(a.Peer, b.Peer)
}

// cloneOrNil returns a copy of a list, nil if it is empty.
func cloneOrNil[T any](list []T) []T { return append([]T(nil), list...) }

// slab is memory for many short lists. The garbage collector would have to mark each that has its own.
type slab[T any] []T

// sortedCopy sorts a list, and returns a copy of it.
func (s *slab[T]) sortedCopy(list []T, compare func(a, b T) int) []T {
	const mostItems = 1 << 13
	slices.SortFunc(list, compare)
	if len(list) == 0 || len(list) > mostItems/16 {
		return cloneOrNil(list)
	}
	if len(*s)+len(list) > cap(*s) {
		*s = make([]T, 0, min(2*(cap(*s)+len(list)), mostItems))
	}
	*s = append(*s, list...)
	return slices.Clip((*s)[len(*s)-len(list):])
}

// calling returns the direction from the host that calls.
func (p *pair) calling() int { return int(p.bits & loServesBit / loServesBit) }

// ordered returns the hosts at which a direction starts and ends. It has no branch.
func (p *pair) ordered(dir int) (from, to ref) {
	ends := [2]ref{p.lo, p.hi}
	return ends[dir&1], ends[^dir&1]
}
