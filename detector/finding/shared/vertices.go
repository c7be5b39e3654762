package shared

import (
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/bitset"
)

// peerSets say which hosts can tie customers together. They are asked for each link.
type peerSets struct {
	shared  bitset.Set[graph.Vertex] // with several peers, and at most mostClients
	rareWeb bitset.Set[graph.Vertex] // those of them to which a web link is no visit
}

func newPeerSets(w *finding.Window) peerSets {
	s := peerSets{shared: bitset.New[graph.Vertex](w.View.Len()), rareWeb: bitset.New[graph.Vertex](w.View.Len())}
	for x := range graph.Vertex(w.View.Len()) {
		peers := w.Peers(x)
		if peers <= 1 || peers > mostClients {
			continue
		}
		s.shared.Add(x)
		if !graph.IsVisit(graph.Web, peers, w.Serves(x)) {
			s.rareWeb.Add(x)
		}
	}
	return s
}

// walkable reports whether a link may lead from one bot to another. Both of its nodes say the same.
func (s *peerSets) walkable(x graph.Vertex, p graph.Peer) bool {
	switch p.Layer() {
	case graph.Open:
		return s.shared.Has(x) && s.shared.Has(p.Vertex())
	case graph.Web:
		return s.rareWeb.Has(x) && s.rareWeb.Has(p.Vertex())
	default:
		return false
	}
}
