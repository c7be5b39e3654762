package backup

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"strings"
	"syscall"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/internal/reportfile"
)

// subscribersName is the journal of the table of subscribers in an archive.
const subscribersName = "subscribers"

// reportFileName is the file beside the journal that remembers which abuse reports were refused.
var reportFileName = reportfile.Path(subscribersName)

// subscribersNames matches the journal and its companions, which have numbers as suffixes.
var subscribersNames = regexp.MustCompile(`^` + subscribersName + `(\.[0-9]+)*$`)

func (m Machine) subscribers() string {
	return cmp.Or(m.Subscribers, filepath.Join(m.Dir, subscribersName))
}

// isSubscribers reports whether a name is that of a file of the table of subscribers, or the report file.
func isSubscribers(name string) bool { return subscribersNames.MatchString(name) || isReportFile(name) }

func isReportFile(name string) bool { return name == reportFileName }

// placeOf returns where the configuration has the file of the table that an archive has under a name.
func (m Machine) placeOf(name string) string {
	return m.subscribers() + strings.TrimPrefix(name, subscribersName)
}

// companions returns the files beside the machine's journal that belong to it, by their names in an archive.
func (m Machine) companions() (names []string, err error) {
	entries, err := os.ReadDir(filepath.Dir(m.subscribers()))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	for _, e := range entries {
		suffix, related := strings.CutPrefix(e.Name(), filepath.Base(m.subscribers()))
		if related && suffix != "" && isSubscribers(subscribersName+suffix) {
			names = append(names, subscribersName+suffix)
		}
	}
	return names, nil
}

// addSubscribers adds the table. The collector appends to the journal meanwhile: its readers ignore a last
// record that is not whole. The companions are listed afterwards, so they have all that has left the journal.
func (a *archive) addSubscribers(m Machine) error {
	if err := a.addOfTable(m, subscribersName); err != nil {
		return err
	}
	names, err := m.companions()
	if err != nil {
		return err
	}
	for _, name := range names {
		if err := a.addOfTable(m, name); err != nil {
			return err
		}
	}
	return nil
}

func (a *archive) addOfTable(m Machine, name string) error {
	if info, err := os.Lstat(m.placeOf(name)); err == nil && !info.Mode().IsRegular() {
		a.warn("%s skipped: not a regular file", info.Name())
		return nil
	}
	f, err := os.OpenFile(m.placeOf(name), os.O_RDONLY|syscall.O_NOFOLLOW, 0)
	if errors.Is(err, fs.ErrNotExist) { // there is no table, or the file was deleted meanwhile
		return nil
	}
	if err != nil {
		return err
	}
	return errors.Join(a.addFile(name, f), f.Close())
}

// keepSubscribers keeps the machine's journal unless the backup has a newer one. Of the companions the
// result has those of both.
func (s *restore) keepSubscribers(keys *pseudonym.Keys) error {
	s.keptSubscribers = map[string]bool{}
	isUsed := s.Files[subscribersName] != "" || !isMissing(s.subscribers())
	if isUsed {
		s.Accounting = s.choose(subscribers.Changed, s.subscribers(), subscribersName, keys)
	}
	names, err := s.companions()
	if err != nil {
		return err
	}
	if s.Accounting.Kept {
		names = append(names, subscribersName)
	}
	for _, name := range names {
		if !s.prefersPresent(name, keys) {
			continue
		}
		if err := s.keepOfTable(name); err != nil {
			return err
		}
	}
	return nil
}

// prefersPresent reports whether one of the machine's files is at least as good as the backup's.
func (s *restore) prefersPresent(name string, keys *pseudonym.Keys) bool {
	present, staged := s.placeOf(name), filepath.Join(s.Dir, stagingName, name)
	if !isReportFile(name) {
		hasMore := s.sameKeys && sizeOf(present) >= sizeOf(staged)
		return s.Accounting.Kept || hasMore
	}
	if _, err := reportfile.Read(present, keys); err != nil {
		return false
	}
	// It has no date, but is as old as the journal beside it.
	return isMissing(staged) || !errors.Is(s.Accounting.Gap, errOlderRecord)
}

// keepOfTable puts one of the machine's files in place of the backup's.
func (s *restore) keepOfTable(name string) error {
	present, staged := s.placeOf(name), path.Join(stagingName, name)
	if err := s.root.RemoveAll(staged); err != nil {
		return err
	}
	if entryOf(s.Dir, present) == "" { // a restore moves nothing aside there
		delete(s.Files, name)
		return nil
	}
	s.Files[name] = "" // it needs a place, and has no checksum
	s.keptSubscribers[name] = sameFile(present, filepath.Join(s.Dir, name))
	return os.Link(present, filepath.Join(s.Dir, staged))
}

// sizeOf returns 0 for a file that is missing.
func sizeOf(path string) int64 {
	info, err := os.Stat(path)
	if err != nil {
		return 0
	}
	return info.Size()
}

// finishSubscribers brings the journals to where the configuration has them. Other files in that
// place are a warning.
func (s *restore) finishSubscribers() error {
	err := s.place(subscribersNames.MatchString, s.placeOf)
	if err == nil {
		err = s.place(isReportFile, s.placeOf)
	}
	if errors.Is(err, errThere) {
		s.Warnings = append(s.Warnings, fmt.Sprintf("the subscribers of the backup are in %s, not in %s: %v", s.Dir, s.subscribers(), err))
		return nil
	}
	if err != nil {
		return fmt.Errorf("move the subscribers to %s: %w", s.subscribers(), err)
	}
	return nil
}
