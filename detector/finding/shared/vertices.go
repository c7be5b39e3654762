package shared

import (
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
)

// vertexSet has a bit for each vertex of a view. That of 16 M hosts fits the processor's cache.
type vertexSet []uint64

func newVertexSet(v *graph.View) vertexSet { return make(vertexSet, (v.Len()+63)/64) }

func (s vertexSet) add(x graph.Vertex) { s[x/64] |= 1 << (x % 64) }

func (s vertexSet) has(x graph.Vertex) bool { return s[x/64]>>(x%64)&1 != 0 }

// peerSets say which hosts can tie customers together. They are asked for each link.
type peerSets struct {
	shared  vertexSet // with several peers, and at most mostClients
	rareWeb vertexSet // those of them to which a web link is no visit
}

func newPeerSets(w *finding.Window) peerSets {
	s := peerSets{shared: newVertexSet(w.View), rareWeb: newVertexSet(w.View)}
	for x := range graph.Vertex(w.View.Len()) {
		peers := w.Peers(x)
		if peers <= 1 || peers > mostClients {
			continue
		}
		s.shared.add(x)
		if !graph.IsVisit(graph.Web, peers, w.Serves(x)) {
			s.rareWeb.add(x)
		}
	}
	return s
}

// walkable reports whether a link may lead from one bot to another. Both of its nodes say the same.
func (s *peerSets) walkable(x graph.Vertex, p graph.Peer) bool {
	switch p.Layer() {
	case graph.Open:
		return s.shared.has(x) && s.shared.has(p.Vertex())
	case graph.Web:
		return s.rareWeb.has(x) && s.rareWeb.has(p.Vertex())
	default:
		return false
	}
}
