package cleanup

import (
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"net/netip"
	"path/filepath"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/flow"
)

// maxNotes bounds those of one customer. An earlier note is needed again when the later cleanups are undone.
const maxNotes = 16

type note struct {
	Cleaned time.Time `json:"cleaned"` // tells the cleanups of a customer apart
	Written time.Time `json:"written"`
	Text    string    `json:"text"`
}

// Note returns that of a cleanup of the log, "" if it has none.
func (s Store) Note(c api.Cleanup) (string, error) {
	_, notes, err := s.notesOf(c.Pseudonym)
	for _, n := range notes {
		if n.Cleaned.Equal(c.Time) {
			return n.Text, nil
		}
	}
	return "", err
}

// SetNote replaces the note of a cleanup of the log. An empty text deletes it.
func (s Store) SetNote(c api.Cleanup, text string, now time.Time) error {
	name, notes, err := s.notesOf(c.Pseudonym)
	if err != nil && !errors.Is(err, errUnreadable) { // lost notes must not keep out new ones
		return err
	}
	notes = slices.DeleteFunc(notes, func(n note) bool { return n.Cleaned.Equal(c.Time) })
	if text != "" {
		notes = append(notes, note{c.Time, now, text})
	}
	surplus := max(len(notes)-maxNotes, 0)
	return s.writeNotes(name, notes[surplus:])
}

// notesOf returns the file of a customer, which is the same for all its pseudonyms, and the notes in it.
func (s Store) notesOf(pseudonym string) (name string, notes []note, err error) {
	host, err := s.reveal(pseudonym)
	if err != nil {
		return "", nil, err
	}
	lasting, err := s.Keys.Lasting()
	if err != nil {
		return "", nil, err
	}
	p := lasting.Host(flow.AddrFrom(host)).Pseudonym
	digest := sha256.Sum256(p[:]) // errors quote the name, and a lasting pseudonym must not be shown
	name = filepath.Join(notesFolder, hex.EncodeToString(digest[:16]))
	_, err = s.read(name, &notes)
	return name, notes, unlessMissing(err)
}

// Knows reports whether the keys have made a pseudonym. Only then can its cleanups have notes.
func (s Store) Knows(pseudonym string) bool {
	_, err := s.reveal(pseudonym)
	return err == nil
}

func (s Store) reveal(pseudonym string) (netip.Addr, error) {
	p, generation, err := flow.ParsePseudonym(pseudonym)
	if err != nil {
		return netip.Addr{}, err
	}
	return s.Keys.Reveal(p, generation)
}

func (s Store) writeNotes(name string, notes []note) error {
	if len(notes) == 0 {
		return s.remove(name)
	}
	return s.write(name, notes)
}
