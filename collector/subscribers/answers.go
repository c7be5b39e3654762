package subscribers

import (
	"maps"
	"os"
	"slices"
	"sync"

	"github.com/flowhound/flowhound/internal/flow"
)

// maxAnswers is how many answers of one day file are kept, in some megabytes.
const maxAnswers = 1 << 15

// question is what a day file is searched for: an address, a port of it, or a subscriber.
type question struct {
	addr     flow.Addr
	at       second
	port     uint16
	isOfPort bool
}

// answers keeps what day files have answered, because the report service asks the same at each poll. It
// is safe for concurrent use.
type answers struct {
	mu     sync.Mutex // guards byPath and what it points to
	byPath map[string]*fileAnswers
}

// fileAnswers are those of one version of a file.
type fileAnswers struct {
	version os.FileInfo
	records map[question][]record
}

// get returns what search returns, or has returned for the file as it is now. It keeps no failed search.
func (a *answers) get(path string, q question, search func() ([]record, error)) ([]record, error) {
	version, err := os.Stat(path)
	if err != nil {
		return search()
	}
	a.mu.Lock()
	defer a.mu.Unlock()
	known := a.of(path, version)
	if records, isKnown := known[q]; isKnown {
		return records, nil
	}
	records, err := search()
	if err == nil && len(known) < maxAnswers {
		known[q] = records
	}
	return records, err
}

// of returns the answers of a version of a file, and drops those of another.
func (a *answers) of(path string, version os.FileInfo) map[question][]record {
	f := a.byPath[path]
	if f != nil && isSameVersion(f.version, version) {
		return f.records
	}
	if a.byPath == nil {
		a.byPath = map[string]*fileAnswers{}
	}
	f = &fileAnswers{version, map[question][]record{}}
	a.byPath[path] = f
	return f.records
}

func isSameVersion(a, b os.FileInfo) bool {
	return os.SameFile(a, b) && a.Size() == b.Size() && a.ModTime().Equal(b.ModTime())
}

// keepOnly drops the answers of all other files.
func (a *answers) keepOnly(days []pastDay) {
	a.mu.Lock()
	defer a.mu.Unlock()
	maps.DeleteFunc(a.byPath, func(path string, _ *fileAnswers) bool {
		return !slices.ContainsFunc(days, func(d pastDay) bool { return d.path == path })
	})
}
