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
	c.Flows += int64(len(records))
	for i := range records {
		r := &records[i]
		if r.Uncounted || r.Packets == 0 && r.Bytes > 0 {
			c.NoPackets++
		}
		if r.Uncounted || r.Bytes == 0 && r.Packets > 0 {
			c.NoBytes++
		}
	}
}
