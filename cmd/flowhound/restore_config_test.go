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
