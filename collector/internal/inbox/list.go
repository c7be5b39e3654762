package inbox

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"
)

// fileLasts is for how long after its last change a file is read.
const fileLasts = 30 * day

// version tells the contents of a file apart.
type version struct{ size, modifiedNS int64 }

func (v version) modified() time.Time { return time.Unix(0, v.modifiedNS) }

// entry is a file of a listing, or with err something that cannot be looked at.
type entry struct {
	name string // its path in the folder
	version
	err error
}

// unfinished are the suffixes of files that a download has not completed.
var unfinished = []string{".part", ".partial", ".tmp", ".crdownload", ".filepart", "~"}

var errNoFile = errors.New("neither a file nor a folder")

// lister lists a folder and those below it, also through links.
type lister struct {
	Reader
	root    string
	entries map[string]entry
	folders []fs.FileInfo // that were listed, so that links make no loop
}

// list returns the files of a folder by their keys, see [keyOf].
func (r Reader) list(root string) (map[string]entry, error) {
	l := lister{Reader: r, root: root, entries: map[string]entry{}}
	info, err := os.Stat(root)
	if err == nil {
		err = l.folder(".", info)
	}
	if err != nil {
		return nil, fmt.Errorf("%s: %w", root, causeOf(err))
	}
	return l.entries, nil
}

func (l *lister) folder(name string, info fs.FileInfo) error {
	if slices.ContainsFunc(l.folders, func(other fs.FileInfo) bool { return os.SameFile(info, other) }) {
		return nil
	}
	l.folders = append(l.folders, info)
	children, err := os.ReadDir(filepath.Join(l.root, name))
	if err != nil {
		return err
	}
	inMaildir := isMaildir(filepath.Join(l.root, name))
	flags := ""
	if hasMails(filepath.Join(l.root, name)) {
		flags = discardFlags(filepath.Join(l.root, name, ".."))
	}
	for _, child := range children {
		inner := filepath.Join(name, child.Name())
		isDiscarded := flags != "" && hasFlag(child.Name(), flags)
		if !isDiscarded && !isIgnored(filepath.Join(l.root, inner), inMaildir) {
			l.child(inner)
		}
	}
	return nil
}

// isIgnored reports whether a file or a folder has no reports, by its name.
func isIgnored(path string, inMaildir bool) bool {
	name := filepath.Base(path)
	switch {
	case slices.ContainsFunc(unfinished, func(suffix string) bool { return strings.HasSuffix(name, suffix) }):
		return true
	case isOfMailServer(name, inMaildir):
		return true
	case strings.HasPrefix(name, "."):
		return isDiscardFolder(name) || !isMailFolder(path, inMaildir)
	}
	return isDiscardFolder(name) && isMaildir(path)
}

func (l *lister) child(name string) {
	path := filepath.Join(l.root, name)
	info, err := os.Stat(path)
	if _, errLink := os.Lstat(path); err != nil && errors.Is(errLink, fs.ErrNotExist) {
		return // it was removed just now
	}
	switch {
	case err != nil:
	case info.IsDir():
		err = l.folder(name, info)
	case !info.Mode().IsRegular():
		err = errNoFile
	case l.Now.Sub(info.ModTime()) <= fileLasts || l.AnyAge:
		l.add(entry{name: name, version: version{info.Size(), info.ModTime().UnixNano()}})
	}
	if err != nil {
		l.entries[name] = entry{name: name, err: err}
	}
}

func (l *lister) add(e entry) {
	key := keyOf(e.name)
	if other, isTaken := l.entries[key]; isTaken && other.version != e.version { // so it is no mail that has just moved
		key = e.name
	}
	l.entries[key] = e
}

// causeOf returns an error without its path, which may have a subscriber's address.
func causeOf(err error) error {
	if withPath, ok := errors.AsType[*fs.PathError](err); ok {
		return withPath.Err
	}
	return err
}
