package traffic

import (
	"fmt"
	"iter"
	"math"
	"math/rand/v2"
	"net/netip"

	"github.com/flowhound/flowhound/internal/flow"
)

// DayMS is the length of a day in milliseconds.
const DayMS = 86_400_000

// stepMS is the time within which the records of an [Edge] are in no order: the collector's
// default flush interval.
const stepMS = 10_000

// Edge describes what routers at an Internet edge see besides the calls of a [Network]. All of
// it is IPv4. The zero value adds nothing.
type Edge struct {
	// Probes is the background scanning, in probes per subscriber address and day.
	Probes float64 `json:"probes"`
	// Scanning is the number of customers who scan as Mirai does, each with ScanRate probes per
	// second, and retry a dead C2 server every minute.
	Scanning int     `json:"scanning_customers"`
	ScanRate float64 `json:"scan_rate"`
	// Web is the number of web connections per subscriber and day. 2,000 go to some 400 servers.
	Web float64 `json:"web"`
	// Sampling says that the routers see one packet in so many; 0 and 1 mean all.
	Sampling int `json:"sampling"`
	// Sparse draws only those web connections and probes that can have a sampled packet. The records
	// have the same distribution, but are other ones.
	Sparse bool `json:"-"`
}

// DefaultEdge returns an unsampled edge with the background scanning that a public address gets.
func DefaultEdge() Edge {
	return Edge{Probes: usualProbes, Scanning: 3, ScanRate: 100, Web: 2000, Sampling: 1}
}

// WithoutScanning returns e without background scanning and scanning customers. All other
// records stay the same.
func (e Edge) WithoutScanning() Edge {
	e.Probes, e.Scanning = 0, 0
	return e
}

// Validate returns an error for numbers that no edge can have.
func (e Edge) Validate() error {
	for _, x := range []struct {
		what      string
		got, most float64
	}{
		{"probes per address and day", e.Probes, 1e6}, {"scanning customers", float64(e.Scanning), 1e4},
		{"probes per second of a scanning customer", e.ScanRate, 1e4}, {"web connections", e.Web, 1e6},
		{"sampling rate", float64(e.Sampling), 1e6},
	} {
		if !(x.got >= 0 && x.got <= x.most) {
			return fmt.Errorf("traffic: %s: %v, want 0 … %.0f", x.what, x.got, x.most)
		}
	}
	return nil
}

// Prefixes returns the prefixes that hold all subscribers and nobody else.
func (n *Network) Prefixes() []netip.Prefix {
	prefixes := []netip.Prefix{netip.PrefixFrom(address4(subscribers4), 10)}
	if n.v6.hosts > 0 {
		prefixes = append(prefixes, netip.MustParsePrefix("2001:db8::/33"))
	}
	return prefixes
}

// AtEdge returns the part of a network in which a subscriber is one of the two hosts.
func (n *Network) AtEdge() *Network {
	part := *n
	part.Calls = nil
	for _, c := range n.Calls {
		if n.Subscriber(c.Client) || n.Subscriber(c.Server) {
			part.Calls = append(part.Calls, c)
		}
	}
	return &part
}

// Steps yields the records of a network at an edge, ten seconds at a time, with the time at
// which these end. The network's calls are spread over the span; everything else comes at its
// daily rate. A slice is valid until the next one. Equal arguments yield equal records.
func (e Edge) Steps(n *Network, s Span) iter.Seq2[int64, []flow.Record] {
	return func(yield func(int64, []flow.Record) bool) {
		// Each part has its own chance, so that one can be left out and the others stay.
		var out []flow.Record
		part := func(i uint64) *tap {
			return &tap{n: n, rng: rand.New(rand.NewPCG(n.seed, i)), sampling: uint64(e.Sampling), sparse: e.Sparse, out: &out}
		}
		calls, web, inbound, outbound := part(1), part(2), part(3), part(4)
		next, stop := iter.Pull(n.Records(s))
		defer stop()
		held, more := next()
		scanning := e.ScanningCustomers(n)
		for from := s.FromMS; from < s.ToMS; from += stepMS {
			step := Span{from, min(from+stepMS, s.ToMS)}
			out = out[:0]
			for ; more && held.EndMS <= step.ToMS; held, more = next() {
				calls.emit(&held)
			}
			web.browse(step, e.Web)
			inbound.scan(step, e.Probes)
			inbound.sweep(step, e.Probes)
			for _, host := range scanning {
				outbound.spread(step, subscribers4+host, e.ScanRate)
			}
			if !yield(step.ToMS, out) {
				return
			}
		}
	}
}

// Records yields the records of [Edge.Steps] one by one.
func (e Edge) Records(n *Network, s Span) iter.Seq[flow.Record] {
	return func(yield func(flow.Record) bool) {
		for _, records := range e.Steps(n, s) {
			for i := range records {
				if !yield(records[i]) {
					return
				}
			}
		}
	}
}

// tap is where one part of the traffic passes the router.
type tap struct {
	n        *Network
	rng      *rand.Rand
	sampling uint64
	out      *[]flow.Record

	sparse bool
	// firstSampled is the number of the first sampled packet among those that the event at hand has
	// yet to emit, from 1. It is 0 if chance decides on each.
	firstSampled uint64
}

// count returns how often something happens in a step that happens so often in a day.
func (t *tap) count(s Span, daily float64) int {
	return int(daily*float64(s.ToMS-s.FromMS)/DayMS + t.rng.Float64())
}

func (t *tap) within(s Span) int64 { return s.FromMS + t.rng.Int64N(s.ToMS-s.FromMS) }

// syn returns the record of a lone SYN.
func (t *tap) syn(from, to uint32, port uint16, ms int64) flow.Record {
	side := func(a uint32) uint32 {
		if a-subscribers4 < maxSubscribers {
			return ifSubscribers
		}
		return ifInternet
	}
	return flow.Record{
		Src: flow.AddrFrom(address4(from)), Dst: flow.AddrFrom(address4(to)),
		SrcPort: clientPort(t.rng.Uint64(), 0), DstPort: port, Proto: protoTCP, TCPFlags: flow.TCPSyn,
		Packets: 1, Bytes: 44, StartMS: ms, EndMS: ms,
		Sampling: 1, InIf: side(from), OutIf: side(to), Direction: flow.Ingress,
	}
}

// answer adds a record and that of its answer.
func (t *tap) answer(r *flow.Record, flags uint8, packets, bytes uint64) {
	t.emit(r)
	back := reverse(r)
	back.TCPFlags, back.Packets, back.Bytes = flags, packets, bytes
	t.emit(&back)
}

func reverse(r *flow.Record) flow.Record {
	back := *r
	back.Src, back.Dst, back.SrcPort, back.DstPort = r.Dst, r.Src, r.DstPort, r.SrcPort
	back.InIf, back.OutIf = r.OutIf, r.InIf
	return back
}

// emit adds a record as a router that samples packets exports it, if it does.
func (t *tap) emit(whole *flow.Record) {
	n := t.sampling
	if n <= 1 {
		*t.out = append(*t.out, *whole)
		return
	}
	if !t.samples(whole.Packets) {
		return
	}
	r, size := *whole, whole.Bytes/whole.Packets
	if r.TCPFlags&flow.TCPPsh != 0 && r.Packets < n { // one packet of a connection
		r.TCPFlags = flow.TCPAck
		if t.rng.Uint64N(r.Packets) == 0 { // its first
			r.TCPFlags, size = flow.TCPSyn, 60
			if r.SrcPort < r.DstPort {
				r.TCPFlags |= flow.TCPAck
			}
		}
	}
	r.Packets = max(1, r.Packets/n) * n
	r.Bytes, r.Sampling = r.Packets*size, uint32(n)
	*t.out = append(*t.out, r)
}

// browse adds web connections: each subscriber has 1,000 favourites among a million servers,
// both chosen by Zipf's law.
func (t *tap) browse(s Span, daily float64) {
	const favourites, servers = 1000, 1e6
	for range t.events(s, daily*float64(t.n.v4.subscribers), webPackets) {
		host := t.rng.Uint32N(t.n.v4.subscribers)
		favourite := uint64(math.Exp(math.Log(favourites) * t.rng.Float64()))
		rank := math.Exp(math.Log(servers) * float64(mix(uint64(host)<<32|favourite, t.n.seed)>>11) / (1 << 53))
		r := t.syn(subscribers4+host, webServers4+uint32(rank), 443, t.within(s))
		r.TCPFlags, r.Packets, r.Bytes = wholeConnection, 12, 1200+t.rng.Uint64N(2400)
		t.answer(&r, wholeConnection, 14, 4000+t.rng.Uint64N(16_000))
	}
}
