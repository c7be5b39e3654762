package state

import (
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// extent tells how much of the window a graph has. It is saved with the graph; in
// the files of releases that did not, all slices are 0.
type extent struct {
	First flow.Slice `json:",omitempty"` // the graph has no older slice
	Lost  flow.Slice `json:",omitempty"` // the newest slice that lost links for want of room, 0 for none
}

// Held returns how many slices the graph spans, up to the newest closed one. It is less
// than the window after the first start, and while slices are evicted.
func (s *State) Held() flow.Slice {
	first := max(s.extent.First, s.Graph.Oldest(), s.oldest(s.Log.Closed))
	if s.Log.Closed == 0 || first > s.Log.Closed {
		return 0
	}
	return s.Log.Closed - first + 1
}

// HeldWithVisits returns [State.Held].
//
// Deprecated: the graph forgets no visits before their slice.
func (s *State) HeldWithVisits() flow.Slice { return s.Held() }

// Limited reports whether the window lacks links that the graph evicted or refused
// for want of room.
func (s *State) Limited() bool {
	return s.dropped() > s.noted || s.extent.Lost > 0 && s.extent.Lost >= s.oldest(s.Log.Closed)
}

// dropped returns how many links the graph had no room for.
func (p *Part) dropped() uint64 {
	drops := p.Graph.Stats().Drops
	return drops[graph.LinkLimit] + drops[graph.Full]
}

// noteFirst notes a slice that the state learns of before its first Close.
func (p *Part) noteFirst(s flow.Slice) {
	if p.extent.First == 0 || s < p.extent.First {
		p.extent.First = s
	}
}

// noteDrops puts the links that were dropped since the last call down to a slice.
func (p *Part) noteDrops(s flow.Slice) {
	if n := p.dropped(); n > p.noted {
		p.noted, p.extent.Lost = n, max(p.extent.Lost, s)
	}
}

// expire moves the window on to end with the slice last, and notes what was refused
// until then and what is evicted now.
func (s *State) expire(p *Part, last flow.Slice) {
	p.noteDrops(last)
	p.Graph.Expire(s.oldest(last))
	p.noteDrops(max(p.Graph.Oldest(), 1) - 1)
}

// evict forgets the slices for which a node of the ring has no room.
func (s *State) evict(c wire.Close) {
	s.noteDrops(c.Slice)
	s.Graph.Evict(c.Oldest)
	s.noteDrops(c.Oldest - 1)
}

// fillTo is the share of its bounds that a node of a ring fills. With the rest, a slice can be larger
// than the others before the node must evict on its own.
const fillTo = 0.95

// OldestThatFits returns the oldest slice that the graph should keep at the next Close, 0 if it has room
// for all that it holds. foreignLinks are those that only other nodes of the ring have.
func (s *State) OldestThatFits(foreignLinks uint64) flow.Slice {
	held := float64(s.Held())
	taken := s.Graph.Taken(foreignLinks)
	if held == 0 || taken == 0 {
		return 0
	}
	next := s.Log.Closed + 1
	oldest := s.Graph.Oldest()
	slicesThatFit := max(1, held*fillTo/taken)
	if slicesThatFit < held+1 {
		oldest = max(oldest, next+1-flow.Slice(slicesThatFit))
	}
	if oldest <= s.oldest(next) {
		return 0
	}
	return oldest
}

// joinExtent takes the worse of two extents: a graph has what all of its shards have.
func (p *Part) joinExtent(other *Part) {
	p.extent.First = max(p.extent.First, other.extent.First, other.Graph.Oldest())
	p.extent.Lost = max(p.extent.Lost, other.extent.Lost)
}
