package decode

import (
	"encoding/binary"
	"slices"

	"github.com/flowhound/flowhound/collector/template"
	"github.com/flowhound/flowhound/internal/flow"
)

// dataSet is a data set on its way to flow records. Up to chunk records are
// decoded at a time: each step does its work for all of them.
type dataSet struct {
	*message
	template *template.Template
	body     []byte // goes on for slack bytes behind the last record
	segments *segments
	empty    bool // a record of the chunk may have no packet
}

// segments are the places of a set where the segments of the chunk's first
// record begin: what lies between its variable-length fields.
type segments [template.MaxFields + 1]int

// dataSet decodes the records of a data set. What is left behind the last whole
// record is padding.
func (m *message) dataSet(t *template.Template, body []byte) {
	m.stats.DecodedSets++
	// The compiler makes a value aside and copies it: a tenth of a small
	// packet's time. Behind a pointer it is made in place.
	s := &dataSet{message: m, template: t, body: body[:len(body)+slack], segments: &m.Decoder.segments}
	s.window.fill(body)
	if len(t.Runs) > 0 {
		s.variable(len(body))
		return
	}
	records := len(body) / t.Length
	if records > 1 && binary.BigEndian.Uint64(s.body[(records-1)*t.Length:]) == 0 {
		records = s.withoutPadding(records)
	}
	if !s.useful(records) {
		return
	}
	s.segments[0] = 0
	for records > 0 {
		n := min(records, chunk)
		s.decode(n)
		s.segments[0] += n * t.Length
		records -= n
	}
}

// withoutPadding returns how many of the set's records are not all zeros at its end: some
// exporters pad with more than a record has bytes, and no flow is all zeros.
func (s *dataSet) withoutPadding(records int) int {
	length := s.template.Length
	for records > 1 && s.template.HasAddresses() && !s.template.Options && template.AllZero(s.body[(records-1)*length:records*length]) {
		records--
	}
	return records
}

// variable decodes a set of size bytes whose records have variable-length
// fields, one record at a time.
func (s *dataSet) variable(size int) {
	for at := 0; size-at >= s.template.Length; {
		end := s.findSegments(at)
		if end == 0 || end > size {
			s.exporter.drop(RecordTruncated, 1)
			return
		}
		if s.useful(1) {
			s.decode(1)
		}
		at = end
	}
}

// findSegments finds the segments of the record at a place of the set (RFC 7011
// §7). It returns where the record ends, 0 if that is far behind the set.
func (s *dataSet) findSegments(at int) (end int) {
	for i, run := range s.template.Runs {
		s.segments[i] = at
		at += int(run)
		if at+3 > len(s.body) {
			return 0
		}
		length := int(s.body[at])
		at++
		if length == 255 {
			length = int(binary.BigEndian.Uint16(s.body[at:]))
			at += 2
		}
		at += length
	}
	s.segments[len(s.template.Runs)] = at
	return at + s.template.Tail
}

// useful counts n records and reports whether anything in them is worth
// reading.
func (s *dataSet) useful(n int) bool {
	s.records += uint32(n)
	if s.template.Options {
		s.options += uint32(n)
		s.stats.Options += uint64(n)
		s.exporter.Options += uint64(n)
		return s.template.HasRate() || s.template.Has(template.InitTime) || s.template.Has(template.Timeout)
	}
	s.stats.DataRecords += uint64(n)
	if s.template.OfNAT() {
		s.stats.NATEvents += uint64(n)
		s.exporter.NATEvents += uint64(n)
		return s.template.HasPortBlocks() && s.cfg.OnPortBlock != nil
	}
	if !s.template.HasAddresses() {
		s.exporter.drop(NoAddress, n)
		return false
	}
	return true
}

// decode decodes the n records of a chunk.
func (s *dataSet) decode(n int) {
	if s.template.Options {
		s.read(s.scratch[:n], s.template.Ops)
		s.readOptions(n)
		return
	}
	if s.template.HasPortBlocks() {
		s.readPortBlocks(n)
		return
	}
	before := len(s.flows)
	s.flows = slices.Grow(s.flows, n)[:before+n]
	flows := s.flows[before:]
	s.empty = s.read(flows, s.template.Ops)
	if !s.template.Plain {
		s.readHeaders(flows)
	}
	if s.exporter.translates {
		for i := range flows {
			s.translations.FindInside(s.exporter, &flows[i])
		}
	}
	if s.template.HasICMPType() {
		s.readICMP(flows)
	}
	s.setTimes(flows)
	if !s.template.Plain {
		s.readCounters(flows)
	}
	s.undoSampling(flows)
	s.finish(flows)
}

// finish takes the records out that are no flows, and appends the other direction of the
// biflows.
func (s *dataSet) finish(flows []flow.Record) {
	before := len(s.flows) - len(flows)
	reversed := s.reversed(flows)
	if s.template.FromCaller || s.template.Has(template.Initiator) {
		for i := range flows {
			flows[i].SetCaller(s.caller(i))
		}
	}
	if s.empty {
		flows = s.withTraffic(flows, s.events())
	}
	if s.template.Has(template.Src6) || s.template.Frame.Length != 0 {
		kept := withAddresses(flows)
		s.exporter.drop(NoAddress, len(flows)-len(kept))
		flows = kept
	}
	s.exporter.Records += uint64(len(flows) + len(reversed))
	s.flows = append(s.flows[:before+len(flows)], reversed...)
	s.correctTimes(s.flows[before:])
}

// reversed returns the other direction of the biflows among flows, ends swapped
// (RFC 5103 §4.1; NSEL's responder counters mean the same). The result is valid
// until the next chunk.
func (s *dataSet) reversed(flows []flow.Record) []flow.Record {
	if !s.template.HasReverse() {
		return nil
	}
	out := s.scratch[:0]
	for i := range flows {
		r := flows[i]
		if r.Src.IsZero() || r.Dst.IsZero() {
			continue
		}
		r.Bytes = flow.Multiply(s.value(template.ReverseBytes, i), r.Sampling)
		r.Packets = flow.Multiply(s.value(template.ReversePackets, i), r.Sampling)
		r.TCPFlags = uint8(s.value(template.ReverseFlags, i))
		if r.Bytes == 0 && r.Packets == 0 && r.TCPFlags == 0 {
			continue
		}
		flows[i].LooseEnd, r.LooseEnd = true, true
		r.Src, r.Dst = r.Dst, r.Src
		r.SrcPort, r.DstPort = r.DstPort, r.SrcPort
		r.InIf, r.OutIf = r.OutIf, r.InIf
		if r.Direction = s.caller(i); r.Direction != flow.DirectionUnknown {
			r.Direction ^= flow.FromCaller ^ flow.ToCaller
		}
		out = append(out, r)
	}
	s.stats.Reversed += uint64(len(out))
	return out
}

// caller returns which end of record i of the chunk called the other, as its direction.
func (s *dataSet) caller(i int) uint8 {
	if !s.template.Has(template.Initiator) {
		if s.template.Both && s.value(template.ReversePackets, i) == 0 {
			return flow.DirectionUnknown // it is no biflow
		}
		return flow.FromCaller
	}
	switch s.value(template.Initiator, i) { // RFC 5103 §6.3
	case 1:
		return flow.FromCaller
	case 2:
		return flow.ToCaller
	}
	return flow.DirectionUnknown // chosen at random, or by where the ends are
}

// withAddresses moves the records with a pair of addresses to the front and
// returns them.
func withAddresses(flows []flow.Record) []flow.Record {
	n := 0
	for i := range flows {
		if flows[i].Src.IsZero() || flows[i].Dst.IsZero() {
			continue
		}
		if n != i {
			flows[n] = flows[i]
		}
		n++
	}
	return flows[:n]
}
