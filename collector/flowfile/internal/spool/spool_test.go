package spool

import (
	"path/filepath"
	"strings"
	"testing"
)

func TestValuesComeBack(t *testing.T) {
	type value struct {
		n    int
		name [8]byte
	}
	const all = 2*chunk + 7
	name := [8]byte([]byte("customer"))
	var s Spool[value]
	defer s.Close()
	for n := range all {
		if err := s.Add(value{n, name}); err != nil {
			t.Fatal(err)
		}
	}
	n := 0
	err := s.Drain(func(values []value) error {
		for _, got := range values {
			if got != (value{n, name}) {
				t.Fatalf("value %d: got %v", n, got)
			}
			n++
		}
		return nil
	})
	if err != nil || n != all {
		t.Errorf("got %d values and %v, want %d", n, err, all)
	}
}

func TestWithoutTemporaryDirectory(t *testing.T) {
	t.Setenv("TMPDIR", filepath.Join(t.TempDir(), "missing"))
	var s Spool[int]
	var err error
	for n := range chunk {
		err = s.Add(n)
	}
	if err == nil || !strings.Contains(err.Error(), "TMPDIR") {
		t.Errorf("got %v, want an error that names TMPDIR", err)
	}
}
