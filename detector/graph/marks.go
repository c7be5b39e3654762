package graph

// A mark says what in the links between a row's host and a peer looks like a port scan. Its upper bits are in tally.go.
type mark uint16

// Bits of a mark. The lower two are directions, as in a [Peer].
const (
	refusesOut mark = 1 << iota // the host sent nothing but TCP resets or ICMP errors
	refusesIn                   // the peer did
	briefOut                    // the host called, and little was said
	briefIn                     // the peer did

	// unseen says that one host sent, and its exporter would not have shown an answer. Only one
	// of two hosts called, so both bits together are free for it.
	unseen = briefOut | briefIn

	allMarks = refusesOut | refusesIn | briefOut | briefIn
)

// briefBytes is what a flow of a banner grab or a failed login carries at most, on average.
const briefBytes = 2048

// marks returns the marks of a pair as lo sees them. UDP on unassigned ports is never brief: that is
// how peers of an overlay talk.
func (p *pair) marks() mark {
	m := mark(p.refused())
	flows, bytes := p.unpack()
	// A sampled packet counts many times, but may be all that its connection carried.
	mayBeBrief := bytes <= briefBytes*uint64(flows)*p.sampling().N()
	switch {
	case bytes == 0 && p.bits&answeredBit != 0 && p.bits&liveBits != liveBits: // see flow.Contact.Uncounted
		return m | unseen
	case bytes == 0 || !mayBeBrief || p.proto == udp && LayerOf(udp, p.port) == Open:
		return m
	case p.bits&loServesBit != 0:
		return m | briefIn
	}
	return m | briefOut
}

// reversed returns the marks as the peer sees them.
func (m mark) reversed() mark {
	const out = refusesOut | briefOut
	return m&out<<1 | m>>1&out
}

// marksOf returns the marks of the peer at place i in the row of x.
func (v *View) marksOf(x Vertex, i int) mark {
	if v.marks == nil {
		return 0
	}
	return v.marks[int(v.Start[x])+i] & allMarks
}
