// Package support remembers whom each support login has found, and limits its searches, so that they
// cannot be used to list the customers.
package support

import (
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

// The budget of a login. An agent who takes a call every two minutes has 30 callers in an hour, and 240
// in a shift. The rest is for typing errors and similar names.
const (
	SearchesPerHour  = 200
	CustomersPerHour = 100
	CustomersPerDay  = 500
)

// AccessTime is how long a login reaches a customer after it has found them.
const AccessTime = 2 * time.Hour

const day = 24 * time.Hour

// Ledger has the searches of the last day, in memory only. A customer is the address or subscriber behind
// a pseudonym, and so stays the same when the keys are rotated. It is safe for concurrent use.
type Ledger struct {
	logger *slog.Logger

	mu       sync.Mutex // guards accounts
	accounts map[string]*account
}

// account is what one login has used of its budget, in all its sessions.
type account struct {
	searches []time.Time
	found    map[flow.Addr]time.Time // when last
	reason   string                  // of the last search
	logged   time.Time               // the last refusal that has a log line
}

// NewLedger returns an empty ledger, which logs when a login reaches a limit.
func NewLedger(logger *slog.Logger) *Ledger {
	return &Ledger{logger: logger, accounts: map[string]*account{}}
}

// Search counts a search, or returns the limit that forbids it.
func (l *Ledger) Search(login, reason string, now time.Time) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	a := l.account(login)
	a.searches = slices.DeleteFunc(a.searches, func(at time.Time) bool { return now.Sub(at) >= time.Hour })
	if len(a.searches) >= SearchesPerHour {
		return l.refuse(login, SearchesPerHour, "searches in an hour", now)
	}
	a.searches = append(a.searches, now)
	a.reason = reason
	return nil
}

// LastReason returns the reason of a login's last search.
func (l *Ledger) LastReason(login string) string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.account(login).reason
}

// Grant lets a login reach the customers that it has found. If that would exceed a limit, it grants none.
func (l *Ledger) Grant(login string, customers []flow.Addr, now time.Time) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	a := l.account(login)
	found := foundAfter(a.found, now.Add(-day))
	for _, customer := range customers {
		found[customer] = now
	}
	if len(found) > CustomersPerDay {
		return l.refuse(login, CustomersPerDay, "customers in 24 hours", now)
	}
	if len(foundAfter(found, now.Add(-time.Hour))) > CustomersPerHour {
		return l.refuse(login, CustomersPerHour, "customers in an hour", now)
	}
	a.found = found
	return nil
}

// HasFound reports whether a login has found a customer within [AccessTime].
func (l *Ledger) HasFound(login string, customer flow.Addr, now time.Time) bool {
	l.mu.Lock()
	defer l.mu.Unlock()
	at, isFound := l.account(login).found[customer]
	return isFound && now.Sub(at) < AccessTime
}

func (l *Ledger) account(login string) *account {
	if l.accounts[login] == nil {
		l.accounts[login] = &account{found: map[flow.Addr]time.Time{}}
	}
	return l.accounts[login]
}

func foundAfter(found map[flow.Addr]time.Time, since time.Time) map[flow.Addr]time.Time {
	recent := maps.Clone(found)
	maps.DeleteFunc(recent, func(_ flow.Addr, at time.Time) bool { return !at.After(since) })
	return recent
}

// refuse logs at most one line a minute for a login.
func (l *Ledger) refuse(login string, most int, what string, now time.Time) error {
	limit := fmt.Sprintf("%d %s", most, what)
	if a := l.account(login); now.Sub(a.logged) >= time.Minute {
		a.logged = now
		l.logger.Warn("a support login has reached its limit", "login", login, "limit", limit)
	}
	return fmt.Errorf("this login has reached its limit of %s: try again later, or hand the call to a colleague", limit)
}
