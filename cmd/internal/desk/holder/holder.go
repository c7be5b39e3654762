// Package holder finds the pseudonyms of addresses and subscribers, and reveals pseudonyms, for the key
// holder's tools. It checks evidence flows against the table of subscribers: a collector attributes a
// flow by the accounting that has arrived by then, so the tools ask again before they name anybody.
package holder

import (
	"cmp"
	"net/netip"
	"time"

	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/internal/flow"
)

// Verdict is the printed form of a [flow.Proof], as it bears on one host.
type Verdict string

// The verdicts, as reveal prints them.
const (
	// Unknown leaves the flow with its host: the table knows neither one holder nor that subscriber.
	Unknown Verdict = ""
	// Confirmed says that records prove that the subscriber held the flow's address and port.
	Confirmed Verdict = "confirmed"
	// Unconfirmed says that it did, unless records are lost or late.
	Unconfirmed Verdict = "unconfirmed"
	// Disputed says that the flow is no evidence: it is another holder's, or fits two, or none.
	Disputed Verdict = "disputed"
)

// Answer is what the table says of a flow.
type Answer struct {
	Verdict Verdict
	// Subscriber, Name and Session are zero unless the verdict is [Confirmed] or [Unconfirmed].
	Subscriber    flow.Addr
	Name, Session string
}

// IsSubscriber reports whether a revealed host is a subscriber. Then it is no address, and must not be printed.
func IsSubscriber(host netip.Addr) bool {
	a := flow.AddrFrom(host)
	return a.IsSubscriber()
}

// Check returns whose flow f is, which host is said to have sent from the address source. The
// host is a subscriber or an address, and now is as for [subscribers.Table.Attribute].
func Check(t *subscribers.Table, host, source netip.Addr, f *flow.Evidence, now time.Time) Answer {
	accused := flow.AddrFrom(host)
	a := t.Attribute(SightingOf(accused, source, f), now)
	isAnothers := accused.IsSubscriber() && cmp.Or(a.Subscriber, a.Customer) != accused
	staysWithAddress := a.Proof == flow.Overdue && !accused.IsSubscriber()
	switch {
	case a.Proof == flow.Disputed || isAnothers:
		return Answer{Verdict: Disputed}
	case a.Subscriber.IsZero() || staysWithAddress:
		return Answer{}
	}
	return Answer{verdictOf(a.Proof), a.Subscriber, a.Name, a.Session}
}

// verdictOf returns the verdict on a subscriber who fits.
func verdictOf(p flow.Proof) Verdict {
	if p == flow.Proven {
		return Confirmed
	}
	return Unconfirmed
}

// SightingOf returns an evidence flow of a host, from the address source, as the table takes it.
func SightingOf(host flow.Addr, source netip.Addr, f *flow.Evidence) subscribers.Sighting {
	return subscribers.Sighting{Host: host, Addr: source, Proto: f.Proto, Port: f.SrcPort, Time: f.Time}
}

// Inside returns the subscriber's address behind a NAT if flow f came from a port of the shared address
// source, and the zero Addr if the subscriber held all of source. Without a known inside address it returns source.
func Inside(t *subscribers.Table, subscriber flow.Addr, source netip.Addr, f *flow.Evidence) netip.Addr {
	holdsPort := t.Attribute(SightingOf(subscriber, source, f), time.Time{}).Subscriber == subscriber
	holdsAddress := t.Attribute(subscribers.Sighting{Host: subscriber, Addr: source, Time: f.Time}, time.Time{}).Subscriber == subscriber
	if !holdsPort || holdsAddress {
		return netip.Addr{}
	}
	if shared, ok := t.SharedAddress(&subscriber, f.Time.UnixMilli()); ok {
		return shared.NetIP()
	}
	var own []netip.Prefix
	for _, p := range t.Addresses(subscriber, f.Time) {
		if p.Addr().Is4() {
			own = append(own, p)
		}
	}
	if len(own) == 1 && own[0].IsSingleIP() {
		return own[0].Addr()
	}
	return source
}
