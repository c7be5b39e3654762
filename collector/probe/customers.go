package probe

import (
	"encoding/binary"
	"net/netip"

	"github.com/flowhound/flowhound/internal/cidr"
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
	prefixes cidr.Set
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
	covered := c.coverageOf(a)
	return covered == wholly || covered == partly && c.prefixes.Contains(a.NetIP()) || c.nat != nil && c.nat.Behind(a)
}

// coverageOf returns that of the block of an IPv4 address. Of any other address it is partly.
func (c *Customers) coverageOf(a *flow.Addr) coverage {
	if !a.Is4() {
		return partly
	}
	return c.blocks[binary.BigEndian.Uint16(a[12:])]
}

// sides says which of two hosts are customers.
type sides uint8

const (
	firstSide sides = 1 << iota
	secondSide
	bothSides = firstSide | secondSide

	// unsure says that the blocks do not tell.
	unsure = bothSides + 1
)

// sidesByBlocks returns the customers among two hosts by the coverage of their blocks alone. It has no branch,
// because which of them is the customer cannot be foreseen.
func sidesByBlocks(first, second coverage, hasNAT bool) sides {
	if hasNAT || (first|second)&partly != 0 {
		return unsure
	}
	return sides(first/wholly)*firstSide | sides(second/wholly)*secondSide
}

// sidesOf returns the customers among two hosts, whatever their blocks are.
func (c *Customers) sidesOf(first, second *flow.Addr) (s sides) {
	if c.Has(first) {
		s |= firstSide
	}
	if c.Has(second) {
		s |= secondSide
	}
	return s
}

// hasNAT reports whether any host is known to be behind a NAT.
func (c *Customers) hasNAT() bool { return c.nat != nil && c.nat.Len() > 0 }
