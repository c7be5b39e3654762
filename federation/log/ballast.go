package log

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"

	"golang.org/x/sys/unix"
)

// A start has to write a little. So that cases can be read after a restart on a full
// disk, a file reserves that space, and such a start removes it.
const (
	ballastFile  = "ballast"
	ballastBytes = 8 << 20
)

// keepBallast makes the ballast file of a state directory, where there is room. Without
// one, only a start on a full disk fails.
func keepBallast(dir string) {
	path := filepath.Join(dir, ballastFile)
	if free, err := freeBytes(dir); err != nil || free < 4*ballastBytes || exists(path) {
		return
	}
	f, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
	if err != nil {
		return
	}
	if errors.Join(allocate(f, ballastBytes), f.Close()) != nil {
		_ = os.Remove(path)
	}
}

// releaseBallast removes the ballast file if the disk is full, and reports whether it did.
func releaseBallast(dir string) bool {
	free, err := freeBytes(dir)
	return err == nil && free < ballastBytes && os.Remove(filepath.Join(dir, ballastFile)) == nil
}

func freeBytes(dir string) (uint64, error) {
	var fs unix.Statfs_t
	if err := unix.Statfs(dir, &fs); err != nil {
		return 0, fmt.Errorf("state directory %s: %w", dir, err)
	}
	return fs.Bavail * uint64(fs.Bsize), nil
}

// explain puts the reason before the error of a write, if that is a full disk: the
// server reports only that a transaction is incomplete, or does not answer.
func (l *Log) explain(err error) error {
	if l.cfg.URL != "" {
		return err
	}
	if full := checkFree(l.cfg.Dir); errors.Is(full, errDiskFull) {
		return fmt.Errorf("%w (%w)", full, err)
	}
	return err
}
