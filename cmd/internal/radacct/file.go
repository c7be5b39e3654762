package radacct

import (
	"errors"
	"io"
	"iter"
	"os"
	"time"

	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/collector/subscribers/radius"
	"github.com/flowhound/flowhound/internal/textfile"
)

// readAhead is how many updates of a file are read at a time. They take about the memory of an open file's
// buffers. A shorter file is closed at once, so only the current file of each large NAS is open.
const readAhead = 4096

// file is a detail file. It is opened when the merge has reached its first record.
type file struct {
	path    string
	pipe    io.Reader // its content, if it cannot be opened again
	isNamed bool      // by the user, not found in a directory

	next    time.Time // the arrival of the next update
	pending []radius.Arrival
	pull    func() (radius.Arrival, bool) // nil until it is opened
	stop    func()

	hasUpdates bool
	err        error // is set at its end
}

// take removes the next update. A file that is not open yet has none.
func (f *file) take() (u radius.Arrival, ok bool) {
	if len(f.pending) == 0 {
		return u, false
	}
	u = f.pending[0]
	f.pending = f.pending[1:]
	return u, true
}

// advance moves to the next update, and returns false at the end of the file.
func (f *file) advance(name string) bool {
	if f.pull == nil {
		f.pull, f.stop = iter.Pull(f.updates(name))
	}
	if len(f.pending) == 0 {
		f.pending = f.pullAhead()
	}
	if len(f.pending) == 0 {
		return false
	}
	f.next = f.pending[0].At
	return true
}

func (f *file) pullAhead() (updates []radius.Arrival) {
	for range readAhead {
		u, ok := f.pull()
		if !ok {
			break
		}
		updates = append(updates, u)
	}
	return updates
}

func (f *file) close() {
	if f.stop != nil {
		f.stop()
	}
}

// updates yields the file's updates, and then sets its error.
func (f *file) updates(name string) iter.Seq[radius.Arrival] {
	return func(yield func(radius.Arrival) bool) {
		isWanted := true
		f.err = f.read(name, func(u radius.Arrival) {
			f.hasUpdates = true
			if isWanted {
				isWanted = yield(u)
			}
		})
	}
}

func (f *file) read(name string, add func(radius.Arrival)) error {
	if f.pipe != nil {
		return radius.ReadArrivals(f.pipe, name, add)
	}
	in, err := os.Open(f.path)
	if err != nil {
		return err
	}
	defer in.Close()
	text, err := textfile.Open(in)
	if err != nil {
		return err
	}
	return radius.ReadArrivals(text, name, add)
}

// hasFaults reports whether single records were bad.
func (f *file) hasFaults() bool {
	_, ok := errors.AsType[*subscribers.Faults](f.err)
	return ok
}

// hasFailed reports whether the file's error ends the reading of all.
func (f *file) hasFailed() bool {
	switch {
	case f.hasFaults(): // in a directory, FreeRADIUS may just be writing a day's first record
		return f.isNamed && !f.hasUpdates
	case errors.Is(f.err, radius.ErrNoName): // that is judged over all files
		return false
	}
	return f.err != nil
}
