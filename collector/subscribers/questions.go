package subscribers

import (
	"cmp"
	"net/netip"
	"time"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Answer attributes the flows that a detector asks about. It says nothing of those that are proven to be their host's,
// or have no known holder. The first permuter names the subscribers, and the others are those of former generations.
func (t *Table) Answer(questions wire.Questions, now time.Time, permuters ...*pseudonym.Permuter) (answers []wire.Tenure) {
	unanswered := map[wire.Name][]wire.Question{}
	for _, q := range questions {
		if answer, ok := t.answer(q, now, permuters); ok {
			answers = append(answers, answer)
		} else {
			unanswered[q.Host] = append(unanswered[q.Host], q)
		}
	}
	for i := range answers {
		for _, q := range unanswered[answers[i].Host] {
			if a := &answers[i]; a.Answers(q) && q.At > a.At { // or it would seem to be the answer to q too
				a.Until = q.At - 1
			}
		}
	}
	return answers
}

func (t *Table) answer(q wire.Question, now time.Time, permuters []*pseudonym.Permuter) (answer wire.Tenure, ok bool) {
	host, errHost := reveal(q.Host, permuters)
	source, errSource := reveal(cmp.Or(q.Source, q.Host), permuters)
	if cmp.Or(errHost, errSource) != nil || source.IsSubscriber() { // a detector cannot tell
		return answer, false
	}
	s := Sighting{Host: host, Addr: source.NetIP(), Proto: q.Proto, Port: q.Port, Time: time.Unix(int64(q.At), 0)}
	a := t.Attribute(s, now)
	isOwn := a.Customer == host && (a.Proof == flow.Proven || a.Proof == flow.Unnamed)
	wantsOnlySubscribers := q.Source == wire.Name{} // release 0.6.0 asks so
	isUnwanted := wantsOnlySubscribers && !a.Customer.IsSubscriber()
	if isOwn || isUnwanted || host.IsSubscriber() && !t.hasSay(s, a) {
		return answer, false
	}
	// A host that the question names keeps its generation, so that the detector recognises it.
	name := func(addr flow.Addr) wire.Host {
		p := permuters[0]
		switch addr {
		case host:
			p = permuterOf(q.Host, permuters)
		case source:
			p = permuterOf(q.Source, permuters)
		}
		return wire.Host{Host: p.Host(addr), Generation: p.Generation()}
	}
	answer = wire.Tenure{Question: q, Subscriber: name(cmp.Or(a.Customer, addressOf(s))), Proof: a.Proof, OfSubscriber: host.IsSubscriber()}
	if a.Proof == flow.Overdue {
		answer.Presumed = name(a.Subscriber)
	}
	answer.From = min(uint32(secondOf(a.From)), q.At)
	answer.Until = uint32(secondOf(t.sameUntil(s, a, now)))
	answer.Shared = host == source && t.isOfPort(s)
	answer.Private = !host.IsSubscriber() && isPrivate(&host)
	return answer, true
}

func permuterOf(n wire.Name, permuters []*pseudonym.Permuter) *pseudonym.Permuter {
	for _, p := range permuters {
		if p.Generation() == n.Generation {
			return p
		}
	}
	return nil
}

func reveal(n wire.Name, permuters []*pseudonym.Permuter) (flow.Addr, error) {
	p := permuterOf(n, permuters)
	if p == nil {
		return flow.Addr{}, pseudonym.ErrNoGeneration
	}
	a, err := p.Reveal(n.Pseudonym)
	return flow.AddrFrom(a), err
}

// hasSay reports whether the table can tell whose a flow is that was logged under a subscriber. The collector of
// other routers may know the same name, or give out the same private address.
func (t *Table) hasSay(s Sighting, a Attribution) bool {
	source := flow.AddrFrom(s.Addr)
	if a.Subscriber == s.Host || a.Holders > 0 && !isPrivate(&source) {
		return true
	}
	t.mu.RLock()
	defer t.mu.RUnlock()
	inside := t.wholeAddress(t.subscriberAt(&source, s.Proto, s.Port, secondOf(s.Time)), &source)
	for _, l := range t.heldBy(t.findHolder(&s.Host)) {
		isThere := l.isPorts() && l.addr == source || l.isPrefix() && l.addr == masked(inside, l.bits)
		if isThere && l.began() <= secondOf(s.Time)+clocks {
			return true
		}
	}
	return false
}

// sameUntil returns until when later flows can be taken to have the attribution of a sighting. With a bound, the
// updates of a session do not change it.
func (t *Table) sameUntil(s Sighting, a Attribution, now time.Time) time.Time {
	later := s
	later.Time = s.Time.Add(time.Hour)
	if !a.Until.IsZero() && a.Until.Before(later.Time) {
		later.Time = a.Until
	}
	b := t.Attribute(later, now)
	isSame := b.Customer == a.Customer && b.Subscriber == a.Subscriber && b.From.Equal(a.From)
	if !isSame || a.Holders != 1 || later.Time.Before(s.Time) {
		return s.Time
	}
	return later.Time
}

// isOfPort reports whether a sighting's address is shared, so that its port decides.
func (t *Table) isOfPort(s Sighting) bool {
	source, at := flow.AddrFrom(s.Addr), secondOf(s.Time)
	t, _ = t.At(s.Addr, s.Port, s.Time) // a file that cannot be read counts as lost accounting
	t.mu.RLock()
	defer t.mu.RUnlock()
	return t.fitPort(&source, s.Proto, s.Port, at, at).lease != 0
}

// Span is a time in which one subscriber held an address, or a port of it.
//
// Deprecated: use [Tenancy].
type Span struct {
	Subscriber      flow.Addr
	From, Until     time.Time // both included
	Shared, Private bool      // as in a [wire.Tenure]
}

// SpanAround returns the subscriber for whom a port of an address counts, with a span around the time.
//
// Deprecated: use [Table.Attribute].
func (t *Table) SpanAround(a netip.Addr, proto uint8, port uint16, at time.Time) (Span, bool) {
	s, source := Sighting{Addr: a, Proto: proto, Port: port, Time: at}, flow.AddrFrom(a)
	held := t.Attribute(s, at)
	return Span{held.Subscriber, held.From, t.sameUntil(s, held, at), t.isOfPort(s), isPrivate(&source)}, held.Customer.IsSubscriber()
}
