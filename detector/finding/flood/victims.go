package flood

import (
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// MayBeVictim reports whether a link of a bot may lead to a victim of its floods, of which its finding names only one.
// The searches for C2 servers ask, because the bots of one botnet share their victims too.
func MayBeVictim(w *finding.Window, x graph.Vertex, l finding.Link) bool {
	for b := range nobody.bursts(w, x) {
		if b.link.Peer() == l.Peer() || b.Sprayed > 0 && b.mayInclude(l) {
			return true
		}
	}
	return false
}

// mayInclude reports whether a link may be one of a sprayed network. It then began or ended with an attack. The graph
// keeps only two of these, but the link to the network spans all.
func (b *burst) mayInclude(l finding.Link) bool {
	if l.Service().Proto != b.Proto || l.Reply() == finding.AnswerYes {
		return false
	}
	isDuring := func(s flow.Slice) bool { return b.earliestSlice() <= s && s <= b.Slice }
	isBetween := b.link.First() <= l.First()+1 && l.Last() <= b.link.Last()
	return isBetween || isDuring(l.First()) || isDuring(l.Last())
}
