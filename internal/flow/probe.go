package flow

const protoICMP, protoICMP6 = 1, 58

// ProbePackets is how many packets a flow of a probe has at most: one, and two retries.
const ProbePackets = 3

// BriefBytes is the size of a TCP connection that does no work, at most: a banner, a key exchange and a
// failed login fit into it.
const BriefBytes = 8000

// ICMPType returns the message type of an ICMP or ICMPv6 record, 0 if the exporter gives none.
// Routers put type and code into the destination port; some programs put the type into the
// source port.
func (r *Record) ICMPType() uint8 {
	if r.DstPort>>8 == 0 && r.SrcPort>>8 == 0 {
		return uint8(r.SrcPort)
	}
	return uint8(r.DstPort >> 8)
}

// ICMPError reports whether a record is an ICMP error message, such as "port unreachable"
// (RFC 1122 §3.2.2, RFC 4443 §2.1).
func (r *Record) ICMPError() bool {
	switch r.Proto {
	case protoICMP:
		t := r.ICMPType()
		return t >= 3 && t <= 5 || t == 11 || t == 12
	case protoICMP6:
		t := r.ICMPType()
		return t >= 1 && t <= 4
	}
	return false
}

// Unsolicited reports whether a contact is nothing but a few packets from an outside host to a
// customer. It is a probe unless another contact shows that the customer sent too. Sampled
// packets stand for many and are never unsolicited: their replies are rarely sampled as well.
func (c *Contact) Unsolicited() bool {
	sent := &c.Out
	switch c.Bits & (BitOut | BitIn | BitCustomer | BitRemoteCustomer) {
	case BitOut | BitRemoteCustomer:
	case BitIn | BitCustomer:
		sent = &c.In
	default:
		return false
	}
	established := c.Flags&TCPPsh != 0 || c.Flags == 0 && c.Bits&BitAnswered != 0
	return sent.mostPackets() <= ProbePackets*uint64(sent.Flows) && (c.Proto != protoTCP || !established) && !c.Uncounted()
}

// mostPackets returns the packets, or as many as fit into the bytes if the exporter counts only these.
func (c *Counters) mostPackets() uint64 {
	const leastPacket = 28 // IPv4 and UDP headers
	if c.Packets == 0 {
		return c.Bytes / leastPacket
	}
	return c.Packets
}

// Refusals returns the directions of a contact, as BitOut and BitIn, that carried nothing but
// TCP resets or ICMP errors. ICMP without a reply counts as such: a contact has no ICMP type.
// So does an unsampled contact that is [Contact.Bare].
func (c *Contact) Refusals() uint8 {
	const both = BitOut | BitIn
	switch {
	case c.Bits&BitAnswered != 0:
		return 0
	case c.Proto == protoICMP, c.Proto == protoICMP6, c.Proto == protoTCP && c.Flags == TCPRst, c.Bare() && c.Rate == 0:
		return c.Bits & both
	case c.Bits&both != both || c.Out.Flows == 0 || c.In.Flows == 0:
		return 0
	case c.Bits&BitServes != 0:
		return BitOut
	}
	return BitIn
}
