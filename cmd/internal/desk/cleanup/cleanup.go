// Package cleanup stores what only the key holder may know of cleanups: their notes, and the addresses
// of those that wait for the proof of their holder. The log has the rest. See docs/decisions/0038-cleanups.md.
package cleanup

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strings"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/internal/atomicfile"
	"github.com/flowhound/flowhound/internal/flow"
)

// DirName is that of a [Store] in the state directory.
const DirName = "cleanups"

// The folders of a store. A backup copies them in this order, which is the one in which a note moves.
const (
	awaitedFolder = "awaited"
	notesFolder   = "notes"
)

// Store has one small encrypted file for each thing, so that a change costs the same however much is stored.
// What a method has stored is on disk when it returns. One goroutine may make changes, while any process reads.
type Store struct {
	StateDir string
	Keys     *pseudonym.Keys
}

// envelope is the content of a file.
type envelope struct {
	Generation flow.Generation `json:"generation"`
	Sealed     []byte          `json:"sealed"` // JSON
}

func (s Store) path(name string) string { return filepath.Join(s.StateDir, DirName, name) }

// list returns the files of a folder, by their names in the store.
func (s Store) list(folder string) (names []string, err error) {
	entries, err := os.ReadDir(s.path(folder))
	for _, e := range entries {
		if !strings.HasSuffix(e.Name(), atomicfile.TempSuffix) {
			names = append(names, filepath.Join(folder, e.Name()))
		}
	}
	return names, unlessMissing(err)
}

// read decodes a file into v, and returns the generation that has sealed it.
func (s Store) read(name string, v any) (flow.Generation, error) {
	content, err := os.ReadFile(s.path(name))
	if err != nil {
		return 0, err
	}
	unreadable := fmt.Errorf("%s: %w", s.path(name), errUnreadable)
	var e envelope
	if json.Unmarshal(content, &e) != nil {
		return 0, unreadable
	}
	aead, err := s.Keys.Cipher(e.Generation)
	if err != nil {
		return 0, unreadable
	}
	text, err := aead.Open(nil, nil, e.Sealed, []byte(name))
	if err != nil {
		return 0, unreadable
	}
	return e.Generation, json.Unmarshal(text, v)
}

var errUnreadable = errors.New("damaged, or its key is gone")

// write replaces a file, and seals it with the newest generation.
func (s Store) write(name string, v any) error {
	text, errText := json.Marshal(v)
	aead, errKey := s.Keys.Cipher(s.Keys.Newest())
	if err := cmp.Or(errText, errKey); err != nil {
		return err
	}
	for _, folder := range []string{"", filepath.Dir(name)} {
		if err := atomicfile.MakeDir(s.path(folder)); err != nil {
			return err
		}
	}
	e := envelope{s.Keys.Newest(), aead.Seal(nil, nil, text, []byte(name))}
	return atomicfile.Write(s.path(name), func(w io.Writer) error { return json.NewEncoder(w).Encode(e) })
}

func (s Store) remove(name string) error { return unlessMissing(os.Remove(s.path(name))) }

func unlessMissing(err error) error {
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}
