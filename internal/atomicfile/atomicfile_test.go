package atomicfile

import (
	"cmp"
	"errors"
	"io"
	"os"
	"path/filepath"
	"syscall"
	"testing"
)

// A failure half way leaves the old file, and nothing beside it.
func TestWrite(t *testing.T) {
	path := filepath.Join(t.TempDir(), "file")
	f := func(text string, failure error, want string) {
		t.Helper()
		err := Write(path, func(w io.Writer) error {
			_, err := io.WriteString(w, text)
			return errors.Join(err, failure)
		})
		if !errors.Is(err, failure) {
			t.Errorf("write %q: got %v, want %v", text, err, failure)
		}
		got, err := os.ReadFile(path)
		if err != nil || string(got) != want {
			t.Errorf("after %q: got %q, %v, want %q", text, got, err, want)
		}
	}
	f("one", nil, "one")
	f("tw", io.ErrShortWrite, "one")
	f("three", nil, "three")
	entries, err := os.ReadDir(filepath.Dir(path))
	if err != nil || len(entries) != 1 {
		t.Fatalf("left behind: %v, %v", entries, err)
	}
	if info, err := entries[0].Info(); err != nil || info.Mode() != 0o600 {
		t.Errorf("mode %v, %v, want 0600", info.Mode(), err)
	}
}

// What root writes belongs to the owner of the file that it replaces, or of its folder.
func TestOwner(t *testing.T) {
	if os.Geteuid() != 0 {
		t.Skip("only root can give files away")
	}
	folder := t.TempDir()
	if err := os.Chown(folder, 1234, 1235); err != nil {
		t.Fatal(err)
	}
	link := filepath.Join(t.TempDir(), "flowhound") // as systemd makes it for a DynamicUser
	if err := os.Symlink(folder, link); err != nil {
		t.Fatal(err)
	}
	dir := filepath.Join(link, "league")
	if err := errors.Join(MakeDir(dir), MakeDir(dir)); err != nil {
		t.Fatal(err)
	}
	for _, path := range []string{dir, filepath.Join(dir, "cards"), filepath.Join(dir, "cards")} {
		if path != dir {
			if err := Write(path, func(io.Writer) error { return nil }); err != nil {
				t.Fatal(err)
			}
		}
		info, err := os.Stat(path)
		if err != nil {
			t.Fatal(err)
		}
		if owner := info.Sys().(*syscall.Stat_t); owner.Uid != 1234 || owner.Gid != 1235 || info.Mode().Perm()&0o077 != 0 {
			t.Errorf("%s: got owner %d:%d and mode %v", path, owner.Uid, owner.Gid, info.Mode())
		}
	}
}

// Approval is asked after all that needs space, and before anybody sees the new content.
func TestWriteIf(t *testing.T) {
	path := filepath.Join(t.TempDir(), "file")
	read := func(path string) string {
		text, _ := os.ReadFile(path)
		return string(text)
	}
	f := func(text string, failure, refusal error, want string) {
		t.Helper()
		before := read(path)
		write := func(w io.Writer) error {
			_, err := io.WriteString(w, text)
			return errors.Join(err, failure)
		}
		err := WriteIf(path, write, func() error {
			if failure != nil || read(path) != before || read(path+TempSuffix) != text {
				t.Errorf("write %q with failure %v: asked with %q in place and %q staged", text, failure, read(path), read(path+TempSuffix))
			}
			return refusal
		})
		if !errors.Is(err, cmp.Or(failure, refusal)) || read(path) != want || read(path+TempSuffix) != "" {
			t.Errorf("write %q: got %v and %q, want %q and nothing staged", text, err, read(path), want)
		}
	}
	f("one", nil, nil, "one")
	f("two", syscall.ENOSPC, nil, "one")
	f("three", nil, os.ErrPermission, "one")
}
