package app

import (
	"errors"
	"fmt"
	"io/fs"
	"log/slog"
	"os"
	"path/filepath"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/flowhound/flowhound/cmd/internal/backup"
	"github.com/flowhound/flowhound/cmd/internal/desk/report"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/federation/identity"
	"github.com/flowhound/flowhound/internal/flow"
)

// checkStateDir says why this user could not keep state in dir, which need not exist.
func checkStateDir(dir string) error {
	if err := checkWritable(nearestExisting(dir)); err != nil {
		return fmt.Errorf("state_dir: %w", err)
	}
	if isMissing(dir) {
		return nil
	}
	return checkOwner(dir)
}

// checkWritable says why this user could not create a file in dir.
func checkWritable(dir string) error {
	if err := unix.Access(dir+"/", unix.W_OK|unix.X_OK); err != nil {
		return fmt.Errorf("cannot write to %s: %w", dir, err)
	}
	return nil
}

// nearestExisting returns path, or else the folder in which its creation would begin.
func nearestExisting(path string) string {
	for isMissing(path) && filepath.Dir(path) != path {
		path = filepath.Dir(path)
	}
	return path
}

func isMissing(path string) bool {
	_, err := os.Stat(path)
	return errors.Is(err, fs.ErrNotExist) || errors.Is(err, syscall.ENOTDIR)
}

// stateObstacles returns what is wrong with the content of the state directory. Some errors are nil.
func (c Config) stateObstacles(unit *sandbox) []error {
	if isMissing(c.StateDir + "/") {
		return nil
	}
	if err := backup.CheckFinished(c.StateDir); err != nil {
		return []error{fmt.Errorf("state_dir: %w", err)}
	}
	found := c.misfits(c.StateDir, c.Collector.Keys.File, "the state in "+c.StateDir)
	if _, err := identity.Open(c.StateDir, slog.New(slog.DiscardHandler)); err != nil && !errors.Is(err, fs.ErrNotExist) {
		found = append(found, fmt.Errorf("state_dir: %w", err))
	}
	if c.Runs(ReportService) {
		found = append(found, c.checkTickets())
	}
	return append(found, checkOwnerReads(c.StateDir, unit))
}

// checkKeys reads the key file, or says why a start would not create it.
func (c Config) checkKeys() error {
	want := c.Collector.Keys
	if isMissing(want.File) && c.log().Joins() {
		return fmt.Errorf("%s not found: copy it from the first node of log.cluster", want.File)
	}
	if isMissing(want.File) {
		return nil
	}
	keys, err := pseudonym.ReadKeyFile(want.File)
	if err != nil {
		return err
	}
	defer keys.Wipe()
	if want.Generation == 0 {
		return nil
	}
	if _, err := keys.Permuter(flow.Generation(want.Generation)); err != nil {
		return fmt.Errorf("%s: %w", want.File, err)
	}
	return nil
}

// checkTickets says why the sender could not go on with its store.
func (c Config) checkTickets() error {
	keys, err := pseudonym.ReadKeyFile(c.Collector.Keys.File)
	if err != nil {
		return nil // checkKeys reports it
	}
	defer keys.Wipe()
	_, err = report.Changed(string(report.StoreIn(c.StateDir)), keys.Keys)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return fmt.Errorf("state_dir: %w", err)
	}
	return nil
}

// checkOwnerReads finds a file that the owner of a state directory cannot read, as root's cp leaves it.
func checkOwnerReads(dir string, unit *sandbox) error {
	var stat syscall.Stat_t
	if syscall.Stat(dir, &stat) != nil || stat.Uid == 0 {
		return nil
	}
	owner := account{user: stat.Uid, groups: []uint32{stat.Gid}}
	if unit != nil {
		owner.groups = append(owner.groups, unit.groups...)
	}
	return fs.WalkDir(os.DirFS(dir), ".", func(name string, _ fs.DirEntry, _ error) error {
		if name == "lost+found" {
			return fs.SkipDir
		}
		if path := filepath.Join(dir, name); owner.lacks(unix.R_OK, path) {
			return fmt.Errorf("state_dir: its owner cannot read %s: run chown -R --reference=%[2]s/ %[2]s/ && chmod -R u+rX %[2]s/", path, dir)
		}
		return nil
	})
}
