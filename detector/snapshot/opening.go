package snapshot

import (
	"encoding/binary"
	"fmt"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// The opening of a pair says how its contacts began:
//
//	bits:u8 marks:u8 [rate:u8] [surplus:varint] [flow] [flow] [detail]
//
// A detail has the fields of [graph.Detail] in their order, without padding. Version 6 had no marks, its
// bursts ended with their flow, and it had no uses. Version 5 had no flows, neither here nor in a detail.
const openingSize = 3

// Bits of an opening's marks. Version 8 had the first two.
const (
	bitPrivate = 1 << iota
	bitRenewed
	bitPartial
	bitSurplus          // the surplus follows; else it is 0
	longestShift = iota // the upper four are SavedPair.Longest
)

// Bits of an opening. The lower two are SavedPair.Opened.
const (
	bitSyn = 4 << iota
	bitAck
	bitRate   // the rate follows; else it is 1:1
	bitDetail // the detail follows
	bitFlow   // the flow from the lesser host follows; the next bit is for the other direction
)

func appendOpening(b []byte, p *graph.SavedPair) []byte {
	b = append(b, p.Opened|flag(p.Syn, bitSyn)|flag(p.Ack, bitAck)|flag(p.Rate > 0, bitRate)|flag(p.Detail != nil, bitDetail)|
		flag(p.Last[0].Known(), bitFlow)|flag(p.Last[1].Known(), bitFlow<<1))
	b = append(b, flag(p.Private, bitPrivate)|flag(p.Renewed, bitRenewed)|flag(p.Partial, bitPartial)|
		flag(p.Surplus != 0, bitSurplus)|byte(p.Longest)<<longestShift)
	if p.Rate > 0 {
		b = append(b, byte(p.Rate))
	}
	if p.Surplus != 0 {
		b = binary.AppendVarint(b, p.Surplus)
	}
	for _, f := range p.Last {
		if f.Known() {
			b = f.Append(b)
		}
	}
	if p.Detail != nil {
		b, _ = binary.Append(b, binary.LittleEndian, p.Detail) // it has a fixed size
	}
	return b
}

// parseOpening reads what appendOpening wrote, and returns the rest.
func parseOpening(p *graph.SavedPair, b []byte, version uint16) (rest []byte, err error) {
	if len(b) < openingSize { // a block's padding follows
		return b, errShort
	}
	bits := b[0]
	if version == 5 && bits >= bitFlow {
		return b, fmt.Errorf("pair with opening bits %#x", bits)
	}
	p.Opened, p.Syn, p.Ack = bits&3, bits&bitSyn != 0, bits&bitAck != 0
	b = b[1:]
	var marks byte
	if version >= 7 {
		marks, b = b[0], b[1:]
	}
	if err := parseMarks(p, marks, version); err != nil {
		return b, err
	}
	if bits&bitRate != 0 {
		p.Rate, b = flow.Rate(b[0]), b[1:]
	}
	if marks&bitSurplus != 0 {
		surplus, n := binary.Varint(b)
		if n <= 0 {
			return b, errShort
		}
		p.Surplus, b = surplus, b[n:]
	}
	for dir := range p.Last {
		if bits&(bitFlow<<dir) == 0 {
			continue
		}
		if p.Last[dir], b, err = flow.ParseOwnFlow(b); err != nil {
			return b, err
		}
	}
	if bits&bitDetail == 0 {
		return b, nil
	}
	p.Detail = new(graph.Detail)
	if version < 7 {
		return parseFormerDetail(p.Detail, b, version)
	}
	if version < 10 {
		return parseUnsprayedDetail(p.Detail, b)
	}
	n, err := binary.Decode(b, binary.LittleEndian, p.Detail)
	if err != nil {
		return b, errShort
	}
	return b[n:], nil
}

func parseMarks(p *graph.SavedPair, marks byte, version uint16) error {
	if version < 9 && marks >= bitPartial {
		return fmt.Errorf("pair with marks %#x", marks)
	}
	p.Private = marks&bitPrivate != 0
	p.Renewed = marks&bitRenewed != 0
	p.Partial = marks&bitPartial != 0
	p.Longest = graph.Duration(marks >> longestShift)
	return nil
}

// fields are a part of a detail, of whose bytes an earlier version saved only the first.
type fields struct{ saved, size int }

// parseParts reads a detail of an earlier version, and returns the rest. The fields that it lacks are zero.
func parseParts(d *graph.Detail, b []byte, parts ...fields) (rest []byte, err error) {
	var whole []byte
	for _, p := range parts {
		if len(b) < p.saved {
			return b, errShort
		}
		whole = append(whole, b[:p.saved]...)
		whole = append(whole, make([]byte, p.size-p.saved)...)
		b = b[p.saved:]
	}
	_, err = binary.Decode(whole, binary.LittleEndian, d)
	return b, err
}

// parseUnsprayedDetail reads a detail of versions 7 to 9, and returns the rest.
func parseUnsprayedDetail(d *graph.Detail, b []byte) (rest []byte, err error) {
	size, uses := binary.Size(d.Newest), binary.Size(d.Uses)
	head := binary.Size(d) - 2*size - uses
	burst := fields{size - binary.Size(d.Newest.Sprayed), size}
	return parseParts(d, b, fields{head, head}, burst, burst, fields{uses, uses})
}

// parseFormerDetail reads a detail of version 5 or 6, and returns the rest. Its bursts get the replies and
// flags of the whole pair, by which these versions judged them.
func parseFormerDetail(d *graph.Detail, b []byte, version uint16) (rest []byte, err error) {
	const scan, between, burst = 16, 21, 50 // bytes, without a flow
	flowSize := binary.Size(flow.OwnFlow{})
	savedFlow := flowSize
	if version == 5 {
		savedFlow = 0
	}
	b, err = parseParts(d, b,
		fields{scan + savedFlow, scan + flowSize},
		fields{between, between},
		fields{burst + savedFlow, binary.Size(graph.Burst{})},
		fields{burst + savedFlow, binary.Size(graph.Burst{})},
		fields{0, binary.Size(d.Uses)},
	)
	if err != nil {
		return b, err
	}
	for _, one := range [...]*graph.Burst{&d.Newest, &d.Largest} {
		if one.Packets == 0 {
			continue
		}
		one.Flags = d.Flags
		one.PairFlags = d.Flags
		one.Replies = d.Packets[1]
		if one.Backward {
			one.Replies = d.Packets[0]
		}
	}
	return b, nil
}
