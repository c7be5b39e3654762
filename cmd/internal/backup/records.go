package backup

import (
	"crypto/sha256"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/internal/atomicfile"
)

// Record says what a restore did with a record of what was sent to the outside world. A restore takes
// back no ticket, no route and no acknowledgement of accounting, so it keeps their records unless the
// backup has newer ones.
type Record struct {
	Kept bool // the one from before is in use
	// Gap says why the record may lack what was sent after the backup. It is nil if it lacks nothing.
	Gap error
}

// Reader returns when the record at a path last changed, by its content: a restored file has a new time.
// It fails if the record is damaged, or cannot be used with the keys.
type Reader func(path string, keys *pseudonym.Keys) (time.Time, error)

// Readers know the formats of the records.
type Readers struct {
	Tickets Reader // of the directory of flowhound report
	Routes  Reader // of the file of announced routes
}

var (
	errNoRecord    = errors.New("this machine has no later record")
	errOlderRecord = errors.New("the record on this machine is no newer than the backup")
)

// lockReport takes the lock that a running flowhound report holds.
func lockReport(root *os.Root) (unlock func(), err error) {
	f, err := root.Open(path.Join(reportDir, lockName))
	if err != nil { // then no service has opened it either
		return func() {}, nil
	}
	if atomicfile.TryLock(f) != nil {
		return nil, errors.Join(fmt.Errorf("state directory %s is used by flowhound report: stop it first", root.Name()), f.Close())
	}
	return func() { _ = f.Close() }, nil
}

// keepRecords decides which records stay, and changes the staged state to fit. It changes nothing else.
func (s *restore) keepRecords() error {
	if s.Files[keysName] == "" {
		return nil // only the holder of the keys sends anything
	}
	keys, err := s.stageKeys()
	if err != nil {
		return err
	}
	defer keys.Wipe()

	s.Tickets = s.choose(s.readers.Tickets, filepath.Join(s.Dir, reportDir), reportDir, keys)
	if s.Tickets.Kept {
		if err := s.root.RemoveAll(path.Join(stagingName, reportDir)); err != nil {
			return err
		}
	}
	if err := s.keepSubscribers(keys); err != nil {
		return err
	}
	routes := filepath.Join(filepath.Dir(s.Keys), routesName)
	s.Routes = s.choose(s.readers.Routes, routes, routesName, keys)
	if !s.Routes.Kept {
		return nil
	}
	return s.stageCopy(routes, routesName)
}

// stageKeys gives the staged key file the generations from after the backup, in which the records
// and other collectors name their hosts by now. It returns the result.
func (s *restore) stageKeys() (*pseudonym.Keys, error) {
	staged, err := pseudonym.ReadKeyFile(filepath.Join(s.Dir, stagingName, keysName))
	if err != nil {
		return nil, err
	}
	present, err := pseudonym.ReadKeyFile(s.Keys)
	if err != nil { // a lost or damaged key file is a reason to restore
		return staged.Keys, nil
	}
	defer present.Wipe()
	saved := staged.Newest()
	err = staged.Extend(present.Keys)
	if errors.Is(err, pseudonym.ErrOtherKeys) {
		return staged.Keys, nil
	}
	s.sameKeys = true
	s.Rotated = staged.Newest() > saved
	return staged.Keys, err
}

// choose compares the present record with the staged one of a name.
func (s *restore) choose(read Reader, present, name string, keys *pseudonym.Keys) Record {
	staged := filepath.Join(s.Dir, stagingName, name)
	if hasNoRecord(present) {
		// After an interruption, the keys may be the backup's own.
		neverUsed := hasNoRecord(staged) && s.sameKeys && !s.interrupted
		if neverUsed {
			return Record{}
		}
		return Record{Gap: errNoRecord}
	}
	changed, err := read(present, keys)
	if err != nil {
		return Record{Gap: err}
	}
	saved, _ := read(staged, keys) // any record is better than a missing or damaged one
	mayBeRestored := s.interrupted && changed.Equal(saved)
	if changed.Before(saved) || mayBeRestored {
		return Record{Gap: errOlderRecord}
	}
	return Record{Kept: true}
}

// hasNoRecord reports whether a path is missing, or a folder that only the pause of a restore has made.
func hasNoRecord(path string) bool {
	entries, err := os.ReadDir(path)
	if err != nil {
		return isMissing(path)
	}
	return !slices.ContainsFunc(entries, func(e fs.DirEntry) bool { return e.Name() != report.PauseName })
}

func isMissing(path string) bool {
	_, err := os.Lstat(path)
	return errors.Is(err, fs.ErrNotExist)
}

// stageCopy stages a file as if the archive had it under a name.
func (s *restore) stageCopy(file, name string) error {
	content, err := os.ReadFile(file)
	if err != nil {
		return err
	}
	s.Files[name] = fmt.Sprintf("%x", sha256.Sum256(content))
	return s.root.WriteFile(path.Join(stagingName, name), content, 0o600)
}

// leaveRecords returns those of the old entries that are to be moved aside. What is kept never leaves
// its place, so that the restore after an interrupted one finds it. The files among it get a second
// name with the old state, before the staged ones replace them.
func (s *restore) leaveRecords(old []string) (rest []string, err error) {
	for _, name := range old {
		isKeptFile := name == keysName && s.sameKeys || name == routesName && s.Routes.Kept || s.keptSubscribers[name]
		switch {
		case name == reportDir && s.Tickets.Kept:
		case isKeptFile:
			err = s.root.Link(name, path.Join(filepath.Base(s.Replaced), name))
		default:
			rest = append(rest, name)
		}
		if err != nil {
			return nil, err
		}
	}
	return rest, nil
}
