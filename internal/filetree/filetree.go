// Package filetree lists the files in the directories that people name as input.
package filetree

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
)

// Walk returns the files at and below some paths, in the order of their names, without hidden files and pipes.
// It follows symbolic links, and returns each file once. A broken link is an error: it may stand for a disk that
// is not mounted.
func Walk(paths ...string) ([]string, error) {
	w := walker{seen: map[string]bool{}, listed: map[string]int{}}
	for _, path := range paths {
		if err := w.add(path); err != nil {
			return nil, err
		}
	}
	return w.files, nil
}

type walker struct {
	files []string
	// By real path:
	seen   map[string]bool // directories, so that links do not loop
	listed map[string]int  // indexes in files
}

func (w *walker) add(path string) error {
	info, err := os.Stat(path)
	if err != nil {
		return err
	}
	target := RealPath(path)
	if !info.IsDir() {
		w.addFile(path, target)
		return nil
	}
	if w.seen[target] {
		return nil
	}
	w.seen[target] = true
	entries, err := os.ReadDir(path)
	if err != nil {
		return err
	}
	for _, entry := range entries {
		child := filepath.Join(path, entry.Name())
		if IsHidden(child) || IsStream(child) {
			continue
		}
		if err := w.add(child); err != nil {
			return err
		}
	}
	return nil
}

// addFile lists a file. Callers judge by names, so its own name replaces that of a link such as "latest".
func (w *walker) addFile(path, target string) {
	at, isListed := w.listed[target]
	switch {
	case !isListed:
		w.listed[target] = len(w.files)
		w.files = append(w.files, path)
	case filepath.Base(w.files[at]) != filepath.Base(target):
		w.files[at] = path
	}
}

// RealPath returns a path as an absolute one without symbolic links, as far as that is possible.
func RealPath(path string) string {
	if absolute, err := filepath.Abs(path); err == nil {
		path = absolute
	}
	if target, err := filepath.EvalSymlinks(path); err == nil {
		return target
	}
	return path
}

// IsHidden reports whether an entry of a directory is bookkeeping, as nfcapd's .nfstat and the parts of rsync are.
func IsHidden(path string) bool {
	name := filepath.Base(path)
	return strings.HasPrefix(name, ".") || name == "lost+found"
}

// IsDir reports whether a path leads to a directory.
func IsDir(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

// IsStream reports whether a path leads to a pipe, a socket or a device, which cannot be read twice.
func IsStream(path string) bool {
	info, err := os.Stat(path)
	return err == nil && !info.IsDir() && !info.Mode().IsRegular()
}

// Names stands for one or more files in a message.
func Names(paths []string) string {
	if len(paths) == 1 {
		return paths[0]
	}
	return fmt.Sprintf("%s and %d more", paths[0], len(paths)-1)
}
