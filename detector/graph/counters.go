package graph

import (
	"fmt"

	"github.com/flowhound/flowhound/internal/flow"
)

// A pair has three exact sums, so that the order of its contacts does not matter. Nearly all pairs are small enough to
// hold them in one word. A large pair needs that for two, and its surplus is in pairs.surpluses.
//
//	small: surplus:27 flows:11 bytes:26
//	large:            flows:22 bytes:40
const (
	smallFlowBits, smallByteBits = 11, 26
	largeFlowBits, largeByteBits = 22, 40
	surplusShift                 = smallFlowBits + smallByteBits

	maxFlows = 1<<largeFlowBits - 1
	maxBytes = 1<<largeByteBits - 1
	// maxSavedFlows is what snapshots until version 6 hold at most.
	maxSavedFlows = 1<<24 - 1
	// surplusBytes is the memory of an element of pairs.surpluses.
	surplusBytes = 26
)

// counters are the sums of a pair's contacts.
type counters struct {
	flows, bytes uint64 // of both directions
	surplus      int64  // the payload that lo sent, less that of hi; within ±bytes
}

// unpack returns the flows and bytes of both directions.
func (p *pair) unpack() (flows uint32, bytes uint64) {
	if p.notes&largeBit != 0 {
		return uint32(p.packed >> largeByteBits), p.packed & maxBytes
	}
	return uint32(p.packed % (1 << surplusShift) >> smallByteBits), p.packed % (1 << smallByteBits)
}

// surplus returns that of the pair at a place, see [counters].
func (ps *pairs) surplus(local uint32) int64 {
	p := &ps.entries[local]
	if p.notes&largeBit != 0 {
		return ps.surpluses[local]
	}
	return int64(p.packed) >> surplusShift
}

// counters returns those of the pair at a place.
func (ps *pairs) counters(local uint32) counters {
	flows, bytes := ps.entries[local].unpack()
	return counters{uint64(flows), bytes, ps.surplus(local)}
}

// setCounters sets those of the pair at a place. They saturate.
func (ps *pairs) setCounters(local uint32, c counters) {
	p := &ps.entries[local]
	if c.flows >= 1<<smallFlowBits || c.bytes >= 1<<smallByteBits {
		p.notes |= largeBit
	}
	if p.notes&largeBit == 0 {
		p.packed = uint64(c.surplus)<<surplusShift | c.flows<<smallByteBits | c.bytes
		return
	}
	if ps.surpluses == nil {
		ps.surpluses = map[uint32]int64{}
	}
	p.packed = min(c.flows, maxFlows)<<largeByteBits | min(c.bytes, maxBytes)
	ps.surpluses[local] = min(max(c.surplus, -maxBytes), maxBytes)
}

// restoreCounters gives the pair at a place its saved counters and duration.
func (ps *pairs) restoreCounters(local uint32, saved *SavedPair) error {
	if most := int64(saved.Bytes); saved.Surplus < -most || saved.Surplus > most || saved.Longest > durationBits {
		return fmt.Errorf("a surplus of %d in %d bytes, duration %d: out of range", saved.Surplus, saved.Bytes, saved.Longest)
	}
	p := &ps.entries[local]
	p.notes |= uint32(saved.Longest)
	if saved.Partial {
		p.notes |= partialBit
	}
	ps.setCounters(local, counters{uint64(saved.Flows), saved.Bytes, saved.Surplus})
	return nil
}

// count adds a contact to the counters of the pair at a place.
func (ps *pairs) count(local uint32, l *lookup) {
	ofLo, ofHi := &l.contact.Out, &l.contact.In
	if l.lo != &l.contact.Local {
		ofLo, ofHi = ofHi, ofLo
	}
	sum := ps.counters(local)
	sum.flows += uint64(ofLo.Flows) + uint64(ofHi.Flows)
	sum.bytes += min(ofLo.Bytes, maxBytes) + min(ofHi.Bytes, maxBytes)
	if lacksPackets(ofLo) || lacksPackets(ofHi) {
		ps.entries[local].notes |= partialBit
	} else {
		sum.surplus += payload(ofLo) - payload(ofHi)
	}
	ps.setCounters(local, sum)
}

// lacksPackets reports whether an exporter counted only bytes. These may all be headers.
func lacksPackets(c *flow.Counters) bool { return c.Packets == 0 && c.Bytes > 0 }

// payload returns the bytes that are surely no headers.
func payload(c *flow.Counters) int64 {
	const largestHeader = 80 // a bare TCP ACK over IPv6, with options
	headers := largestHeader * int64(min(c.Packets, maxBytes))
	return max(0, int64(min(c.Bytes, maxBytes))-headers)
}
