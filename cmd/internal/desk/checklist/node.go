package checklist

import (
	"regexp"
	"strconv"
	"strings"
)

// Node says how a node was started, so that advice has the commands that work on it.
type Node struct {
	Unit string // its systemd unit without ".service", "" if systemd did not start it
	PID  int
	// File and StateDir are the values of --config and --state-dir. Each is "" if commands find it alone.
	File, StateDir string
	// Packaged says that File is the package's, which setup and status find alone.
	Packaged bool
	IsSetUp  bool // by flowhound setup, so that all commands find it
}

// Command words a command of flowhound that takes --config and --state-dir, such as "report resume".
func (n Node) Command(words string) string {
	command := "flowhound " + words
	name, _, _ := strings.Cut(words, " ")
	findsFile := n.Packaged && (n.IsSetUp || name == "setup" || name == "status")
	if n.File != "" && !findsFile {
		command += " -c " + quote(n.File)
	}
	if n.StateDir != "" {
		command += " --state-dir " + quote(n.StateDir)
	}
	return command
}

// Reload returns the command that reloads the node.
func (n Node) Reload() string {
	if n.Unit == "" {
		return "kill -HUP " + strconv.Itoa(n.PID)
	}
	return "systemctl reload " + n.Unit
}

// Restart returns the command that restarts the node. It is "" without systemd, so the text of a
// problem must ask for the restart too.
func (n Node) Restart() string {
	if n.Unit == "" {
		return ""
	}
	return "systemctl restart " + n.Unit
}

var plainWord = regexp.MustCompile(`^[\w@%+=:,./-]+$`)

// quote makes a path one word of a shell command.
func quote(path string) string {
	if plainWord.MatchString(path) {
		return path
	}
	return "'" + strings.ReplaceAll(path, "'", `'\''`) + "'"
}
