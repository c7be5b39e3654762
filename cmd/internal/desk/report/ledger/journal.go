package ledger

import (
	"bytes"
	"encoding/json"
	"errors"
	"io"
	"os"
	"syscall"

	"github.com/flowhound/flowhound/internal/atomicfile"
)

// minLines is the size below which a file is not worth compacting.
const minLines = 1000

// ErrDamaged is the error for a file with lines that cannot be read.
var ErrDamaged = errors.New("the ledger is damaged")

// journal is the file of a ledger: a [Header], and then an [Entry] on each line.
type journal struct {
	path      string
	lines     int
	compacted int  // the lines that the last compaction left
	isBehind  bool // the file lacks a change, or may end in half a line
}

// Read returns the ledger in a file. With [ErrDamaged] it returns what is left of it.
func Read(path string) (*Ledger, error) {
	text, err := os.ReadFile(path)
	if err != nil {
		return nil, err
	}
	return parse(text)
}

func parse(text []byte) (l *Ledger, err error) {
	l = New(Header{})
	header, entries, _ := bytes.Cut(text, []byte("\n"))
	if json.Unmarshal(header, &l.Header) != nil || l.Destination == "" {
		err = ErrDamaged
	}
	for line := range bytes.Lines(entries) {
		var e Entry
		switch {
		case json.Unmarshal(line, &e) == nil:
			l.apply(e)
		case bytes.HasSuffix(line, []byte("\n")): // else a crash has cut it, and its event is sent again
			err = ErrDamaged
		}
	}
	return l, err
}

// Save writes the ledger to a file, which then gets all changes.
func (l *Ledger) Save(path string) error {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.path = path
	return l.rewrite()
}

func (l *Ledger) rewrite() error {
	lines := []any{l.Header}
	for thread, event := range l.firstMails {
		lines = append(lines, Entry{Thread: thread, Event: event})
	}
	for _, refusals := range l.refusals {
		for _, e := range refusals {
			lines = append(lines, e)
		}
	}
	for incident, end := range l.incidents { // last, since a refusal has an older end
		lines = append(lines, Entry{Incident: incident, End: end})
	}
	err := atomicfile.Write(l.path, func(w io.Writer) error { return writeLines(w, lines) })
	l.lines = len(lines)
	l.isBehind = err != nil
	return err
}

func (j *journal) append(entries []Entry) error {
	if len(entries) == 0 {
		return nil
	}
	f, err := os.OpenFile(j.path, os.O_WRONLY|os.O_APPEND|syscall.O_NOFOLLOW, 0)
	if err == nil {
		err = errors.Join(writeLines(f, entries), f.Sync(), f.Close())
	}
	j.lines += len(entries)
	j.isBehind = err != nil
	return err
}

func writeLines[T any](w io.Writer, values []T) error {
	var text bytes.Buffer
	encoder := json.NewEncoder(&text)
	for _, v := range values {
		if err := encoder.Encode(v); err != nil {
			return err
		}
	}
	_, err := text.WriteTo(w)
	return err
}
