package flood

import (
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// strike is a fast burst of datagrams at a new address. It may be one of a [series].
type strike struct {
	burst
	needs int // victims of such bursts
}

const (
	commonUpload   = 9000             // packets a second: 100 Mbit/s
	longestTest    = 20 * time.Second // of a line's speed
	longestCommand = 11 * time.Minute // few attacks last longer, and most streams do
)

// strikesOf returns those of a host.
func (c *company) strikesOf(w *finding.Window, x graph.Vertex) (strikes []strike) {
	for b := range c.bursts(w, x) {
		if needs, ok := b.neededVictims(); ok && b.mayBeStrike() {
			strikes = append(strikes, strike{b, needs})
		}
	}
	return strikes
}

// mayBeStrike reports whether a burst has many datagrams, and nothing shows that its receiver wants them.
func (b *burst) mayBeStrike() bool {
	switch {
	case !b.hasDatagrams(), !b.isFast(), b.link.IsPrivate():
		return false
	case b.hasFeedback(), b.InSession:
		return false
	case b.Proto == finding.UDP && b.comesFromService():
		return false
	}
	return b.hasNewReceiver() && !b.hasOtherClients() && !b.takesOver()
}

// neededVictims returns how many victims of such bursts convict. ok is false if no number does.
func (b *burst) neededVictims() (n int, ok bool) {
	isPulse := !b.isLarge() || b.Proto == finding.UDP && b.Took() < longestTest
	switch {
	case b.size() == finding.UnknownSize, b.takesTransfers():
		return 0, false
	case isPulse:
		return mostVictims, b.fitsNoTest()
	case b.fitsNoTransfer(), b.Proto != finding.UDP && b.isIgnored():
		return fewVictims, true
	case b.takesNoBulk():
		return severalVictims, true
	case !b.isFasterThanStreams():
		return 0, false
	case b.isQUIC(): // any cloud has many addresses
		return 0, false
	case b.isLikeTransfer():
		return mostVictims, true
	}
	return severalVictims, true
}

// fitsNoTransfer reports whether the packets are too large for ACKs and voice, and too small for files and video. A
// tunnel or a relay may mix these, and have the same mean.
func (b *burst) fitsNoTransfer() bool {
	mayBeMix := !b.hasOneSize() && (b.Proto != finding.UDP || !b.isFasterThanStreams())
	return b.size() == finding.Odd && !b.mayCarryBulk() && !mayBeMix
}

// fitsNoTest reports whether a short burst is neither a speed test nor a small upload, which fill their packets.
func (b *burst) fitsNoTest() bool {
	isFastAndOdd := b.Proto == finding.UDP && b.size() == finding.Odd && b.isFasterThanStreams()
	return isFastAndOdd || b.fitsNoTransfer()
}

// isLikeTransfer reports whether a burst is like those that a VPN or a file sharer commonly has.
func (b *burst) isLikeTransfer() bool {
	switch {
	case b.size() <= finding.Small: // the ACKs of a download
		return true
	case !b.isAsFastAs(commonUpload):
		return true
	case b.size() == finding.Full, b.Proto != finding.UDP: // a transfer has some shorter packets
		return !b.hasOneSize()
	}
	return false
}

func (b *burst) isQUIC() bool { return b.service() == finding.Service{Proto: finding.UDP, Port: 443} }

// takesNoBulk reports whether the port names a service to which no client uploads.
func (b *burst) takesNoBulk() bool {
	const speedTests = 8080
	asksResolver := b.Port == flow.DNSPort && b.size() <= finding.Small
	return b.callsResponder() && !b.isQUIC() && b.Port != speedTests && !asksResolver
}

// comesFromService reports whether UDP comes from a port on which the sender listens: that of a reflector, a game
// server, a mesh VPN or a file sharer. A bot gets another port for each attack. Fragments have none.
func (b *burst) comesFromService() bool {
	const firstUserPort = 1024
	isSystemPort := b.Flow.SrcPort < firstUserPort
	return b.hasFixedSource() && (isSystemPort || b.company.sharesPort(b.sighting()))
}

// hasNewReceiver reports whether the sender's link to the address began with a flood. A VPN or a call is set up first.
func (b *burst) hasNewReceiver() bool {
	forgotten := b.sent.Packets
	for i := range b.sent.Bursts {
		first := b.company.burstOf(b.w, b.sender, b.sent, i)
		if first.isFast() && first.beginsLink() {
			return true
		}
		forgotten -= min(forgotten, first.Packets)
	}
	// A link keeps two bursts, so the first may be forgotten. Then it must have too few records for anything else.
	const shortestTimeout = 15 * time.Second
	hasOnlyFloods := time.Duration(b.link.Flows())*shortestTimeout <= b.sendingTime()
	return len(b.sent.Bursts) > 1 && forgotten >= leastStream && hasOnlyFloods
}

// hasOtherClients reports whether the receiver is a server that several customers use at other times.
func (b *burst) hasOtherClients() bool {
	const severalClients = 5
	return b.w.Peers(b.link.Peer())-b.company.sendersDuring(b.sighting()) >= severalClients
}

// takesOver reports whether a burst begins just as a like one to another address ends: a tunnel or a stream has moved
// to its next server.
func (b *burst) takesOver() bool {
	handsOver := func(o graph.Burst) bool {
		gapMS := b.FirstMS - o.LastMS
		return o.Proto == b.Proto && o.Took() > longestCommand && max(gapMS, -gapMS) <= inStepMS
	}
	return slices.ContainsFunc(b.w.Activity.Sent(b.sender), func(s graph.Sent) bool { return slices.ContainsFunc(s.Bursts, handsOver) })
}
