package subscribers

import (
	"math/bits"
	"slices"
	"sync/atomic"

	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/prefetch"
)

// classes is a set of the first 16 bits of addresses, of either family. It needs no lock, and only grows.
type classes [1 << 16 / 64]atomic.Uint64

func (c *classes) add(class uint16) { c[class/64].Or(1 << (class % 64)) }

// mayHave reports whether the class of an address is in the set.
func (c *classes) mayHave(a *flow.Addr) bool {
	_, class := classOf(a)
	return c[class/64].Load()>>(class%64)&1 != 0
}

// Prefetch makes [Table.Identify] quick for the addresses of some contacts. A look-up reads a slot, a lease
// and a holder, each a cache miss that waits for the one before. Here the misses of many overlap.
func (t *Table) Prefetch(contacts [][2]flow.Addr) {
	const together = 64
	t.mu.RLock()
	defer t.mu.RUnlock()
	for some := range slices.Chunk(contacts, together) {
		var room [2 * together]*leaseRef
		slots := room[:0]
		for i := range some {
			slots = t.appendSlots(slots, &some[i][0])
			slots = t.appendSlots(slots, &some[i][1])
		}
		for _, slot := range slots {
			prefetch.Value(slot)
		}
		for _, slot := range slots {
			prefetch.Value(&t.all[*slot])
		}
		for _, slot := range slots {
			l := &t.all[*slot]
			prefetch.Value(&t.holders[l.holder])
			prefetch.Value(&t.all[l.olderHere])
		}
	}
}

// appendSlots appends the slots at which the searches for an address begin.
func (ls *leases) appendSlots(slots []*leaseRef, a *flow.Addr) []*leaseRef {
	family, class := classOf(a)
	for widths := *ls.widthsAt(family, class); widths != 0; widths &= widths - 1 {
		length := ls.longest[family] - uint8(bits.TrailingZeros64(widths))
		network := masked(a, length)
		slots = append(slots, ls.byPrefix.first(ls.hash(&network, length)))
	}
	return slots
}
