package group

import "github.com/flowhound/flowhound/detector/graph"

// mutual returns the rows without the links that only one end has. If one of two members missed a
// contact, it can take for a probe what the other one does not.
func mutual(r graph.Rows) graph.Rows {
	n, sum := graph.Vertex(len(r.Start)-1), uint64(0) // both ends of a link cancel each other out
	for x := range n {
		for _, p := range r.Of(x) {
			link := (uint64(min(x, p.Vertex()))<<32 | uint64(max(x, p.Vertex()))) * 0x9e3779b97f4a7c15
			sum ^= (link ^ link>>32) * 0xbf58476d1ce4e5b9
		}
	}
	if sum == 0 {
		return r
	}
	both := graph.Rows{Start: make([]uint32, 1, n+1), Peers: make([]graph.Peer, 0, len(r.Peers))}
	for x := range n {
		for _, p := range r.Of(x) {
			if _, ok := r.Peer(p.Vertex(), x); ok {
				both.Peers = append(both.Peers, p)
			}
		}
		both.Start = append(both.Start, uint32(len(both.Peers)))
	}
	return both
}
