package report

import (
	"errors"
	"io/fs"
	"os"
	"time"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/internal/atomicfile"
)

// PauseName is the empty file that marks a [Store] as paused.
const PauseName = "paused"

// ErrPaused is the fault of a [Sender] between [Store.Pause] and [EndPause]. It neither reads the
// infected list nor delivers queued events.
var ErrPaused = errors.New("sending is paused, because this node was restored from a backup")

// Pause marks a restored store, which need not exist yet. The original node may still run, and the
// verdicts since the backup are missing. What root creates belongs to the owner of the state directory.
func (s Store) Pause() error {
	if err := atomicfile.MakeDir(string(s)); err != nil {
		return err
	}
	return s.write(PauseName, nil)
}

// IsPaused reports whether the store has the mark of [Store.Pause].
func (s Store) IsPaused() (bool, error) {
	_, err := os.Lstat(s.path(PauseName))
	if errors.Is(err, fs.ErrNotExist) {
		return false, nil
	}
	return err == nil, err
}

// EndPause lets a [Sender] start, with a line in the audit file. What the hourly limit holds stays held.
func EndPause(deps Deps) error {
	r := pseudonym.Request{Time: time.Now(), User: deps.User, Case: auditCase, Reason: "flowhound report resume"}
	if err := pseudonym.Note(deps.AuditFile, r, "pause after a restore ended"); err != nil {
		return err
	}
	return deps.Store.unpause()
}

func (s Store) unpause() error {
	err := os.Remove(s.path(PauseName))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return err
}
