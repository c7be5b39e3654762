// Package defaults says where an appliance without a configuration listens and keeps its state,
// so that commands find it without linking it.
package defaults

import (
	"cmp"
	"os"
	"os/user"
	"path/filepath"
)

// HTTPAddress is where the appliance serves HTTP unless told otherwise.
const HTTPAddress = "127.0.0.1:8470"

// HTTPVariable is the environment variable that names another address.
const HTTPVariable = "FLOWHOUND_HTTP_LISTEN"

// keyFileName is the key file's name within the state directory.
const keyFileName = "keys"

// serviceStateDir is the state directory of the service (StateDirectory= in
// systemd/flowhound.service), and so root's: who keeps the service's keys need
// not say where they are.
const serviceStateDir = "/var/lib/flowhound"

// StateDir returns the state directory that this process would use, ""
// if none is known. Root goes on with that of its home directory where release 633de26
// left its keys there.
func StateDir() string {
	if dir := cmp.Or(os.Getenv("FLOWHOUND_STATE_DIR"), os.Getenv("STATE_DIRECTORY")); dir != "" {
		return dir
	}
	if dir := os.Getenv("XDG_STATE_HOME"); filepath.IsAbs(dir) {
		return filepath.Join(dir, "flowhound")
	}
	own := ""
	if home, err := os.UserHomeDir(); err == nil {
		own = StateDirIn(home)
	}
	if os.Geteuid() == 0 && (hasKeys(serviceStateDir) || !hasKeys(own)) {
		return serviceStateDir
	}
	return own
}

// StateDirIn returns the state directory of a user's home directory.
func StateDirIn(home string) string { return filepath.Join(home, ".local", "state", "flowhound") }

// hasKeys reports whether a state directory has a key file.
func hasKeys(stateDir string) bool {
	_, err := os.Stat(KeyFileIn(stateDir))
	return stateDir != "" && err == nil
}

// KeyFileIn returns the key file of a state directory, unless the configuration
// names another.
func KeyFileIn(stateDir string) string { return filepath.Join(stateDir, keyFileName) }

// KeyFile returns the key file in the default state directory. For root without
// any it is that of the user who called sudo, for whom the appliance may have run.
func KeyFile() string {
	dir := StateDir()
	if caller, err := user.Lookup(os.Getenv("SUDO_USER")); err == nil && !hasKeys(dir) && hasKeys(StateDirIn(caller.HomeDir)) {
		dir = StateDirIn(caller.HomeDir)
	}
	if dir == "" {
		return keyFileName
	}
	return KeyFileIn(dir)
}
