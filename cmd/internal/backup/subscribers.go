package backup

import (
	"cmp"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
)

// subscribersName is the journal of the table of subscribers in an archive. Those of former key
// generations have the generation as a suffix.
const subscribersName = "subscribers"

func (m Machine) subscribers() string {
	return cmp.Or(m.Subscribers, filepath.Join(m.Dir, subscribersName))
}

// isSubscribers reports whether a name is that of a journal of subscribers.
func isSubscribers(name string) bool {
	generation, isFormer := strings.CutPrefix(name, subscribersName+".")
	_, err := strconv.ParseUint(generation, 10, 8)
	return name == subscribersName || isFormer && err == nil
}

// addSubscribers adds the journals. The collector appends to one meanwhile: its readers ignore a last
// record that is not whole.
func (a *archive) addSubscribers(m Machine) error {
	dir, base := filepath.Dir(m.subscribers()), filepath.Base(m.subscribers())
	entries, err := os.ReadDir(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return err
	}
	for _, e := range entries {
		suffix, related := strings.CutPrefix(e.Name(), base)
		if !related || !isSubscribers(subscribersName+suffix) {
			continue
		}
		if !e.Type().IsRegular() {
			a.warn("%s skipped: not a regular file", e.Name())
			continue
		}
		f, err := os.OpenFile(filepath.Join(dir, e.Name()), os.O_RDONLY|syscall.O_NOFOLLOW, 0)
		if errors.Is(err, fs.ErrNotExist) { // its generation was erased meanwhile
			continue
		}
		if err != nil {
			return err
		}
		if err := errors.Join(a.addFile(subscribersName+suffix, f), f.Close()); err != nil {
			return err
		}
	}
	return nil
}

// finishSubscribers brings the journals to where the configuration has them. Other files in that
// place are a warning.
func (s *restore) finishSubscribers() error {
	err := s.place(isSubscribers, func(name string) string {
		return s.subscribers() + strings.TrimPrefix(name, subscribersName)
	})
	if errors.Is(err, errThere) {
		s.Warnings = append(s.Warnings, fmt.Sprintf("the subscribers of the backup are in %s, not in %s: %v", s.Dir, s.subscribers(), err))
		return nil
	}
	if err != nil {
		return fmt.Errorf("move the subscribers to %s: %w", s.subscribers(), err)
	}
	return nil
}
