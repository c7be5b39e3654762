package flood

import (
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/internal/flow"
)

// judgeICMP finds requests, or messages of all types, that are mostly unanswered. Replies are those of a
// victim. Without the way back, a flood ping may test a line.
func (b *burst) judgeICMP() verdict {
	hasAllTypes := b.manySockets()
	areRequests := b.Opened || hasAllTypes || b.hasFeedback()
	isMostlyUnanswered := 2*b.Replies < b.Packets
	mayTestLine := !b.seesReplies() && !hasAllTypes && !b.isLarge()
	mayTraceRoute := b.size() <= finding.Small && !hasAllTypes && !b.isFast() // with a probe for each hop
	switch {
	case !areRequests || !isMostlyUnanswered || mayTestLine || !b.reaches(leastPackets, slow):
		return harmless
	case mayTraceRoute:
		return doubtful
	}
	return attack
}

// judgeDatagrams judges UDP, and any protocol without a rule of its own, such as GRE, as if no other customer
// sent the same.
func (b *burst) judgeDatagrams() verdict {
	if b.hasFeedback() {
		return b.judgeRepeats()
	}
	// A pulse of some seconds may be a stream whose receiver has left.
	if b.isLarge() && b.fitsNoProgram() {
		return attack
	}
	isNotable := b.isFast() || b.reaches(leastStream, slow)
	// An upload fills its packets, and the ACKs of a download are small.
	isNoTransfer := b.size() == finding.Tiny || b.size() == finding.Odd && b.isFast()
	switch {
	case b.isIgnored() && isNotable, !b.seesReplies() && isNotable && isNoTransfer:
		return doubtful
	case b.InSession:
		return harmless
	}
	return b.judgeRepeats()
}

// judgeRepeats finds small requests that are sent faster than their receiver answers, as at a game server.
// Telephone calls and the ACKs of a download get at least as many packets as they send.
func (b *burst) judgeRepeats() verdict {
	if b.isLarge() && b.size() <= finding.Small && b.isMostlyUnanswered() && !b.InSession {
		return doubtful
	}
	return harmless
}

// fitsNoProgram reports whether datagrams without feedback do what no call, stream or speed test does.
func (b *burst) fitsNoProgram() bool {
	switch {
	case b.size() == finding.Tiny:
		return true
	case b.mayBeCalls():
		return false
	case b.manySockets() && b.size() > finding.Small:
		return b.isIgnored() || b.isSprayed() && !b.mayReflect()
	case b.isSprayed() && b.Port == 0: // some clients open a socket for each small metric, but keep their port
		return b.isIgnored()
	case b.callsResponder():
		return b.isIgnored() || b.getsStrayReplies()
	}
	return b.outrunsStreams()
}

// mayBeCalls reports whether small packets from several sockets may be telephone calls. Sampling can make a flow
// of each packet, so that calls seem to have random ports.
func (b *burst) mayBeCalls() bool {
	hasRandomPorts := b.Rate == 0 && b.isSprayed()
	return b.Proto == finding.UDP && b.size() == finding.Small && b.severalSockets() && !hasRandomPorts
}

// gamePorts are those of the game servers that are attacked most: Xbox Live, Minecraft, Steam and FiveM.
var gamePorts = []uint16{3074, 19132, 25565, 27015, 30120}

// callsResponder reports whether the port names a service that replies to all its clients. On any other port,
// a receiver may take video, logs or flow records in silence.
func (b *burst) callsResponder() bool {
	return b.Proto == finding.UDP && (b.service().Layer().Everyday() || slices.Contains(gamePorts, b.Port))
}

// getsStrayReplies reports whether the few replies to a burst are known to be none of a program's. A tunnel that
// carries a stream gets as few, and so does a speed test.
func (b *burst) getsStrayReplies() bool {
	return b.seesReplies() && b.Rate == 0 && !b.InSession && !b.mayCarryBulk() && !b.mayReflect()
}

// outrunsStreams reports whether a burst gets no reply, and is faster than a program that needs none.
func (b *burst) outrunsStreams() bool {
	// A speed test has any rate, and sampling hides its control connection.
	mayTestLine := b.InSession || b.Proto == finding.UDP && b.Rate != 0
	mayBeTunnel := !flow.HasPorts(b.Proto) && b.mayCarryBulk() // or a port mirror
	isOneStream := !b.severalSockets()
	return b.isIgnored() && isOneStream && b.reaches(leastStream, fastestStream) && !mayTestLine && !mayBeTunnel
}

// mayBeVideo reports whether a burst may be one of the streams that a sender has for many receivers.
func (b *burst) mayBeVideo() bool {
	return b.size() == finding.Full && !b.severalSockets() && b.isAsMany(float64(b.Packets), leastPackets, slow)
}

// mayCarryBulk reports whether the packets are as large on average as those of a transfer with its ACKs.
func (b *burst) mayCarryBulk() bool { return b.Bytes > finding.SmallPacket*b.Packets }
