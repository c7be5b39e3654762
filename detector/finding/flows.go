package finding

import (
	"github.com/flowhound/flowhound/detector/chain"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// Flow returns the newest flow that the host sent on the link's service, the zero value if none is known.
func (l Link) Flow() flow.OwnFlow {
	f, s := l.w.Activity.Flow(l.host, l.Peer()), l.Service()
	if f.Proto != s.Proto || f.DstPort != s.Port && flow.HasPorts(f.Proto) {
		return flow.OwnFlow{}
	}
	return f
}

// NewestFlow returns the newest [Link.Flow] of the links.
func (ls Links) NewestFlow() (newest flow.OwnFlow) {
	for l := range ls.All() {
		newest = newest.Newer(l.Flow())
	}
	return newest
}

// Connections returns how many connections a link had: each has a flow for each direction
// that is seen. A long one counts each time that its router exports it.
func (l Link) Connections() uint64 {
	flows := uint64(max(1, l.Flows()))
	if p, _ := l.w.View.Peer(l.host, l.Peer()); p.Has(graph.In) && l.Rate() == 0 {
		return (flows + 1) / 2
	}
	return flows
}

// Chain returns the link's access chain, and whether it has one.
func (l Link) Chain() (chain.State, bool) {
	all, peer := l.w.Activity.Recurring(l.host), l.Peer()
	for i := range all { // by index: a copy of each element would take most of the time
		if all[i].Peer == peer {
			return all[i].State, true
		}
	}
	return chain.State{}, false
}
