package app

import (
	"os"
	"path/filepath"
	"testing"
)

func TestPathsFollowTheStateDirectory(t *testing.T) {
	file := filepath.Join(t.TempDir(), "flowhound.yaml")
	text := `state_dir: /file
collector:
  subscribers: {lines: $STATE_DIRECTORY/lines, kea: {files: [$STATE_DIR/leases]}}
report:
  outputs: {desk: {format: flowhound, file: $STATE_DIR/tickets}}
`
	if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	check := func(want string, override func(*Config)) {
		t.Helper()
		c, err := LoadConfig(file, override)
		if err != nil {
			t.Fatal(err)
		}
		for got, want := range map[string]string{
			c.Report.Outputs["desk"].File:        want + "/tickets",
			c.Collector.Subscribers.Kea.Files[0]: want + "/leases",
			c.Collector.Subscribers.Lines:        "$STATE_DIRECTORY/lines",
		} {
			if got != want {
				t.Errorf("got %s, want %s", got, want)
			}
		}
	}
	t.Setenv("FLOWHOUND_STATE_DIR", "")
	check("/file", nil)
	t.Setenv("FLOWHOUND_STATE_DIR", "/environment")
	check("/environment", nil)
	check("/flag", func(c *Config) { c.StateDir = "/flag" })
}
