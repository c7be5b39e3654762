package report

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/netip"

	"github.com/flowhound/flowhound/cmd/internal/desk/holder"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/reportfile"
)

// account is what the table says of an event's subscriber. It is fixed when the event is made, since
// the table forgets, and stored under the key generation of the event's pseudonyms.
type account struct {
	Name    string     `json:"name,omitempty"`
	Session string     `json:"session,omitempty"`
	Inside  netip.Addr `json:"inside,omitzero"` // see [holder.Inside]
	// Unconfirmed says that no records prove that the flow is this subscriber's.
	Unconfirmed bool `json:"unconfirmed,omitempty"`
	// Reported is what an abuse report says of the device. An event about an address has only this.
	Reported reportfile.Details `json:"reported,omitzero"`
}

// Seal implements [notice.Holders].
func (h holders) Seal(e, last *notice.Event) notice.Sealed {
	a := h.accountOf(e, last)
	a.Reported = h.keys.reported(e)
	return h.keys.seal(a)
}

// reported returns the details of the report among an event's findings.
func (k *keyring) reported(e *notice.Event) reportfile.Details {
	for _, p := range e.Findings {
		// Without a subscriber, the address may have been somebody else's at the time of an older finding.
		isOwn := holder.IsSubscriber(k.address(e.Pseudonym)) || p.Flow == e.Findings[0].Flow
		if p.Report != nil && isOwn && k.reportFile != nil {
			source := k.address(cmp.Or(p.Flow.Public, e.Pseudonym))
			return k.reportFile().DetailsOf(k.prefix(source), p.Flow.SrcPort, p.Flow.Time)
		}
	}
	return reportfile.Details{}
}

// accountOf returns what the table says of an event's subscriber.
func (h holders) accountOf(e, last *notice.Event) account {
	host := h.keys.address(e.Pseudonym)
	if !holder.IsSubscriber(host) {
		return account{}
	}
	subscriber := flow.AddrFrom(host)
	f := e.Flow()
	source := h.keys.address(f.Public)
	if a := holder.Check(h.table, host, source, &f, h.now); a.Subscriber == subscriber {
		inside := holder.Inside(h.table, subscriber, source, &f)
		return account{Name: a.Name, Session: a.Session, Inside: inside, Unconfirmed: a.Verdict != holder.Confirmed}
	}
	isAnothers := h.table.Attribute(holder.SightingOf(flow.Addr{}, source, &f), h.now).Holders > 0
	if isAnothers {
		return account{}
	}
	// The event that ends an incident may come when the table has forgotten the session.
	var a account
	if last != nil {
		a = h.keys.open(last.Account)
		if !last.Flow().Time.Equal(f.Time) {
			a = account{Name: a.Name}
		}
	}
	if a.Session == "" {
		a.Name = cmp.Or(h.table.Name(subscriber), a.Name)
		a.Unconfirmed = a.Name != ""
	}
	return a
}

// seal encrypts an account with the newest generation.
func (k *keyring) seal(a account) notice.Sealed {
	if a == (account{}) {
		return notice.Sealed{}
	}
	text, err := json.Marshal(a)
	if err != nil {
		panic(fmt.Sprintf("BUG: seal an account: %v", err))
	}
	return k.sealBytes(text)
}

func (k *keyring) sealBytes(plain []byte) notice.Sealed {
	aead, err := k.Cipher(k.Newest())
	if err != nil {
		panic(fmt.Sprintf("BUG: seal with the newest generation: %v", err))
	}
	return notice.Sealed{Generation: k.Newest(), Data: aead.Seal(nil, nil, plain, nil)}
}

func (k *keyring) openBytes(s notice.Sealed) ([]byte, error) {
	aead, err := k.Cipher(s.Generation)
	if err != nil {
		return nil, err
	}
	return aead.Open(nil, nil, s.Data, nil)
}

// open returns the zero account for one that is erased or damaged. Its event identifies the customer without it.
func (k *keyring) open(s notice.Sealed) (a account) {
	text, err := k.openBytes(s)
	if err != nil || json.Unmarshal(text, &a) != nil {
		return account{}
	}
	return a
}

// reseal moves the account of an event to the newest generation.
func (k *keyring) reseal(e *notice.Event) {
	if e.Account.Data != nil && e.Account.Generation != k.Newest() {
		e.Account = k.seal(k.open(e.Account))
	}
}
