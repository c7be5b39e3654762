// Package backup copies the state of a machine into one tar archive while the appliance
// runs, and makes a state directory of such an archive.
//
// Files of a log that is written cannot be copied consistently, so the appliance exports its
// messages over a local socket ([Listen]). The command reads all else from disk, with the rights
// of who runs it: keys pass through no socket. Each part is read after those that refer to it:
//
//	waiting cleanups → snapshot → checkpoints (cases) → log (contacts, verdicts, seeds) → the rest → subscribers → keys, audit file
//
// That is a state which a crash could have left, and the next start recovers from it as usual.
package backup

import (
	"context"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"

	"github.com/flowhound/flowhound/cmd/internal/desk/cleanup"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/federation/log"
	"github.com/flowhound/flowhound/internal/atomicfile"
)

// Machine says where the state of a machine is.
type Machine struct {
	Dir  string     // the state directory
	Keys string     // the key file, beside which the audit file is
	Log  log.Config // as the appliance opens it
	// Subscribers is the file of the table of subscribers. Empty means that of the state directory.
	Subscribers string
	// Others are further files of the state whose place the configuration chooses.
	Others []string
	// Inputs are the operator's files that the configuration names. Those in the state directory are copied.
	Inputs []string
	// Config is the configuration file that a backup shall have, "" for that of the state directory, if any.
	Config string
	// ConfigElsewhere is the file that the appliance reads in place of the state directory's, so that a
	// restore brings no second one.
	ConfigElsewhere string
	// Fits, unless it is nil, says why the appliance would not start on the files of a backup in dir.
	Fits func(dir string) error
}

func (m Machine) audit() string { return filepath.Join(filepath.Dir(m.Keys), auditName) }

// Write writes a backup to w and returns what it has. It holds everything that the appliance had
// acknowledged before the call. The request says who asks, for a line of the audit file. After an
// error, what was written is no backup, and [Check] says so.
func Write(ctx context.Context, w io.Writer, m Machine, r pseudonym.Request) (*Manifest, error) {
	root, err := os.OpenRoot(m.Dir)
	if err != nil {
		return nil, fmt.Errorf("state directory: %w", err)
	}
	defer root.Close()
	if err := CheckFinished(m.Dir); err != nil {
		return nil, err
	}
	a := newArchive(ctx, w, r.Time)
	if err := a.addConfig(m); err != nil {
		return nil, err
	}
	withoutState := len(a.Files)
	source, err := dial(ctx, m.Dir)
	switch {
	case errors.Is(err, syscall.ECONNREFUSED):
		err = a.addStopped(root, m)
	case err == nil:
		defer source.Close()
		err = a.addRunning(root, m, source)
	}
	if err == nil {
		err = a.addSubscribers(m)
	}
	if err == nil {
		err = a.addKeys(m, r)
	}
	if err == nil && len(a.Files) == withoutState {
		err = fmt.Errorf("state directory %s is empty: pass the appliance's directory with --state-dir or --config", m.Dir)
	}
	if err != nil {
		return nil, err
	}
	return &a.Manifest, a.close()
}

// addRunning adds the state of an appliance that runs, but for its keys.
func (a *archive) addRunning(root *os.Root, m Machine, source *source) error {
	if source.Keys != "" && !sameFile(source.Keys, m.Keys) {
		return fmt.Errorf("the appliance has its keys in %q, not in %s: pass its configuration with --config", source.Keys, m.Keys)
	}
	// A waiting cleanup is deleted once the log has it.
	if err := a.addTree(root, func(name string) bool { return topOf(name) == cleanup.DirName }); err != nil {
		return err
	}
	if source.HasLog {
		at, err := a.addSnapshot(root)
		if err == nil {
			err = source.export(a)
		}
		if err != nil {
			return err
		}
		if at > 0 && a.Log.First > at+1 {
			return errors.New("the log dropped messages that the snapshot needs: write the backup to a faster disk, or raise log.max_bytes")
		}
	}
	return a.addTree(root, m.isSettled)
}

func sameFile(a, b string) bool {
	first, err1 := os.Stat(a)
	second, err2 := os.Stat(b)
	return err1 == nil && err2 == nil && os.SameFile(first, second)
}

// addSnapshot adds the newest snapshot and returns its place in the log, 0 if there is none.
func (a *archive) addSnapshot(root *os.Root) (at uint64, err error) {
	if _, err := root.Stat(snapshotsDir); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return 0, err // a link that leads elsewhere, which Glob would pass over
	}
	for gone := ""; ; {
		names, err := fs.Glob(root.FS(), snapshotsDir+"/*.snapshot")
		if err != nil || len(names) == 0 {
			return 0, err
		}
		name := slices.Max(names)
		f, err := root.Open(name)
		if errors.Is(err, fs.ErrNotExist) && name != gone { // newer ones have replaced it
			gone = name
			continue
		}
		if err != nil {
			return 0, err
		}
		at, _ = strconv.ParseUint(strings.TrimSuffix(path.Base(name), ".snapshot"), 10, 64)
		return at, errors.Join(a.addFile(name, f), f.Close())
	}
}

// addStopped adds the files of a state directory that nobody uses, the log's too, but for the keys.
func (a *archive) addStopped(root *os.Root, m Machine) error {
	unlock, err := lock(root)
	if err != nil {
		return fmt.Errorf("%w, which does not offer backups because it is starting, is an earlier release, or is in another network namespace; stop it, or run the backup in its namespace", err)
	}
	defer unlock()
	a.Stopped = true
	return a.addTree(root, m.isCopiedStopped)
}

// isKeyHolders reports whether a name is that of the key file, of the announced routes or of a file of the audit chain.
func isKeyHolders(name string) bool {
	return name == keysName || name == routesName || strings.HasPrefix(name, auditName)
}

// lock takes the lock that an embedded log holds of its state directory.
func lock(root *os.Root) (unlock func(), err error) {
	f, err := root.Open(lockName)
	if errors.Is(err, fs.ErrNotExist) {
		return func() {}, nil
	}
	if err != nil {
		return nil, err
	}
	if atomicfile.TryLock(f) != nil {
		return nil, errors.Join(errUsed(root.Name()), f.Close())
	}
	return func() { _ = f.Close() }, nil
}

func errUsed(dir string) error { return fmt.Errorf("state directory %s is used by an appliance", dir) }

// addTree adds the wanted regular files in the wanted folders of a state directory, unless the archive has them.
func (a *archive) addTree(root *os.Root, wanted func(name string) bool) error {
	return fs.WalkDir(root.FS(), ".", func(name string, d fs.DirEntry, err error) error {
		switch {
		case err != nil || name == ".":
			return err
		case !wanted(name) || a.Files[name] != "":
			if d.IsDir() {
				return fs.SkipDir
			}
			return nil
		case d.IsDir():
			return nil
		case !d.Type().IsRegular():
			if a.Stopped && (name == "log" || name == "cluster" || name == snapshotsDir) {
				return fmt.Errorf("%s is a symbolic link, which a backup does not follow: mount that disk there instead", filepath.Join(root.Name(), name))
			}
			a.warn("%s skipped: not a regular file", name)
			return nil
		}
		f, err := root.Open(name)
		if errors.Is(err, fs.ErrNotExist) { // renamed meanwhile
			return nil
		}
		if err != nil {
			return err
		}
		return errors.Join(a.addFile(name, f), f.Close())
	})
}

// addKeys adds the key file, the announced routes and the audit chain, which gets a line first. A chain
// that is broken is copied as it is: it must not cost the backup.
func (a *archive) addKeys(m Machine, r pseudonym.Request) error {
	keys, err := pseudonym.ReadKeyFile(m.Keys)
	if errors.Is(err, fs.ErrNotExist) {
		return nil // a detector has none
	}
	if err != nil {
		return err
	}
	keys.Wipe()
	if err := pseudonym.Note(m.audit(), r, "copied the keys into a backup"); err != nil {
		a.warn("cannot write the audit line for the backup: %v", err)
	}
	// Files are opened under the lock and read without it: a slow disk holds up no reveal.
	var files []*os.File
	var infos []fs.FileInfo
	defer func() {
		for _, f := range files {
			_ = f.Close()
		}
	}()
	open := func(names []string) error {
		for _, name := range names {
			f, err := os.OpenFile(name, os.O_RDONLY|syscall.O_NOFOLLOW, 0)
			if err != nil {
				return err
			}
			files = append(files, f)
			info, err := f.Stat()
			if err != nil {
				return err
			}
			infos = append(infos, info)
		}
		return nil
	}
	if err := open([]string{m.Keys}); err != nil {
		return err
	}
	if err := open([]string{filepath.Join(filepath.Dir(m.Keys), routesName)}); err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	if _, err := os.Lstat(m.audit()); err == nil {
		if err := pseudonym.HoldAudit(m.audit(), open); err != nil {
			return err
		}
	}
	for i, f := range files {
		name := infos[i].Name()
		if i == 0 {
			name = keysName
		}
		if err := a.add(name, infos[i].Size(), f); err != nil {
			return err
		}
	}
	return nil
}
