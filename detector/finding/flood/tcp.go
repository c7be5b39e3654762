package flood

import (
	"math"
	"math/bits"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/internal/flow"
)

// judgeTCP returns the kind of TCP flood that fits a burst best. An attack may mix several.
func (b *burst) judgeTCP() (what string, v verdict) {
	switch {
	case b.isSYN():
		what, v = "TCP SYN", b.judgeSYN()
	case b.isBare():
		what, v = "empty TCP", b.judgeSYN()
	default:
		what, v = "TCP ACK", b.judgeACK()
	}
	if asConnections := b.judgeConnections(); asConnections > v {
		return connections, asConnections
	}
	return what, v
}

// isSYN reports whether connections are begun and never completed. The victim may answer.
func (b *burst) isSYN() bool {
	if !b.Opened || b.Syns == 0 {
		return false
	}
	isMostlySYNs := 4*uint64(b.Syns) >= b.samples()
	if neverACKs := b.Flags&flow.TCPAck == 0; neverACKs {
		if !b.mayLackFlags() {
			return true
		}
		// With the flags of the first packet only, a download's ACKs look like SYNs. They come from few
		// sockets, in one record each, and get more packets back.
		repeatsSYNs := !b.severalSockets() && int(b.Syns) > 2*bits.OnesCount32(b.Sockets)
		mayBeDownload := !b.manySockets() && !isMostlySYNs && !repeatsSYNs && !b.isMostlyUnanswered()
		return !mayBeDownload
	}
	// The ACK flag may be the victim's. A download has fewer ACKs than data, and hardly any SYN.
	hasData := b.PairFlags&(flow.TCPPsh|flow.TCPFin) != 0
	outnumbersReplies := b.Replies > 0 && 2*b.Replies < b.Packets && !hasData
	return (outnumbersReplies || isMostlySYNs) && b.size() <= finding.Header
}

// mayLackFlags reports whether the export may have only the flags of each flow's first packet. The collector knows that
// of each exporter. In a file that mixes exporters, only the sizes tell: those of bare ACKs, with a request among them.
func (b *burst) mayLackFlags() bool {
	const plainACK, stampedACK = 40, 52
	size := b.Bytes / b.Packets &^ 3 // headers grow by words
	looksLikeDownload := !b.hasOneSize() && (size == plainACK || size == stampedACK)
	return b.Flags&flow.TCPUnseen != 0 || looksLikeDownload
}

// isBare reports whether an exporter without TCP flags shows SYNs: packets without data from more
// sockets than a download has. A host that is flooded itself repeats each SYN-ACK at most five times, so it
// sends fewer than ten packets for one.
func (b *burst) isBare() bool {
	isClient := b.Port > 0
	fewReplies := b.seesReplies() && bareRepliesOneIn*b.Replies < b.Packets
	return b.Flags == 0 && isClient && fewReplies && b.Rate == 0 && b.manySockets()
}

// judgeSYN tells a flood from a client that reconnects without delay. Such a client uses the kernel's TCP,
// waits for each refusal, and has usually used its server before.
func (b *burst) judgeSYN() verdict {
	switch {
	case !b.reaches(leastPackets, slow):
		return harmless
	case b.size() == finding.Tiny, b.isFast() && !b.mayRetry():
		return attack
	}
	return doubtful
}

// judgeACK finds TCP segments that belong to no connection: no receiver lets so many go unacknowledged.
// After a handshake, they may be an upload whose ACKs take another path.
func (b *burst) judgeACK() verdict {
	isBulk := b.size() > finding.Small && b.isLarge()
	switch {
	case !b.isUnacknowledged():
		return harmless
	case b.lacksHandshakes() && b.fitsNoConnections():
		return attack
	case b.seesReplies() && (isBulk || b.lacksHandshakes()):
		return doubtful
	}
	return harmless
}

func (b *burst) isUnacknowledged() bool { return b.Flags != 0 && !b.hasFeedback() }

// lacksHandshakes reports whether many segments come from more sockets than a transfer has, and none was opened.
func (b *burst) lacksHandshakes() bool {
	return b.manySockets() && b.PairFlags&flow.TCPSyn == 0 && b.reaches(leastPackets, slow)
}

// wasNeverOpened reports whether segments have no handshake, and are no upload whose handshake was not sampled.
func (b *burst) wasNeverOpened() bool {
	isHidden := b.Rate != 0 && b.size() == finding.Full && !b.manySockets()
	const handshake = flow.TCPSyn | flow.TCPAck
	return b.PairFlags&handshake != handshake && !isHidden
}

// fitsNoConnections reports whether unacknowledged segments cannot be of connections that began before the window.
// Without the way back they must carry data that is never pushed, or so many must be sampled that a request would be.
func (b *burst) fitsNoConnections() bool {
	const sureSamples = 2000 // show a kind of packet that a real transfer has once in 500
	onlyACKs := b.PairFlags&(flow.TCPPsh|flow.TCPFin|flow.TCPAck) == flow.TCPAck
	if b.seesReplies() {
		return onlyACKs || b.size() < finding.Full || b.isSprayed() // uploads fill their packets
	}
	wouldShowRequests := b.Sockets == math.MaxUint32 && b.samples() >= sureSamples
	return onlyACKs && b.isLarge() && (b.size() == finding.Odd || wouldShowRequests)
}
