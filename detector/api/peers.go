package api

import (
	"cmp"
	"errors"
	"slices"

	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/round"
	"github.com/flowhound/flowhound/internal/flow"
)

// hostPart describes the links of a host that one member holds, or several together. Its size is
// bounded, however many peers the host has.
type hostPart struct {
	Out, In   uint32 // links
	Peers     uint32
	Strongest []strongPeer // the strongest first, as many as were asked for
	Pairs     []pair       // with the first summedPeers peers, in canonical order
}

// strongPeer is a peer without its bot score.
type strongPeer struct {
	Host flow.Host
	Peer Peer
}

// pair is the link of a host with a peer, as if it led there, with the newest contact of both directions.
// Its fields are those of [graph.Link].
type pair struct {
	Peer       flow.Host
	Generation flow.Generation // of the peer
	LastSeen   flow.Slice
	Answered   bool
	Called     bool
	Flows      uint32
	Bytes      uint64
	Port       uint16
	Proto      uint8
	Clock      *clock // nil unless the pair recurs and is among the first lookedAt
}

// isGone reports whether the pair has left the window since the epoch.
func (p pair) isGone() bool { return p.LastSeen == 0 }

// newHostPart returns this member's part of the links of x, with at most limit strongest peers.
func newHostPart(e *epoch.Epoch, x graph.Vertex, limit int) hostPart {
	part := hostPart{Peers: e.View.Degree(x), Strongest: strongestPeers(e, x, limit), Pairs: pairs(e.View, x)}
	part.Out, part.In = e.View.Degrees(x)
	return part
}

// check reports a part that is beyond the bounds, or contradicts itself.
func (part *hostPart) check(limit int) error {
	peers := int64(part.Peers)
	hasAllStrongest := int64(len(part.Strongest)) == min(peers, int64(limit))
	hasAllPairs := int64(len(part.Pairs)) == min(peers, summedPeers)
	hasPeerForEachLink := max(part.Out, part.In) <= part.Peers
	if !hasAllStrongest || !hasAllPairs || !hasPeerForEachLink {
		return errors.New("the numbers of links and peers do not agree")
	}
	for _, p := range part.Strongest {
		if !round.InBounds(p.Peer.Gain, p.Peer.Score) {
			return errors.New("the gain of a peer is out of bounds")
		}
	}
	return nil
}

// add adds the part of another member. The first peers of the whole are among the first of the parts.
func (part *hostPart) add(other hostPart, limit int) {
	part.Out += other.Out
	part.In += other.In
	part.Peers += other.Peers

	strongest := slices.Concat(part.Strongest, other.Strongest)
	slices.SortFunc(strongest, func(a, b strongPeer) int {
		return cmp.Or(a.strength().compare(b.strength()), a.Host.Compare(b.Host))
	})
	part.Strongest = first(limit, strongest)

	pairs := slices.Concat(part.Pairs, other.Pairs)
	slices.SortFunc(pairs, func(a, b pair) int { return a.Peer.Compare(b.Peer) })
	part.Pairs = first(summedPeers, pairs)
}

// pairs returns the pairs of x with its first peers.
func pairs(v *graph.View, x graph.Vertex) []pair {
	row := first(summedPeers, v.Of(x))
	pairs := make([]pair, len(row))
	for i, peer := range row {
		y := peer.Vertex()
		l := linkTowards(v, x, y)
		pairs[i] = pair{
			Peer: v.Host(y), Generation: v.Generation(y), LastSeen: l.LastSeen, Answered: l.Answered, Called: l.Called,
			Flows: l.Flows, Bytes: l.Bytes, Port: l.Port, Proto: l.Proto,
		}
		if i < lookedAt {
			pairs[i].Clock = clockOf(v, x, y, l)
		}
	}
	return pairs
}

// linkTowards returns the link of two hosts as if it led from x to y, with the newest contact of both directions.
func linkTowards(v *graph.View, x, y graph.Vertex) graph.Link {
	out, isOut := v.Link(x, y)
	in, isIn := v.Link(y, x)
	if isIn && !isOut {
		in.Called = !in.Called
		return in
	}
	out.LastSeen = max(out.LastSeen, in.LastSeen)
	return out
}

// strength orders the peers of a host: those of its group first, then by gain.
type strength struct {
	sameGroup bool
	gain      float64
}

func (p *strongPeer) strength() strength { return strength{p.Peer.SameGroup, p.Peer.Gain} }

// compare puts the stronger one first.
func (a strength) compare(b strength) int {
	switch {
	case a.sameGroup == b.sameGroup:
		return cmp.Compare(b.gain, a.gain)
	case a.sameGroup:
		return -1
	}
	return 1
}

// groupOf returns the number of a suspect's group, 0 for none.
func groupOf(e *epoch.Epoch, x graph.Vertex) int {
	if i, ok := e.Place(x); ok {
		return e.Suspects[i].Group
	}
	return 0
}

// strongestPeers returns at most limit peers of x, the strongest first, and equal ones in canonical order.
func strongestPeers(e *epoch.Epoch, x graph.Vertex, limit int) []strongPeer {
	type candidate struct {
		strength
		vertex graph.Vertex
	}
	row, own := e.View.Of(x), groupOf(e, x)
	all := make([]candidate, len(row))
	for i, p := range row {
		y := p.Vertex()
		sameGroup := own > 0 && groupOf(e, y) == own
		all[i] = candidate{strength{sameGroup, e.Score(y)}, y}
	}
	slices.SortStableFunc(all, func(a, b candidate) int { return a.compare(b.strength) })
	var strongest []strongPeer
	for _, c := range first(limit, all) {
		_, suspect := e.Place(c.vertex)
		p := Peer{Gain: c.gain, Score: c.gain, Suspect: suspect, SameGroup: c.sameGroup, Seed: e.IsSeed(c.vertex)}
		p.describe(e, x, c.vertex)
		strongest = append(strongest, strongPeer{e.View.Host(c.vertex), p})
	}
	return strongest
}

// describe fills in what the graph knows of the links between x and its peer y.
func (p *Peer) describe(e *epoch.Epoch, x, y graph.Vertex) {
	p.Pseudonym, p.Feeds = e.Pseudonym(y), e.Feeds(e.View.Host(y))
	out, isOut := e.View.Link(x, y)
	in, isIn := e.View.Link(y, x)
	p.Out, p.In = isOut, isIn
	p.Answered = out.Answered || in.Answered
	if newest := max(out.LastSeen, in.LastSeen); newest > 0 {
		p.LastSeen = e.End(newest)
	}
	// Both directions of a pair share these numbers.
	known := out
	if !isOut {
		known = in
	}
	p.Flows, p.Bytes, p.Port, p.Proto = known.Flows, known.Bytes, known.Port, known.Proto
}
