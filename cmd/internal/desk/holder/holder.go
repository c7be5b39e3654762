// Package holder finds the pseudonyms of addresses and subscribers, and reveals pseudonyms, for the key
// holder's tools. It checks evidence flows against the table of subscribers: a collector attributes a
// flow by the accounting that has arrived by then, so the tools ask again before they name anybody.
package holder

import (
	"net/netip"

	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/internal/flow"
)

// Verdict says whether a flow is that of a host.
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
// host is a subscriber or an address.
func Check(t *subscribers.Table, host, source netip.Addr, f *flow.Evidence) Answer {
	accused := flow.AddrFrom(host)
	h := t.HolderFor(accused, source, f.Proto, f.SrcPort, f.Time)
	switch {
	case h.Lasting && !accused.IsSubscriber(): // a conflict counts for the address
		return Answer{}
	case h.Certainty == subscribers.Ambiguous:
		return Answer{Verdict: Disputed}
	case h.Certainty == subscribers.Unknown && accused.IsSubscriber() && t.Name(accused) != "":
		return Answer{Verdict: Disputed}
	case h.Certainty == subscribers.Unknown:
		return Answer{}
	case accused.IsSubscriber() && h.Subscriber != accused:
		return Answer{Verdict: Disputed}
	case h.Certainty == subscribers.Unconfirmed:
		return Answer{Unconfirmed, h.Subscriber, h.Name, h.Session}
	}
	return Answer{Confirmed, h.Subscriber, h.Name, h.Session}
}

// Inside returns the subscriber's address behind a NAT if flow f came from a port of the shared address
// source, and the zero Addr if the subscriber held all of source. Without a known inside address it returns source.
func Inside(t *subscribers.Table, subscriber flow.Addr, source netip.Addr, f *flow.Evidence) netip.Addr {
	holdsPort := t.HolderFor(subscriber, source, f.Proto, f.SrcPort, f.Time).Subscriber == subscriber
	holdsAddress := t.HolderFor(subscriber, source, 0, 0, f.Time).Subscriber == subscriber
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
