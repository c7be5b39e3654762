package graph

import (
	"unsafe"

	"github.com/flowhound/flowhound/detector/chain"
	"github.com/flowhound/flowhound/internal/bitset"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/prefetch"
)

// pair is all that is known of two hosts, lo < hi in canonical order. Slices
// are kept by their low 16 bits: all live ones lie within maxSpan slices from
// the oldest on. 32 bytes.
type pair struct {
	lo, hi ref
	packed uint64 // see counters.go
	notes  uint32
	seen   [2]uint16 // newest slice with traffic lo → hi, and hi → lo
	due    uint16    // the slice at whose expiry the pair is looked at again
	port   uint16
	proto  uint8
	bits   uint8
	ends   uint8 // see ends.go
	rate   uint8 // the sparsest flow.Rate of its contacts, and synBit
}

// Bits of pair.bits. The live bit of a direction is 1 << its number.
const (
	forward, backward = 0, 1 // directions: lo → hi, hi → lo

	liveBits    = 1<<forward | 1<<backward
	answeredBit = 1 << 2
	loServesBit = 1 << 3 // port is that of lo

	slicesShift, slicesMask = 4, 3 // where the number of slices is, see pair.slices

	// staleBit says that the service is not of the newest slice, or a guess. It means
	// nothing once a slice is over, and is not saved.
	staleBit = 1 << 6
	// calledBit says that a pair which does not recur yet called in this slice. It is not saved.
	calledBit = 1 << 7
)

// maxSpan bounds the slices that a graph holds at once: 16384 slices of five
// minutes are 56 days. It leaves 16-bit slices unambiguous by far.
const maxSpan = 1 << 14

// Bits of pair.notes.
const (
	durationBits = 1<<4 - 1 // see pair.longest
	privateBit   = 1 << 4   // see flow.Traits.Private
	// renewedBit says that the pair is older than the window. Without it, due is the pair's first slice.
	renewedBit = 1 << 5
	largeBit   = 1 << 6 // see counters.go
	partialBit = 1 << 7 // the surplus leaves out some of the contacts

	chainShift = 32 - localBits // a shard has no more chains than pairs
)

// chain returns the number of the pair's access chain, 0 for none.
func (p *pair) chain() uint32 { return p.notes >> chainShift }

func (p *pair) setChain(number uint32) { p.notes = number<<chainShift | p.notes%(1<<chainShift) }

// first returns the slice in which the pair began, or oldest if that was before the window.
func (p *pair) first(oldest flow.Slice) flow.Slice {
	if p.notes&renewedBit != 0 {
		return oldest
	}
	return wide(oldest, p.due)
}

// Bounds of a bulk link.
const (
	bulkBytes   = 1e6
	bulkPort    = 1024
	bulkSamples = 4
	fullPacket  = 1500
)

func (p *pair) bulk() bool {
	flows, bytes := p.unpack()
	return isBulk(flows, bytes, p.port, p.sampling())
}

// isBulk reports whether a link moved much data. One sampled packet of 1,000 bytes counts as 1 MB at
// 1:1000, so it takes several.
func isBulk(flows uint32, bytes uint64, port uint16, rate flow.Rate) bool {
	return bytes >= bulkBytes && port >= bulkPort && (flows >= bulkSamples || bytes >= bulkSamples*fullPacket*rate.N())
}

// source returns the host at which a direction starts.
func (p *pair) source(dir int) ref {
	if dir == forward {
		return p.lo
	}
	return p.hi
}

func (p *pair) live(dir int) bool { return p.bits&(1<<dir) != 0 }

// pairs is the store of the pairs of one shard.
type pairs struct {
	index
	entries []pair
	free    []uint32
	dropped []uint32 // places that are free from the next Expire on: calls may be of them
	chains  chains
	details map[uint32]*storedDetail // by place, of the pairs with detailBit
	flows   flows
	changed bitset.Set[uint32] // places, since the base of the next view

	surpluses map[uint32]int64 // by place, of the pairs with largeBit
}

func hashPair(lo, hi ref) uint32 { return mix(uint64(lo)<<32|uint64(hi), 0x8ebc6af09c88c6e3) }

// find returns the place of the pair lo, hi.
func (ps *pairs) find(h uint32, lo, hi ref) (local uint32, ok bool) {
	local = ps.index.find(h, func(local uint32) bool {
		p := &ps.entries[local]
		return p.hi == hi && p.lo == lo
	})
	return local, local != absent
}

// holds reports whether the pair lo, hi is at a place, which may be absent.
func (ps *pairs) holds(local uint32, lo, hi ref) bool {
	if local == absent {
		return false
	}
	p := &ps.entries[local]
	return p.hi == hi && p.lo == lo && p.bits&liveBits != 0
}

// fetchEntry asks for the entry at a place, which may be absent.
func (ps *pairs) fetchEntry(local uint32) {
	if local != absent {
		prefetch.Value(&ps.entries[local])
	}
}

// newPair adds a pair of held hosts without a live direction, which the caller
// sets at once. ok is false if the shard has no number left.
func (g *Graph) newPair(lo, hi ref) (r ref, ok bool) {
	ps := &g.pairs[lo.shard()]
	if ps.full() {
		ps.rehash()
	}
	var local uint32
	if n := len(ps.free); n > 0 {
		local = ps.free[n-1]
		ps.free = ps.free[:n-1]
	} else if len(ps.entries) == localMax {
		return 0, false
	} else {
		local = uint32(len(ps.entries))
		ps.entries = append(grow(ps.entries), pair{})
	}
	ps.entries[local] = pair{lo: lo, hi: hi}
	ps.insert(hashPair(lo, hi), local)
	ps.touch(local)
	g.stats.Pairs++
	return makeRef(lo.shard(), local), true
}

// dropPair forgets a pair without a live direction, and its hosts if that was
// their last one.
func (g *Graph) dropPair(r ref) {
	ps := &g.pairs[r.shard()]
	local := r.local()
	lo, hi := ps.entries[local].lo, ps.entries[local].hi
	ps.remove(hashPair(lo, hi), local, func(local uint32) uint32 {
		p := &ps.entries[local]
		return hashPair(p.lo, p.hi)
	})
	ps.dropped = append(ps.dropped, local)
	ps.chains.remove(ps.entries[local].chain())
	ps.removeDetail(local)
	delete(ps.surpluses, local)
	g.stats.Pairs--
	g.noteDrop(lo, hi)
	g.release(lo)
	g.release(hi)
	g.unlinks++
}

func (g *Graph) hostEntry(r ref) *hostEntry { return &g.hosts[r.shard()].entries[r.local()] }
func (g *Graph) pairEntry(r ref) *pair      { return &g.pairs[r.shard()].entries[r.local()] }

// rehash builds an index with room for more.
func (ps *pairs) rehash() {
	ps.reset(ps.used)
	for local := range ps.entries {
		if p := &ps.entries[local]; p.bits&liveBits != 0 {
			ps.insert(hashPair(p.lo, p.hi), uint32(local))
		}
	}
}

// bytes returns the memory of the shard's pairs.
func (ps *pairs) bytes() uint64 {
	return uint64(cap(ps.entries))*uint64(unsafe.Sizeof(pair{})) + 4*uint64(cap(ps.slots)+cap(ps.free)+cap(ps.dropped)) +
		(chain.Size+chain.PeriodSize)*uint64(cap(ps.chains.states)) + 4*uint64(cap(ps.chains.free)+cap(ps.chains.called)) + uint64(unsafe.Sizeof(call{}))*uint64(cap(ps.chains.calls)) +
		detailBytes*uint64(len(ps.details)) + uint64(lastBytes*len(ps.flows.last)+publicBytes*len(ps.flows.publics)) +
		uint64(unsafe.Sizeof(pendingFlow{}))*uint64(cap(ps.flows.pending)) + surplusBytes*uint64(len(ps.surpluses))
}

// wide returns the slice whose low 16 bits are low, given the oldest one.
func wide(oldest flow.Slice, low uint16) flow.Slice {
	return oldest + flow.Slice(low-uint16(oldest))
}
