package flowfile

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"

	"github.com/flowhound/flowhound/collector/flowfile/internal/nffile"
	"github.com/flowhound/flowhound/internal/filetree"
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
	paths, err := filesBelow(dir)
	if err != nil {
		return nil, err
	}
	return treeOf(dir, paths)
}

// filesBelow returns the files of a directory that may have finished flows.
func filesBelow(dir string) ([]string, error) {
	paths, err := filetree.Walk(dir)
	return slices.DeleteFunc(paths, isUnfinished), err
}

// treeOf returns some files of a directory as one file.
func treeOf(dir string, paths []string) (*File, error) {
	f, err := New(strings.NewReader(""), dir)
	if err != nil {
		return nil, err
	}
	f.tree = &tree{paths: paths}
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
	if !mayBeNfcapds(path) {
		f.fault(otherFile, []byte(filepath.Base(path)))
		return nil
	}
	file, err := os.Open(path)
	if err != nil {
		return fmt.Errorf("%w: %w", nffile.ErrUnreadable, err)
	}
	defer file.Close()
	in, err := textfile.Open(file)
	if err != nil {
		return fmt.Errorf("%s: %w: %w", path, nffile.ErrUnreadable, err)
	}
	f.tree.found++
	return f.readNfcapd(&f.tree.reader, in, path)
}
