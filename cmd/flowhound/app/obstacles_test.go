package app

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestSandboxOfTheService(t *testing.T) {
	dir := t.TempDir()
	err := errors.Join(os.Chmod(filepath.Dir(dir), 0o755), os.Chmod(dir, 0o755), os.Mkdir(dir+"/closed", 0o700))
	for name, mode := range map[string]os.FileMode{"private": 0o600, "group": 0o640, "public": 0o644, "closed/public": 0o644} {
		path := filepath.Join(dir, name)
		err = errors.Join(err, os.WriteFile(path, nil, mode), os.Chmod(path, mode))
	}
	if err := errors.Join(err, os.Symlink("closed/public", dir+"/link")); err != nil {
		t.Fatal(err)
	}
	f := func(dropIn string, use fileUse, want string) {
		t.Helper()
		unit := parseSandbox("DynamicUser=yes\nProtectHome=yes\nStateDirectory=example\n" + dropIn)
		if isBelow(use.paths()[0], []string{dir}) {
			unit.hidden = nil
		}
		if got := fmt.Sprint(use.try(unit)); !strings.Contains(got, want) {
			t.Errorf("%q with %q: got %s, want %s", use.paths(), dropIn, got, want)
		}
	}
	reads := func(path string) fileUse { return fileUse{reads: []string{path}, topic: "desk"} }
	const fine = "<nil>"
	group := fmt.Sprint("SupplementaryGroups=", os.Getegid())
	f("", reads("radius.secret"), "relative path for /radius.secret")
	f("", reads("/home/secret"), "hidden")
	f("", reads("/var/tmp/secret"), "run flowhound setup desk")
	f("", fileUse{reads: []string{"/tmp/lines.csv"}}, "$STATE_DIR/secrets/")
	f("BindReadOnlyPaths=/home/secret:/home/secret:rbind", reads("/home/secret"), fine)
	f("", fileUse{writes: "/var/lib/example/tickets"}, fine)
	f("", fileUse{writes: "/var/spool/tickets"}, "read-only")
	f("ReadWritePaths=-"+dir, fileUse{writes: dir + "/tickets"}, "may not create")
	f("", reads(dir+"/group"), "may not read")
	f(group, reads(dir+"/private"), "may not read")
	f("", reads(dir+"/link"), "may not enter "+dir+"/closed")
	if os.TempDir() == "/tmp" { // another one may be private
		f("", reads(dir+"/public"), fine)
		f(group, reads(dir+"/group"), fine)
	}
	if parseSandbox("") != nil {
		t.Error("got a sandbox without systemd")
	}
}

func TestFileThatTheOwnerCannotRead(t *testing.T) {
	cfg := DefaultConfig()
	cfg.StateDir = t.TempDir()
	if err := os.Chown(cfg.StateDir, 1234, 1234); err != nil {
		t.Skipf("only root may give a directory away: %v", err)
	}
	cfg.settle()
	file := filepath.Join(cfg.StateDir, "copied")
	err := os.WriteFile(file, nil, 0o600)
	if got := fmt.Sprint(cfg.fileObstacles(nil)); err != nil || !strings.Contains(got, "cannot read "+file) {
		t.Errorf("root's file: got %s, %v", got, err)
	}
	err = os.Chown(file, 1234, 1234)
	if got := cfg.fileObstacles(nil); err != nil || len(got) > 0 {
		t.Errorf("the owner's file: got %v, %v", got, err)
	}
}
