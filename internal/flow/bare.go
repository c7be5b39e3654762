package flow

// Sizes of TCP packets without data, in bytes. Each allows for the link header that some exporters count.
const (
	mostHeader4 = 88     // IPv4, with the options of a SYN
	mostHeader6 = 108    // IPv6
	mostRetried = 7 * 60 // a SYN with all its retries, for an exporter that counts no packets
)

// Single reports whether the exporter saw one packet of the flow, so that the record's flags and size
// are exactly those of that packet.
func (r *Record) Single() bool { return r.Packets > 0 && r.Packets <= uint64(max(r.Sampling, 1)) }

// CarriesData reports whether the packets of a TCP record are larger than their headers, on average.
func (r *Record) CarriesData() bool {
	if r.Src.Is4() {
		return r.Packets > 0 && r.Bytes > mostHeader4*r.Packets
	}
	return r.Packets > 0 && r.Bytes > mostHeader6*r.Packets
}

// Repeats reports whether a TCP record may be copies of one packet, as retries and floods are. The packets
// of a connection differ in size, so their mean is hardly ever a multiple of 4, which every header is.
func (r *Record) Repeats() bool {
	const mostPackets = 1 << 58 // the products below must not overflow
	const padded = 46           // Ethernet fills a smaller packet up, which some exporters count
	oneSize := r.Packets > 0 && r.Packets < mostPackets && (r.Bytes%(4*r.Packets) == 0 || r.Bytes == padded*r.Packets)
	return oneSize || r.Single() || r.slowRetries()
}

// slowRetries reports whether a record may be a SYN and two retries. Windows leaves options out of the last
// one, but no connection takes seconds for its first three packets.
func (r *Record) slowRetries() bool {
	const leastMS = 2000
	return r.Packets == ProbePackets && r.EndMS-r.StartMS >= leastMS && !r.CarriesData()
}

// Bare reports whether a record is TCP without flags, and holds no more than copies of one packet without
// data. That may be a connection attempt, a refusal or a keepalive. Any other TCP record without flags
// shows that the connection was established, if it counts bytes.
func (r *Record) Bare() bool {
	switch {
	case r.TCPFlags != 0 || r.Proto != protoTCP || r.Bytes == 0:
		return false
	case r.Packets == 0:
		return r.Bytes <= mostRetried*uint64(max(r.Sampling, 1))
	}
	return r.Repeats() && !r.CarriesData()
}

// Bare reports whether a contact has only records that are [Record.Bare].
func (c *Contact) Bare() bool {
	if c.Flags != 0 || c.Proto != protoTCP || c.Bits&BitAnswered != 0 {
		return false
	}
	packets := c.Out.Packets + c.In.Packets
	bytes := c.Out.Bytes + c.In.Bytes
	return bytes > 0 && (packets == 0 || bytes <= mostHeader6*packets)
}
