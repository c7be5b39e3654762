package main

import (
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// A configuration that the next start would refuse is refused before anything is moved. With the
// right one, all of an appliance's state is moved aside, and the operator's files are not.
func TestRestoreChecksConfiguration(t *testing.T) {
	t.Parallel()
	dir, archive := t.TempDir(), filepath.Join(t.TempDir(), "backup.tar")
	a := startConfigured(t, dir, func(config string) string { return config })
	settings := textOf(a.cmd.Args[len(a.cmd.Args)-1])
	config := filepath.Join(dir, "flowhound.yaml")
	write := func(text string) {
		t.Helper()
		if err := os.WriteFile(config, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	write(settings)
	if status, said := invoke(t, "backup", archive, "--config", config); status != 0 {
		t.Fatal(said)
	}
	a.stop()

	refuse := func(text, want string) {
		t.Helper()
		write(text)
		status, said := invoke(t, "restore", "--replace", archive, "--config", config)
		moved, _ := filepath.Glob(filepath.Join(dir, "replaced-*"))
		if status == 0 || !strings.Contains(said, want) || len(moved) > 0 {
			t.Fatalf("got status %d, %q and %q, want a refusal with %q", status, said, moved, want)
		}
	}
	refuse(regexp.MustCompile(`slice: \w+`).ReplaceAllString(settings, "slice: 2s"), "slice is 2s, but")
	refuse(settings+"  keys: {realm: other}\n", `realm "other"`)

	write(settings)
	status, said := invoke(t, "restore", "--replace", archive, "--config", config)
	if status != 0 || !strings.Contains(said, "left your own files in place: flowhound.yaml\n") {
		t.Fatalf("got status %d and %q, want only the configuration left", status, said)
	}
	a.start(exec.Command("flowhound", "run", "--config", config))
	a.await("readiness", hangTimeout, a.ready)

	status, said = invoke(t, "restore", archive, "--state-dir", t.TempDir())
	if status != 0 || !strings.Contains(said, "warning: without --config") {
		t.Errorf("without a configuration: got status %d and %q, want a warning", status, said)
	}
}

// A node that follows the backup's configuration to an empty directory would notify everybody again.
func TestRestoreRefusesConfigurationOfAnotherPlace(t *testing.T) {
	t.Parallel()
	dir, archive := t.TempDir(), filepath.Join(t.TempDir(), "backup.tar")
	a := startConfigured(t, dir, func(config string) string { return config + "services: [feeds]\n" })
	if status, said := invoke(t, "backup", archive, "--config", a.configFile()); status != 0 {
		t.Fatal(said)
	}
	if status, said := invoke(t, "restore", archive, "--state-dir", t.TempDir()); status == 0 || !strings.Contains(said, "tar -xOf") {
		t.Errorf("got status %d and %q, want a refusal with the way out", status, said)
	}
	if status, said := invoke(t, "setup", "--routers", "192.0.2.1", "--state-dir", dir); status == 0 || !strings.Contains(said, a.configFile()) {
		t.Errorf("setup: got status %d and %q, want the file that the appliance reads", status, said)
	}
}
