package files

import (
	"cmp"
	"encoding/binary"
	"maps"
	"slices"

	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

// volume is the packets and bytes of one direction.
type volume struct{ packets, bytes int64 }

// biflow is what a source sent, and what came back.
type biflow struct {
	startMS          int64
	src, dst         flow.Addr4
	srcPort, dstPort int64
	proto, flags     int64
	sent, answered   volume
}

// biflowMS is how long each biflow lasts.
const biflowMS = 1000

func (f biflow) reversed() biflow {
	f.src, f.dst = f.dst, f.src
	f.srcPort, f.dstPort = f.dstPort, f.srcPort
	f.sent, f.answered = f.answered, f.sent
	return f
}

// outCounters says what a router exports under OUT_BYTES and OUT_PKTS.
type outCounters int

const (
	outAbsent    outCounters = iota
	outRepeatsIn             // as FortiGates do
	outAlone                 // a flow that is metered on egress
	outAnswers               // the other direction, which has no record of its own
)

// quirks describes a router that exports IPFIX. The zero value is one without any.
type quirks struct {
	aheadMS   int64 // the error of its clock
	isUntimed bool  // it sends uptimes without its boot time, as MikroTik does
	bootMS    int64 // if not 0, it sends uptimes and this boot time
	out       outCounters
}

// element is an information element of IPFIX, with its size and a value.
type element struct{ id, size, value int64 }

// record returns the elements of a data record.
func (q quirks) record(f biflow) []element {
	number := func(a flow.Addr4) int64 { return int64(binary.BigEndian.Uint32(a[:])) }
	key := []element{{8, 4, number(f.src)}, {12, 4, number(f.dst)}, {7, 2, f.srcPort}, {11, 2, f.dstPort}, {4, 1, f.proto}, {6, 1, f.flags}}
	return slices.Concat(key, q.times(f), q.counters(f))
}

func (q quirks) times(f biflow) []element {
	if q.isUntimed {
		uptimeMS := f.startMS - (midnight-hour)*1000
		return []element{{22, 4, uptimeMS}, {21, 4, uptimeMS + biflowMS}}
	}
	if q.bootMS != 0 {
		uptimeMS := f.startMS - q.bootMS
		return []element{{160, 8, q.bootMS}, {22, 4, uptimeMS}, {21, 4, uptimeMS + biflowMS}}
	}
	startMS := f.startMS + q.aheadMS
	return []element{{152, 8, startMS}, {153, 8, startMS + biflowMS}}
}

func (q quirks) counters(f biflow) []element {
	in := []element{{2, 4, f.sent.packets}, {1, 4, f.sent.bytes}}
	out := func(v volume) []element { return []element{{24, 4, v.packets}, {23, 4, v.bytes}} }
	switch q.out {
	case outRepeatsIn:
		return append(in, out(f.sent)...)
	case outAlone:
		return append(out(f.sent), element{61, 1, flow.Egress})
	case outAnswers:
		return append(in, out(f.answered)...)
	}
	return in
}

// export returns the router's messages. Every 20 seconds it sends the flows that have ended.
func (q quirks) export(flows []biflow) (e export) {
	const intervalMS, perMessage = 20_000, 25
	byStart := func(a, b biflow) int { return cmp.Compare(a.startMS, b.startMS) }
	due := make(map[int64][][]element) // records, by the time of their export
	for _, f := range slices.SortedStableFunc(slices.Values(flows), byStart) {
		dueMS := ((f.startMS+biflowMS)/intervalMS + 1) * intervalMS
		due[dueMS] = append(due[dueMS], q.record(f))
		if f.answered.packets > 0 && q.out != outAnswers {
			due[dueMS] = append(due[dueMS], q.record(f.reversed()))
		}
	}
	sequence := int64(0)
	for _, nowMS := range slices.Sorted(maps.Keys(due)) {
		for records := range slices.Chunk(due[nowMS], perMessage) {
			e = append(e, peer.Datagram{Payload: ipfixMessage(nowMS+q.aheadMS, sequence, records), ReceivedMS: nowMS})
			sequence += int64(len(records))
		}
	}
	return e
}

// ipfixMessage returns a message with some records and their template (RFC 7011 §3).
func ipfixMessage(exportMS, sequence int64, records [][]element) []byte {
	const version, domain, templateSet, templateID = 10, 1, 2, 256
	withLength := func(id int64, body []byte) []byte {
		return append(appendWords(nil, id<<16|int64(4+len(body))), body...)
	}
	template := appendWords(nil, templateID<<16|int64(len(records[0])))
	for _, e := range records[0] {
		template = appendWords(template, e.id<<16|e.size)
	}
	var data []byte
	for _, e := range slices.Concat(records...) {
		value := binary.BigEndian.AppendUint64(nil, uint64(e.value))
		data = append(data, value[8-e.size:]...)
	}
	header := appendWords(nil, exportMS/1000, sequence, domain)
	return withLength(version, slices.Concat(header, withLength(templateSet, template), withLength(templateID, data)))
}
