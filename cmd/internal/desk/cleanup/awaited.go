package cleanup

import (
	"crypto/rand"
	"errors"
	"fmt"
	"net/netip"
	"path/filepath"
	"slices"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/holder"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/flow"
)

// maxAwaited bounds the claims that wait. All of them are read every few seconds.
const maxAwaited = 10_000

// ErrFull occurs when no further claim can wait.
var ErrFull = fmt.Errorf("%d cleanups wait for accounting, which is the limit: give the subscriber's name", maxAwaited)

// Claim is a cleanup whose customer is given by a name or an address.
type Claim struct {
	Customer string    `json:"customer"` // as [holder.Register.Find] takes it
	Time     time.Time `json:"time"`
	By       string    `json:"by"`
	Note     string    `json:"note,omitempty"`
	Accepted time.Time `json:"accepted"`
	// Address is set once the claim was recorded for its bare address, for want of a holder.
	Address netip.Addr `json:"address,omitzero"`

	file string // "" until it is stored
}

// Find returns whom a claim stands for at its own time, by the accounting that has arrived until now.
func (s Store) Find(c Claim, table *subscribers.Table, now time.Time) (holder.Found, error) {
	return holder.Register{Keys: s.Keys, Table: table, Now: c.Time, Due: now}.Find(c.Customer)
}

// Await stores a claim until its holder is proven, or replaces the stored one.
func (s Store) Await(c Claim) error {
	if c.file != "" {
		return s.write(c.file, c)
	}
	names, err := s.list(awaitedFolder)
	if err != nil {
		return err
	}
	if len(names) >= maxAwaited {
		return ErrFull
	}
	return s.write(filepath.Join(awaitedFolder, rand.Text()), c)
}

// Done deletes a claim, if it is stored.
func (s Store) Done(c Claim) error {
	if c.file == "" {
		return nil
	}
	return s.remove(c.file)
}

// IsWaiting reports whether some claim may be stored. It needs no keys.
func (s Store) IsWaiting() bool {
	names, err := s.list(awaitedFolder)
	return len(names) > 0 || err != nil
}

// Awaited returns the stored claims, the earliest first. It leaves it to [Store.Sweep] to report damaged ones.
func (s Store) Awaited() (claims []Claim, err error) {
	names, err := s.list(awaitedFolder)
	for _, name := range names {
		c := Claim{file: name}
		if _, err := s.read(name, &c); err == nil {
			claims = append(claims, c)
		}
	}
	slices.SortFunc(claims, func(a, b Claim) int { return a.Time.Compare(b.Time) })
	return claims, err
}

// Presumed returns the stored claims that the next accounting record is expected to prove, the earliest first,
// each with the newest pseudonym of its presumed holder. That may turn out wrong, so they must end no ticket.
func (s Store) Presumed(table *subscribers.Table, now time.Time) (presumed []api.Cleanup, err error) {
	claims, err := s.Awaited()
	for _, c := range claims {
		found, err := s.Find(c, table, now)
		if err != nil {
			continue
		}
		matches, proof := found.Customer()
		if proof == flow.Awaited || proof >= flow.Assumed { // the latter is about to be recorded
			presumed = append(presumed, api.Cleanup{Pseudonym: matches[0].Pseudonym, Time: c.Time, By: c.By})
		}
	}
	return presumed, err
}

// Forget deletes the note of a cleanup that was undone. If it was that of an address, no later holder gets it.
func (s Store) Forget(undone api.Cleanup) error {
	host, err := s.reveal(undone.Pseudonym)
	if err != nil {
		return err
	}
	claims, err := s.Awaited()
	for _, c := range claims {
		if c.Address == host && c.Time.Equal(undone.Time) {
			err = errors.Join(err, s.Done(c))
		}
	}
	return errors.Join(err, s.SetNote(undone, "", time.Time{}))
}
