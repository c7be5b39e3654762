package app

import (
	"path/filepath"
	"strings"
	"testing"
)

// A credential that systemd hides does not fail a reload, and hides no fault of another file.
func TestHiddenCredentials(t *testing.T) {
	const secret = credentialsDir + "absent.service/radius"
	missing := filepath.Join(t.TempDir(), "missing")
	cfg := DefaultConfig()
	cfg.Collector.Subscribers.RADIUS.Listen = ":1813"
	cfg.Collector.Subscribers.RADIUS.SecretFile = secret
	wantError := func(hidden bool, want string) {
		t.Helper()
		if err := cfg.checkFiles(hidden); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("hidden %v: got %v, want an error about %s", hidden, err, want)
		}
	}
	wantError(false, secret)
	if err := cfg.checkFiles(true); err != nil {
		t.Errorf("hidden: got %v", err)
	}
	cfg.Collector.Subscribers.Lines = missing
	wantError(true, missing)
}
