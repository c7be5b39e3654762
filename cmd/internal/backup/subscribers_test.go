package backup

import (
	"net/netip"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/subscribers"
)

// The journals of all generations are restored, from and to wherever the configuration has them.
func TestSubscribers(t *testing.T) {
	journals := map[string]string{"": "current", ".1": "former", ".1.20261217": "past"}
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

// Alice leaves after the backup, and Bob gets her address. No restore on that machine gives it back to her.
func TestNewerTableIsKept(t *testing.T) {
	address, noon := netip.MustParsePrefix("192.0.2.1/32"), time.Date(2026, 12, 17, 12, 0, 0, 0, time.UTC)
	for name, tableAt := range map[string]func(Machine) string{
		"in the state directory": func(Machine) string { return "" },
		"under another name":     func(m Machine) string { return filepath.Join(m.Dir, "lines") },
		"below it":               func(m Machine) string { return filepath.Join(m.Dir, "secret", "lines") },
		"elsewhere":              func(Machine) string { return filepath.Join(t.TempDir(), "lines") },
	} {
		t.Run(name, func(t *testing.T) {
			m := newMachine(t)
			m.Subscribers = tableAt(m)
			l, s := run(t, m)
			account := func(name string, at time.Time) {
				keys := keysOf(t, m)
				store, err := subscribers.Open(m.subscribers(), keys.Keys, keys.Newest(), func() time.Time { return at })
				must(t, err, os.MkdirAll(filepath.Dir(m.subscribers()), 0o700))
				start := subscribers.Update{Name: name, Session: name, Time: at, Prefixes: []netip.Prefix{address}}
				must(t, store.Save(start), store.Close())
			}
			wantHolder := func(m Machine, want string) {
				t.Helper()
				table, err := subscribers.NewReader(m.subscribers()).Read(keysOf(t, m).Keys)
				must(t, err)
				if got := table.AttributeAddress(address.Addr(), noon.Add(2*time.Hour)).Name; got != want {
					t.Errorf("got the holder %q, want %s", got, want)
				}
			}
			lost, later := m.subscribers()+".1.20261215", m.subscribers()+".1.20261216"
			account("alice", noon)
			must(t, os.WriteFile(lost, []byte("lost"), 0o600))
			older := backUp(t, m)
			rotate(t, m)
			account("bob", noon.Add(time.Hour))
			must(t, os.Remove(lost), os.WriteFile(later, []byte("later"), 0o600))
			newer := backUp(t, m)
			s.Close()
			l.Close()

			done, err := restoreTo(t, m, older, true)
			must(t, err)
			wantHolder(m, "bob")
			if !done.Accounting.Kept || len(done.Warnings) > 0 || isMissing(lost) || isMissing(later) {
				t.Errorf("got %+v and the warnings %q, want the table kept, with the files of both", done.Accounting, done.Warnings)
			}

			other := newMachine(t)
			for i, archive := range [][]byte{older, newer} {
				done, err = restoreTo(t, other, archive, true)
				must(t, err)
				wantHolder(other, []string{"alice", "bob"}[i])
				if done.Accounting.Gap == nil {
					t.Errorf("archive %d on another machine: no word of lost accounting", i)
				}
			}
		})
	}
}
