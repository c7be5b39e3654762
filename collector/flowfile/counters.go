package flowfile

import "github.com/flowhound/flowhound/internal/flow"

// Counters say how many flows of a file lack their counters. A flow is a line of text or an
// exported record.
type Counters struct {
	Flows     int64
	NoPackets int64 // flows without a packet count
	NoBytes   int64 // flows without a byte count
}

// Counters returns which counters the flows so far lacked.
func (f *File) Counters() Counters { return f.counters }

// addLine counts a line of text.
func (c *Counters) addLine(v *values, uncounted bool) {
	hasPackets := isSet(v[sentPackets]) || isSet(v[allPackets])
	hasBytes := isSet(v[sentBytes]) || isSet(v[allBytes]) || v[sentPayload] != nil
	c.Flows++
	if uncounted || !hasPackets {
		c.NoPackets++
	}
	if uncounted || !hasBytes {
		c.NoBytes++
	}
}

// addRecords counts decoded records.
func (c *Counters) addRecords(records []flow.Record) {
	for i := range records {
		r := &records[i]
		c.add(r.Packets, r.Bytes, r.Uncounted)
	}
}

// add counts a binary record, in which a missing counter is 0.
func (c *Counters) add(packets, bytes uint64, uncounted bool) {
	c.Flows++
	if uncounted || packets == 0 && bytes > 0 {
		c.NoPackets++
	}
	if uncounted || bytes == 0 && packets > 0 {
		c.NoBytes++
	}
}
