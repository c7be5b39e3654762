package graph

import (
	"slices"

	"github.com/flowhound/flowhound/internal/flow"
)

// History has the folded visits of a customer in the order of their slices. It is immutable.
type History struct {
	older []Visits // shared with the graph
	last  Visits   // a copy, because the graph may add to it
}

// TakeUntil removes and returns the oldest visits, if they were told in a slice or before it.
func (h *History) TakeUntil(s flow.Slice) (v Visits, ok bool) {
	switch {
	case len(h.older) > 0 && h.older[0].Slice <= s:
		v, h.older = h.older[0], h.older[1:]
		return v, true
	case len(h.older) == 0 && h.last != (Visits{}) && h.last.Slice <= s:
		v, h.last = h.last, Visits{}
		return v, true
	}
	return Visits{}, false
}

// History returns the folded visits of a host.
func (a *Activity) History(x Vertex) History { return a.extraOf(x).history }

// Clients returns how many clients the collectors have counted for a web server, those with a link
// included. It is 0 unless visits to the server were folded. The activity may be nil.
func (a *Activity) Clients(x Vertex) int {
	if a == nil || a.view == nil {
		return 0
	}
	return int(a.view.clientsOf(x))
}

func (v *View) clientsOf(x Vertex) uint16 {
	if int(x) >= len(v.clients) {
		return 0
	}
	return v.clients[x]
}

// Peers returns how many peers a host has in a view, or its [Activity.Clients] if these are more.
func (a *Activity) Peers(v *View, x Vertex) int { return max(int(v.WholeDegree(x)), a.Clients(x)) }

// FoldedClients returns how many of a host's [Activity.Peers] have no link with it.
func (a *Activity) FoldedClients(v *View, x Vertex) int { return a.Peers(v, x) - int(v.WholeDegree(x)) }

// Serves reports whether a host has answered anybody, on a link of a view or in a folded visit.
func (a *Activity) Serves(v *View, x Vertex) bool { return v.Has(x, Serves) || a.Clients(x) > 0 }

// foldedVisits returns how many visits of an owned host are no links, as their client or their server.
func (v *View) foldedVisits(x Vertex) uint32 {
	if v.folded == nil {
		return 0
	}
	peers := v.WholeDegree(x)
	return v.folded[x] + max(uint32(v.clients[x]), peers) - peers
}

// mostFolded bounds the visits of a customer in a view, so that forged counts overflow no degree.
const mostFolded = 1 << 20

// unlinkedServer is a web server of an owned shard whose pairs, if it has any, are on other nodes.
type unlinkedServer struct {
	name    sortKey
	clients uint16
}

// freezeFolded gives a new activity and its view the counts of their hosts.
func (g *Graph) freezeFolded(a *Activity, n *numbers) {
	v := a.view
	v.folded = make([]uint32, v.Len())
	v.clients = make([]uint16, v.Len())
	v.unlinked = make([][]unlinkedServer, flow.Shards)
	hasAllPairs := g.owned == flow.AllShards()
	inParallel(flow.Shards, func(s int) {
		for name, f := range g.folded[s] {
			if local, ok := g.hosts[s].find(g.hashHost(&name), &name); ok {
				x := n.of(makeRef(flow.Shard(s), local))
				v.clients[x] = f.clients()
				if a.Has(x) {
					a.countVisits(x, f.Visits)
				}
			} else if len(f.Clients) > 0 && !hasAllPairs {
				v.unlinked[s] = append(v.unlinked[s], unlinkedServer{newSortKey(&name, 0), f.clients()})
			}
		}
		slices.SortFunc(v.unlinked[s], func(a, b unlinkedServer) int { return a.name.compare(b.name) })
	})
}

// historyOf returns the folded visits of a customer.
func (g *Graph) historyOf(h flow.Host) History {
	visits := g.folded[h.Shard][h.Pseudonym].Visits
	if len(visits) == 0 {
		return History{}
	}
	return History{older: visits[:len(visits)-1], last: visits[len(visits)-1]}
}

func (a *Activity) countVisits(x Vertex, visits []Visits) {
	counts := &a.counts[a.hosts.of(uint32(x))]
	for _, v := range visits {
		counts.Folded = satAdd32(counts.Folded, v.Servers)
		counts.TwoWay = satAdd32(counts.TwoWay, v.TwoWay)
		counts.OneWay = satAdd32(counts.OneWay, v.OneWay)
	}
	a.view.folded[x] = min(counts.Folded, mostFolded)
}
