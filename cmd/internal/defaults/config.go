package defaults

import (
	"cmp"
	"os"
	"path/filepath"
	"regexp"
	"syscall"
)

// PackageConfig is the configuration file of flowhound.service.
const PackageConfig = "/etc/flowhound/flowhound.yaml"

// StateVariable at the start of a path in the configuration stands for the state directory.
const StateVariable = "$STATE_DIR"

// What flowhound setup puts into a state directory.
const (
	ConfigName    = "setup.yaml" // the configuration of a checkout or a container
	SecretsName   = "secrets"    // a folder of passwords, API keys and the console's certificate
	DownloadsName = "downloads"  // a folder of feeds and abuse reports
)

// ownConfig returns the configuration that flowhound setup has written into a state directory, or ""
// if there is none. An empty stateDir means the default. Another user's file does not count: a service
// must not choose the paths to which root's commands write.
func ownConfig(stateDir string) string {
	stateDir = cmp.Or(stateDir, StateDir())
	if stateDir == "" {
		return ""
	}
	path := filepath.Join(stateDir, ConfigName)
	info, err := os.Lstat(path)
	if err != nil {
		return ""
	}
	if stat, ok := info.Sys().(*syscall.Stat_t); ok && int(stat.Uid) != os.Geteuid() {
		return ""
	}
	return path
}

// NodeConfig is [ownConfig], but prefers the package's file for the package's state directory.
func NodeConfig(stateDir string) string {
	isService := filepath.Clean(cmp.Or(stateDir, StateDir())) == serviceStateDir
	if _, err := os.Stat(PackageConfig); err == nil && isService {
		return PackageConfig
	}
	return ownConfig(stateDir)
}

var servicesKey = regexp.MustCompile(`(?m)^(|\{|\{.*,) *"?services"? *:`)

// SetupConfig is [NodeConfig], but only for a file that flowhound setup has written. Commands read it
// without --config.
func SetupConfig(stateDir string) string {
	file := NodeConfig(stateDir)
	if file != PackageConfig {
		return file
	}
	if text, _ := os.ReadFile(file); !servicesKey.Match(text) {
		return ownConfig(stateDir)
	}
	return file
}
