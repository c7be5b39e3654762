package backup

import (
	"io/fs"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/cmd/internal/defaults"
	"github.com/flowhound/flowhound/internal/reportfile"
)

// entries lists a directory, without what a restore itself keeps there.
func (s *restore) entries(dir string) (names []string, err error) {
	all, err := fs.ReadDir(s.root.FS(), dir)
	for _, e := range all {
		name := e.Name()
		isOurs := name == lockName || name == stagingName || strings.HasPrefix(name, replacedPrefix)
		if !isOurs && name != "lost+found" {
			names = append(names, name)
		}
	}
	return names, err
}

// sortEntries returns the state in the state directory, and notes the operator's entries in Left.
func (s *restore) sortEntries() (state []string, err error) {
	names, err := s.entries(".")
	var own []string
	for _, file := range append([]string{s.Keys, s.Subscribers}, s.Others...) {
		if name := entryOf(s.Dir, file); name != "" {
			own = append(own, name)
		}
	}
	for _, name := range names {
		if isState(name, own) {
			state = append(state, name)
		} else {
			s.Left = append(s.Left, name)
		}
	}
	return state, err
}

// isState reports whether a restore replaces an entry. own are those that the configuration has chosen.
func isState(name string, own []string) bool {
	return !entryFor(name).stays || slices.ContainsFunc(own, func(base string) bool {
		return isVariant(name, base) || name == reportfile.Path(base)
	})
}

// entryOf returns the entry of dir that is or holds a file, "" if the file is elsewhere.
func entryOf(dir, file string) string { return topOf(nameIn(dir, file)) }

// topOf returns the first element of a path.
func topOf(name string) string {
	top, _, _ := strings.Cut(name, "/")
	return top
}

// nameIn returns the path of a file within dir, "" if the file is elsewhere.
func nameIn(dir, file string) (name string) {
	if file == "" {
		return ""
	}
	file, _ = filepath.Abs(file) // "" without a working directory, which ends the loop
	for parent := filepath.Dir(file); parent != file; file, parent = parent, filepath.Dir(parent) {
		name = path.Join(filepath.Base(file), name)
		if sameFile(parent, dir) {
			return name
		}
	}
	return ""
}

// yieldToOperator unstages what would replace the operator's entries, of which the backup has older copies.
func (s *restore) yieldToOperator() error {
	names := slices.Clone(s.Left)
	if s.ConfigElsewhere != "" {
		names = append(names, defaults.ConfigName)
	}
	for _, name := range names {
		if name == defaults.SecretsName && s.mergesSecrets() {
			continue
		}
		if err := s.root.RemoveAll(path.Join(stagingName, name)); err != nil {
			return err
		}
	}
	return nil
}
