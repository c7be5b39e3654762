package graph

import "github.com/flowhound/flowhound/internal/flow"

// Balance says which of two hosts sent the data, as one of them sees it. The zero value shows nothing.
type Balance struct {
	// Percent is the host's payload less the peer's, as a share of all bytes: from -100 to 100.
	Percent int8
	// IsOneWay says that the flows have the packets of only one of the two.
	IsOneWay bool
	// OnlyAcks says that these are the host's, on a TCP connection, and have next to no payload.
	OnlyAcks bool
}

// Bounds of [Balance.Percent].
const (
	// clearPercent is reached by sending between three and four times as much as the peer.
	clearPercent = 50
	// fullPercent is that of packets with 1,000 bytes on average. At most a third of them are bare ACKs, which
	// acknowledge no more than the others carry (RFC 5681 §4.2).
	fullPercent = 92
	// ackPercent leaves room for the requests of a download.
	ackPercent = 25
)

// Reversed returns the balance as the peer sees it.
func (b Balance) Reversed() Balance { return Balance{Percent: -b.Percent, IsOneWay: b.IsOneWay} }

// SentMost reports whether the packets that were seen are mostly the host's data, however few they are. A missing
// direction may only not be exported, so the other one must then have full packets.
func (b Balance) SentMost() bool {
	if b.IsOneWay {
		return b.Percent >= fullPercent
	}
	return b.Percent >= clearPercent
}

// Surplus returns by how much one host's payload exceeds the other's on a link with so many bytes. It counts only the
// packets that were sampled.
func (b Balance) Surplus(bytes uint64, rate flow.Rate) uint64 {
	percent := uint64(max(b.Percent, -b.Percent))
	return bytes / rate.N() * percent / 100
}

// balance returns that of the pair at a place, for the host at which a direction starts.
func (ps *pairs) balance(local uint32, dir int) Balance {
	p := &ps.entries[local]
	_, bytes := p.unpack()
	surplus, isPartial := ps.surplus(local), p.notes&partialBit != 0
	if bytes == 0 || isPartial && surplus == 0 {
		return Balance{}
	}
	tookPart := p.bits & liveBits &^ p.refused()
	b := Balance{Percent: int8(100 * surplus / int64(bytes)), IsOneWay: tookPart != liveBits}
	if dir == backward {
		b = b.Reversed()
	}
	lacksPayload := b.Percent <= ackPercent && !isPartial
	b.OnlyAcks = lacksPayload && !p.live(1-dir) && p.established()
	return b
}
