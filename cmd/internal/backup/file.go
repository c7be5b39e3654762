package backup

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"

	"github.com/flowhound/flowhound/internal/atomicfile"
)

// WriteFile replaces the file at path once write has succeeded. Unlike the files of a state
// directory it stays the caller's, whoever owns its folder: it has the keys.
func WriteFile(path, stateDir string, write func(io.Writer) error) error {
	if info, err := os.Lstat(path); err == nil && !info.Mode().IsRegular() {
		return fmt.Errorf("%s is not a regular file: give a file name, or - for standard output", path)
	}
	folder, _ := os.Stat(filepath.Dir(path))
	if state, err := os.Stat(stateDir); err == nil && folder != nil && os.SameFile(folder, state) {
		return fmt.Errorf("%s is in the state directory: choose a file on another disk", path)
	}
	removeLeftovers(path)
	f, err := os.CreateTemp(filepath.Dir(path), filepath.Base(path)+".*"+atomicfile.TempSuffix)
	if err != nil {
		return fmt.Errorf("%s: %w", path, cmp.Or(errors.Unwrap(err), err))
	}
	defer os.Remove(f.Name())
	defer f.Close()
	_ = atomicfile.Lock(f) // where there are no locks, nothing is removed either
	if err = write(f); err == nil {
		err = f.Sync()
	}
	if failed := new(fs.PathError); errors.As(err, &failed) && failed.Path == f.Name() {
		return fmt.Errorf("%s: %w", path, failed.Err)
	}
	if err != nil {
		return err
	}
	return atomicfile.Rename(f.Name(), path)
}

// removeLeftovers removes the temporary files of backups to path that were killed. Each can be
// as large as the log, and have the keys. A backup that runs holds a lock on its own.
func removeLeftovers(path string) {
	entries, _ := os.ReadDir(filepath.Dir(path)) // the backup reports a folder that is of no use
	for _, e := range entries {
		rest, ours := strings.CutPrefix(e.Name(), filepath.Base(path)+".")
		number, temporary := strings.CutSuffix(rest, atomicfile.TempSuffix)
		if _, err := strconv.ParseUint(number, 10, 64); err != nil || !ours || !temporary || !e.Type().IsRegular() {
			continue
		}
		f, err := os.OpenFile(filepath.Join(filepath.Dir(path), e.Name()), os.O_RDWR|syscall.O_NOFOLLOW, 0)
		if err != nil {
			continue
		}
		if atomicfile.TryLock(f) == nil {
			_ = os.Remove(f.Name())
		}
		_ = f.Close()
	}
}
