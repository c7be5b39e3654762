package pseudonym

import (
	"bytes"
	"fmt"
	"testing"
)

// Whatever happens to a file or its head after a check, the next one says what a full reading says.
func TestRecheckEqualsFullReading(t *testing.T) {
	r := Request{User: "desk", Case: "console", Reason: "review"}
	empty, _ := readChain(bytes.NewReader(nil), Chain{})
	first, middle, _ := r.lines(make([]entry, 2), empty.end, 0)
	second, end, _ := r.lines(make([]entry, 1), middle, 0)
	whole := append(bytes.Clone(first), second...)
	files := [][]byte{whole}
	for i := range whole {
		changed := bytes.Clone(whole)
		changed[i] ^= 1
		files = append(files, changed, whole[:i])
	}
	for _, head := range []Chain{{}, middle, end, {1, end.Head}, {2, end.Head}, {4, end.Head}} {
		for _, file := range files {
			if _, err := recheckChain(bytes.NewReader(first), int64(len(first)), middle); err != nil {
				t.Fatal(err)
			}
			got := fmt.Sprint(recheckChain(bytes.NewReader(file), int64(len(file)), head))
			if want := fmt.Sprint(readChain(bytes.NewReader(file), head)); got != want {
				t.Fatalf("head %v of\n%s\ngot %s, want %s", head, file, got, want)
			}
		}
	}
}
