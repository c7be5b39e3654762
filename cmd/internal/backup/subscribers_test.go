package backup

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
)

// The journals of all generations are restored, from and to wherever the configuration has them.
func TestSubscribers(t *testing.T) {
	journals := map[string]string{"": "current", ".1": "former"}
	wantJournals := func(m Machine) {
		t.Helper()
		for suffix, want := range journals {
			if got, err := os.ReadFile(m.subscribers() + suffix); err != nil || string(got) != want {
				t.Errorf("%s%s: got %q, %v, want %q", m.subscribers(), suffix, got, err, want)
			}
		}
	}
	for _, elsewhere := range []string{"", filepath.Join(t.TempDir(), "lines")} {
		from := newMachine(t)
		from.Subscribers = elsewhere
		l, s := run(t, from)
		for suffix, content := range journals {
			must(t, os.WriteFile(from.subscribers()+suffix, []byte(content), 0o600))
		}
		running := backUp(t, from)
		s.Close()
		l.Close()
		for _, archive := range [][]byte{running, backUp(t, from)} {
			plain, configured := newMachine(t), newMachine(t)
			configured.Subscribers = filepath.Join(t.TempDir(), "new", "table")
			for _, to := range []Machine{plain, configured} {
				_, err := restoreTo(t, to, archive, false)
				must(t, err)
				wantJournals(to)
			}

			must(t, os.WriteFile(configured.Subscribers, []byte("newer"), 0o600))
			done, err := restoreTo(t, configured, archive, true)
			kept, errKept := os.ReadFile(configured.Subscribers)
			must(t, err, errKept)
			if string(kept) != "newer" || !strings.Contains(strings.Join(done.Warnings, " "), "already exists") {
				t.Errorf("over a journal: got %q and the warnings %q, want it kept, and a warning", kept, done.Warnings)
			}
		}
	}
}
