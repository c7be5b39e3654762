package traffic

import (
	"net/netip"
	"slices"

	"github.com/flowhound/flowhound/internal/flow"
)

// First addresses of the hosts that an [Edge] adds. The ranges that nobody owns are too small
// for the targets of a scan. These addresses are only ever fields of flow records.
const (
	scanners4   = 11 << 24
	targets4    = 12 << 24 // of customers who scan
	targetsLen  = 88 << 24
	webServers4 = 101 << 24
	deadC2      = 203<<24 | 113<<8 | 1 // RFC 5737
)

const (
	protoICMP       = 1
	wholeConnection = flow.TCPSyn | flow.TCPAck | flow.TCPPsh | flow.TCPFin

	// ICMP type and code, as NetFlow has them in the destination port.
	echoRequest     = 8 << 8
	portUnreachable = 3<<8 | 3
	prohibited      = 3<<8 | 13
)

// usualProbes is what a public IPv4 address gets in a day.
const usualProbes = 6600

// scannerClasses are the outside scanners, from heavy to light. With the sweepers they send an
// address usualProbes a day from some 3,400 sources.
var scannerClasses = []struct {
	sources uint32
	daily   float64 // probes of one source for one address
	anyPort bool    // else a source has one port
}{{10, 60, true}, {108, 10, true}, {400, 3.5, true}, {2000, .8, true}, {10_000, .1, false}, {200_000, .004, false}}

// Sweepers go through all addresses in the same order every two hours, each at one port.
const sweepers, sweepMS = 10, 7_200_000

var scannedPorts = []uint16{22, 80, 443, 445, 3389, 8080, 2323, 5555, 8443, 1433, 5060, 23, 23, 23}

// OutsideScanner reports whether an address is a source of an [Edge]'s background scanning.
func OutsideScanner(a netip.Addr) bool { return a.Is4() && a.As4()[0] == scanners4>>24 }

// ScanTarget reports whether an address is among those that scanning customers probe.
func ScanTarget(a netip.Addr) bool {
	return a.Is4() && uint32(a.As4()[0])<<24-targets4 < targetsLen
}

// DeadC2 returns the address of the C2 server that scanning customers retry.
func DeadC2() netip.Addr { return address4(deadC2) }

// ScanningCustomers returns the hosts that scan: the last IPv4 subscribers that are not bots of
// the overlay.
func (e Edge) ScanningCustomers(n *Network) (hosts []uint32) {
	for h := n.v4.subscribers; h > 0 && len(hosts) < e.Scanning; h-- {
		if _, bot := slices.BinarySearch(n.Bots, h-1); !bot {
			hosts = append(hosts, h-1)
		}
	}
	return hosts
}

// scan adds the probes of the scanners that pick their targets at random. Of the sources, 4 % send
// small UDP probes, 4 % pings, 2 % ACKs and 2 % large UDP probes; all others send SYNs.
func (t *tap) scan(s Span, probes float64) {
	first, addresses := uint32(scanners4+sweepers), t.n.v4.subscribers
	for _, c := range scannerClasses {
		for range t.events(s, probes/usualProbes*c.daily*float64(c.sources)*float64(addresses), probePackets) {
			from, to := first+t.rng.Uint32N(c.sources), subscribers4+t.rng.Uint32N(addresses)
			h := mix(uint64(from), 0)
			r := t.syn(from, to, scannedPorts[h%uint64(len(scannedPorts))], t.within(s))
			if c.anyPort {
				r.DstPort = uint16(1 + t.rng.Uint32N(30_000))
			}
			switch h >> 20 % 50 {
			case 0, 1:
				r.Proto, r.TCPFlags = protoUDP, 0
			case 2, 3:
				r.Proto, r.TCPFlags, r.SrcPort, r.DstPort = protoICMP, 0, 0, echoRequest
			case 4:
				r.TCPFlags, r.Bytes = flow.TCPAck, 40
			case 5: // SIP OPTIONS
				r.Proto, r.TCPFlags, r.DstPort, r.Bytes = protoUDP, 0, 5060, 440
			}
			t.probe(&r, from, to)
		}
		first += c.sources
	}
}

// sweep adds the probes of the sweepers, of which a smaller dose has fewer.
func (t *tap) sweep(s Span, probes float64) {
	if probes == 0 {
		return
	}
	n := int64(t.n.v4.subscribers)
	begin := s.FromMS - s.FromMS%sweepMS
	for k := range int64(max(1, sweepers*min(1, probes/usualProbes))) {
		for i := ((s.FromMS-begin)*n + sweepMS - 1) / sweepMS; i*sweepMS < (s.ToMS-begin)*n; i++ {
			from, to := scanners4+uint32(k), subscribers4+uint32((i+k*997)%n)
			r := t.syn(from, to, scannedPorts[k], begin+i*sweepMS/n)
			t.probe(&r, from, to)
		}
	}
}

// spread adds the telnet probes of a scanning customer, and its call to the C2 server.
func (t *tap) spread(s Span, customer uint32, perSecond float64) {
	for range t.count(s, perSecond*DayMS/1000) {
		to := targets4 + t.rng.Uint32N(targetsLen)
		r := t.syn(customer, to, 23, t.within(s))
		t.probe(&r, customer, to)
	}
	const retryMS = 60_000
	if at := s.ToMS - s.ToMS%retryMS; at > s.FromMS {
		r := t.syn(customer, deadC2, 48101, at)
		t.emit(&r)
	}
}

// probe adds a probe and what its target answers. The shares are assumed: of 20 addresses 14 drop
// everything, 4 refuse and answer pings, one has a firewall that sends ICMP errors, and one has
// an open port, which a tenth of the SYNs hit. Half of the sources then try a login.
func (t *tap) probe(r *flow.Record, from, to uint32) {
	const open, refusing, firewall = 0, 4, 5
	icmp := func(message uint16, bytes uint64) {
		t.emit(r)
		back := reverse(r)
		back.Proto, back.TCPFlags, back.SrcPort, back.DstPort, back.Bytes = protoICMP, 0, 0, message, bytes
		t.emit(&back)
	}
	h := mix(uint64(to), t.n.seed)
	switch kind := h % 20; {
	case kind > firewall:
		t.emit(r)
	case kind == firewall:
		icmp(prohibited, 28+r.Bytes)
	case r.Proto == protoICMP:
		icmp(0, r.Bytes)
	case r.Proto == protoUDP:
		icmp(portUnreachable, 28+r.Bytes)
	case r.TCPFlags == flow.TCPAck:
		t.answer(r, flow.TCPRst, 1, 40)
	case kind > open && kind <= refusing:
		t.answer(r, flow.TCPRst|flow.TCPAck, 1, 40)
	case t.rng.Uint32N(10) > 0:
		t.emit(r)
	default:
		if r.OutIf == ifSubscribers {
			r.DstPort = [...]uint16{22, 80, 443, 7547}[h>>32%4]
		}
		if mix(uint64(from), 0)>>40&1 == 0 {
			r.TCPFlags, r.Packets, r.Bytes = wholeConnection, 6, 500
			t.answer(r, wholeConnection, 5, 900)
		} else {
			r.TCPFlags, r.Packets, r.Bytes = flow.TCPSyn|flow.TCPRst, 2, 84
			t.answer(r, flow.TCPSyn|flow.TCPAck, 1, 44)
		}
	}
}
