package app

import (
	"context"
	"fmt"
	"math"
	"os/exec"
	"os/user"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/flowhound/flowhound/cmd/internal/defaults"
)

// unitFolders are what systemd makes for flowhound.service, and gives to its user.
var unitFolders = []string{"/var/lib/flowhound", "/var/cache/flowhound", "/var/log/flowhound"}

// sandbox is what flowhound.service, with its drop-ins, can reach of this machine: systemd.exec(5).
type sandbox struct {
	account
	workingDir    string
	hidden        []string // folders that are empty for it
	own           []string // folders that systemd gives to it
	writable      []string // further folders that are not read-only
	mounted       []string // paths at which it has other files than the machine
	bindsLowPorts bool
}

// serviceSandbox returns nil unless systemd runs the service as a dynamic user. A container has the
// package's configuration file, too.
func serviceSandbox() *sandbox {
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Second)
	defer cancel()
	properties, _ := exec.CommandContext(ctx, "systemctl", "show", "flowhound.service").Output() // none without systemd
	return parseSandbox(string(properties))
}

// parseSandbox reads the output of systemctl show.
func parseSandbox(properties string) *sandbox {
	words := map[string][]string{}
	for line := range strings.Lines(properties) {
		name, value, _ := strings.Cut(line, "=")
		for _, word := range strings.Fields(value) {
			words[name] = append(words[name], strings.TrimLeft(word, "-+!")) // the marks of optional paths
		}
	}
	if !slices.Contains(words["DynamicUser"], "yes") {
		return nil
	}
	s := &sandbox{hidden: []string{"/tmp", "/var/tmp"}, writable: words["ReadWritePaths"]}
	s.account = account{user: dynamicUser, groups: groupIDs(words["SupplementaryGroups"])}
	s.workingDir = filepath.Join("/", strings.Join(words["WorkingDirectory"], " "))
	s.bindsLowPorts = slices.Contains(words["AmbientCapabilities"], "cap_net_bind_service")
	if slices.Contains(words["ProtectHome"], "yes") {
		s.hidden = append(s.hidden, "/home", "/root", "/run/user")
	}
	for property, parent := range map[string]string{"StateDirectory": "/var/lib", "CacheDirectory": "/var/cache", "LogsDirectory": "/var/log"} {
		for _, name := range words[property] {
			s.own = append(s.own, filepath.Join(parent, name), filepath.Join(parent, "private", name))
		}
	}
	s.mounted = []string{credentialsDir}
	for _, mount := range slices.Concat(words["BindPaths"], words["BindReadOnlyPaths"]) {
		if parts := strings.Split(mount, ":"); len(parts) > 1 { // source:destination:options
			s.mounted = append(s.mounted, parts[1])
		}
	}
	return s
}

// groupIDs returns the numbers of groups that are given by name or by number.
func groupIDs(names []string) (ids []uint32) {
	for _, name := range names {
		if group, err := user.LookupGroup(name); err == nil {
			name = group.Gid
		}
		if id, err := strconv.ParseUint(name, 10, 32); err == nil {
			ids = append(ids, uint32(id))
		}
	}
	return ids
}

// seesOther reports whether a path may mean another file to the unit than to this process.
func (s *sandbox) seesOther(path string) bool {
	return !filepath.IsAbs(path) || isBelow(path, s.mounted)
}

// admit says why the unit cannot reach some files, and what to do.
func (s *sandbox) admit(use fileUse) error {
	for _, path := range use.paths() {
		isWritten := path == use.writes
		err := s.reach(path, isWritten)
		switch {
		case err == nil:
		case isWritten:
			return fmt.Errorf("%w: use a path in one of %s, or add a drop-in with ReadWritePaths=", err, strings.Join(unitFolders, ", "))
		case use.topic != "":
			return fmt.Errorf("%w: run flowhound setup %s, which keeps it in %s/%s/", err, use.topic, defaults.StateVariable, defaults.SecretsName)
		default:
			return fmt.Errorf("%w: keep it readable in %s/, or a secret in %s/%s/", err, filepath.Dir(defaults.PackageConfig), defaults.StateVariable, defaults.SecretsName)
		}
	}
	return nil
}

func (s *sandbox) reach(path string, isWritten bool) error {
	isRelative := !filepath.IsAbs(path)
	if isRelative {
		path = filepath.Join(s.workingDir, path)
	}
	if isBelow(path, s.hidden) && !isBelow(path, s.mounted) { // also a link from there
		return fmt.Errorf("%s is hidden from flowhound.service", path)
	}
	if target, err := filepath.EvalSymlinks(path); err == nil && target != path {
		return s.reach(target, isWritten)
	}
	switch {
	case isBelow(path, s.own), isBelow(path, s.mounted):
		return nil
	case isRelative && isMissing(path):
		return fmt.Errorf("flowhound.service takes the relative path for %s, which does not exist", path)
	case isWritten && !isBelow(path, s.writable):
		return fmt.Errorf("%s is read-only for flowhound.service", path)
	case isWritten && isMissing(path) && s.lacks(unix.W_OK, nearestExisting(path)):
		return fmt.Errorf("the dynamic user of flowhound.service may not create %s", path)
	case !isWritten && s.lacks(unix.R_OK, path):
		return fmt.Errorf("the dynamic user of flowhound.service may not read %s", path)
	}
	for dir := filepath.Dir(path); dir != "/"; dir = filepath.Dir(dir) {
		if s.lacks(unix.X_OK, dir) {
			return fmt.Errorf("the dynamic user of flowhound.service may not enter %s for %s", dir, path)
		}
	}
	return nil
}

// isBelow reports whether a path is one of some folders, or inside one.
func isBelow(path string, folders []string) bool {
	return slices.ContainsFunc(folders, func(folder string) bool {
		inside, err := filepath.Rel(folder, path)
		return err == nil && filepath.IsLocal(inside)
	})
}

// dynamicUser stands for a user who owns no file.
const dynamicUser = math.MaxUint32

// account is a user other than root.
type account struct {
	user   uint32
	groups []uint32
}

// lacks reports whether the mode of an existing file surely denies a right, such as [unix.R_OK].
func (a account) lacks(right uint32, path string) bool {
	var file syscall.Stat_t
	if syscall.Stat(path, &file) != nil {
		return false
	}
	if _, err := unix.Getxattr(path, "system.posix_acl_access", nil); err == nil {
		return false // the list may grant it
	}
	switch {
	case file.Uid == a.user:
		right <<= 6
	case slices.Contains(a.groups, file.Gid):
		right <<= 3
	}
	return file.Mode&right == 0
}
