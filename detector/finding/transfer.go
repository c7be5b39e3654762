package finding

import (
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// transfer is what the flows show of the data between a host and a peer.
type transfer struct {
	graph.Balance
	bytes      uint64
	parts      uint64 // the flow records, or the slices of a long one
	rate       flow.Rate
	isAnswered bool
}

// The least surplus of payload, in bytes before they are multiplied by the sampling rate.
const (
	leastSampled = 4500 // four full packets: fewer may be one request, or chance
	leastLoaded  = 4096 // for each flow record of either direction: less may be a certificate and a command
)

// leastAcks are the bytes of a bare ACK for every second segment of a megabyte.
const leastAcks = 1_000_000 / (2 * 1460) * 40

// uploads is [Link.Uploads].
func (t transfer) uploads() Answer {
	leans := t.leans()
	switch {
	case t.acknowledgesDownload():
		return AnswerNo
	case t.rate > 0 && t.surplus() < leastSampled:
		return AnswerUnknown
	case t.rate == 0 && t.surplus() <= SmallFlow: // may be one request, or one reply
		return AnswerUnknown
	case leans == AnswerYes && !t.isAnswered: // may be a flood, or one half of a video call
		return AnswerUnknown
	}
	return leans
}

// leans is [Link.LeansToUpload].
func (t transfer) leans() Answer {
	switch {
	case t.acknowledgesDownload():
		return AnswerNo
	case t.surplus() <= SmallPacket:
		return AnswerUnknown
	case t.SentMost():
		return AnswerYes
	case t.rate == 0 && t.surplus() < leastLoaded*t.parts: // a server that is polled sends most, too
		return AnswerUnknown
	case t.Reversed().SentMost():
		return AnswerNo
	}
	return AnswerUnknown
}

// mayUpload is [Link.MayUpload].
func (t transfer) mayUpload() bool {
	const fullPayload = 1000
	const largePercent = 80 // of packets with 400 bytes on average
	if !t.SentMost() && t.Percent < largePercent {
		return false
	}
	if t.rate > 0 {
		return t.surplus() >= fullPayload
	}
	return t.surplus() > SmallFlow
}

func (t transfer) surplus() uint64 { return t.Surplus(t.bytes, t.rate) }

// acknowledgesDownload reports whether the host sent too many bare ACKs for keepalives.
func (t transfer) acknowledgesDownload() bool {
	if !t.OnlyAcks {
		return false
	}
	perPart := t.bytes / max(1, t.parts)
	hasSeveralSamples := perPart/t.rate.N() > 2*largestHeader
	return hasSeveralSamples && perPart >= leastAcks
}
