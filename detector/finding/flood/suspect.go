package flood

import (
	"time"

	"github.com/flowhound/flowhound/detector/finding"
)

// sighting returns the burst as other nodes know it, without IsSuspect.
func (b *burst) sighting() sighting {
	s := sighting{Sender: b.w.View.Host(b.sender), Victim: b.w.View.Host(b.link.Peer()), FirstMS: b.FirstMS, LastMS: b.LastMS}
	s.DstPort = b.Flow.DstPort
	s.MayBeVideo = b.Proto == finding.UDP && b.mayBeVideo()
	s.IsRetry = b.hasRequests() && b.InSession
	if b.hasFixedSource() {
		s.SrcPort = b.Flow.SrcPort
	}
	return s
}

// concernsOthers reports whether a burst can change how those of other customers are judged.
func (b *burst) concernsOthers() bool {
	switch {
	case !b.isJudged():
		return false
	case b.hasRequests():
		return b.reaches(leastPackets, slow)
	case b.Proto == finding.TCP: // without the way back, every upload lacks its ACKs
		return b.isFast() && b.isUnacknowledged() && (b.seesReplies() || b.wasNeverOpened())
	}
	return b.isFast() && !b.hasFeedback()
}

// isSuspect reports whether a burst that concerns others is a flood if they send the same.
func (b *burst) isSuspect() bool {
	if _, alone := b.judge(); alone == attack {
		return true
	}
	if b.InSession || !b.isSeenWhole() || b.LastMS-b.FirstMS < inStepMS {
		return false
	}
	if b.hasRequests() {
		return b.Rate == 0 && b.wantsNoAnswers() // sampling hides that the sender has used the server before
	}
	return !b.mayBeCalls() && !b.mayReflect() && !b.mayBeClient()
}

// isSeenWhole reports whether the window shows the beginning and the end of a burst. Steady streams seem to
// begin in step when the export does, and to end in step now.
func (b *burst) isSeenWhole() bool {
	w := b.w
	if w.End == nil || w.Began() >= w.Slice {
		return false
	}
	complete := w.End(w.Slice - 1) // a file may end early in its last slice
	isOver := time.UnixMilli(b.LastMS).Add(pause).Before(complete)
	return isOver && !time.UnixMilli(b.FirstMS).Before(w.End(w.Began())) && !b.resumesStream()
}

// resumesStream reports whether a burst is a later part of a steady stream. Gaps in an export cut all streams
// into parts that are in step.
func (b *burst) resumesStream() bool {
	const steady = 30 * time.Minute
	if b.beginsLink() || b.sendingTime() < steady {
		return false
	}
	isOlderThanExport := b.link.First() <= b.w.Began()
	sendsMostOfTheTime := 2*b.sendingTime() >= b.link.Lasted()
	return isOlderThanExport || sendsMostOfTheTime
}

// mayBeClient reports whether the sender has sent the victim datagrams before, as an exporter of logs has. Where
// replies may be missing, any earlier traffic counts, and so does a service that takes transfers, such as a VPN.
func (b *burst) mayBeClient() bool {
	hasEarlierTraffic := len(b.sent.Bursts) == 1 && b.link.First() < b.earliestSlice()
	if b.seesReplies() {
		return hasEarlierTraffic && b.link.Handshake() == finding.AnswerUnknown
	}
	return hasEarlierTraffic || b.takesTransfers()
}

// takesTransfers reports whether the service is a VPN, a speed test or another widely used program.
func (b *burst) takesTransfers() bool {
	s := b.service()
	return b.Proto == esp || s.IsProgram() && !s.Swarm()
}
