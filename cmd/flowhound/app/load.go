package app

import (
	"cmp"
	"os"
	"path/filepath"
	"strings"

	"github.com/flowhound/flowhound/cmd/internal/defaults"
	"github.com/flowhound/flowhound/internal/config"
)

// LoadConfig merges the file at path (none if empty), the environment, and what
// override sets (nil: nothing), over the defaults, and validates the result.
func LoadConfig(path string, override func(*Config)) (Config, error) {
	c := DefaultConfig()
	if override != nil {
		flags := DefaultConfig()
		override(&flags)
		c.stateDirFlag = flags.StateDir
	}
	if err := config.Load(path, &c, os.LookupEnv); err != nil {
		return Config{}, err
	}
	if override != nil {
		override(&c)
	}
	if path != "" {
		c.File = absolute(path)
	}
	if missing := c.HTTP.unguarded(); missing != "" {
		c.Outdated(missing)
	}
	return c, c.Validate()
}

// ParseConfig validates the text of a file that is not written yet, for a state directory.
func ParseConfig(name string, text []byte, stateDir string) (Config, error) {
	c := DefaultConfig()
	c.StateDir, c.stateDirFlag = stateDir, stateDir
	err := config.Parse(name, text, &c)
	return c, err
}

// Expand puts the state directory into the paths that start with $STATE_DIR/. The loader calls it.
func (c *Config) Expand() {
	dir := absolute(cmp.Or(c.stateDirFlag, c.StateDir, DefaultStateDir()))
	config.ReplaceStrings(c, func(value string) string {
		if inside, found := strings.CutPrefix(value, defaults.StateVariable+"/"); found {
			return filepath.Join(dir, inside)
		}
		return value
	})
}

// absolute returns path as it is if the working directory is gone.
func absolute(path string) string {
	if full, err := filepath.Abs(path); err == nil {
		return full
	}
	return path
}
