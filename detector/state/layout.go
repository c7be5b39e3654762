package state

import (
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/flowhound/flowhound/internal/atomicfile"
)

// layout is what must not change in a state directory that is in use.
type layout struct {
	Version int   `json:"version"`
	SliceMS int64 `json:"slice_ms"`
}

// layoutVersion is the version of the state directory.
const layoutVersion = 1

const layoutName = "layout.json"

// SliceIn returns the slice length with which a state directory was made, 0 if it does not tell.
func SliceIn(dir string) time.Duration {
	var have layout
	b, err := os.ReadFile(filepath.Join(dir, layoutName))
	if err != nil || json.Unmarshal(b, &have) != nil {
		return 0
	}
	return time.Duration(have.SliceMS) * time.Millisecond
}

// checkLayout compares the state directory with the configuration, or marks a
// new one.
func (c Config) checkLayout() error {
	path := filepath.Join(c.Dir, layoutName)
	want := layout{layoutVersion, c.Slice.Milliseconds()}
	b, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return atomicfile.Write(path, func(w io.Writer) error { return json.NewEncoder(w).Encode(want) })
	}
	if err != nil {
		return err
	}
	var have layout
	if err := json.Unmarshal(b, &have); err != nil {
		return fmt.Errorf("%s cannot be read (%w): remove the file, and the next start recreates it; do not change the slice length in the configuration", path, err)
	}
	if have.Version != want.Version {
		return fmt.Errorf("%s: version %d, want %d", path, have.Version, want.Version)
	}
	if have.SliceMS != want.SliceMS {
		return fmt.Errorf("%s: the state was made with slices of %d ms and the configuration says %d ms; keep the old length or use another state directory", path, have.SliceMS, want.SliceMS)
	}
	return nil
}
