package subscribers

import (
	"net/netip"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

// spanAhead is how far a span reaches beyond the time that was asked for. With a bound, the updates of a
// session do not change it.
const spanAhead = hour

// Span is a time in which one subscriber alone held an address, or a port of it.
type Span struct {
	Subscriber  flow.Addr
	From, Until time.Time // both included
	// Shared says that the subscriber held only the port, and Private that several routers may each give
	// out the address.
	Shared, Private bool
}

// SpanAround returns whose the flows of an address are that were logged before their accounting came: a
// span around a time, which may be shorter than the holder's lease. Port 0 asks for the whole address. It
// returns false if no subscriber or several fit, or if the lease may have ended unnoticed by then.
func (t *Table) SpanAround(a netip.Addr, proto uint8, port uint16, at time.Time) (Span, bool) {
	known, _ := t.At(a, port, at) // a file that cannot be read counts as lost accounting
	h := known.Holder(a, proto, port, at)
	if h.Name == "" {
		return Span{}, false
	}
	span := known.spanOf(a, proto, port, secondOf(at))
	// A record that came later has dated its session before this time, or the line is a static one.
	isBackdated := !span.Shared && (h.LastRecord.IsZero() || !at.After(h.LastRecord))
	if span.Subscriber != h.Subscriber || !h.lasts() && !isBackdated {
		return Span{}, false
	}
	if !known.Holder(a, proto, port, span.Until).lasts() {
		span.Until = at
	}
	if isExcerpt := known != t; isExcerpt { // it lacks the holders of other times
		span.From, span.Until = at, at
	}
	return span, true
}

// lasts reports whether a holder is known, and nothing suggests that the end of its lease was missed.
func (h Holding) lasts() bool { return h.Certainty == Confirmed || h.Assumed || h.Awaited }

// spanOf returns the part of a lease around a time that no other holder fits.
func (t *Table) spanOf(a netip.Addr, proto uint8, port uint16, at second) Span {
	asked := place{addr: flow.AddrFrom(a)}
	t.mu.RLock()
	defer t.mu.RUnlock()
	found := t.subscriberAt(&asked.addr, proto, port, at)
	l := &t.all[found.lease]
	span := Span{Subscriber: t.holders[l.holder].addr, Shared: found.block != 0 || l.isPorts(), Private: asked.isPrivate()}
	from, until := at, at
	if !span.Shared { // the next flow has another port
		from, until = t.withoutRivals(l, &asked.addr, at)
	}
	span.From, span.Until = from.time(), until.time()
	return span
}

// withoutRivals returns from when until when a lease alone fits an address, around a time.
func (ls *leases) withoutRivals(l *lease, a *flow.Addr, at second) (from, until second) {
	from = min(l.began(), at)
	until = max(at, min(l.until, at+spanAhead))
	for ref := range ls.covering(a) {
		switch rival := &ls.all[ref]; {
		case rival.holder == l.holder || rival.source() < l.source():
		case rival.until+clocks < at:
			from = max(from, rival.until+clocks+1)
		case rival.began() > at+clocks:
			until = min(until, rival.began()-clocks-1)
		default:
			return at, at
		}
	}
	return from, until
}
