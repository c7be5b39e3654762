// Package flood finds customers that take part in a DDoS attack: they send one address many packets
// that belong to no conversation. A high rate alone is no evidence, for uploads have it too.
package flood

import (
	"math"
	"math/bits"
	"strconv"
	"time"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// Rule finds SYN, ACK, UDP and ICMP floods.
var Rule = finding.Rule{
	Title: "DDoS flood", Advice: "Filter the traffic to the victim if the flood continues.",
	Name: "flood", Is: "hosts that flood one address with packets", Does: "flooding",
	Level: finding.Likely, Target: finding.Victim, Check: check,
	Report: finding.Report{Category: "connection", Type: "ddos"},
}

const weight = 85

// sureSamples show a kind of packet that a real transfer has once in 500.
const sureSamples = 2000

// volume is the least size of a flood.
type volume struct{ packets, perSecond float64 }

var (
	small = volume{10_000, 100}   // twice the worst retries of a benign host in public captures
	large = volume{300_000, 1000} // a call, a game or a monitor stays below
	brisk = volume{100_000, 1500} // an audio stream, whose packets have one size too, stays below
	// A shared address reaches those with many users of one service.
	shared = volume{300_000, 5000}
)

// burst is one burst with what is known around it.
type burst struct {
	graph.Burst
	pair        *graph.Sent
	seesReplies bool
	popular     bool // the target serves many customers
}

func check(w *finding.Window, x graph.Vertex) (hit finding.Hit) {
	all := w.Activity.Sent(x)
	for i := range all {
		s := &all[i]
		var newest flow.OwnFlow // of all floods of this victim
		for _, b := range s.Bursts {
			b = counted(b)
			f := burst{b, s, w.SeesReplies(x), w.Serves(s.Peer) && w.Peers(s.Peer) >= graph.Popular}
			what := f.kind()
			if what == "" {
				continue
			}
			if newest = newest.Newer(b.Flow); b.Packets > hit.Count {
				hit = finding.Hit{Key: "one victim", Target: s.Peer, Text: f.say(what), Count: b.Packets, Last: b.Slice, Weight: weight}
			}
			if hit.Target == s.Peer {
				hit.Flow = newest
			}
		}
	}
	return hit
}

// counted returns a burst with no more packets than it surely had. Where the sampling rate is unknown,
// those are its samples.
func counted(b graph.Burst) graph.Burst {
	assumed := b.Rate.N() / b.Rate.AtLeast()
	b.Packets = max(b.Packets/assumed, 1)
	b.Bytes /= assumed
	return b
}

// manySockets reports whether there are about 90 pairs of ports or more.
func (b *burst) manySockets() bool { return bits.OnesCount32(b.Sockets) >= 30 }

func (b *burst) samples() uint64 { return b.Packets / b.Rate.AtLeast() }

func (b *burst) took() time.Duration {
	return max(time.Second, time.Duration(b.LastMS-b.FirstMS)*time.Millisecond)
}

// reaches reports whether a burst surely has a volume. Sampled packets count four standard
// deviations below their estimate.
func (b *burst) reaches(v volume) bool {
	packets := float64(b.Packets)
	if n := float64(b.Rate.AtLeast()); n > 1 {
		root := max(math.Sqrt(packets/n)-2, 0)
		packets = root * root * n
	}
	return packets >= v.packets && packets >= v.perSecond*b.took().Seconds()
}

func (b *burst) say(what string) string {
	text := "sent "
	if b.Rate == flow.UnknownRate {
		text += "more than "
	} else if b.Rate > 0 {
		text += "about "
	}
	text += finding.Count(b.Packets) + " " + what + " packets"
	if b.Bytes > 0 {
		text += " (" + finding.Size(b.Bytes) + ")"
	}
	if b.Port > 0 {
		text += " to port " + strconv.Itoa(int(b.Port)) + " of"
	} else {
		text += " to"
	}
	return text + " one address in " + finding.Lasting(b.took())
}
