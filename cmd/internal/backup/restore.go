package backup

import (
	"bufio"
	"bytes"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"log/slog"
	"os"
	"path"
	"path/filepath"
	"strings"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/federation/identity"
	"github.com/flowhound/flowhound/federation/log"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/atomicfile"
)

// Directories of a restore, in the state directory: that may be a mount point or a link.
const (
	stagingName    = "restoring" // has the new state until it is whole
	replacedPrefix = "replaced-" // and a time: has the state from before
)

// ErrNotEmpty occurs when a restore finds a state that it was not told to replace.
var ErrNotEmpty = errors.New("it is not empty")

// CheckFinished refuses a state directory in which a restore is under way or was interrupted.
func CheckFinished(dir string) error {
	if _, err := os.Lstat(filepath.Join(dir, stagingName)); err == nil {
		return fmt.Errorf("state directory %s: a restore has not finished: wait for it, or run flowhound restore again", dir)
	}
	return nil
}

// Restored tells what a restore did.
type Restored struct {
	*Manifest
	Replaced string // the directory with the state from before, "" if there was none
	// Left names the operator's own entries of the state directory, which stay as they are.
	Left []string
	// Changed names the files of secrets and logins among them that differ from the backup's.
	Changed []string
	// Tickets, Routes and Accounting say what became of the records of what was sent and acknowledged.
	Tickets, Routes, Accounting Record
	// Rotated says that the key file has kept generations from after the backup.
	Rotated bool
}

// Restore makes the state of a machine from an archive, which it reads more than once. It checks
// all of it first, also against the configuration, and deletes nothing: with replace, a state that is
// there is moved aside, except for the records of what was sent. The operator's own files stay. The
// request says who asks, for a line of the audit file.
func Restore(ctx context.Context, in io.ReadSeeker, m Machine, replace bool, readers Readers, r pseudonym.Request) (*Restored, error) {
	manifest, err := Check(ctx, bufio.NewReader(in))
	if err != nil {
		return nil, err
	}
	if err := os.MkdirAll(m.Dir, 0o700); err != nil {
		return nil, fmt.Errorf("state directory: %w", err)
	}
	root, err := os.OpenRoot(m.Dir)
	if err != nil {
		return nil, fmt.Errorf("state directory: %w", err)
	}
	defer root.Close()
	unlock, err := claim(ctx, root)
	if err != nil {
		return nil, fmt.Errorf("%w: stop it first, under systemd with its sockets: systemctl stop 'flowhound*'", err)
	}
	defer unlock()
	unlockReport, err := lockReport(root)
	if err != nil {
		return nil, err
	}
	defer unlockReport()
	s := restore{Restored: Restored{Manifest: manifest}, Machine: m, root: root, in: in, readers: readers}
	old, err := s.sortEntries()
	if err == nil && len(old) > 0 && !replace {
		err = ErrNotEmpty
	}
	if err != nil {
		return nil, fmt.Errorf("state directory %s: %w", m.Dir, err)
	}
	s.interrupted = CheckFinished(m.Dir) != nil
	if err := s.stage(ctx); err != nil {
		return nil, s.abandon(err)
	}
	if err := s.swap(old, r.Time); err != nil {
		return nil, err
	}
	// No appliance starts before the staging directory is gone, and so none without the pause.
	if err := report.StoreIn(m.Dir).Pause(); err != nil {
		return nil, fmt.Errorf("pause the notices: %w", err)
	}
	s.Changed = s.changedSecrets()
	if err := s.finishSubscribers(); err != nil {
		return nil, err
	}
	if err := s.finishKeys(r); err != nil {
		return nil, err
	}
	return &s.Restored, errors.Join(root.RemoveAll(stagingName), s.settle("."))
}

// abandon frees the space of a staging that failed with err. The directory itself stays unless
// the state from before is whole.
func (s *restore) abandon(err error) error {
	if s.imported {
		err = fmt.Errorf("%w; the server at log.url has a part of the log: remove its streams before the next restore", err)
	}
	if s.imported || s.interrupted {
		return errors.Join(err, s.emptyStaging())
	}
	return errors.Join(err, s.root.RemoveAll(stagingName))
}

// emptyStaging returns when an empty staging directory is on disk. One that is there is never
// removed on the way: it keeps appliances from starting.
func (s *restore) emptyStaging() error {
	if err := s.root.MkdirAll(stagingName, 0o700); err != nil {
		return err
	}
	entries, err := fs.ReadDir(s.root.FS(), stagingName)
	for _, e := range entries {
		err = errors.Join(err, s.root.RemoveAll(path.Join(stagingName, e.Name())))
	}
	return errors.Join(err, s.settle("."))
}

// claim keeps appliances and other restores out of a state directory.
func claim(ctx context.Context, root *os.Root) (release func(), err error) {
	if running, err := dial(ctx, root.Name()); err == nil { // one whose log is elsewhere holds no lock
		return nil, errors.Join(errUsed(root.Name()), running.Close())
	}
	dir, err := root.Open(".")
	if err != nil {
		return nil, err
	}
	if atomicfile.TryLock(dir) != nil {
		return nil, errors.Join(fmt.Errorf("state directory %s is used by another restore", root.Name()), dir.Close())
	}
	unlock, err := lock(root)
	if err != nil {
		return nil, errors.Join(err, dir.Close())
	}
	return func() { unlock(); _ = dir.Close() }, nil
}

// restore is one call of Restore.
type restore struct {
	Restored
	Machine
	root        *os.Root
	in          io.ReadSeeker
	readers     Readers
	imported    bool // a server elsewhere has been written to
	interrupted bool // so was an earlier restore: the state may be half of each, and must not start
	sameKeys    bool // the key file from before is a copy of the backup's
	// keptSubscribers names the files of the table that stay in their usual place.
	keptSubscribers map[string]bool
}

// each passes the members of the archive to use.
func (s *restore) each(ctx context.Context, use func(name string, content io.Reader) error) error {
	if _, err := s.in.Seek(0, io.SeekStart); err != nil {
		return err
	}
	_, err := read(ctx, bufio.NewReaderSize(s.in, 1<<20), use)
	return err
}

// stage makes the new state in the staging directory, and returns when it is on disk.
func (s *restore) stage(ctx context.Context) error {
	if err := s.emptyStaging(); err != nil {
		return err
	}
	err := s.each(ctx, func(name string, content io.Reader) error {
		if strings.HasPrefix(name, messagesPrefix) || strings.HasPrefix(name, checkpointPrefix) {
			return nil
		}
		name = path.Join(stagingName, name)
		if err := s.root.MkdirAll(path.Dir(name), 0o700); err != nil {
			return err
		}
		f, err := s.root.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o600)
		if err != nil {
			return err
		}
		_, err = io.Copy(f, content)
		return errors.Join(err, f.Close())
	})
	if err == nil && s.Fits != nil { // before a server elsewhere is written to
		err = s.Fits(filepath.Join(s.Dir, stagingName))
	}
	if err == nil {
		err = s.yieldToOperator()
	}
	if err == nil && s.Manifest.Log != nil {
		err = s.importLog(ctx)
	}
	if err == nil {
		err = s.keepRecords()
	}
	if err != nil {
		return err
	}
	return fs.WalkDir(s.root.FS(), stagingName, func(name string, _ fs.DirEntry, err error) error {
		if err != nil {
			return err
		}
		return s.settle(name)
	})
}

// settle gives a file or directory to the owner of the state directory, and syncs it.
func (s *restore) settle(name string) error {
	f, err := s.root.Open(name)
	if err != nil {
		return err
	}
	return errors.Join(atomicfile.Give(f, s.Dir), f.Sync(), f.Close())
}

// importLog fills a new embedded log, which a cluster's first box then brings to the others, or
// that of the operator's own server.
func (s *restore) importLog(ctx context.Context) (err error) {
	cfg, quiet := s.Machine.Log, slog.New(slog.DiscardHandler)
	cfg.Dir, cfg.Listen, cfg.Cluster, cfg.SyncAlways = filepath.Join(s.Dir, stagingName), "", nil, false
	if cfg.URL == "" {
		cfg.MaxAge, cfg.MaxBytes = 0, max(cfg.MaxBytes, 2*s.Bytes) // the appliance sets its own limits
	} else if cfg.Identity, err = identity.Open(cfg.Dir, quiet); errors.Is(err, fs.ErrNotExist) {
		cfg.Identity = nil
	} else if err != nil {
		return err
	}
	opening, cancel := context.WithTimeout(ctx, offerTimeout)
	defer cancel()
	l, err := log.Open(opening, cfg, log.Deps{Logger: quiet})
	if err != nil {
		return err
	}
	defer l.Close()
	if err := l.Import(ctx, *s.Manifest.Log, func(yield func(wire.Entry, error) bool) {
		s.imported = cfg.URL != ""
		s.messages(ctx, yield)
	}); err != nil {
		return err
	}
	return s.each(ctx, func(name string, content io.Reader) error {
		name, ok := strings.CutPrefix(name, checkpointPrefix)
		if !ok {
			return nil
		}
		data, err := io.ReadAll(content)
		if err == nil {
			_, err = l.Save(ctx, name, 0, data)
		}
		return err
	})
}

// messages yields the messages of the archive.
func (s *restore) messages(ctx context.Context, yield func(wire.Entry, error) bool) {
	stopped := errors.New("stopped")
	err := s.each(ctx, func(name string, content io.Reader) error {
		for strings.HasPrefix(name, messagesPrefix) {
			e, err := readEntry(content)
			if err == io.EOF {
				break
			}
			if err != nil {
				return err
			}
			if !yield(e, nil) {
				return stopped
			}
		}
		return nil
	})
	if err != nil && !errors.Is(err, stopped) {
		yield(wire.Entry{}, err)
	}
}

// swap moves the old entries of the state directory aside, and the staged ones in. No appliance
// starts until the staging directory is gone.
func (s *restore) swap(old []string, now time.Time) error {
	if err := s.mergeSecrets(); err != nil {
		return err
	}
	staged, err := s.entries(stagingName)
	if err != nil {
		return err
	}
	if len(old) > 0 {
		if s.Replaced, err = os.MkdirTemp(s.Dir, replacedPrefix+now.UTC().Format("20060102T150405Z-")); err != nil {
			return err
		}
		if old, err = s.leaveRecords(old); err != nil {
			return err
		}
		if err := s.move(old, ".", filepath.Base(s.Replaced)); err != nil {
			return err
		}
	}
	return s.move(staged, stagingName, ".")
}

func (s *restore) move(names []string, from, to string) error {
	for _, name := range names {
		if err := s.root.Rename(path.Join(from, name), path.Join(to, name)); err != nil {
			return err
		}
	}
	return s.settle(to)
}

// errThere occurs when the place of a key holder's file has another one.
var errThere = errors.New("already exists; keep it if it is the same or newer")

// finishKeys brings the keys to where the configuration has them, and notes the restore in the
// audit file. Other files in that place and a missing audit line are warnings.
func (s *restore) finishKeys(r pseudonym.Request) error {
	if s.Files[keysName] == "" {
		return nil
	}
	if err := s.placeKeys(); errors.Is(err, errThere) {
		s.Warnings = append(s.Warnings, fmt.Sprintf("keys and audit file of the backup are in %s, not beside %s: %v", s.Dir, s.Keys, err))
		return nil
	} else if err != nil {
		return fmt.Errorf("move keys and audit file to %s: %w", s.Keys, err)
	}
	if err := pseudonym.Note(s.audit(), r, "restored the backup of "+s.Time.Format(time.RFC3339)); err != nil {
		s.Warnings = append(s.Warnings, "cannot write the audit line for the restore: "+err.Error())
	}
	return nil
}

// placeKeys moves the key file and the audit chain out of the state directory, if the
// configuration has them elsewhere. It overwrites nothing.
func (s *restore) placeKeys() error {
	return s.place(isKeyHolders, func(name string) string {
		if name == keysName {
			return s.Keys
		}
		return filepath.Join(filepath.Dir(s.Keys), name)
	})
}

// place moves the chosen files out of the state directory, unless that is their place. It moves none
// if the place of one has another file.
func (s *restore) place(chosen func(name string) bool, placeOf func(name string) string) error {
	places, placed := map[string]string{}, []string(nil)
	for name := range s.Files {
		to := placeOf(name)
		if !chosen(name) || sameFile(to, filepath.Join(s.Dir, name)) {
			continue
		}
		if hasSum(to, s.Files[name]) { // as after an interrupted restore
			placed = append(placed, name)
			continue
		}
		if _, err := os.Lstat(to); err == nil {
			return fmt.Errorf("%s %w", to, errThere)
		}
		places[name] = to
	}
	for _, name := range placed {
		if err := s.root.Remove(name); err != nil {
			return err
		}
	}
	for name, to := range places {
		content, err := s.root.ReadFile(name)
		if err == nil {
			err = atomicfile.MakeDir(filepath.Dir(to))
		}
		if err == nil {
			err = atomicfile.Write(to, func(w io.Writer) error { _, err := io.Copy(w, bytes.NewReader(content)); return err })
		}
		clear(content)
		if err == nil {
			err = s.root.Remove(name)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// hasSum reports whether there is a regular file at path with a SHA-256.
func hasSum(path, want string) bool {
	if info, err := os.Stat(path); err != nil || !info.Mode().IsRegular() {
		return false
	}
	f, err := os.Open(path)
	if err != nil {
		return false
	}
	defer f.Close()
	sum := sha256.New()
	_, err = io.Copy(sum, f)
	return err == nil && hex.EncodeToString(sum.Sum(nil)) == want
}
