package graph

import (
	"math/bits"
	"slices"

	"github.com/flowhound/flowhound/internal/flow"
)

// dealt has what the pairs of one shard give to the hosts of all shards. The work on one shard of hosts then fits
// a cache, and needs no lock.
type dealt[T any] struct {
	all  []T
	ends [flow.Shards]uint32 // in all, by the shard of the host
}

// count makes room for one more item of a shard. All are counted before the first is placed.
func (d *dealt[T]) count(s flow.Shard) { d.ends[s]++ }

// makeRoom ends the counting.
func (d *dealt[T]) makeRoom() {
	last := d.ends[flow.Shards-1]
	begins(d.ends[:], 0)
	d.all = make([]T, d.ends[flow.Shards-1]+last)
}

// place returns where the next item of a shard goes.
func (d *dealt[T]) place(s flow.Shard) *T {
	d.ends[s]++
	return &d.all[d.ends[s]-1]
}

// to returns the items of a shard, when all are placed.
func (d *dealt[T]) to(s flow.Shard) []T {
	if s == 0 {
		return d.all[:d.ends[0]]
	}
	return d.all[d.ends[s-1]:d.ends[s]]
}

// begins turns the sizes of buckets into the places where they begin, the first one at at.
func begins(sizes []uint32, at uint32) {
	for i, size := range sizes {
		sizes[i] = at
		at += size
	}
}

// radix is the memory in which keys are sorted.
type radix struct {
	keys, spare []uint64
	next        []uint32
}

// sortBy sorts the keys by the number that begins at one of their bits, and is below a limit. Keys with the same
// number keep their order.
func (r *radix) sortBy(firstBit, limit int) {
	const mostBits = 11 // of a digit, so that its counters fit the first-level cache
	if len(r.keys) < 2 {
		return
	}
	r.spare = slices.Grow(r.spare[:0], len(r.keys))[:len(r.keys)]
	widest := min(bits.Len(uint(len(r.keys))), mostBits)
	for left := bits.Len(uint(limit - 1)); left > 0; left -= widest {
		r.sortByDigit(uint(firstBit), min(left, widest))
		firstBit += widest
	}
}

func (r *radix) sortByDigit(shift uint, width int) {
	r.next = zeroed(r.next, 1<<width)
	keys, sorted, next, mask := r.keys, r.spare, r.next, uint64(1)<<width-1
	shift %= 64 // spares the loops a test
	for _, k := range keys {
		next[k>>shift&mask]++
	}
	begins(next, 0)
	for _, k := range keys {
		at := &next[k>>shift&mask]
		sorted[*at] = k
		*at++
	}
	r.keys, r.spare = sorted, keys
}

// zeroed returns n zero values, in the memory of room if it has enough.
func zeroed[T any](room []T, n int) []T {
	room = slices.Grow(room[:0], n)[:n]
	clear(room)
	return room
}
