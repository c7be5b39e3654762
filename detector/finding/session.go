package finding

import (
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// SessionExcuses is the number of failed targets that one real session on the same service explains. A P2P
// program tries dozens of stale addresses for each peer that it keeps. A bot has no use for a peer.
const SessionExcuses = 100

// IsSession reports whether a link of a host is a real session: the peer answered, and a connection
// carried more than a banner or a failed login does. One sampled packet stands for many bytes, so a
// sampled link needs that much in its samples, several flows, or a full packet.
//
// For a burst, [graph.Burst.InSession] answers the same question.
func (w *Window) IsSession(x graph.Vertex, l *graph.Outbound) bool {
	const severalFlows = 4
	if !l.Answered {
		return false
	}
	if l.Rate > 0 {
		sampled := uint64(l.Bytes) / l.Rate.N()
		hasContent := SizeOf(sampled, 1) == Full && !flow.RemoteLogin(l.Port) // a key exchange fills packets too
		return l.Flows >= severalFlows || sampled > flow.BriefBytes || hasContent && l.Bytes > flow.BriefBytes
	}
	return uint64(l.Bytes)/w.Connections(x, l) > flow.BriefBytes
}
