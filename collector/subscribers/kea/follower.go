package kea

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"time"

	"github.com/flowhound/flowhound/collector/subscribers"
)

// maxPause is the longest time between two polls in which at most one cleanup is assumed. Kea's
// lfc-interval is an hour by default.
const maxPause = 5 * time.Second

// Follower reads lease files while Kea writes them. It is not safe for concurrent use.
//
// Kea's lease file cleanup renames FILE to FILE.1 and begins a new FILE. It then merges FILE.2 and
// FILE.1 into FILE.completed, removes the two, and renames the result to FILE.2. ISC dhcpd renames
// FILE to FILE~, and begins a new FILE with the last state of each lease.
type Follower struct {
	tails []*tail
	bad   badRows
}

// NewFollower returns a follower of the files of a valid configuration. It opens none yet.
func NewFollower(cfg Config) *Follower {
	f := new(Follower)
	for _, path := range cfg.Files {
		f.tails = append(f.tails, &tail{path: path, name: cfg.Name, bad: &f.bad})
	}
	return f
}

// Poll passes the rows that are new to add; the first call passes all that Kea has. A file that
// cannot be read is an error, holds up no other, and is tried again by the next call. Bad rows are
// no error: see [Follower.Skipped].
func (f *Follower) Poll(now time.Time, add func(subscribers.Update)) error {
	var errs []error
	for _, t := range f.tails {
		newest := t.activity.newest
		errs = append(errs, t.poll(now, func(u subscribers.Update) {
			if !u.Time.After(now) {
				t.activity.note(u.Time, newest)
			}
			add(u)
		}))
	}
	return errors.Join(errs...)
}

// Skipped returns the number of bad rows so far, and the file, line and fault of the last one.
func (f *Follower) Skipped() (rows uint64, last error) { return f.bad.count, f.bad.last }

// Close closes the files. A later Poll reads them from the start.
func (f *Follower) Close() {
	for _, t := range f.tails {
		t.close()
	}
}

// tail follows one lease file.
type tail struct {
	path, name string
	bad        *badRows

	file   *os.File // nil if none is open
	parser parser   // of file
	times  timeline

	activity activity
}

func (t *tail) poll(now time.Time, add func(subscribers.Update)) error {
	missesRows := true // some may be only in the files of the cleanup
	if t.file != nil {
		// Ask first: Kea writes nothing to a file that it has renamed, so then this read is the last.
		isReplaced := t.isReplaced()
		err := t.read(add)
		if !isReplaced {
			return t.finish(now, err)
		}
		missesRows = err != nil || now.Sub(t.times.polled) > maxPause
		t.close()
	}
	file, err := openRegular(t.path)
	if err != nil {
		return err
	}
	if missesRows {
		t.times = timeline{}
		if err := t.readEarlier(add); err != nil {
			file.Close()
			return err
		}
	}
	t.file, t.parser = file, t.newParser(t.path)
	return t.finish(now, t.read(add))
}

func (t *tail) newParser(path string) parser {
	return parser{name: t.name, path: path, times: &t.times, bad: t.bad}
}

func (t *tail) read(add func(subscribers.Update)) error {
	if err := t.parser.read(t.file, add); err != nil {
		return fmt.Errorf("%s: %w", t.path, err)
	}
	return nil
}

// finish ends a poll. After an error, the next one starts anew.
func (t *tail) finish(now time.Time, err error) error {
	if err != nil {
		t.close()
		return err
	}
	t.times.polled = now
	return nil
}

// isReplaced reports whether the path no longer leads to what was read: the file is renamed, removed or cut short.
func (t *tail) isReplaced() bool {
	open, err := t.file.Stat()
	if err != nil {
		return true
	}
	named, err := os.Stat(t.path)
	if err != nil || !os.SameFile(open, named) {
		return true
	}
	offset, err := t.file.Seek(0, io.SeekCurrent)
	return err != nil || open.Size() < offset
}

func (t *tail) close() {
	if t.file != nil {
		t.file.Close()
		t.file = nil
	}
}

// readEarlier reads the files that the server has set aside.
func (t *tail) readEarlier(add func(subscribers.Update)) error {
	if !isDhcpdFile(t.path) {
		return t.readCleaned(add)
	}
	file, err := openRegular(t.path + "~")
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	defer file.Close()
	return t.readWhole(file, add)
}

// isDhcpdFile reports whether a file can be read, and is one of ISC dhcpd.
func isDhcpdFile(path string) bool {
	file, err := openRegular(path)
	if err != nil {
		return false
	}
	defer file.Close()
	head, _ := io.ReadAll(io.LimitReader(file, maxRow))
	return isDhcpd(head)
}

// readCleaned reads the files of the cleanup as Kea does at its start: FILE.completed, or else
// FILE.2 and FILE.1.
func (t *tail) readCleaned(add func(subscribers.Update)) error {
	// A cleanup may be moving rows from .1 and .2 over .completed to .2. Opening the files in
	// that order finds every row in one of them.
	files := map[string]*os.File{}
	for _, suffix := range []string{".1", ".2", ".completed", ".2"} {
		file, err := openRegular(t.path + suffix)
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil {
			return err
		}
		defer file.Close()
		files[suffix] = file
	}
	order := []*os.File{files[".2"], files[".1"]}
	if completed := files[".completed"]; completed != nil {
		order = []*os.File{completed}
	}
	for _, file := range order {
		if file == nil {
			continue
		}
		if err := t.readWhole(file, add); err != nil {
			return err
		}
	}
	return nil
}

// readWhole reads a file that is set aside.
func (t *tail) readWhole(file *os.File, add func(subscribers.Update)) error {
	p := t.newParser(file.Name())
	err := p.readAll(file, add)
	if errors.Is(err, errNoHeader) {
		p.skip(err) // a stray file must not hide the leases of the others
		return nil
	}
	if err != nil {
		return fmt.Errorf("%s: %w", file.Name(), err)
	}
	return nil
}

// openRegular opens a file, but no pipe or device, which could block forever.
func openRegular(path string) (*os.File, error) {
	info, err := os.Stat(path)
	if err != nil {
		return nil, err
	}
	if !info.Mode().IsRegular() {
		return nil, fmt.Errorf("%s: not a regular file", path)
	}
	return os.Open(path)
}
