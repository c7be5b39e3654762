package flood

import (
	"time"

	"github.com/flowhound/flowhound/detector/finding"
)

// sighting returns the burst as other nodes know it, without IsSuspect.
func (b *burst) sighting() sighting {
	s := sighting{Sender: b.w.View.Host(b.sender), Victim: b.w.View.Host(b.link.Peer()), FirstMS: b.FirstMS, LastMS: b.LastMS}
	s.IsRetry = b.hasRequests() && b.InSession
	if b.hasFixedSource() {
		s.SrcPort = b.Flow.SrcPort
	}
	return s
}

// concernsOthers reports whether a burst can change how those of other customers are judged.
func (b *burst) concernsOthers() bool {
	switch {
	case b.Amplifier != 0, b.Proto == 0:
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
	if b.InSession || !b.isOver() || b.LastMS-b.FirstMS < inStepMS {
		return false
	}
	if b.hasRequests() {
		return b.Rate == 0 && b.wantsNoAnswers() // sampling hides that the sender has used the server before
	}
	mayBeCalls := b.Proto == finding.UDP && b.size() == finding.Small && b.severalSockets() && !b.isSprayed()
	return !mayBeCalls && !b.mayReflect() && (b.seesReplies() || b.isStranger())
}

// isOver reports whether the window shows the end of a burst. All that go on seem to end in step.
func (b *burst) isOver() bool {
	if b.w.End == nil || b.w.Slice == 0 {
		return false
	}
	complete := b.w.End(b.w.Slice - 1) // a file may end early in its last slice
	return time.UnixMilli(b.LastMS).Add(pause).Before(complete)
}

// isStranger reports whether nothing shows that the sender is a client of the victim, whose replies the export
// may lack: no earlier traffic, and no service that takes transfers, such as a VPN.
func (b *burst) isStranger() bool {
	s := b.service()
	takesTransfers := b.Proto == esp || s.IsProgram() && !s.Swarm()
	hasEarlierTraffic := b.isOnly && b.link.First() < b.earliestSlice()
	return !takesTransfers && !hasEarlierTraffic
}
