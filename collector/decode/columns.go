package decode

import (
	"encoding/binary"

	"github.com/flowhound/flowhound/collector/template"
	"github.com/flowhound/flowhound/internal/flow"
)

// chunk is how many records are decoded at a time: their columns and the
// records themselves (96 bytes each) stay in the first-level cache.
const chunk = 64

// columns hold the values of a chunk that are no part of a flow record.
type columns [template.Slots - template.ReverseBytes][chunk]uint64

func (c *columns) of(s template.Slot) *[chunk]uint64 { return &c[s-template.ReverseBytes] }

// value returns what record i of the chunk has in a slot that is no part of a
// flow record, 0 where the template does not fill it.
func (s *dataSet) value(slot template.Slot, i int) uint64 {
	if !s.template.Has(slot) {
		return 0
	}
	return s.columns.of(slot)[i]
}

// load reads the 8 bytes of b at off in network order. A shorter field is
// shifted out of them, so b reaches slack bytes behind the last record. With the
// capacity given, the compiler need not keep the pointer from the end of b: that
// is a third of the instructions of a column.
func load(b []byte, off int) uint64 { return binary.BigEndian.Uint64(b[off : off+8 : off+8]) }

// mapped4 stores an IPv4 address in its mapped form. The constant and the
// address are stored apart: put together, the compiler stores bytes.
func mapped4(a *flow.Addr, v uint32) {
	binary.LittleEndian.PutUint64(a[:8], 0)
	binary.BigEndian.PutUint32(a[8:12], 0xffff)
	binary.BigEndian.PutUint32(a[12:], v)
}

// column are the bytes of a set. An op's field in the first record of a chunk is
// at off, and those of the other records lie stride bytes apart each.
type column []byte

// read runs ops over the records of a chunk. Ops are the outer loop: what an op
// stores, and where, is chosen once per chunk and not once per field. Each
// store has a function of its own, small enough to keep all in registers, and
// not inlined, which would spill them: that costs a third of the speed.
func (s *dataSet) read(recs []flow.Record, ops []template.Op) {
	f, segments, stride := column(s.body), s.segments, s.template.Length
	for _, op := range ops {
		off := segments[op.Segment] + int(op.Offset)
		switch op.Slot {
		case template.Src4:
			f.src4(recs, off, stride)
		case template.Dst4:
			f.dst4(recs, off, stride)
		case template.Src6:
			f.src6(recs, off, stride)
		case template.Dst6:
			f.dst6(recs, off, stride)
		case template.SrcPort:
			f.srcPort(recs, off, stride, op.Shift)
		case template.DstPort:
			f.dstPort(recs, off, stride, op.Shift)
		case template.Proto:
			f.proto(recs, off, stride, op.Shift)
		case template.TCPFlags:
			f.tcpFlags(recs, off, stride, op.Shift)
		case template.Bytes:
			f.bytes(recs, off, stride, op.Shift)
		case template.Packets:
			s.empty = f.packets(recs, off, stride, op.Shift)
		case template.InIf:
			f.inIf(recs, off, stride, op.Shift)
		case template.OutIf:
			f.outIf(recs, off, stride, op.Shift)
		case template.Direction:
			f.direction(recs, off, stride, op.Shift)
		case template.Start:
			f.start(recs, off, stride, op.Shift)
		case template.End:
			f.end(recs, off, stride, op.Shift)
		default:
			f.values(s.columns.of(op.Slot)[:len(recs)], off, stride, op.Shift)
		}
	}
}

//go:noinline
func (f column) src4(recs []flow.Record, off, stride int) {
	for i := range recs {
		mapped4(&recs[i].Src, uint32(load(f, off)>>32))
		off += stride
	}
}

//go:noinline
func (f column) dst4(recs []flow.Record, off, stride int) {
	for i := range recs {
		mapped4(&recs[i].Dst, uint32(load(f, off)>>32))
		off += stride
	}
}

//go:noinline
func (f column) src6(recs []flow.Record, off, stride int) {
	for i := range recs {
		address6(&recs[i].Src, f, off)
		off += stride
	}
}

//go:noinline
func (f column) dst6(recs []flow.Record, off, stride int) {
	for i := range recs {
		address6(&recs[i].Dst, f, off)
		off += stride
	}
}

//go:noinline
func (f column) srcPort(recs []flow.Record, off, stride int, shift uint8) {
	for i := range recs {
		recs[i].SrcPort = uint16(load(f, off) >> (shift & 63))
		off += stride
	}
}

//go:noinline
func (f column) dstPort(recs []flow.Record, off, stride int, shift uint8) {
	for i := range recs {
		recs[i].DstPort = uint16(load(f, off) >> (shift & 63))
		off += stride
	}
}

//go:noinline
func (f column) proto(recs []flow.Record, off, stride int, shift uint8) {
	for i := range recs {
		recs[i].Proto = uint8(load(f, off) >> (shift & 63))
		off += stride
	}
}

//go:noinline
func (f column) tcpFlags(recs []flow.Record, off, stride int, shift uint8) {
	for i := range recs {
		recs[i].TCPFlags = uint8(load(f, off) >> (shift & 63))
		off += stride
	}
}

//go:noinline
func (f column) inIf(recs []flow.Record, off, stride int, shift uint8) {
	for i := range recs {
		recs[i].InIf = uint32(load(f, off) >> (shift & 63))
		off += stride
	}
}

//go:noinline
func (f column) outIf(recs []flow.Record, off, stride int, shift uint8) {
	for i := range recs {
		recs[i].OutIf = uint32(load(f, off) >> (shift & 63))
		off += stride
	}
}

//go:noinline
func (f column) direction(recs []flow.Record, off, stride int, shift uint8) {
	all := uint64(0)
	for i := range recs {
		v := load(f, off) >> (shift & 63)
		recs[i].Direction = uint8(v)
		all |= v
		off += stride
	}
	if all <= flow.Egress {
		return
	}
	for i := len(recs) - 1; i >= 0; i-- { // others are not registered
		off -= stride
		if load(f, off)>>(shift&63) > flow.Egress {
			recs[i].Direction = flow.DirectionUnknown
		}
	}
}

//go:noinline
func (f column) start(recs []flow.Record, off, stride int, shift uint8) {
	for i := range recs {
		recs[i].StartMS = int64(load(f, off) >> (shift & 63))
		off += stride
	}
}

//go:noinline
func (f column) end(recs []flow.Record, off, stride int, shift uint8) {
	for i := range recs {
		recs[i].EndMS = int64(load(f, off) >> (shift & 63))
		off += stride
	}
}

//go:noinline
func (f column) bytes(recs []flow.Record, off, stride int, shift uint8) {
	for i := range recs {
		recs[i].Bytes = load(f, off) >> (shift & 63)
		off += stride
	}
}

// packets also reports whether a record may have none.
//
//go:noinline
func (f column) packets(recs []flow.Record, off, stride int, shift uint8) (empty bool) {
	below := uint64(0)
	for i := range recs {
		n := load(f, off) >> (shift & 63)
		recs[i].Packets = n
		below |= n - 1 // has its highest bit of a 0
		off += stride
	}
	return below>>63 != 0
}

//go:noinline
func (f column) values(out []uint64, off, stride int, shift uint8) {
	for i := range out {
		out[i] = load(f, off) >> (shift & 63)
		off += stride
	}
}

func address6(a *flow.Addr, b []byte, off int) {
	binary.BigEndian.PutUint64(a[:8], load(b, off))
	binary.BigEndian.PutUint64(a[8:], load(b, off+8))
}
