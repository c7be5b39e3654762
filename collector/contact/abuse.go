package contact

import (
	"math"
	"math/bits"

	"github.com/flowhound/flowhound/internal/flow"
)

// Findings about single hosts need what only the flow records show: who opened a connection beyond
// doubt, and how many connections and sockets a contact had.

const (
	firstUserPort      = 1024  // RFC 6335 §6
	firstEphemeralPort = 32768 // Linux; Windows and IANA begin at 49152
)

// opened reports whether a side, the caller, has [flow.Contact.Opened].
func (s *slot[K]) opened(caller int) bool {
	const handshake, all = flow.TCPSyn | flow.TCPAck, flow.TCPSyn | flow.TCPAck | flow.TCPPsh | flow.TCPFin
	switch {
	case s.flows[caller]&took == 0:
		return false
	case isICMP(s.proto):
		const echo, echo6 = 8, 128
		t := (&flow.Record{SrcPort: s.other, DstPort: s.port}).ICMPType()
		return t == echo || t == echo6
	}
	mayReply := one(s.proto == protoTCP) & // to a probe from a low port
		(one(s.flags&all == handshake) | one(s.flags == 0)&one(s.packets[caller] <= flow.ProbePackets))
	byPorts := one(s.port < firstUserPort) & one(s.other >= firstUserPort)
	if ^byPorts&one(s.port < firstEphemeralPort)&one(s.other >= firstEphemeralPort) != 0 && !listens(s.other) {
		byPorts = 1
	}
	return one(s.flows[0]&known != 0)|byPorts&^mayReply != 0
}

// listens reports whether devices have a service on a port among the ephemeral ones, where scanners look for
// it: cameras, routers' UPnP and management, and BitTorrent clients.
func listens(port uint16) bool {
	switch port {
	case 34567, 37215, 37777, 49152, 49153, 49154, 49155, 49156, 49157, 50000, 51413, 52869, 53413, 55555, 60001, 62078:
		return true
	}
	return false
}

// one returns 1 for true. Conditions that are joined as numbers need no branch, which a processor
// could not foresee.
func one(yes bool) uint8 {
	if yes {
		return 1
	}
	return 0
}

// noteSocket counts a record for [flow.Burst].
func (s *slot[K]) noteSocket(r *flow.Record) {
	s.sockets |= 1 << (uint32(r.SrcPort^r.DstPort) * 0x9e3779b1 >> 27)
	s.syns += r.TCPFlags / flow.TCPSyn & one(r.DstPort == s.port) & one(s.syns != math.MaxUint8)
}

// What a contact has that may be a part of a flood. The rules that judge floods ask for far more.
const (
	burstPackets  = 100  // with many sockets, or without an ACK
	streamPackets = 2000 // else
	manySockets   = 8    // bits
)

// mayBurst is true for every burst, and for few other contacts.
func (s *slot[K]) mayBurst() bool {
	const https = 443
	most, least := max(s.packets[0], s.packets[1]), min(s.packets[0], s.packets[1])
	data := one(s.proto == protoTCP) & one(s.flags&(flow.TCPPsh|flow.TCPFin) != 0)
	oneWay := one(s.proto != protoUDP) | one(10*uint64(least) < uint64(most))
	return one(s.syns > 1)&one(s.port != https)|one(most >= burstPackets)&oneWay&^data != 0
}

// burst sets the burst of a slot's contact, if it is one.
func (s *slot[K]) burst(c *flow.Contact) {
	sent, back, serves := &c.Out, &c.In, c.Bits&flow.BitServes != 0
	if c.Sender() == flow.BitIn {
		sent, back, serves = back, sent, !serves
	}
	samples, many := sent.Packets/c.Rate.N(), bits.OnesCount32(s.sockets) >= manySockets
	halfOpen := s.flows[0]&known != 0 && uint32(s.syns) >= sent.Flows && back.Packets > 0 && 2*back.Packets < sent.Packets // the ACK is the victim's
	var is bool
	switch {
	case serves && c.Port < firstUserPort && !isICMP(c.Proto): // replies
	case c.Proto == protoUDP && !serves && !many && s.other > 0 && s.other < firstUserPort: // a reflector's, to a forged low port
	case c.Proto == protoTCP && c.Flags&flow.TCPAck != 0 && c.Opened && s.syns > 1 && flow.RemoteLogin(c.Port):
		is = true
	case c.Flags&(flow.TCPPsh|flow.TCPFin) != 0: // TCP carried data, whichever protocol came first
	case c.Proto == protoTCP && c.Flags&flow.TCPSyn != 0 && !many && uint32(s.syns) < min(sent.Flows, math.MaxUint8): // other flows have the packets
	case c.Bare(): // the ACKs of a download look the same, but have few sockets
		is = sent.Packets >= burstPackets && many
	case c.Proto == protoTCP:
		is = sent.Packets >= burstPackets && samples > 1 && c.Flags != 0 && (many || c.Flags&flow.TCPAck == 0 || halfOpen)
	case isICMP(c.Proto):
		is = sent.Packets >= burstPackets && samples > 1
	case 10*back.Packets < sent.Packets:
		is = sent.Packets >= streamPackets && samples > 3 || sent.Packets >= burstPackets && many
	}
	if !is {
		return
	}
	c.Burst = flow.Burst{Syns: uint32(s.syns), Sockets: s.sockets}
	if s.syns == math.MaxUint8 {
		c.Burst.Syns = max(c.Burst.Syns, sent.Flows)
	}
}
