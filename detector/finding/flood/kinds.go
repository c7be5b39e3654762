package flood

import (
	"math"
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/internal/flow"
)

// kind returns what packets a flood is made of, "" if the burst is none.
func (b *burst) kind() string {
	switch {
	case b.Proto == finding.TCP && b.isSYN():
		return "TCP SYN"
	case b.Proto == finding.TCP && b.isACK():
		return "TCP ACK"
	case b.Proto == finding.TCP && b.isBare():
		return "empty TCP"
	case b.Proto == finding.UDP && b.isUDP():
		return "UDP"
	case (b.Proto == finding.ICMP || b.Proto == finding.ICMP6) && b.isICMP():
		return "ICMP"
	}
	return ""
}

// isSYN reports whether connections are begun and never completed. The victim may answer.
func (b *burst) isSYN() bool {
	const headers = 80                                                                                            // bytes
	outnumber := b.pair.Back > 0 && 2*b.pair.Back < b.pair.Packets && b.pair.Flags&(flow.TCPPsh|flow.TCPFin) == 0 // unlike a download's ACKs
	halfOpen := b.pair.Flags&flow.TCPAck == 0 || (outnumber || 4*uint64(b.Syns) >= b.samples()) && b.Bytes/b.Packets <= headers
	return b.Opened && b.Syns > 0 && halfOpen && b.reaches(b.leastSYNs())
}

func (b *burst) leastSYNs() volume {
	if b.popular { // its clients retry when it is down
		return large
	}
	return small
}

// isBare reports whether an exporter without TCP flags shows a flood: packets without data from more
// sockets than a download has, to a service with which no connection was established. A host that is
// flooded itself repeats each SYN-ACK at most five times, so it sends fewer than ten packets for one.
func (b *burst) isBare() bool {
	noConnection := b.pair.Flags == 0 && !b.pair.Answered
	isClient := b.Port > 0
	fewReplies := b.seesReplies && 10*b.pair.Back < b.pair.Packets
	return noConnection && isClient && fewReplies && b.Rate == 0 && b.manySockets() && b.reaches(b.leastSYNs())
}

// isACK reports whether bare ACKs come from more sockets than any download has, with no request among
// them. Without the way back they must be crafted, or so many must be sampled that a request would be.
func (b *burst) isACK() bool {
	bare := b.pair.Flags&(flow.TCPSyn|flow.TCPPsh|flow.TCPFin|flow.TCPAck) == flow.TCPAck && !b.pair.Syn
	if b.seesReplies {
		return bare && b.manySockets() && b.unanswered() && b.reaches(small)
	}
	return bare && b.manySockets() && (b.crafted() && b.reaches(small) || b.Sockets == math.MaxUint32 && b.samples() >= sureSamples && b.reaches(large))
}

// isICMP reports whether requests, or messages of all types, are mostly unanswered. Replies are those of a
// victim. Without the way back, a flood ping may test a line.
func (b *burst) isICMP() bool {
	least := large
	if b.seesReplies || b.manySockets() {
		least = small
	}
	requests := b.Opened || b.manySockets() || !b.unanswered()
	return requests && 2*b.pair.Back < b.pair.Packets && b.reaches(least)
}

var (
	// oneWay are UDP ports whose senders get no reply: SNMP traps, syslog, NetFlow, IPFIX, VXLAN, RTP,
	// Geneve, sFlow, StatsD, GELF and TZSP.
	oneWay = []uint16{162, 514, 1234, 2055, 4739, 4789, 5004, 6081, 6343, 8125, 9995, 9996, 12201, 37008}
	// tunnels are those of VPNs, whose packets may have any size, and bulk those of QUIC and conferences.
	tunnels = []uint16{500, 1194, 1701, 4500, 9993, 41641, 51820}
	bulk    = []uint16{443, 3478, 3479, 3480, 3481, 8801, 19302, 19305}
	// disguises are those that VPNs use to pass a firewall.
	disguises = []uint16{53, 80, 123}
)

// isUDP reports whether datagrams get no reply. Without the way back they must differ from a VPN's
// upload: by their size, by many sockets, or by a port that nobody uploads to.
func (b *burst) isUDP() bool {
	const dns, firstTunnel = 53, 443
	size := b.Bytes / b.Packets
	switch {
	case !b.unanswered() || slices.Contains(oneWay, b.Port):
		return false
	case b.crafted() && !slices.Contains(tunnels, b.Port):
		return b.reaches(brisk) || b.seesReplies && b.reaches(large)
	case b.seesReplies:
		return (b.manySockets() || size != 1344 && size != 1356) && b.reaches(large) // those are MPEG-TS, bare and in RTP
	case slices.Contains(tunnels, b.Port) || slices.Contains(bulk, b.Port) || b.Port == dns && b.Rate > 0: // samples miss WireGuard's handshakes
		return false
	case slices.Contains(disguises, b.Port): // a tunnel carries some small packets too, and queries differ
		return size > largestACK && b.uniform() && b.samples() >= 2*sureSamples && b.reaches(large)
	case b.Port > 0 && b.Port < firstTunnel:
		return b.reaches(large)
	}
	return b.manySockets() && b.reaches(shared)
}

// Sizes of IP packets, in bytes. The ACKs of uTP, QUIC and tunnels lie between the first two, and a
// transfer fills its packets to the third at least.
const smallestACK, largestACK, smallestFull = 48, 200, 1200

// uniform reports whether all packets have one size, as far as their sum tells.
func (b *burst) uniform() bool { return b.Bytes > 0 && b.Bytes%b.Packets == 0 && b.samples() >= 50 }

// crafted reports whether all packets have one size, which is neither that of a transfer nor of its ACKs.
// Mirai's have 512 bytes of payload.
func (b *burst) crafted() bool {
	size := b.Bytes / b.Packets
	return b.uniform() && (size < smallestACK && b.Proto == finding.UDP || size > largestACK && size < smallestFull)
}

// unanswered reports whether less than one packet in 100 came back. Any transfer has more ACKs.
func (b *burst) unanswered() bool { return b.pair.Back < b.pair.Packets/100 }
