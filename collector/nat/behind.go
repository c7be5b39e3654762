package nat

import (
	"encoding/binary"

	"github.com/flowhound/flowhound/internal/flow"
)

// Behind reports whether an address is that of a customer who has a block, or had one.
func (t *Table) Behind(a *flow.Addr) bool {
	if t.known.Load() == 0 {
		return false
	}
	if c := classOf(a); t.inside[c/64].Load()>>(c%64)&1 == 0 {
		return false
	}
	t.mu.RLock()
	defer t.mu.RUnlock()
	_, ok := t.behind[*a]
	return ok
}

// noteCustomer notes the customer of a block. Former ones are forgotten when they are as many as
// there can be blocks.
func (t *Table) noteCustomer(a *flow.Addr) {
	if len(t.behind) >= 2*maxBlocks {
		clear(t.behind)
		for _, s := range t.pools {
			for _, blocks := range s {
				for i := range blocks {
					t.behind[blocks[i].customer] = struct{}{}
				}
			}
		}
	}
	t.behind[*a] = struct{}{}
	c := classOf(a)
	t.inside[c/64].Or(1 << (c % 64))
}

// classOf returns the /16 of an IPv4 address, and the second 16 bits of an IPv6 address.
func classOf(a *flow.Addr) uint16 {
	if a.Is4() {
		return binary.BigEndian.Uint16(a[12:])
	}
	return binary.BigEndian.Uint16(a[2:])
}
