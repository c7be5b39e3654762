package probe

import (
	"encoding/binary"
	"net/netip"

	"github.com/gaissmai/bart"

	"github.com/flowhound/flowhound/internal/flow"
)

// NAT knows the hosts behind a carrier-grade NAT.
type NAT interface {
	// Len is 0 while it knows none.
	Len() int
	// Behind reports whether an address is that of such a host.
	Behind(a *flow.Addr) bool
}

// Customers tells the operator's customers from outside hosts. It is safe for concurrent use.
type Customers struct {
	prefixes bart.Lite
	blocks   [1 << 16]coverage // by the first 16 bits of an IPv4 address: spares most a search
	nat      NAT               // may be nil
}

// coverage is how much of a /16 the prefixes cover.
type coverage uint8

const (
	partly coverage = 1 << iota
	wholly
)

// NewCustomers returns the hosts in some prefixes, and those behind a NAT, which may be nil. IPv6
// addresses that share hostBits leading bits are one host, so longer prefixes are cut to that.
func NewCustomers(prefixes []netip.Prefix, hostBits int, nat NAT) *Customers {
	c := &Customers{nat: nat}
	for _, p := range prefixes {
		if p.Addr().Is6() {
			c.prefixes.Insert(netip.PrefixFrom(p.Addr(), min(p.Bits(), hostBits)).Masked())
			continue
		}
		c.prefixes.Insert(p.Masked())
		first := int(binary.BigEndian.Uint16(p.Masked().Addr().AsSlice()))
		if p.Bits() > 16 {
			c.blocks[first] = max(c.blocks[first], partly)
			continue
		}
		for i := range 1 << (16 - p.Bits()) {
			c.blocks[first+i] = wholly
		}
	}
	return c
}

// Prefixes returns the number of different prefixes.
func (c *Customers) Prefixes() int { return c.prefixes.Size() }

// Listed reports whether there are prefixes. Without them nothing is dropped: a host that is not
// behind the NAT may be a customer too.
func (c *Customers) Listed() bool { return c.Prefixes() > 0 }

// Known reports whether anybody is a customer. Subscribers alone do not count: an address whose accounting
// is missing would be taken for an outside host.
func (c *Customers) Known() bool { return c.Listed() || c.hasNAT() }

// Has reports whether a host is a customer.
func (c *Customers) Has(a *flow.Addr) bool {
	if a.IsSubscriber() {
		return true
	}
	covered := partly
	if a.Is4() {
		covered = c.blocks[binary.BigEndian.Uint16(a[12:])]
	}
	return covered == wholly || covered == partly && c.prefixes.Contains(a.NetIP()) || c.nat != nil && c.nat.Behind(a)
}

// hasEach is Has for both hosts of a flow. Which of them is the customer cannot be foreseen, so the
// usual case has no branch on that.
func (c *Customers) hasEach(a, b *flow.Addr) (hasA, hasB bool) {
	ofA := c.blocks[binary.BigEndian.Uint16(a[12:])]
	ofB := c.blocks[binary.BigEndian.Uint16(b[12:])]
	blocksTell := (ofA|ofB)&partly == 0 && a.Is4() && b.Is4()
	if blocksTell && !c.hasNAT() {
		return ofA == wholly, ofB == wholly
	}
	return c.Has(a), c.Has(b)
}

// hasNAT reports whether any host is known to be behind a NAT.
func (c *Customers) hasNAT() bool { return c.nat != nil && c.nat.Len() > 0 }
