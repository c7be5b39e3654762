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

// list returns the files of a folder by their paths in it.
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
	hasFolder := func(want string) bool {
		return slices.ContainsFunc(children, func(c fs.DirEntry) bool { return c.Name() == want && c.IsDir() })
	}
	isMaildir := hasFolder("new") && (hasFolder("cur") || hasFolder("tmp"))
	for _, child := range children {
		hasSuffix := func(suffix string) bool { return strings.HasSuffix(child.Name(), suffix) }
		isIgnored := strings.HasPrefix(child.Name(), ".") || slices.ContainsFunc(unfinished, hasSuffix)
		if !isIgnored && !(isMaildir && isOfMailServer(child.Name())) {
			l.child(filepath.Join(name, child.Name()))
		}
	}
	return nil
}

// isOfMailServer reports whether a name in a Maildir is that of its unfinished mails, or of an index.
func isOfMailServer(name string) bool {
	isIndex := strings.HasPrefix(name, "dovecot") || strings.HasPrefix(name, "courier") || strings.HasPrefix(name, "maildir")
	return isIndex || name == "tmp" || name == "subscriptions"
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
		l.entries[name] = entry{version: version{info.Size(), info.ModTime().UnixNano()}}
	}
	if err != nil {
		l.entries[name] = entry{err: err}
	}
}

// causeOf returns an error without its path, which may have a subscriber's address.
func causeOf(err error) error {
	if withPath, ok := errors.AsType[*fs.PathError](err); ok {
		return withPath.Err
	}
	return err
}
