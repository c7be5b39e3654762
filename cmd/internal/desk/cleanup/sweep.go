package cleanup

import (
	"cmp"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/cases"
)

const (
	// patience is how long a claim waits for its holder: twice as long as any accounting record is awaited.
	patience = 24 * time.Hour
	// notesLast is as long as a detector remembers their cleanups.
	notesLast = cases.CleanupDays * 24 * time.Hour
)

// Sweep deletes what has expired by a date. It seals the rest with the newest generation, so that the
// others can be erased. It goes on after an error, and returns the first.
func (s Store) Sweep(date time.Time) error {
	claims, errClaims := s.list(awaitedFolder)
	notes, errNotes := s.list(notesFolder)
	err := cmp.Or(errClaims, errNotes)
	for _, name := range claims {
		err = cmp.Or(err, s.sweepClaim(name, date))
	}
	for _, name := range notes {
		err = cmp.Or(err, s.sweepNotes(name, date))
	}
	return err
}

func (s Store) sweepClaim(name string, date time.Time) error {
	var c Claim
	generation, err := s.read(name, &c)
	switch {
	case err != nil:
		return err
	case date.Sub(c.Accepted) > patience:
		return s.remove(name)
	case generation != s.Keys.Newest():
		return s.write(name, c)
	}
	return nil
}

func (s Store) sweepNotes(name string, date time.Time) error {
	var notes []note
	generation, err := s.read(name, &notes)
	if err != nil {
		return err
	}
	kept := slices.DeleteFunc(notes, func(n note) bool { return date.Sub(n.Written) > notesLast })
	if len(kept) == len(notes) && generation == s.Keys.Newest() {
		return nil
	}
	return s.writeNotes(name, kept)
}
