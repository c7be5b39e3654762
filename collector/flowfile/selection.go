package flowfile

import (
	"fmt"
	"slices"

	"github.com/flowhound/flowhound/internal/filetree"
)

// Selection is what to read of the files and directories that an analyst has named, so that each flow of
// nfcapd counts once. A shell's pattern gives the same flows as its directory.
type Selection struct {
	Paths []string // the arguments to read, in their order
	Notes []string // what is left out, one line for each reason

	files map[string][]string // of each argument that is a directory or a file of nfcapd
}

// Select chooses among some arguments. Flow files of other formats, pipes and "-" always stay. So does
// what cannot be opened: its error comes when it is read.
func Select(arguments []string) *Selection {
	s := &Selection{Paths: slices.Clone(arguments), files: map[string][]string{}}
	s.leaveOut(straysAmong(arguments), "not a flow file, or not finished: skipped")
	s.walk()
	s.leaveOut(profilesAmong(s.all()), `skipped, as NfSen's profiles repeat the flows of the profile "live": each flow counts once`)
	s.leaveOut(copiesAmong(s.all()), "a copy of another file's flows: skipped")
	s.note(extractsAmong(s.all()), "not named nfcapd.TIME: if it was filtered or merged from the other files, its flows count twice")
	return s
}

// walk lists the files of the arguments. It drops an argument whose flows are all listed already.
func (s *Selection) walk() {
	listed := map[string]bool{} // real paths
	var kept []string
	for _, path := range s.Paths {
		files := storedAt(path)
		if len(files) == 0 {
			kept = append(kept, path)
			continue
		}
		hadFlows := slices.ContainsFunc(files, mayBeNfcapds)
		files = slices.DeleteFunc(files, func(file string) bool { return listed[filetree.RealPath(file)] })
		for _, file := range files {
			listed[filetree.RealPath(file)] = true
		}
		if isRepeat := hadFlows && !slices.ContainsFunc(files, mayBeNfcapds); !isRepeat {
			kept = append(kept, path)
			s.files[path] = files
		}
	}
	s.Paths = kept
}

// storedAt returns the files of an argument that may be nfcapd's.
func storedAt(path string) []string {
	switch {
	case path == "-":
		return nil
	case filetree.IsDir(path):
		files, _ := filesBelow(path) // the error comes again in [Selection.Tree]
		return files
	case mayBeNfcapds(path):
		return []string{path}
	}
	return nil
}

// all returns the listed files, in the order of the arguments.
func (s *Selection) all() (files []string) {
	for _, path := range s.Paths {
		files = append(files, s.files[path]...)
	}
	return files
}

// leaveOut removes some files, and the arguments of which that leaves nothing. It notes the reason.
func (s *Selection) leaveOut(files []string, reason string) {
	s.note(files, reason)
	out := setOf(files)
	isOut := func(path string) bool { return out[path] }
	for path, before := range s.files {
		left := slices.DeleteFunc(before, isOut)
		s.files[path] = left
		if len(left) < len(before) && !slices.ContainsFunc(left, mayBeNfcapds) {
			out[path] = true
		}
	}
	s.Paths = slices.DeleteFunc(s.Paths, isOut)
}

func (s *Selection) note(files []string, text string) {
	if len(files) > 0 {
		s.Notes = append(s.Notes, fmt.Sprintf("%s: %s", filetree.Names(files), text))
	}
}

// Tree is [NewTree] with only the selected files of a directory among the Paths.
func (s *Selection) Tree(dir string) (*File, error) {
	if files, ok := s.files[dir]; ok {
		return treeOf(dir, files)
	}
	return NewTree(dir)
}

func setOf(paths []string) map[string]bool {
	set := make(map[string]bool, len(paths))
	for _, path := range paths {
		set[path] = true
	}
	return set
}
