package flood

import (
	"iter"
	"math/bits"
	"time"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// A burst has no feedback if less than one packet in so many came back. Any transfer has more ACKs.
const (
	repliesOneIn     = 100
	bareRepliesOneIn = 10 // for TCP without flags
)

// IANA's protocol numbers.
const gre, esp = 47, 50

// burst is one burst to one address, with what is known around it.
type burst struct {
	*graph.Burst
	w       *finding.Window
	sender  graph.Vertex
	link    finding.Link
	sent    *graph.Sent // all bursts of the link
	company *company
}

// burstOf returns one of the bursts of a host to a peer.
func (c *company) burstOf(w *finding.Window, x graph.Vertex, sent *graph.Sent, i int) burst {
	return burst{Burst: &sent.Bursts[i], w: w, sender: x, link: w.LinkOf(x, sent), sent: sent, company: c}
}

// bursts yields all those of a host.
func (c *company) bursts(w *finding.Window, x graph.Vertex) iter.Seq[burst] {
	return func(yield func(burst) bool) {
		all := w.Activity.Sent(x)
		for i := range all {
			for j := range all[i].Bursts {
				if !yield(c.burstOf(w, x, &all[i], j)) {
					return
				}
			}
		}
	}
}

// judge returns what a burst is made of, and what it amounts to without the others of a crowd.
func (b *burst) judge() (what string, v verdict) {
	switch {
	case !b.isJudged():
		return "", harmless
	case b.Proto == finding.TCP:
		return b.judgeTCP()
	case b.Proto == finding.ICMP || b.Proto == finding.ICMP6:
		return "ICMP", b.judgeICMP()
	}
	v = b.judgeDatagrams()
	if asQueries := b.judgeQueries(); asQueries > v {
		return "DNS", asQueries
	}
	return nameOf(b.Proto), v
}

// isJudged reports whether a burst is judged as traffic to one address.
func (b *burst) isJudged() bool {
	switch {
	case b.Amplifier != 0: // see package reflector
		return false
	case b.Sprayed > 0: // see [spray]
		return false
	}
	return b.Proto != 0 // else the export does not tell the protocol
}

// hasDatagrams reports whether [burst.judgeDatagrams] applies.
func (b *burst) hasDatagrams() bool {
	return b.isJudged() && b.Proto != finding.TCP && b.Proto != finding.ICMP && b.Proto != finding.ICMP6
}

// mayBeFlood reports whether a burst is large enough for any verdict. It reads nothing but the burst itself.
func (b *burst) mayBeFlood() bool {
	return b.Sprayed > 0 || b.reaches(leastPackets, slow) || finding.SureConnections(b.Burst) >= fewConnections
}

// nameOf returns the name of an IP protocol.
func nameOf(proto uint8) string {
	switch proto {
	case gre:
		return "GRE"
	case esp:
		return "ESP"
	}
	return finding.Service{Proto: proto}.String()
}

// say returns the count and the text of a finding about the burst.
func (b *burst) say(what string) (count uint64, text string) {
	if what == connections {
		return finding.SayConnections(b.Burst)
	}
	return finding.SayBurst(b.Burst, what)
}

func (b *burst) seesReplies() bool { return b.w.SeesReplies(b.sender) }

func (b *burst) service() finding.Service { return finding.Service{Proto: b.Proto, Port: b.Port} }

// severalSockets reports whether there are about 9 pairs of ports or more. A tunnel keeps to one.
func (b *burst) severalSockets() bool { return bits.OnesCount32(b.Sockets) >= 8 }

// manySockets reports whether there are about 90 pairs of ports or more.
func (b *burst) manySockets() bool { return bits.OnesCount32(b.Sockets) >= 30 }

// isSprayed reports whether the packets have random ports, so that each flow has few. A call keeps its socket.
func (b *burst) isSprayed() bool {
	const mostEach = 100 // packets of a flow, beyond its first sample
	flows := uint64(b.link.Flows())
	return b.manySockets() && b.Packets <= flows*(b.Rate.N()+mostEach)
}

// isBrief reports whether the sender has few packets for each SYN.
func (b *burst) isBrief() bool { return b.samples() <= briefPackets*uint64(b.Syns) }

func (b *burst) samples() uint64 { return b.Packets / b.Rate.N() }

func (b *burst) size() finding.PacketSize { return finding.SizeOf(b.Bytes, b.Packets) }

// hasOneSize reports whether all packets seem to have the same size. The mean of different ones is hardly ever whole.
func (b *burst) hasOneSize() bool { return b.Bytes%b.Packets == 0 }

// earliestSlice returns the earliest slice in which the burst can have begun.
func (b *burst) earliestSlice() flow.Slice {
	took := flow.Slice(b.Took() / sliceLength(b.w, b.Slice))
	return b.Slice - min(b.Slice, took+1)
}

// beginsLink reports whether the two hosts had no traffic in a slice before the burst.
func (b *burst) beginsLink() bool {
	return b.w.End != nil && b.w.End(b.link.First()).After(time.UnixMilli(b.FirstMS))
}

func (b *burst) perSecond() float64 { return float64(b.Packets) / b.Took().Seconds() }

// sendingTime returns how long all packets of the link took, if they had the burst's rate.
func (b *burst) sendingTime() time.Duration {
	return time.Duration(float64(b.sent.Packets) / b.perSecond() * float64(time.Second))
}

// hasFeedback reports whether as many packets came back as a transfer gets.
func (b *burst) hasFeedback() bool { return b.Replies >= b.Packets/repliesOneIn }

// isIgnored reports whether it is known that nothing came back.
func (b *burst) isIgnored() bool { return b.Replies == 0 && b.seesReplies() }

// isMostlyUnanswered reports whether it is known that less than half as many packets came back.
func (b *burst) isMostlyUnanswered() bool { return 2*b.Replies < b.Packets && b.seesReplies() }

func (b *burst) isFast() bool { return b.reaches(leastPackets, fast) }

func (b *burst) isLarge() bool { return b.reaches(leastStream, fast) }

func (b *burst) isFasterThanStreams() bool { return b.isAsFastAs(fastestStream) }

// isAsFastAs reports whether a burst has about so many packets a second or more. A sampling rate that is only assumed
// does not count.
func (b *burst) isAsFastAs(perSecond float64) bool {
	return float64(b.samples()*b.Rate.AtLeast()) >= perSecond*b.Took().Seconds()
}

// reaches reports whether a burst surely has so many packets, at such a rate.
func (b *burst) reaches(packets, perSecond float64) bool {
	return b.isAsMany(finding.SurePackets(b.Burst), packets, perSecond)
}

// isAsMany reports whether a count of the burst's packets or connections reaches a number and a rate.
func (b *burst) isAsMany(count, least, perSecond float64) bool {
	return count >= least && count >= perSecond*b.Took().Seconds()
}
