// Package radacct reads many detail files of FreeRADIUS as one, in time order. FreeRADIUS keeps a
// directory for each NAS below radacct, with a file for each day.
package radacct

import (
	"bufio"
	"bytes"
	"cmp"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/flowhound/flowhound/collector/subscribers/radius"
	"github.com/flowhound/flowhound/internal/filetree"
	"github.com/flowhound/flowhound/internal/textfile"
)

// headSize is how much of a file shows its format and its first record, in bytes.
const headSize = 64 << 10

// otherLog matches the files of FreeRADIUS's module detail.log. Those of a proxy repeat the accounting,
// with the names as it has rewritten them.
var otherLog = regexp.MustCompile(`^(auth|reply|pre-proxy|post-proxy)-detail`)

// Set is a set of detail files. The zero value is empty. It is not safe for concurrent use.
type Set struct {
	files  []*file
	pipes  []*os.File
	strays []string // in directories
}

// Add takes over an open file that the user has named, with its unread content. Only a pipe stays open.
func (s *Set) Add(in *os.File, text *bufio.Reader) {
	head, _ := text.Peek(headSize) // an error comes again when the file is read
	f := &file{path: in.Name(), next: firstTime(head), isNamed: true}
	s.files = append(s.files, f)
	if !filetree.IsStream(f.path) {
		_ = in.Close() // it was only read
		return
	}
	f.pipe = text
	s.pipes = append(s.pipes, in)
}

// Close closes what is still open.
func (s *Set) Close() {
	for _, pipe := range s.pipes {
		_ = pipe.Close() // it was only read
	}
	for _, f := range s.files {
		f.close()
	}
}

// AddFound adds the detail files at and below some paths, and passes over all other files. It is an error
// if paths are given and have none.
func (s *Set) AddFound(paths []string) error {
	before := len(s.files)
	found, err := filetree.Walk(paths...)
	if err != nil {
		return err
	}
	for _, path := range found {
		if err := s.addIfDetail(path); err != nil {
			return err
		}
	}
	if len(paths) > 0 && len(s.files) == before {
		return fmt.Errorf("%s: no detail file of FreeRADIUS with accounting; name files of leases or static lines one by one", filetree.Names(paths))
	}
	return nil
}

func (s *Set) addIfDetail(path string) error {
	name := filepath.Base(path)
	if otherLog.MatchString(name) {
		return nil
	}
	head, err := headOf(path)
	if isDetail(head) {
		s.files = append(s.files, &file{path: path, next: firstTime(head)})
		return nil
	}
	err = cmp.Or(err, whyUndecided(head))
	switch {
	case err != nil && strings.HasPrefix(name, "detail"): // without it, flows would go to former holders
		return fmt.Errorf("%s: %w", path, err)
	case err != nil || len(head) > 0: // logrotate leaves empty files
		s.strays = append(s.strays, path)
	}
	return nil
}

// isDetail reports whether a head is that of one detail file. An archive has any logs, in any order.
func isDetail(head []byte) bool { return radius.IsDetail(head) && !textfile.IsTar(head) }

// whyUndecided returns an error if a file may have accounting although its head is no detail file's.
func whyUndecided(head []byte) error {
	if err := textfile.WhyNotText(head); err != nil {
		return err
	}
	if len(head) == headSize {
		return fmt.Errorf("no accounting record in its first %d KiB", headSize>>10)
	}
	return nil
}

// IsAt reports whether a path is a detail file, or a directory with one.
func IsAt(path string) bool {
	found, _ := filetree.Walk(path) // what cannot be read shows none
	return slices.ContainsFunc(found, func(file string) bool {
		head, _ := headOf(file)
		return isDetail(head)
	})
}

// headOf returns the first bytes of a file, unpacked.
func headOf(path string) ([]byte, error) {
	in, err := os.Open(path)
	if err != nil {
		return nil, errors.Unwrap(err) // the caller adds the path
	}
	defer in.Close()
	text, err := textfile.Open(in)
	if err != nil {
		return nil, err
	}
	return io.ReadAll(io.LimitReader(text, headSize))
}

// firstTime returns the time of the first record in the head of a file, and zero if there is none.
func firstTime(head []byte) (first time.Time) {
	// Faults come again when the file is read.
	_ = radius.ReadArrivals(bytes.NewReader(head), "", func(u radius.Arrival) {
		if first.IsZero() {
			first = u.At
		}
	})
	return first
}

// Paths returns the detail files.
func (s *Set) Paths() (paths []string) {
	for _, f := range s.files {
		paths = append(paths, f.path)
	}
	return paths
}

// Warnings says what [Set.Read] has passed over, in at most two lines.
func (s *Set) Warnings() (warnings []string) {
	if len(s.strays) > 0 {
		warnings = append(warnings, filetree.Names(s.strays)+": not a detail file with accounting: skipped")
	}
	var faulty []*file
	for _, f := range s.files {
		if f.hasFaults() {
			faulty = append(faulty, f)
		}
	}
	if len(faulty) == 0 {
		return warnings
	}
	text := fmt.Sprintf("%s: %v (the rest of the file is used)", faulty[0].path, faulty[0].err)
	if len(faulty) > 1 {
		text += fmt.Sprintf("; %d files have bad records", len(faulty))
	}
	return append(warnings, text)
}
