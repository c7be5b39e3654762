package flood

import (
	"math"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/internal/flow"
)

// verdict is what a burst amounts to.
type verdict uint8

const (
	harmless verdict = iota
	doubtful         // a benign program could send the same
	attack
)

// judge returns what packets a burst is made of, and what it amounts to.
func (b *burst) judge() (what string, v verdict) {
	switch {
	case b.Amplifier != 0: // see package reflector
		return "", harmless
	case b.Proto == finding.TCP && b.isSYN():
		return "TCP SYN", b.judgeSYN()
	case b.Proto == finding.TCP && b.isBare():
		return "empty TCP", b.judgeSYN()
	case b.Proto == finding.TCP:
		return "TCP ACK", b.judgeACK()
	case b.Proto == finding.UDP:
		return "UDP", b.judgeUDP()
	case b.Proto == finding.ICMP || b.Proto == finding.ICMP6:
		return "ICMP", b.judgeICMP()
	}
	return "", harmless
}

// isSYN reports whether connections are begun and never completed. The victim may answer.
func (b *burst) isSYN() bool {
	if !b.Opened || b.Syns == 0 {
		return false
	}
	isMostlySYNs := 4*uint64(b.Syns) >= b.samples()
	if neverACKs := b.Flags&flow.TCPAck == 0; neverACKs {
		// With the flags of the first packet only, a download's ACKs look like SYNs. They come from few
		// sockets, follow other connections, and are smaller than their SYN.
		mayBeDownload := !b.manySockets() && !isMostlySYNs && (b.InSession || b.Bytes%b.Packets != 0)
		return !mayBeDownload
	}
	// The ACK flag may be the victim's. A download has fewer ACKs than data, and hardly any SYN.
	hasData := b.PairFlags&(flow.TCPPsh|flow.TCPFin) != 0
	outnumbersReplies := b.Replies > 0 && 2*b.Replies < b.Packets && !hasData
	return (outnumbersReplies || isMostlySYNs) && b.size() <= finding.Header
}

// isBare reports whether an exporter without TCP flags shows SYNs: packets without data from more
// sockets than a download has. A host that is flooded itself repeats each SYN-ACK at most five times, so it
// sends fewer than ten packets for one.
func (b *burst) isBare() bool {
	isClient := b.Port > 0
	fewReplies := b.seesReplies && bareRepliesOneIn*b.Replies < b.Packets
	return b.Flags == 0 && isClient && fewReplies && b.Rate == 0 && b.manySockets()
}

// judgeSYN tells a flood from a client that reconnects without delay. Such a client uses the kernel's TCP,
// waits for each refusal, and has usually just lost a session.
func (b *burst) judgeSYN() verdict {
	const mostRetries = 8 // SYNs of one connection
	repeatsSocket := b.Syns > 0 && b.samples() > mostRetries*uint64(b.Syns)
	mayBeClient := b.InSession && !repeatsSocket
	isFast := b.reaches(leastPackets, fast)
	switch {
	case !b.reaches(leastPackets, slow):
		return harmless
	case b.size() == finding.Tiny, isFast && !mayBeClient:
		return attack
	}
	return doubtful
}

// judgeACK finds bare ACKs from more sockets than any download has, with no request among them. Without the
// way back they must carry padding, or so many must be sampled that a request would be.
func (b *burst) judgeACK() verdict {
	const sureSamples = 2000 // show a kind of packet that a real transfer has once in 500
	onlyACKs := b.PairFlags&(flow.TCPSyn|flow.TCPPsh|flow.TCPFin|flow.TCPAck) == flow.TCPAck
	if !onlyACKs || !b.manySockets() || !b.isUnanswered() || !b.reaches(leastPackets, slow) {
		return harmless
	}
	isPadded := b.isUniform() && b.size() == finding.Odd
	wouldShowRequests := b.Sockets == math.MaxUint32 && b.samples() >= sureSamples && b.reaches(leastStream, fast)
	if b.seesReplies || isPadded || wouldShowRequests {
		return attack
	}
	return harmless
}

// judgeICMP finds requests, or messages of all types, that are mostly unanswered. Replies are those of a
// victim. Without the way back, a flood ping may test a line.
func (b *burst) judgeICMP() verdict {
	hasAllTypes := b.manySockets()
	areRequests := b.Opened || hasAllTypes || !b.isUnanswered()
	isMostlyUnanswered := 2*b.Replies < b.Packets
	mayTestLine := !b.seesReplies && !hasAllTypes && !b.reaches(leastStream, fast)
	if areRequests && isMostlyUnanswered && !mayTestLine && b.reaches(leastPackets, slow) {
		return attack
	}
	return harmless
}

// judgeUDP tells a flood from a stream, a tunnel or an export of logs. These are agreed on in a session, get
// some feedback, or carry real data, whose packets differ in size.
func (b *burst) judgeUDP() verdict {
	if !b.isUnanswered() || !b.reaches(leastStream, fast) {
		return harmless
	}
	isIgnored := b.seesReplies && b.Replies == 0
	spraysPorts := b.Port == 0 && b.manySockets()
	switch {
	case b.InSession, b.isVideo():
		return harmless
	case b.isUniform() && b.hasAttackSize(), isIgnored && spraysPorts:
		return attack
	case isIgnored:
		return doubtful
	}
	return harmless
}

// hasAttackSize reports whether no benign program explains UDP packets that all have the burst's size.
func (b *burst) hasAttackSize() bool {
	const https = 443
	toLowPort := b.Port > 0 && b.Port < https // streams go to higher ports
	// Sampling misses the session of a stream, so there the attack must show in another way.
	showsSession := b.Rate == 0
	isNoStream := b.hasRoundPayload() || toLowPort || b.manySockets()
	switch b.size() {
	case finding.Tiny:
		return true
	case finding.Header, finding.Small: // a download's ACKs and telephone calls get replies
		return b.seesReplies && b.Replies == 0
	case finding.Odd:
		return showsSession || isNoStream
	case finding.Full:
		if b.seesReplies && b.Replies == 0 {
			return isNoStream || showsSession && b.reaches(leastStream, fastestStream)
		}
		// This may be an upload. A tunnel may use any port, but has some small packets too.
		isNoTunnel := !b.seesReplies && toLowPort && (showsSession || b.hasRoundPayload())
		return b.manySockets() || isNoTunnel
	}
	return false
}

// hasRoundPayload reports whether a person chose the size, as the 512 or 1,400 bytes of attack tools. A
// program takes it from its codec or from the path's MTU.
func (b *burst) hasRoundPayload() bool {
	payload := b.Bytes/b.Packets - ipv4Header - udpHeader
	return payload%100 == 0 || payload%256 == 0
}

// Sizes of headers, in bytes.
const ipv4Header, ipv6Header, udpHeader, rtpHeader = 20, 40, 8, 12

// isVideo reports whether the packets carry MPEG-TS, bare or in RTP. Such a stream needs no way back.
func (b *burst) isVideo() bool {
	const cell = 188 // bytes
	if !b.isUniform() || b.size() != finding.Full {
		return false
	}
	for _, ip := range [...]uint64{ipv4Header, ipv6Header} {
		payload := b.Bytes/b.Packets - ip - udpHeader
		if payload%cell == 0 || payload%cell == rtpHeader {
			return true
		}
	}
	return false
}
