package collector

import (
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

// Release 0.7.0 read the second file as it read the first. Its lines must end, and the collector must start.
func TestUnusableLimitsEndTheLines(t *testing.T) {
	const address = "203.0.113.1"
	synctest.Test(t, func(t *testing.T) {
		dir := t.TempDir()
		for i, table := range []string{
			"login,ip\nanna,203.0.113.1\n",
			"login,ip,alku,loppu\nanna,203.0.113.1,2019-12-30 10:00,2019-12-30 11:00\n",
		} {
			path := filepath.Join(dir, "lines.csv")
			if err := os.WriteFile(path, []byte(table), 0o600); err != nil {
				t.Fatal(err)
			}
			r := startRig(t, setup{keys: filepath.Join(dir, "keys"), config: func(c *Config) {
				c.Subscribers.File = filepath.Join(dir, "subscribers")
				c.Subscribers.Lines = path
			}})
			if err := r.cfg.Subscribers.CheckFiles(); err != nil {
				t.Fatal(err)
			}
			time.Sleep(time.Minute)
			r.visit(address, 40001, 0)
			want := r.subscriber("anna")
			if isRefused := i == 1; isRefused {
				want = r.host(address)
				if got := r.subscribersNotice(); !strings.Contains(got, "column 3 has times") {
					t.Errorf("got the notice %q, want the column", got)
				}
			}
			wantFlows(t, r.visitors(), map[flow.Host]uint64{want: 1})
		}
	})
}

func TestSessionsWantAnotherExport(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		path := filepath.Join(t.TempDir(), "lines.csv")
		table := "name,ip,start\nanna,203.0.113.1," + time.Now().Add(-time.Hour).Format(time.RFC3339) + "\n"
		if err := os.WriteFile(path, []byte(table), 0o600); err != nil {
			t.Fatal(err)
		}
		if err := os.Chtimes(path, time.Time{}, time.Now()); err != nil {
			t.Fatal(err)
		}
		r := startRig(t, setup{config: func(c *Config) { c.Subscribers.Lines = path }})
		defer r.stop()
		if got := r.subscribersNotice(); got != "" {
			t.Errorf("a new export: got the notice %q", got)
		}
		time.Sleep(27 * time.Hour)
		if err := r.Reload(t.Context(), r.cfg); err != nil {
			t.Fatal(err)
		}
		if got := r.subscribersNotice(); !strings.Contains(got, "export them again") {
			t.Errorf("the same export a day later: got the notice %q", got)
		}
	})
}
