package backup

import (
	"errors"
	"maps"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/cmd/internal/defaults"
	"github.com/flowhound/flowhound/cmd/internal/desk/login"
)

// addConfig adds the configuration, wherever it is, under the name that it has in a state directory.
func (a *archive) addConfig(m Machine) error {
	if m.Config == "" {
		return nil
	}
	if info, err := os.Stat(m.Config); err == nil && !info.Mode().IsRegular() {
		a.warn("the configuration skipped: %s is not a regular file", m.Config)
		return nil
	}
	f, err := os.Open(m.Config)
	if err != nil {
		return err
	}
	return errors.Join(a.addFile(defaults.ConfigName, f), f.Close())
}

// HasConfig reports whether a backup has the node's configuration, as [defaults.ConfigName].
func (m *Manifest) HasConfig() bool { return m.Files[defaults.ConfigName] != "" }

// HasOtherConfig reports whether a backup has a configuration that differs from a file.
func (m *Manifest) HasOtherConfig(file string) bool {
	return m.HasConfig() && !hasSum(file, m.Files[defaults.ConfigName])
}

func isSecret(name string) bool { return strings.HasPrefix(name, defaults.SecretsName+"/") }

// mergesSecrets reports whether the machine has a folder of secrets that stays.
func (s *restore) mergesSecrets() bool {
	info, err := s.root.Lstat(defaults.SecretsName)
	return err == nil && info.IsDir() && slices.Contains(s.Left, defaults.SecretsName)
}

// mergeSecrets moves those of the staged secrets in that the machine lacks, and unstages the rest.
func (s *restore) mergeSecrets() error {
	if !s.mergesSecrets() {
		return nil
	}
	staged := path.Join(stagingName, defaults.SecretsName)
	names, err := s.entries(staged)
	if errors.Is(err, os.ErrNotExist) {
		return nil
	}
	if err != nil {
		return err
	}
	isThere := func(name string) bool { return !isMissing(filepath.Join(s.Dir, defaults.SecretsName, name)) }
	if err := s.move(slices.DeleteFunc(names, isThere), staged, defaults.SecretsName); err != nil {
		return err
	}
	return s.root.RemoveAll(staged)
}

// changedSecrets returns the files of secrets and logins that are not as the backup has them.
func (s *restore) changedSecrets() (changed []string) {
	for _, name := range slices.Sorted(maps.Keys(s.Files)) {
		if !isSecret(name) && name != login.FileName {
			continue
		}
		if !hasSum(filepath.Join(s.Dir, name), s.Files[name]) {
			changed = append(changed, name)
		}
	}
	return changed
}
