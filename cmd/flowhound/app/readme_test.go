package app

import (
	"os"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/seeds"
)

// The README's first step gives a configuration, and names the files that it needs.
func TestConfigurationOfTheREADME(t *testing.T) {
	readme, err := os.ReadFile("../../../README.md")
	if err != nil {
		t.Fatal(err)
	}
	_, rest, _ := strings.Cut(string(readme), "```yaml\n")
	example, _, _ := strings.Cut(rest, "```")
	t.Chdir(t.TempDir())
	for name, text := range map[string]string{"flowhound.yaml": example, "radius.secret": "a shared secret for the test\n", "lines.csv": "203.0.113.7,made-up-line\n"} {
		if err := os.WriteFile(name, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if err := os.Mkdir("reports", 0o700); err != nil {
		t.Fatal(err)
	}

	cfg, err := LoadConfig("flowhound.yaml", nil)
	if err != nil {
		t.Fatal(err)
	}
	if err := cfg.CheckFiles(); err != nil {
		t.Error(err)
	}
	feeds := cfg.Collector.LoadFeeds(time.Now(), seeds.Loaded{}, func(warning error) { t.Errorf("warning: %v", warning) })
	if feeds.Err != nil {
		t.Error(feeds.Err)
	}
	if len(cfg.Report.Outputs) == 0 {
		t.Error("got no output for notices, want one")
	}
}
