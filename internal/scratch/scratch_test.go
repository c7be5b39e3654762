package scratch

import (
	"bytes"
	"io"
	"os"
	"testing"
)

func TestFileHidesItsParts(t *testing.T) {
	dir := t.TempDir()
	t.Setenv("TMPDIR", dir)
	f, err := Create()
	if err != nil {
		t.Fatal(err)
	}
	defer f.Close()
	plain := bytes.Repeat([]byte("192.0.2.7"), 11)
	for range 2 {
		from := f.Size()
		f.BeginPart()
		if _, err := f.Write(plain); err != nil {
			t.Fatal(err)
		}
		if got, err := io.ReadAll(f.Part(from, f.Size())); err != nil || !bytes.Equal(got, plain) {
			t.Errorf("the part at %d: got %q, %v, want %q", from, got, err, plain)
		}
	}
	stored, err := io.ReadAll(io.NewSectionReader(f.file, 0, f.Size()))
	if err != nil {
		t.Fatal(err)
	}
	if bytes.Contains(stored, plain[:9]) || bytes.Equal(stored[:len(plain)], stored[len(plain):]) {
		t.Errorf("the disk has %q, want each part encrypted in its own way", stored)
	}
	if names, _ := os.ReadDir(dir); len(names) > 0 {
		t.Errorf("got the files %v, want none with a name", names)
	}
}
