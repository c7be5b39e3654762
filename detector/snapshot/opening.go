package snapshot

import (
	"encoding/binary"
	"fmt"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
)

// The opening of a pair says how its contacts began:
//
//	bits:u8 marks:u8 [rate:u8] [flow] [flow] [detail]
//
// A detail has the fields of [graph.Detail] in their order, without padding. Version 6 had no marks, its
// bursts ended with their flow, and it had no uses. Version 5 had no flows, neither here nor in a detail.
const openingSize = 3

// Bits of an opening's marks.
const (
	bitPrivate = 1 << iota
	bitRenewed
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
	b = append(b, flag(p.Private, bitPrivate)|flag(p.Renewed, bitRenewed))
	if p.Rate > 0 {
		b = append(b, byte(p.Rate))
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
	if version >= 7 {
		if b[0] >= 2*bitRenewed {
			return b, fmt.Errorf("pair with marks %#x", b[0])
		}
		p.Private = b[0]&bitPrivate != 0
		p.Renewed = b[0]&bitRenewed != 0
		b = b[1:]
	}
	if bits&bitRate != 0 {
		p.Rate, b = flow.Rate(b[0]), b[1:]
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
	n, err := binary.Decode(b, binary.LittleEndian, p.Detail)
	if err != nil {
		return b, errShort
	}
	return b[n:], nil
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
	parts := [...]struct{ saved, size int }{
		{scan + savedFlow, scan + flowSize},
		{between, between},
		{burst + savedFlow, binary.Size(graph.Burst{})},
		{burst + savedFlow, binary.Size(graph.Burst{})},
	}
	var whole []byte
	for _, part := range parts {
		if len(b) < part.saved {
			return b, errShort
		}
		whole = append(whole, b[:part.saved]...)
		whole = append(whole, make([]byte, part.size-part.saved)...)
		b = b[part.saved:]
	}
	whole = append(whole, make([]byte, binary.Size(d.Uses))...)
	if _, err = binary.Decode(whole, binary.LittleEndian, d); err != nil {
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
