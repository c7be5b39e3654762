package subscribers

import (
	"fmt"
	"strings"
)

// maxShown is how many faults of a file are described.
const maxShown = 5

// Faults is the error of a reader that has read its whole file, and has passed on all but the records
// that it describes. The zero value has none.
type Faults struct {
	count int
	first []error
}

// Add notes a fault. Its text must quote no name or address.
func (f *Faults) Add(err error) {
	f.count++
	if len(f.first) < maxShown {
		f.first = append(f.first, err)
	}
}

// Len returns the number of faults.
func (f *Faults) Len() int { return f.count }

// Err returns f, or nil if there is no fault.
func (f *Faults) Err() error {
	if f.count == 0 {
		return nil
	}
	return f
}

// Unwrap returns the first faults.
func (f *Faults) Unwrap() []error { return f.first }

// Error describes the first faults on one line.
func (f *Faults) Error() string {
	var texts []string
	for _, err := range f.first {
		texts = append(texts, err.Error())
	}
	text := strings.Join(texts, "; ")
	if more := f.count - len(f.first); more > 0 {
		text += fmt.Sprintf("; and %d more", more)
	}
	return text
}
