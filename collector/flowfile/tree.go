package flowfile

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"

	"github.com/flowhound/flowhound/collector/flowfile/internal/nffile"
	"github.com/flowhound/flowhound/internal/textfile"
)

// tree is a directory with nfcapd's files.
type tree struct {
	paths []string // in the order of their names, which is that of their times
	done  atomic.Int64

	reader nffile.Reader
	found  int // files of nfcapd
}

// NewTree returns all of nfcapd's files in a directory and below it as one file. Like nfdump -R, it follows
// symbolic links, and leaves out nfcapd.current.*, which nfcapd still writes.
func NewTree(dir string) (*File, error) {
	f, err := New(strings.NewReader(""), dir)
	if err != nil {
		return nil, err
	}
	f.tree = new(tree)
	if err := f.tree.add(dir, map[string]bool{}); err != nil {
		return nil, err
	}
	return f, nil
}

// Progress returns how many files of a [NewTree] have been read, and how many it has. Another goroutine
// may call it during Read. For any other file both are 0.
func (f *File) Progress() (done, total int64) {
	if f.tree == nil {
		return 0, 0
	}
	return f.tree.done.Load(), int64(len(f.tree.paths))
}

// add adds a file, or those below a directory. seen has the real paths so far, so that links neither
// loop nor count a file twice.
func (t *tree) add(path string, seen map[string]bool) error {
	target, err := realPath(path)
	if err != nil || seen[target] {
		return err
	}
	seen[target] = true
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	if info.Mode().IsRegular() {
		t.paths = append(t.paths, path)
	}
	if !info.IsDir() {
		return nil
	}
	entries, err := os.ReadDir(path)
	if err != nil {
		return err
	}
	for _, entry := range entries {
		if isLeftOut(entry) {
			continue
		}
		if err := t.add(filepath.Join(path, entry.Name()), seen); err != nil {
			return err
		}
	}
	return nil
}

func realPath(path string) (string, error) {
	absolute, err := filepath.Abs(path)
	if err != nil {
		return "", err
	}
	return filepath.EvalSymlinks(absolute)
}

// isLeftOut reports whether an entry of a directory has no finished flows.
func isLeftOut(entry fs.DirEntry) bool {
	name := entry.Name()
	isHidden := strings.HasPrefix(name, ".") // as nfcapd's .nfstat, and the parts of rsync
	isOpen := strings.HasPrefix(name, "nfcapd.current")
	return isHidden || isOpen || name == "lost+found"
}

// readTree reads all files. A damaged one counts up to the damage, and does not keep the others from being read.
func (f *File) readTree() error {
	var damaged []error
	for _, path := range f.tree.paths {
		err := f.readTreeFile(path)
		if errors.Is(err, nffile.ErrUnreadable) {
			damaged = append(damaged, err)
		} else if err != nil {
			return err
		}
		f.tree.done.Add(1)
	}
	f.format = fmt.Sprintf("%d files of %s", f.tree.found, nfcapdFormat)
	switch {
	case len(damaged) > 1:
		return withJSONPipe(fmt.Errorf("%w (%d files are unreadable)", damaged[0], len(damaged)), "-R "+f.name)
	case len(damaged) == 1:
		return withJSONPipe(damaged[0], "-R "+f.name)
	case f.tree.found == 0:
		f.faults = faults{}
		return fmt.Errorf("%s: %w: a directory without finished files of nfcapd; name files of other formats one by one", f.name, ErrFormat)
	}
	return nil
}

func (f *File) readTreeFile(path string) error {
	file, err := os.Open(path)
	if err != nil {
		return fmt.Errorf("%w: %w", nffile.ErrUnreadable, err)
	}
	defer file.Close()
	in, err := textfile.Open(file)
	if err != nil {
		return fmt.Errorf("%s: %w: %w", path, nffile.ErrUnreadable, err)
	}
	begin, _ := in.Peek(2) // an error comes again when the file is read
	hasNfcapdName := strings.HasPrefix(filepath.Base(path), "nfcapd.")
	if !nffile.Is(begin) && !hasNfcapdName {
		f.fault(otherFile, []byte(filepath.Base(path)))
		return nil
	}
	f.tree.found++
	return f.readNfcapd(&f.tree.reader, in, path)
}
