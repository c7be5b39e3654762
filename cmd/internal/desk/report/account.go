package report

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net/netip"

	"github.com/flowhound/flowhound/cmd/internal/desk/holder"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/internal/flow"
)

// account is what the table says of an event's subscriber. It is fixed when the event is made, since
// the table forgets, and stored under the key generation of the event's pseudonyms.
type account struct {
	Name    string     `json:"name,omitempty"`
	Session string     `json:"session,omitempty"`
	Inside  netip.Addr `json:"inside,omitzero"` // see [holder.Inside]
	// Unconfirmed says that no records prove that the flow is this subscriber's.
	Unconfirmed bool `json:"unconfirmed,omitempty"`
}

// Seal implements [notice.Holders].
func (h holders) Seal(e, last *notice.Event) notice.Sealed {
	host := h.keys.address(e.Pseudonym)
	if !holder.IsSubscriber(host) {
		return notice.Sealed{}
	}
	subscriber := flow.AddrFrom(host)
	f := e.Flow()
	source := h.keys.address(f.Public)
	if a := holder.Check(h.table, host, source, &f); a.Subscriber == subscriber {
		return h.keys.seal(account{a.Name, a.Session, holder.Inside(h.table, subscriber, source, &f), a.Verdict != holder.Confirmed})
	}
	isAnothers := h.table.Holder(source, f.Proto, f.SrcPort, f.Time).Certainty != subscribers.Unknown
	if isAnothers {
		return notice.Sealed{}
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
	return h.keys.seal(a)
}

// seal encrypts an account with the newest generation.
func (k *keyring) seal(a account) notice.Sealed {
	if a == (account{}) {
		return notice.Sealed{}
	}
	aead, errKey := k.Cipher(k.Newest())
	text, errText := json.Marshal(a)
	if err := cmp.Or(errKey, errText); err != nil {
		panic(fmt.Sprintf("BUG: seal an account: %v", err))
	}
	return notice.Sealed{Generation: k.Newest(), Data: aead.Seal(nil, nil, text, nil)}
}

// open returns the zero account for one that is erased or damaged. Its event identifies the customer without it.
func (k *keyring) open(s notice.Sealed) (a account) {
	aead, err := k.Cipher(s.Generation)
	if err != nil {
		return account{}
	}
	text, err := aead.Open(nil, nil, s.Data, nil)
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
