package main

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A bad file of texts fails a check, but not the reload of the appliance.
func TestCheckTexts(t *testing.T) {
	dir := t.TempDir()
	config := filepath.Join(dir, "flowhound.yaml")
	texts := filepath.Join(dir, "texts.yaml")
	settings := fmt.Sprintf("state_dir: %q\nreport: {texts: %q}\n", dir, texts)
	for path, content := range map[string]string{config: settings, texts: "mesage: Hello\n"} {
		if err := os.WriteFile(path, []byte(content), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	f := func(wantStatus int, want string, args ...string) {
		t.Helper()
		if status, said := invoke(t, args...); status != wantStatus || !strings.Contains(said, want) {
			t.Errorf("%s: got %d %.300q, want %d and %q", args, status, said, wantStatus, want)
		}
	}
	f(1, `unknown key "mesage"`, "check", config)
	f(0, "warning: report.texts", "check", "--reload", config)
}
