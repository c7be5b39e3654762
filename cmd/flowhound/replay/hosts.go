package replay

import (
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// HostBits is how many leading bits of an IPv6 address name a host, as in a collector by default.
const HostBits = pseudonym.DefaultIPv6Prefix

// Cut returns the address of the host that a belongs to.
func Cut(a flow.Addr) flow.Addr {
	if !a.Is4() && !a.IsSubscriber() {
		clear(a[HostBits/8:])
	}
	return a
}

// Host returns the host of an address in a replayed window. Its pseudonym is the plain address,
// and the hosts of one address family are in the order of their addresses.
func Host(a flow.Addr) (h flow.Host) {
	a = Cut(a)
	plain{}.Name(&h, &a)
	return h
}

// Addr returns the address of a host of a replayed window. That of a subscriber is no IP address, see
// [flow.Addr.IsSubscriber].
func Addr(h flow.Host) flow.Addr { return flow.Addr(h.Pseudonym) }

// plain names hosts by their addresses, and knows which of them the feeds list.
type plain struct {
	*Holders
	feeds *seeds.Index
	held  map[flow.Addr][]wire.Seed // of the subscribers whose addresses the feeds list
}

// Lists reports whether a feed lists a host.
func (p plain) Lists(a *flow.Addr) bool {
	if a.IsSubscriber() {
		return len(p.held[*a]) > 0
	}
	return p.feeds.Lists(a)
}

// Name sets h to the host of a, which is cut already.
func (plain) Name(h *flow.Host, a *flow.Addr) {
	h.Pseudonym, h.Shard = flow.Pseudonym(*a), flow.Shard(a[0])
	if a.Is4() {
		h.Shard = flow.Shard(a[12])
	}
	if a.IsSubscriber() {
		h.Shard = flow.Shard(a[1])
	}
}
