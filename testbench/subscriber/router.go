package subscriber

import (
	"cmp"
	"fmt"
	"math"
	"math/rand/v2"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

const (
	defaultActiveMS = 60_000 // the active timeout
	answerMS        = 20     // after which the first answer passes the router
)

// View is what a router sees of the traffic.
type View struct {
	Sampling uint32 `json:"sampling"` // one packet of so many, at random; at least 1
	Outbound bool   `json:"outbound"` // only what subscribers send
	// FirstFlags gives a record the TCP flags of its first packet, not those of all its packets.
	FirstFlags bool `json:"first_flags,omitempty"`
	// Roles lets a record say which end opened the connection, as [Router.Forward] needs it.
	Roles bool `json:"roles,omitempty"`
	// ActiveTimeout is the longest time that one record covers; 0 means a minute.
	ActiveTimeout time.Duration `json:"active_timeout,omitempty"`
}

// String returns "1:1000" or "1:1000 outbound".
func (v View) String() string {
	if v.Outbound {
		return fmt.Sprintf("1:%d outbound", v.Sampling)
	}
	return fmt.Sprintf("1:%d", v.Sampling)
}

// Router samples packets and makes one-way flow records of them, cut at the active timeout of its
// view. A record has the flags and the times of its sampled packets only, and declares the rate.
// The work follows the sampled packets, not all. It is not safe for concurrent use.
type Router struct {
	view View
	emit func(*flow.Record)
	rng  *rand.Rand
	gap  int64 // packets that pass before the next sampled one
	next flow.Record
}

// NewRouter returns a router that hands its records to emit, in no order of time. emit must not keep
// the pointer.
func NewRouter(v View, seed uint64, emit func(*flow.Record)) *Router {
	r := &Router{view: v, emit: emit, rng: rand.New(rand.NewPCG(seed, 2))}
	r.gap = r.drawGap()
	return r
}

// Forward exports the packets of an unsampled record of another meter, which a subscriber sent or not.
func (r *Router) Forward(of *flow.Record, outbound bool) {
	if r.view.Outbound && !outbound {
		return
	}
	key := flow.Record{Src: of.Src, Dst: of.Dst, SrcPort: of.SrcPort, DstPort: of.DstPort, Proto: of.Proto}
	h, startMS := halfOf(of), of.StartMS
	if of.Direction == flow.ToCaller {
		startMS += answerMS
	}
	r.export(&key, &h, startMS, max(startMS, of.EndMS))
}

// connections exports n connections of one shape. It asks for the ends and the start of those only
// that have a sampled packet.
func (r *Router) connections(n int64, s *shape, nth func(int64) (socket, int64)) {
	out, in := s.out, s.in
	if r.view.Outbound {
		in = half{}
	}
	each := out.packets() + in.packets()
	for i := int64(0); i < n && each > 0; i++ {
		skipped := min(r.gap/each, n-i)
		r.gap -= skipped * each
		if i += skipped; i == n {
			return
		}
		x, startMS := nth(i)
		outMS, inMS := startMS, startMS+answerMS
		outRole, inRole := uint8(flow.FromCaller), uint8(flow.ToCaller)
		if s.inbound {
			outMS, inMS = inMS, outMS
			outRole, inRole = inRole, outRole
		}
		sent := flow.Record{Src: x.self, Dst: x.peer, SrcPort: x.port, DstPort: x.peerPort, Proto: s.proto}
		received := flow.Record{Src: x.peer, Dst: x.self, SrcPort: x.peerPort, DstPort: x.port, Proto: s.proto}
		if r.view.Roles {
			sent.Direction = outRole
			received.Direction = inRole
		}
		if s.proto == icmp {
			sent.SrcPort, received.SrcPort = 0, 0
		}
		r.export(&sent, &out, outMS, max(outMS, startMS+s.tookMS))
		r.export(&received, &in, inMS, max(inMS, startMS+s.tookMS))
	}
}

// export exports one direction of a connection.
func (r *Router) export(key *flow.Record, h *half, startMS, endMS int64) {
	if all := h.packets(); r.gap >= all {
		r.gap -= all
		return
	}
	activeMS := cmp.Or(r.view.ActiveTimeout.Milliseconds(), defaultActiveMS)
	parts := max(1, (endMS-startMS+activeMS-1)/activeMS)
	for i := range parts {
		fromMS, toMS := startMS+i*activeMS, min(endMS, startMS+(i+1)*activeMS)
		r.next = *key
		if i == 0 {
			r.add(h.open, fromMS, fromMS)
		}
		for _, p := range [...]packets{h.data, h.acks} {
			if parts > 1 { // rounded up, so that the first part has the handshake's ACK
				until := func(ms int64) int64 {
					return int64(math.Ceil(float64(p.n) * float64(ms-startMS) / float64(endMS-startMS)))
				}
				p.n = until(toMS) - until(fromMS)
			}
			r.add(p, fromMS, toMS)
		}
		if i == parts-1 {
			r.add(h.close, toMS, toMS)
		}
		if r.next.Packets > 0 {
			r.next.Sampling, r.next.Version = r.view.Sampling, 10
			r.emit(&r.next)
		}
	}
}

// add samples packets that are spread over some time, and adds them to the next record.
func (r *Router) add(p packets, fromMS, toMS int64) {
	n := r.sample(p.n)
	if n == 0 {
		return
	}
	span := float64(toMS - fromMS)
	if n < p.n { // the first of n random times
		fromMS += int64(span * (1 - math.Pow(r.rng.Float64(), 1/float64(n))))
	}
	if n == 1 {
		toMS = fromMS
	} else if n < p.n { // the last of the others
		toMS = fromMS + int64(float64(toMS-fromMS)*math.Pow(r.rng.Float64(), 1/float64(n-1)))
	}
	x := &r.next
	if x.Packets == 0 || fromMS < x.StartMS {
		x.StartMS = fromMS
		if r.view.FirstFlags {
			x.TCPFlags = p.flags
		}
	}
	if !r.view.FirstFlags {
		x.TCPFlags |= p.flags
	}
	x.EndMS = max(x.EndMS, toMS)
	x.Packets += uint64(n) * uint64(r.view.Sampling)
	x.Bytes += uint64(n*p.size) * uint64(r.view.Sampling)
}

// sample returns how many of the next n packets are sampled.
func (r *Router) sample(n int64) (sampled int64) {
	rate := float64(r.view.Sampling)
	if rate == 1 {
		return n
	}
	for r.gap < n {
		n, sampled, r.gap = n-r.gap-1, sampled+1, r.drawGap()
		if mean := float64(n) / rate; mean > 50 { // the binomial distribution is nearly normal
			return sampled + min(n, max(0, int64(mean+r.rng.NormFloat64()*math.Sqrt(mean*(1-1/rate))+.5)))
		}
	}
	r.gap -= n
	return sampled
}

// drawGap draws from the geometric distribution.
func (r *Router) drawGap() int64 {
	if r.view.Sampling == 1 {
		return 0
	}
	return int64(r.rng.ExpFloat64() / -math.Log1p(-1/float64(r.view.Sampling)))
}
