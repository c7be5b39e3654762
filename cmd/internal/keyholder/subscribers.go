package keyholder

import (
	"cmp"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/internal/holder"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/internal/flow"
)

// tableFile is the collector's table of subscribers, as the flags name it.
type tableFile struct{ flag, key *string }

// addTableFlag gives cmd the flag that names the table of subscribers.
func addTableFlag(cmd *cobra.Command, key *string) tableFile {
	const usage = "the collector's table of subscribers, the `file` of collector.subscribers.file (default: subscribers beside the key file)"
	return tableFile{cmd.Flags().String("subscribers", "", usage), key}
}

func (f tableFile) path() string {
	return cmp.Or(*f.flag, filepath.Join(filepath.Dir(*f.key), "subscribers"))
}

// check refuses a file that the flag names and that is not there. The default may be missing.
func (f tableFile) check() error {
	if _, err := os.Stat(f.path()); err != nil && *f.flag != "" {
		return fmt.Errorf("--subscribers: %w", err)
	}
	return nil
}

func (f tableFile) read(keys *pseudonym.Keys) (*subscribers.Table, error) {
	if err := f.check(); err != nil {
		return nil, err
	}
	return subscribers.NewReader(f.path()).Read(keys)
}

// account is whose a revealed host is.
type account struct {
	Subscriber string `json:"subscriber,omitempty"`
	Session    string `json:"session,omitempty"` // of the evidence flow
	// Attribution says whether the evidence flow is the subscriber's. If it is disputed, nobody is named.
	Attribution holder.Verdict `json:"attribution,omitempty"`
}

// accountColumns are those of an account in CSV.
var accountColumns = []string{"subscriber", "session", "attribution"}

func (a account) cells() []any { return []any{a.Subscriber, a.Session, string(a.Attribution)} }

// say says an account in a table for people: "alice (session 81a0002f, unconfirmed)".
func (a account) say() string {
	var notes []string
	if a.Session != "" {
		notes = append(notes, "session "+a.Session)
	}
	if a.Attribution == holder.Unconfirmed || a.Attribution == holder.Disputed {
		notes = append(notes, string(a.Attribution))
	}
	if notes == nil {
		return a.Subscriber
	}
	return strings.TrimSpace(a.Subscriber + " (" + strings.Join(notes, ", ") + ")")
}

// register finds the subscribers of revealed hosts, and the addresses of revealed subscribers.
type register struct {
	keys  *pseudonym.Keys
	table *subscribers.Table
	now   time.Time
}

// identify completes a host whose Address is what its pseudonym stands for. It returns the subscriber
// or address that it has added and that no pseudonym of the host names, or the zero Addr.
func (g register) identify(h *revealedHost) (added flow.Addr) {
	if holder.IsSubscriber(h.Address) {
		return g.identifySubscriber(h)
	}
	h.setAddress(hostOf(g.keys, h.Address))
	if !h.hasSource() {
		return flow.Addr{}
	}
	a := holder.Check(g.table, h.Address, cmp.Or(h.Public, h.Address), h.Flow)
	h.account = account{a.Name, a.Session, a.Verdict}
	return a.Subscriber
}

func (g register) identifySubscriber(h *revealedHost) (added flow.Addr) {
	host, source := h.Address, h.Public
	h.subscriber = flow.AddrFrom(host)
	h.Address, h.Public = netip.Addr{}, netip.Addr{}
	if !source.IsValid() {
		h.Flow = nil // without its address it would seem to be one of the present address
		h.Subscriber = g.table.Name(h.subscriber)
		return g.setPresentAddress(h)
	}
	a := holder.Check(g.table, host, source, h.Flow)
	h.account = account{a.Name, a.Session, a.Verdict}
	inside := holder.Inside(g.table, h.subscriber, source, h.Flow)
	if !inside.IsValid() {
		h.setAddress(hostOf(g.keys, source))
		return flow.Addr{}
	}
	h.Public = source
	h.setAddress(hostOf(g.keys, inside))
	return flow.AddrFrom(inside)
}

// setPresentAddress gives a subscriber an address that it holds now, IPv4 before IPv6, and returns it.
func (g register) setPresentAddress(h *revealedHost) flow.Addr {
	held := g.table.Addresses(h.subscriber, g.now)
	if len(held) == 0 {
		return flow.Addr{}
	}
	h.setAddress(slices.MinFunc(held, byAddress))
	return flow.AddrFrom(h.Address)
}

func byAddress(a, b netip.Prefix) int { return a.Addr().Compare(b.Addr()) }

// routable returns the prefixes that a blackhole route for a host may cover now, or why there are none.
func (g register) routable(h *revealedHost) (prefixes []netip.Prefix, whyNot string) {
	switch {
	case h.Attribution == holder.Disputed:
		return nil, "its evidence flow may be another subscriber's"
	case h.subscriber.IsZero() && g.changedHands(h):
		return nil, "the holder of its address has changed since its evidence"
	case h.subscriber.IsZero():
		return []netip.Prefix{h.host}, ""
	}
	prefixes = g.table.Addresses(h.subscriber, g.now)
	slices.SortFunc(prefixes, byAddress)
	if len(prefixes) == 0 {
		return nil, "the subscriber is not known to hold an address alone now"
	}
	return prefixes, ""
}

// targets returns prefixes with their present holders.
func (g register) targets(prefixes []netip.Prefix) (targets []target) {
	for _, p := range prefixes {
		targets = append(targets, target{p, g.table.Holder(p.Addr(), 0, 0, g.now).Subscriber})
	}
	return targets
}

// hasMoved reports whether a route may no longer block the one for whom it was announced.
func (g register) hasMoved(r route) bool {
	now := g.table.Holder(r.prefix.Addr(), 0, 0, g.now)
	holder := r.holder
	if holder.IsZero() { // the accounting may have come after the route
		holder = g.table.Holder(r.prefix.Addr(), 0, 0, r.Announced).Subscriber
	}
	return now.Certainty == subscribers.Ambiguous || now.Subscriber != holder
}

// changedHands reports whether an address may now be another subscriber's than at the time of its evidence.
func (g register) changedHands(h *revealedHost) bool {
	now := g.table.Holder(h.Address, 0, 0, g.now)
	at := h.LastContact
	if h.Flow != nil {
		at = h.Flow.Time
	}
	then := g.table.Holder(h.Address, 0, 0, at)
	return now.Certainty == subscribers.Ambiguous || then.Certainty == subscribers.Ambiguous || now.Subscriber != then.Subscriber
}

// noteHosts leaves an audit line for each address or subscriber that is about to be printed.
func noteHosts(keys *pseudonym.Keys, audit string, r pseudonym.Request, hosts []flow.Addr) error {
	if len(hosts) == 0 {
		return nil
	}
	newest, err := keys.Permuter(keys.Newest())
	if err != nil {
		return err
	}
	r.Pseudonyms = nil
	for _, h := range hosts {
		r.Pseudonyms = append(r.Pseudonyms, newest.Host(h).Pseudonym.Text(newest.Generation()))
	}
	slices.Sort(r.Pseudonyms)
	r.Pseudonyms = slices.Compact(r.Pseudonyms)
	_, err = pseudonym.Reveal(keys, audit, r)
	return err
}
