package app

import (
	"os"
	"path/filepath"
	"regexp"

	"github.com/flowhound/flowhound/cmd/internal/defaults"
	"github.com/flowhound/flowhound/cmd/internal/desk/checklist"
)

// node words commands for this process: Command("report resume"), Reload() and Restart().
func (a *App) node() checklist.Node {
	n := a.cfg.Node()
	n.Unit = ownUnit()
	n.PID = os.Getpid()
	return n
}

// Node returns the flags with which commands find the node of this configuration.
func (c Config) Node() checklist.Node {
	c.settle()
	n := checklist.Node{File: c.File, Packaged: c.File == defaults.PackageConfig, IsSetUp: c.Services != nil}
	dir := absolute(c.StateDir)
	if n.File == filepath.Join(dir, defaults.ConfigName) {
		n.File = ""
	}
	isInFile := n.File != "" && c.stateDirFlag == ""
	if !isInFile && dir != absolute(defaults.StateDir()) {
		n.StateDir = dir
	}
	return n
}

var systemUnit = regexp.MustCompile(`(?m)/system\.slice/(?:.*/)?([^/\n]+)\.service$`)

// ownUnit returns the systemd unit whose main process this is, "" for none. What a shell starts
// inherits the control group and the variables of another unit.
func ownUnit() string {
	if os.Getppid() != 1 || os.Getenv("NOTIFY_SOCKET") == "" {
		return ""
	}
	groups, _ := os.ReadFile("/proc/self/cgroup")
	if found := systemUnit.FindSubmatch(groups); found != nil {
		return string(found[1])
	}
	return "flowhound" // the unit has a cgroup namespace
}
