package report

import (
	"errors"
	"io/fs"
	"os"

	"github.com/flowhound/flowhound/internal/atomicfile"
)

// PauseName is the empty file that marks a [Store] as paused.
const PauseName = "paused"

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
