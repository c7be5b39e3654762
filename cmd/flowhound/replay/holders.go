package replay

import (
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/internal/flow"
)

// Holders says on which addresses the subscribers of a replay had traffic. The zero value has none.
type Holders struct {
	seen map[holding]bool
	last map[flow.Addr]flow.Addr // by subscriber
}

type holding struct{ subscriber, address flow.Addr }

// Holds notes that a subscriber has traffic on an address, which is cut already.
func (h *Holders) Holds(subscriber, address *flow.Addr) {
	if last, isKnown := h.last[*subscriber]; isKnown && last == *address { // as in nearly all calls
		return
	}
	if h.seen == nil {
		h.seen = map[holding]bool{}
		h.last = map[flow.Addr]flow.Addr{}
	}
	h.seen[holding{*subscriber, *address}] = true
	h.last[*subscriber] = *address
}

// noteShared notes the senders that are known by a port of a shared address.
func (h *Holders) noteShared(records []flow.Record) {
	for i := range records {
		if r := &records[i]; r.Src.IsSubscriber() {
			shared := r.Public.Addr()
			h.Holds(&r.Src, &shared)
		}
	}
}

// Len returns the number of subscribers.
func (h *Holders) Len() int { return len(h.last) }

// Last returns the address on which a subscriber had traffic last. A subscriber that only received
// traffic on ports of a shared address has none.
func (h *Holders) Last(subscriber flow.Addr) (address flow.Addr, ok bool) {
	address, ok = h.last[subscriber]
	return address, ok
}

// All yields each subscriber with each of its addresses, in no order.
func (h *Holders) All(yield func(subscriber, address flow.Addr) bool) {
	for x := range h.seen {
		if !yield(x.subscriber, x.address) {
			return
		}
	}
}

// identified appends to dst the records with subscribers in place of their addresses, as a flush will
// have them. It leaves out those that two holders fit.
func identified(dst, records []flow.Record, table *subscribers.Table) []flow.Record {
	for _, r := range records {
		for _, a := range [...]*flow.Addr{&r.Src, &r.Dst} {
			if subscriber, ok := table.Identify(a, r.StartMS, r.EndMS); ok {
				*a = subscriber
			}
		}
		if r.Src != flow.Ambiguous && r.Dst != flow.Ambiguous {
			dst = append(dst, r)
		}
	}
	return dst
}
