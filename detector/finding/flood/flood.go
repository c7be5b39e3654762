// Package flood finds customers that take part in a DDoS attack: they send one address many packets
// that belong to no conversation. A high rate alone is no evidence, for uploads have it too.
package flood

import (
	"math/bits"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// Rule finds SYN, ACK, UDP and ICMP floods.
var Rule = finding.Rule{
	Title: "DDoS flood", Advice: "Filter the traffic to the victim if the flood continues.",
	Name: "flood", Is: "hosts that flood one address with packets", Does: "flooding",
	Level: finding.Likely, Target: finding.Victim, Check: check,
	Aim:    func(f *finding.Facts) string { return f.NameCentre("victim") + f.On() },
	Report: finding.Report{Category: "connection", Type: "ddos", Class: finding.Class{Taxonomy: "availability", Type: "ddos"}},
}

const weight, hintWeight = 85, 30

// The least size of a flood, in packets and in packets per second.
const (
	leastPackets  = 10_000  // twice the worst retries of a benign host in public captures
	leastStream   = 100_000 // where a benign program sends the same packets for some seconds
	slow          = 100
	fast          = 1500 // more than an audio stream, or a client that waits for each reply
	fastestStream = 5000 // of a camera, or of a router's flow export
)

// A burst is unanswered if less than one packet in so many came back. Any transfer has more ACKs.
const (
	repliesOneIn     = 100
	bareRepliesOneIn = 10 // for TCP without flags
)

// burst is one burst with what is known around it.
type burst struct {
	*graph.Burst
	seesReplies bool
}

func check(w *finding.Window, x graph.Vertex) (hit finding.Hit) {
	all := w.Activity.Sent(x)
	for i := range all {
		found := checkVictim(&all[i], w.SeesReplies(x))
		if outranks(&found, &hit) {
			hit = found
		}
	}
	return hit
}

func outranks(a, b *finding.Hit) bool {
	return a.Weight > b.Weight || a.Weight == b.Weight && a.Count > b.Count
}

// checkVictim returns the largest flood of one peer, with the newest flow of all its floods.
func checkVictim(sent *graph.Sent, seesReplies bool) (hit finding.Hit) {
	var newest [attack + 1]flow.OwnFlow
	best := harmless
	for i := range sent.Bursts {
		b := burst{&sent.Bursts[i], seesReplies}
		what, v := b.judge()
		if v == harmless {
			continue
		}
		newest[v] = newest[v].Newer(b.Flow)
		found := finding.Hit{Key: "one victim", Target: sent.Peer, Last: b.Slice, Weight: weight}
		found.Count, found.Text = finding.SayBurst(b.Burst, what)
		if v == doubtful {
			found.Key, found.Weight = "", hintWeight
			found.Text += "; a benign program may do the same"
		}
		if outranks(&found, &hit) {
			hit, best = found, v
		}
	}
	hit.Flow = newest[best]
	return hit
}

// manySockets reports whether there are about 90 pairs of ports or more.
func (b *burst) manySockets() bool { return bits.OnesCount32(b.Sockets) >= 30 }

func (b *burst) samples() uint64 { return b.Packets / b.Rate.N() }

func (b *burst) size() finding.PacketSize { return finding.SizeOf(b.Bytes, b.Packets) }

// isUniform reports whether all packets have one size, as far as their sum tells.
func (b *burst) isUniform() bool { return b.Bytes > 0 && b.Bytes%b.Packets == 0 && b.samples() >= 50 }

// isUnanswered reports whether hardly a packet came back.
func (b *burst) isUnanswered() bool { return b.Replies < b.Packets/repliesOneIn }

// reaches reports whether a burst surely has so many packets, at such a rate.
func (b *burst) reaches(packets, perSecond float64) bool {
	sure := finding.SurePackets(b.Burst)
	return sure >= packets && sure >= perSecond*b.Took().Seconds()
}
