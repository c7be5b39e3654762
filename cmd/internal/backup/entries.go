package backup

import (
	"io/fs"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/cmd/internal/desk/cleanup"
	"github.com/flowhound/flowhound/cmd/internal/desk/login"
)

// stateNames are the entries that FlowHound makes in a state directory, without a [stateSuffix].
// Every other entry is the operator's, such as a configuration or a feed. So are the logins: a restore
// must not bring back one that was removed, or turn them off.
var stateNames = []string{
	keysName, routesName, reportDir, snapshotsDir, subscribersName, "log", "cluster", "ballast", "layout.json", cleanup.DirName,
	"cases.copy", "templates", "events.jsonl", "identity.pem", "authority.pem", "league", ".writable", login.LocalFileName,
}

// stateSuffix matches what FlowHound appends to the name of its own file: for a generation, a
// companion, or a copy that is unfinished or set aside.
var stateSuffix = regexp.MustCompile(`^(\.([0-9]+|ports|exporters|mark|tmp|new|moved|corrupt|damaged))*$`)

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
	own := slices.Clone(stateNames)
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

// isState reports whether a name is one of own, with or without a suffix, or of the audit chain.
func isState(name string, own []string) bool {
	return strings.HasPrefix(name, auditName) || slices.ContainsFunc(own, func(base string) bool {
		suffix, related := strings.CutPrefix(name, base)
		return related && stateSuffix.MatchString(suffix)
	})
}

// entryOf returns the entry of dir that is or holds a file, "" if the file is elsewhere.
func entryOf(dir, file string) string {
	if file == "" {
		return ""
	}
	file, _ = filepath.Abs(file) // "" without a working directory, which ends the loop
	for parent := filepath.Dir(file); parent != file; file, parent = parent, filepath.Dir(parent) {
		if sameFile(parent, dir) {
			return filepath.Base(file)
		}
	}
	return ""
}

// yieldToOperator unstages what would replace the operator's entries. The backup of a stopped
// appliance has older copies of them.
func (s *restore) yieldToOperator() error {
	for _, name := range s.Left {
		if err := s.root.RemoveAll(path.Join(stagingName, name)); err != nil {
			return err
		}
	}
	return nil
}
