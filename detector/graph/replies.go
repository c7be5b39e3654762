package graph

import "github.com/flowhound/flowhound/internal/flow"

// A bot keeps trying a C2 server that is down. The links do not show since when, so the activity keeps that for the few
// watched servers.

// lastReply is the newest slice in which a watched server sent to a client that has sent since.
type lastReply struct {
	client, server Vertex
	slice          flow.Slice
}

// noteReply notes the last reply on a link, if it is older than the link's last use.
func (in *gatherer) noteReply(p *pair, client Vertex, l *Outbound) {
	if last := wide(in.graph.oldest, p.seen[1-p.calling()]); l.Heard && last < l.Last {
		in.replies = append(in.replies, lastReply{client, l.Peer, last})
	}
}

// LastReply returns the newest slice in which a watched server sent to a client. It is 0 unless the client has sent since.
func (a *Activity) LastReply(client, server flow.Host) flow.Slice {
	return a.lastReplies[[2]flow.Host{client, server}]
}
