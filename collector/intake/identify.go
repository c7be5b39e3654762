package intake

import (
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/internal/flow"
)

// holdings is what [Hosts] may also implement, to learn on which addresses subscribers are seen.
type holdings interface {
	Holds(subscriber, address *flow.Addr)
}

// identifier puts subscribers in place of their addresses, in the contacts of one flush. A contact costs
// one look-up however many records it has, and accounting has until the flush to arrive.
type identifier struct {
	table    *subscribers.Table
	hosts    Hosts
	holdings holdings // may be nil
	dropped  *uint64  // records of contacts that two holders fit

	// Scratch that would otherwise escape for each contact.
	addrs  [2]flow.Addr // as they were on the wire
	public flow.Host
}

// identify is a [contact.Keep].
func (x *identifier) identify(local, remote *flow.Addr, c *flow.Contact) bool {
	var isReplaced [2]bool
	for side, a := range [...]*flow.Addr{local, remote} {
		subscriber, ok := x.table.Identify(a, c.FirstMS, c.LastMS)
		if !ok {
			x.noteSharedAddress(side, a, c)
			continue
		}
		if subscriber == flow.Ambiguous {
			*x.dropped += uint64(c.Out.Flows) + uint64(c.In.Flows)
			return false
		}
		x.addrs[side] = *a
		*a = subscriber
		isReplaced[side] = true
		if x.holdings != nil {
			x.holdings.Holds(a, &x.addrs[side])
		}
	}
	if isReplaced[0] || isReplaced[1] {
		x.keepAddress(c, isReplaced)
	}
	return *local != *remote // else two addresses of one subscriber
}

// noteSharedAddress passes on the address of a subscriber that was found by the exporter of its records.
func (x *identifier) noteSharedAddress(side int, a *flow.Addr, c *flow.Contact) {
	if x.holdings == nil || !a.IsSubscriber() {
		return
	}
	if address, ok := x.table.SharedAddress(a, c.LastMS); ok {
		x.addrs[side] = address
		x.holdings.Holds(a, &x.addrs[side])
	}
}

// keepAddress gives a subscriber's flow the address that it had. A contact has room for one: that of a NAT
// stays, then the client's comes first. A flow without its address is no evidence, and goes.
func (x *identifier) keepAddress(c *flow.Contact, isReplaced [2]bool) {
	flows := [...]*flow.LastFlow{&c.OutFlow, &c.InFlow}
	client := int(c.Bits / flow.BitServes & 1)
	for _, side := range [...]int{client, client ^ 1} {
		f := flows[side]
		switch {
		case !isReplaced[side] || !f.Known() || f.Translated:
		case flows[side^1].Translated:
			*f = flow.LastFlow{}
		default:
			x.hosts.Name(&x.public, &x.addrs[side])
			c.Public = x.public.Pseudonym
			f.Translated = true
		}
	}
}
