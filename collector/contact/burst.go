package contact

import (
	"math"
	"math/bits"

	"github.com/flowhound/flowhound/internal/flow"
)

// What a contact has that may be a part of a flood. The rules that judge floods ask for far more.
const (
	burstPackets     = 100    // with many sockets, or without an ACK
	streamPackets    = 2000   // else
	uploadPackets    = 10_000 // of TCP with data
	burstConnections = 50
	busyConnections  = 20  // with content
	burstQueries     = 500 // a web page takes up to some hundreds
	manySockets      = 8   // bits
	leastContent     = 400 // bytes of a packet
)

// mayBurst is true for every burst, and for few other contacts.
func (s *slot[K]) mayBurst() bool {
	const https = 443
	most, least := max(s.packets[0], s.packets[1]), min(s.packets[0], s.packets[1])
	// Most contacts with several connections are visits to a web site.
	isNoVisit := one(s.port != https) | one(s.syns >= busyConnections) | one(s.rate != 0)
	data := one(s.proto == protoTCP) & one(s.flags&(flow.TCPPsh|flow.TCPFin) != 0)
	needsNoAnswer := one(s.proto != protoUDP)&^data | one(s.port == flow.DNSPort)
	oneWay := one(10*uint64(least) < uint64(most))
	mayRepeat := one(s.proto == protoUDP) & one(most >= streamPackets)
	return one(s.syns > 1)&isNoVisit|one(most >= burstPackets)&(oneWay|needsNoAnswer)|mayRepeat != 0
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
	case hasData(c): // whichever protocol came first
		is = c.Proto == protoTCP && (s.opensMany(c, sent) || s.lacksACKs(c, sent, back))
	case c.Proto == protoTCP && c.Flags&flow.TCPSyn != 0 && !many && uint32(s.syns) < min(sent.Flows, math.MaxUint8): // other flows have the packets
	case c.Bare(): // the ACKs of a download look the same, but have few sockets
		is = sent.Packets >= burstPackets && many
	case c.Proto == protoTCP:
		is = sent.Packets >= burstPackets && samples > 1 && c.Flags != 0 && (many || c.Flags&flow.TCPAck == 0 || halfOpen)
	case isICMP(c.Proto):
		is = sent.Packets >= burstPackets && samples > 1
	case s.queriesMuch(c, sent), repeatsRequest(c, sent, back):
		is = true
	case 10*back.Packets < sent.Packets:
		is = sent.Packets >= streamPackets && samples > 3 || sent.Packets >= burstPackets && many
	}
	if is {
		c.Burst = flow.Burst{Syns: s.countSYNs(c, sent), Sockets: s.sockets}
	}
}

func hasData(c *flow.Contact) bool { return c.Flags&(flow.TCPPsh|flow.TCPFin) != 0 }

// countSYNs returns [flow.Burst.Syns]. Beyond what a slot counts, the sender's flows stand for them. Sampled
// connections are the exception, for most of their flows have a later packet only.
func (s *slot[K]) countSYNs(c *flow.Contact, sent *flow.Counters) uint32 {
	isSampledConnections := c.Rate != 0 && hasData(c)
	if s.syns < math.MaxUint8 || isSampledConnections {
		return uint32(s.syns)
	}
	return max(math.MaxUint8, sent.Flows)
}

// opensMany reports whether the sender completed many TCP connections.
func (s *slot[K]) opensMany(c *flow.Contact, sent *flow.Counters) bool {
	const leastEach = 3 // packets: SYN, ACK and FIN
	connections := uint64(s.countSYNs(c, sent)) * c.Rate.N()
	areBusy := connections >= busyConnections && sent.Bytes >= leastContent*sent.Packets
	areMany := connections >= burstConnections || areBusy
	return c.Opened && s.syns > 1 && areMany && sent.Packets >= leastEach*connections
}

// lacksACKs reports whether the sender's TCP data gets too few ACKs for any transfer. They may be in another
// flush, so the data must also come from many sockets without a handshake, or be as much as an upload has.
func (s *slot[K]) lacksACKs(c *flow.Contact, sent, back *flow.Counters) bool {
	const packetsPerACK = 100
	if sent.Packets < burstPackets || packetsPerACK*back.Packets >= sent.Packets {
		return false
	}
	isSprayed := c.Flags&flow.TCPSyn == 0 && bits.OnesCount32(s.sockets) >= manySockets
	isBulk := sent.Packets >= uploadPackets && sent.Packets > 3*c.Rate.N() && sent.Bytes >= leastContent*sent.Packets
	return isSprayed || isBulk
}

// queriesMuch reports whether the sender sent many DNS queries. A tunnel on that port keeps to one socket.
func (s *slot[K]) queriesMuch(c *flow.Contact, sent *flow.Counters) bool {
	return c.IsQuery() && sent.Packets >= burstQueries && bits.OnesCount32(s.sockets) > 1
}

// repeatsRequest reports whether the sender sent many small datagrams, and most got no reply.
func repeatsRequest(c *flow.Contact, sent, back *flow.Counters) bool {
	if c.Proto != protoUDP || sent.Packets < streamPackets || sent.Packets <= 3*c.Rate.N() {
		return false
	}
	areSmall := sent.Bytes > 0 && sent.Bytes < leastContent*sent.Packets
	return areSmall && 2*back.Packets < sent.Packets
}
