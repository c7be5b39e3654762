package decode

import (
	"hash/maphash"
	"net/netip"

	"github.com/flowhound/flowhound/collector/template"
	"github.com/flowhound/flowhound/internal/flow"
)

// readCounters finishes what the records of a chunk say of packets and bytes.
func (s *dataSet) readCounters(flows []flow.Record) {
	if s.template.Counting != template.Delta {
		s.countNew(flows)
	}
	if s.template.Both {
		s.tellAnswers(flows)
	}
	if events := s.events(); events != nil {
		for i := range flows { // they have the time of the event
			flows[i].LooseEnd = events[i] == eventEnded || events[i] == eventUpdate
		}
	}
	if s.template.Has(template.NATEvent) || !s.template.HasCounters() {
		s.readEvents(flows)
	}
	s.empty = true // counters may have become 0, or have been missing
}

// Out is what the counters OUT_BYTES and OUT_PKTS of a record show. They should tell the same packets behind
// the router, and some exporters repeat those of IN_, or count there alone. Others tell the answer in them.
type Out uint8

// What they can show.
const (
	OutAlone Out = iota // the record has no other counters
	OutMore             // more packets than came in, so the exporter tells answers in them
	OutAlike            // the same packets or some of them, unless the exporter tells answers
	OutOther            // packets of another size: an answer
)

// ReadOut compares the IN and OUT counters of a record.
func ReadOut(packets, octets, outPackets, outOctets uint64) Out {
	switch {
	case packets|octets == 0:
		return OutAlone
	case outPackets > packets:
		return OutMore
	case outPackets*octets == packets*outOctets:
		return OutAlike
	}
	return OutOther
}

// tellAnswers sorts out the OUT counters of a chunk, which stand in the columns of the other direction.
func (s *dataSet) tellAnswers(flows []flow.Record) {
	octets, packets := s.columns.of(template.ReverseBytes), s.columns.of(template.ReversePackets)
	for i := range flows {
		r := &flows[i]
		switch out := ReadOut(r.Packets, r.Bytes, packets[i], octets[i]); {
		case out == OutAlone:
			r.Packets, r.Bytes = packets[i], octets[i]
			packets[i], octets[i] = 0, 0
		case out == OutMore:
			s.exporter.answers = true
		case out == OutAlike && !s.exporter.answers:
			packets[i], octets[i] = 0, 0
		}
	}
}

// counted is what the last record with totals told of a flow.
type counted struct {
	heardMS        int64 // when it was received
	startMS, endMS int64
	values         [4]uint64 // packets and bytes, of both directions
}

// forgetTotalsMS is after how long without a record a flow is forgotten. Exporters tell of
// one that goes on every half an hour at the least.
const forgetTotalsMS = 6 * 3600 * 1000

// continues reports whether a record with totals tells of the same flow as the last one
// under its key, and not of a later one.
func (c *counted) continues(last *counted, withTimes bool) bool {
	return (!withTimes || c.startMS <= last.endMS) && c.values[0] >= last.values[0] && c.values[1] >= last.values[1]
}

func (c *counted) addTo(values *[4]uint64) {
	for i := range values {
		values[i] += c.values[i]
	}
}

func (c *counted) takeFrom(values *[4]uint64) {
	for i := range values {
		values[i] -= min(c.values[i], values[i])
	}
}

// Totals count stored records by [template.Total] and [template.TotalAtEnd]. The zero value is ready. It is
// not safe for concurrent use.
type Totals struct {
	counted recent[counted] // with the end of the last total
}

// CountNew returns what other records of a connection have not counted yet, in whatever order they come.
// values are the packets and bytes of the initiator, then those of the responder.
func (t *Totals) CountNew(from netip.Addr, r *flow.Record, values [4]uint64, isTotal bool) [4]uint64 {
	type connection struct {
		from             netip.Addr
		src, dst         flow.Addr
		startMS          int64
		inIf, outIf      uint32
		srcPort, dstPort uint16
		proto, direction uint8
	}
	key := maphash.Comparable(flowSeed, connection{from, r.Src, r.Dst, r.StartMS, r.InIf, r.OutIf, r.SrcPort, r.DstPort, r.Proto, r.Direction})
	last, _ := t.counted.get(key)
	now := counted{endMS: last.endMS, values: values}
	switch {
	case r.EndMS < last.endMS: // a later total has it
		return [4]uint64{}
	case !isTotal:
		last.addTo(&now.values)
	case now.continues(&last, false):
		now.endMS = r.EndMS
		last.takeFrom(&values)
	}
	t.counted.put(key, now)
	return values
}

// countNew turns the totals of a chunk into what is new since the last record of the same
// flow at the same observation point.
func (s *dataSet) countNew(flows []flow.Record) {
	withTimes := s.template.StartClock != template.NoClock
	for i := range flows {
		r := &flows[i]
		total := s.template.Counting == template.Total || s.value(template.Event, i) == eventEnded
		fresh := [4]uint64{r.Packets, r.Bytes, s.value(template.ReversePackets, i), s.value(template.ReverseBytes, i)}
		now := counted{s.receivedMS, r.StartMS, r.EndMS, fresh}
		key := s.flowKey(r)
		last, _ := s.totals.get(key)
		if now.heardMS-last.heardMS > forgetTotalsMS {
			last = counted{}
		}
		switch {
		case !total && withTimes && now.startMS <= last.endMS:
			last.addTo(&now.values)
		case total && now.continues(&last, withTimes):
			last.takeFrom(&fresh)
		}
		s.totals.put(key, now)
		r.Packets, r.Bytes = fresh[0], fresh[1]
		if s.template.HasReverse() {
			s.columns.of(template.ReversePackets)[i], s.columns.of(template.ReverseBytes)[i] = fresh[2], fresh[3]
		}
	}
}

// flowSeed keys the hashes of flows, so that nobody can choose two that are taken for one.
var flowSeed = maphash.MakeSeed()

// flowKey returns a hash of what tells a flow and its observation point apart.
func (s *dataSet) flowKey(r *flow.Record) uint64 {
	type key struct {
		exporter            *exporter
		src, dst            flow.Addr
		domain, inIf, outIf uint32
		srcPort, dstPort    uint16
		proto, direction    uint8
	}
	return maphash.Comparable(flowSeed, key{s.exporter, r.Src, r.Dst, s.domainID, r.InIf, r.OutIf, r.SrcPort, r.DstPort, r.Proto, r.Direction})
}
