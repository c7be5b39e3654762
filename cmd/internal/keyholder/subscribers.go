package keyholder

import (
	"cmp"
	"fmt"
	"net/netip"
	"os"
	"path/filepath"
	"strings"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/desk/holder"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/subscribers"
)

// tableFile is the collector's table of subscribers, as the flags name it.
type tableFile struct{ flag, key *string }

// addTableFlag gives cmd the flag that names the table of subscribers.
func addTableFlag(cmd *cobra.Command, key *string) tableFile {
	const usage = "the collector's table of subscribers, the `file` of collector.subscribers.file (default: subscribers beside the key file)"
	flag := cmd.Flags().String("subscribers", "", usage)
	cli.Bind(cmd, "subscribers", cli.SubscribersFile)
	return tableFile{flag, key}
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

func (f tableFile) readTopic(keys *pseudonym.Keys, topic subscribers.Topic) (*subscribers.Table, error) {
	if err := f.check(); err != nil {
		return nil, err
	}
	return subscribers.ReadTopic(f.path(), keys, topic)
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

// register knows whom a route would block.
type register struct{ holder.Register }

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
	prefixes = g.Held(h.subscriber)
	if len(prefixes) == 0 {
		return nil, "the subscriber is not known to hold an address alone now"
	}
	return prefixes, ""
}

// targets returns prefixes with their present holders.
func (g register) targets(prefixes []netip.Prefix) (targets []target) {
	for _, p := range prefixes {
		targets = append(targets, target{p, g.Table.AttributeAddress(p.Addr(), g.Now).Subscriber})
	}
	return targets
}

// hasMoved reports whether a route may no longer block the one for whom it was announced.
func (g register) hasMoved(r route) bool {
	now := g.Table.AttributeAddress(r.prefix.Addr(), g.Now)
	holder := r.holder
	if holder.IsZero() { // the accounting may have come after the route
		holder = g.Table.AttributeAddress(r.prefix.Addr(), r.Announced).Subscriber
	}
	return now.Holders > 1 || now.Subscriber != holder
}

// changedHands reports whether an address may now be another subscriber's than at the time of its evidence.
func (g register) changedHands(h *revealedHost) bool {
	now := g.Table.AttributeAddress(h.Address, g.Now)
	at := h.LastContact
	if h.Flow != nil {
		at = h.Flow.Time
	}
	then := g.Table.AttributeAddress(h.Address, at)
	return now.Holders > 1 || then.Holders > 1 || now.Subscriber != then.Subscriber
}
