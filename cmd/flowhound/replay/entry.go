package replay

import (
	"encoding/binary"

	"github.com/flowhound/flowhound/internal/flow"
)

// An entry is a flow record in some 35 bytes. Compared as bytes, entries are in the order of their
// ends, and those of one millisecond in an order that only their content decides.
//
//	end (8) direction marks proto flags version ports (4) addresses (8 or 32)
//	varints: duration, packets, bytes, sampling, domain
//
// The interfaces are left out: no step after sorting reads them. So are RateAssumed, IdleMS and Public, which
// later steps set.
type entry []byte

// Bounds of the length of an entry.
const (
	minEntry = 17 + 8 + 5
	maxEntry = 17 + 32 + 5*binary.MaxVarintLen64
)

// Bits of an entry's marks.
const (
	markIPv4 = 1 << iota
	markEgress
	markDuplicate
	markContinues
	markUncounted
	markRateUnknown
	markUntimed
	markLooseEnd
)

const (
	// unsetMS is the end of the 1970s. A flow that began between 1970 and then was timed by a clock
	// that nobody set, as in many sandboxes. It is moved by as much, as a collector moves the flows
	// of such an exporter; else the filter would take it for one without a time.
	unsetMS = 3653 * 24 * 3600 * 1000
	// latestMS bounds times, so that sums of them do not overflow.
	latestMS = 1 << 50
)

// appendEntry appends the entry of a record, after a byte with its length.
func appendEntry(b []byte, r *flow.Record) []byte {
	endMS := min(max(r.EndMS, 0), latestMS)
	if r.StartMS > 0 && endMS < unsetMS {
		endMS += unsetMS
	}
	ipv4, begin := r.Src.Is4() && r.Dst.Is4(), len(b)
	marks := bit(ipv4, markIPv4) | bit(r.WasEgress, markEgress) | bit(r.Duplicate, markDuplicate) |
		bit(r.Continues, markContinues) | bit(r.Uncounted, markUncounted) | bit(r.RateUnknown, markRateUnknown) |
		bit(r.Untimed, markUntimed) | bit(r.LooseEnd, markLooseEnd)
	b = binary.BigEndian.AppendUint64(append(b, 0), uint64(endMS))
	b = append(b, r.Direction, marks, r.Proto, r.TCPFlags, r.Version)
	b = binary.BigEndian.AppendUint32(b, uint32(r.DstPort)<<16|uint32(r.SrcPort))
	if ipv4 {
		b = binary.BigEndian.AppendUint32(b, binary.BigEndian.Uint32(r.Src[12:]))
		b = binary.BigEndian.AppendUint32(b, binary.BigEndian.Uint32(r.Dst[12:]))
	} else {
		b = append(append(b, r.Src[:]...), r.Dst[:]...)
	}
	for _, n := range [...]uint64{uint64(r.EndMS - r.StartMS), r.Packets, r.Bytes, uint64(r.Sampling), uint64(r.Domain)} {
		b = binary.AppendUvarint(b, n)
	}
	b[begin] = byte(len(b) - begin - 1)
	return b
}

func bit(set bool, value byte) byte {
	if set {
		return value
	}
	return 0
}

// entryAt returns the entry whose length is the first byte of b.
func entryAt(b []byte) entry { return b[1 : 1+b[0]] }

func (e entry) endMS() uint64 { return binary.BigEndian.Uint64(e) }

// decode sets r to the entry's record.
func (e entry) decode(r *flow.Record) {
	marks := e[9]
	r.EndMS, r.Direction, r.Proto, r.TCPFlags, r.Version = int64(e.endMS()), e[8], e[10], e[11], e[12]
	r.DstPort, r.SrcPort = binary.BigEndian.Uint16(e[13:]), binary.BigEndian.Uint16(e[15:])
	r.WasEgress, r.Duplicate = marks&markEgress != 0, marks&markDuplicate != 0
	r.Continues, r.Uncounted, r.RateUnknown = marks&markContinues != 0, marks&markUncounted != 0, marks&markRateUnknown != 0
	r.Untimed, r.LooseEnd = marks&markUntimed != 0, marks&markLooseEnd != 0
	if marks&markIPv4 != 0 {
		setIPv4(&r.Src, e[17:])
		setIPv4(&r.Dst, e[21:])
		e = e[25:]
	} else {
		r.Src, r.Dst, e = flow.Addr(e[17:]), flow.Addr(e[33:]), e[49:]
	}
	var numbers [5]uint64
	for i := range numbers {
		n, length := binary.Uvarint(e)
		numbers[i], e = n, e[length:]
	}
	r.StartMS, r.Packets, r.Bytes, r.Sampling = r.EndMS-int64(numbers[0]), numbers[1], numbers[2], uint32(numbers[3])
	r.Domain = uint32(numbers[4])
	r.RateAssumed = false
}

func setIPv4(a *flow.Addr, b []byte) {
	binary.BigEndian.PutUint64(a[:], 0)
	binary.BigEndian.PutUint64(a[8:], 0xffff<<32|uint64(binary.BigEndian.Uint32(b)))
}
