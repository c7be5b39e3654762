package finding

import (
	"github.com/flowhound/flowhound/detector/graph"
)

// Answer is what the flows prove about the reply to a connection.
type Answer uint8

// The answers. AnswerUnknown is never evidence against a host.
const (
	AnswerUnknown Answer = iota
	AnswerYes
	AnswerNo
)

// Answered returns whether the peer of a host's link answered. Rules ask this instead of reading flags: what
// a missing reply proves depends on the protocol and on the exporters. Package quality of the collector has
// corrected the flags of poor exporters before.
func (w *Window) Answered(x graph.Vertex, l *graph.Outbound) Answer {
	switch {
	case l.Answered:
		return AnswerYes
	case l.Proto == TCP && l.Syn: // the host would have sent an ACK, so one direction is enough
		return AnswerNo
	case expectsReply(l) && w.SeesReplies(x):
		return AnswerNo
	}
	return AnswerUnknown
}

// expectsReply reports whether the host sent a request, on a link that TCP flags do not explain.
func expectsReply(l *graph.Outbound) bool {
	switch l.Proto {
	case TCP:
		// If the peer sent too, either of them may have refused the other. A sampled packet may be any
		// ACK of a connection.
		const mostRetried = 7 * 80 // bytes of a SYN with all its retries
		isBare := l.Bytes > 0 && uint64(l.Bytes) <= mostRetried*uint64(l.Flows)
		return isBare && !l.Heard && l.Rate == 0
	case UDP:
		return l.Port != 0
	case ICMP, ICMP6:
		return l.Opened
	}
	return false
}

// manyOneWay reports whether more than a fifth of some TCP links lack the replies.
func manyOneWay(oneWay, twoWay uint64) bool { return 4*oneWay > twoWay }

// SeesReplies reports whether a reply to a customer would be in the flows. Only then is a missing
// one evidence; for TCP the customer's own flags tell instead. Its TCP links decide, and those of all
// customers if it has few.
func (w *Window) SeesReplies(x graph.Vertex) bool {
	const enough, inTwenty = 20, 19
	own := w.Activity.Counts(x)
	two, one := uint64(own.TwoWay), uint64(own.OneWay)
	return two >= inTwenty*one && (two >= enough || w.TwoWay > 0 && w.TwoWay >= inTwenty*w.OneWay)
}

// OneDirection reports whether the window has flows of one direction only: hardly a host that sends
// also receives.
func (w *Window) OneDirection() bool { return 20*w.Receivers < w.Senders }

// LacksReplies reports whether the flows show that replies to a host are missing from them, so that a
// missing one says nothing. Where they show neither, this and [Window.SeesReplies] are both false.
func (w *Window) LacksReplies(x graph.Vertex) bool {
	return w.servers != nil && (w.servers[x]&oneWayBit != 0 || w.OneWay > w.TwoWay || w.OneDirection())
}

// LacksReturnPaths reports whether the replies are missing from a good part of all customers' links. It is
// the same on all nodes.
func (w *Window) LacksReturnPaths() bool { return manyOneWay(w.OneWay, w.TwoWay) }

// Scans reports whether an owned host called 100 hosts that did not answer, as far as that can be known.
func (w *Window) Scans(x graph.Vertex) bool {
	return w.View.Has(x, graph.ScansBySyn) || w.View.Has(x, graph.Scans) && !w.LacksReplies(x) && !w.LacksReturnPaths()
}

// Unanswered reports whether it is known that nobody answered a host on a link.
func (w *Window) Unanswered(caller graph.Vertex, l *graph.Link) bool {
	mayBeKeepalive := l.Proto == TCP && l.Mutual // without flags, it looks like a refusal
	seesReplies := l.Rate == 0 && !w.LacksReplies(caller) && !w.LacksReturnPaths()
	return !l.Answered && (l.Syn || seesReplies && !mayBeKeepalive)
}

// IsDead reports whether a host's link leads to an address that answers nobody.
func (w *Window) IsDead(x graph.Vertex, l *graph.Outbound) bool {
	return w.Answered(x, l) == AnswerNo && !w.Serves(l.Peer)
}
