package report

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// A bad file stops the service at its start. It stops no desk, and a reload keeps the last good one.
func TestOwnTexts(t *testing.T) {
	b := newBench(t)
	b.cfg.Texts = filepath.Join(t.TempDir(), "texts.yaml")
	_, startErr := New(b.cfg, b.deps)
	_, dryErr := DryRun(t.Context(), b.cfg, b.deps)
	for _, err := range []error{startErr, dryErr} {
		if err == nil || !strings.Contains(err.Error(), "report.texts") {
			t.Errorf("without the file: got %v", err)
		}
	}
	d := NewDesk(b.cfg, b.deps.Store, "")
	if d.texts.Load() != nil {
		t.Error("without the file, the desk has texts")
	}

	english, err := os.ReadFile("advice/texts.yaml")
	b.must(err)
	own := strings.Replace(string(english), "What to do", "Que faire", 1)
	b.must(os.WriteFile(b.cfg.Texts, []byte(own), 0o600))
	b.infect("198.51.100.1")
	b.must(b.poll(0, 1))
	sent, err := os.ReadFile(b.cfg.Outputs["prompt"].File)
	b.must(err)
	if !strings.Contains(string(sent), "Que faire") {
		t.Errorf("got %s, want the file's text", sent)
	}

	s, err := New(b.cfg, b.deps)
	b.must(err)
	d.Reload(b.cfg)
	b.must(os.WriteFile(b.cfg.Texts, nil, 0o600))
	d.Reload(b.cfg)
	if err := s.ReloadTexts(b.cfg); err == nil || s.texts.Load() == nil || d.texts.Load() == nil {
		t.Errorf("after a bad reload: got %v, want an error and the earlier texts", err)
	}
}
