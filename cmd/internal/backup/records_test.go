package backup

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/internal/atomicfile"
	"github.com/flowhound/flowhound/internal/flow"
)

// readers take the real store of tickets. The reader of routes is in a package that imports this one, so
// here a file of routes is "fingerprint hour". cmd/flowhound restores a real one.
var readers = Readers{
	Tickets: report.Changed,
	Routes: func(path string, keys *pseudonym.Keys) (time.Time, error) {
		text, errRead := os.ReadFile(path)
		var hour int64
		_, errScan := fmt.Sscanf(string(text), keys.Fingerprint()+" %d", &hour)
		return time.Unix(hour*3600, 0), errors.Join(errRead, errScan)
	},
}

func (m Machine) tickets() string { return filepath.Join(m.Dir, reportDir, "state.json") }
func (m Machine) routes() string  { return filepath.Join(filepath.Dir(m.Keys), routesName) }

func keysOf(t *testing.T, m Machine) *pseudonym.KeyFile {
	t.Helper()
	keys, err := pseudonym.ReadKeyFile(m.Keys)
	must(t, err)
	return keys
}

// send writes both records as of an hour, with a host in the newest generation of the keys.
func send(t *testing.T, m Machine, hour int) {
	t.Helper()
	keys := keysOf(t, m)
	p, err := keys.Permuter(keys.Newest())
	must(t, err)
	host := p.Host(flow.Addr{0x20, 0x01, 0x0d, 0xb8}).Pseudonym.Text(keys.Newest())
	const state = `{"version":1,"keys":%q,"customers":{%q:{}},"clock":{"end":"2026-12-17T%02d:00:00Z"}}`
	must(t, os.MkdirAll(filepath.Dir(m.tickets()), 0o700),
		os.WriteFile(m.tickets(), fmt.Appendf(nil, state, keys.Fingerprint(), host, hour), 0o600),
		os.WriteFile(m.routes(), fmt.Appendf(nil, "%s %d", keys.Fingerprint(), hour), 0o600))
}

func wantRecordsOf(t *testing.T, m Machine, hour int) {
	t.Helper()
	keys := keysOf(t, m)
	tickets, errTickets := readers.Tickets(filepath.Dir(m.tickets()), keys.Keys)
	routes, errRoutes := readers.Routes(m.routes(), keys.Keys)
	must(t, errTickets, errRoutes, CheckFinished(m.Dir))
	if tickets.Hour() != hour || routes.UTC().Hour() != hour {
		t.Errorf("got tickets of hour %d and routes of hour %d, want %d", tickets.Hour(), routes.UTC().Hour(), hour)
	}
}

// backedUp returns a machine that is stopped, and its backup with records of hour 10.
func backedUp(t *testing.T, keysAt func(Machine) string) (Machine, []byte) {
	m := newMachine(t)
	m.Keys = keysAt(m)
	must(t, os.MkdirAll(filepath.Dir(m.Keys), 0o700))
	l, s := run(t, m)
	send(t, m, 10)
	archive := backUp(t, m)
	s.Close()
	l.Close()
	return m, archive
}

func usualPlace(m Machine) string { return m.Keys }

func rotate(t *testing.T, m Machine) {
	_, err := keysOf(t, m).Rotate()
	must(t, err)
}

func TestNewerRecordsAreKept(t *testing.T) {
	for name, keysAt := range map[string]func(Machine) string{
		"keys in the state directory": usualPlace,
		"keys below it":               func(m Machine) string { return filepath.Join(m.Dir, "secret", "file") },
		"keys elsewhere":              func(Machine) string { return filepath.Join(t.TempDir(), "file") },
	} {
		t.Run(name, func(t *testing.T) {
			m, archive := backedUp(t, keysAt)
			rotate(t, m)
			send(t, m, 11)
			done, err := restoreTo(t, m, archive, true)
			must(t, err)
			if kept := (Record{Kept: true}); done.Tickets != kept || done.Routes != kept || !done.Rotated {
				t.Errorf("got %+v, want all kept", done)
			}
			wantRecordsOf(t, m, 11)
		})
	}
}

// The restored log needs the generation that was erased, and the tickets need the new one.
func TestRotatedAndErasedAfterTheBackup(t *testing.T) {
	m, archive := backedUp(t, usualPlace)
	rotate(t, m)
	must(t, keysOf(t, m).Erase(1))
	send(t, m, 11)
	done, err := restoreTo(t, m, archive, true)
	must(t, err)
	wantRecordsOf(t, m, 11)
	now := keysOf(t, m).Generations()
	before := keysOf(t, Machine{Keys: filepath.Join(done.Replaced, keysName)}).Generations()
	if !slices.Equal(now, []flow.Generation{1, 2}) || !slices.Equal(before, []flow.Generation{2}) {
		t.Errorf("got generations %v, and %v in the previous state, want [1 2] and [2]", now, before)
	}
}

func TestRecordsThatCannotBeKept(t *testing.T) {
	for name, c := range map[string]struct {
		change func(*testing.T, Machine)
		why    string
	}{
		"older": {func(t *testing.T, m Machine) { send(t, m, 9) }, "no newer"},
		"lost": {func(t *testing.T, m Machine) {
			must(t, os.RemoveAll(filepath.Dir(m.tickets())), os.Remove(m.routes()))
		}, "no later record"},
		"damaged": {func(t *testing.T, m Machine) {
			must(t, os.Truncate(m.tickets(), 20), os.Truncate(m.routes(), 5))
		}, "state.json"},
		"other keys": {func(t *testing.T, m Machine) {
			must(t, os.Remove(m.Keys))
			_, err := pseudonym.CreateKeyFile(m.Keys, "test", 64)
			must(t, err)
			send(t, m, 11)
		}, "another key file"},
		"rotated keys are lost": {func(t *testing.T, m Machine) {
			rotate(t, m)
			send(t, m, 11)
			must(t, os.Remove(m.Keys), os.Remove(m.routes()))
		}, "generation"},
	} {
		t.Run(name, func(t *testing.T) {
			m, archive := backedUp(t, usualPlace)
			c.change(t, m)
			before, _ := os.ReadFile(m.tickets())
			done, err := restoreTo(t, m, archive, true)
			must(t, err)
			wantRecordsOf(t, m, 10)
			wantError(t, done.Tickets.Gap, c.why)
			wantError(t, done.Routes.Gap, "")
			if aside, _ := os.ReadFile(Machine{Dir: done.Replaced}.tickets()); !slices.Equal(aside, before) {
				t.Errorf("the previous state has the tickets %q, want %q", aside, before)
			}
		})
	}
}

// A restore is killed when it has moved the old state aside, and nothing in.
func TestInterruptedRestoreKeepsRecords(t *testing.T) {
	m, archive := backedUp(t, usualPlace)
	rotate(t, m)
	send(t, m, 11)
	root, err := os.OpenRoot(m.Dir)
	must(t, err)
	defer root.Close()
	manifest, err := Check(t.Context(), strings.NewReader(string(archive)))
	must(t, err)
	s := restore{Restored: Restored{Manifest: manifest}, Machine: m, root: root, in: strings.NewReader(string(archive)), readers: readers}
	old, err := s.sortEntries()
	must(t, err, s.stage(t.Context()), s.emptyStaging(), s.swap(old, request.Time))

	done, err := restoreTo(t, m, archive, true)
	must(t, err)
	wantRecordsOf(t, m, 11)
	if !done.Tickets.Kept || !done.Routes.Kept {
		t.Errorf("got %+v, want all kept", done)
	}
}

// What an interrupted restore has put on a new machine is not taken for that machine's own records.
func TestInterruptedRestoreStillWarns(t *testing.T) {
	_, archive := backedUp(t, usualPlace)
	m := newMachine(t)
	_, err := restoreTo(t, m, archive, false)
	must(t, err, os.Mkdir(filepath.Join(m.Dir, stagingName), 0o700))
	done, err := restoreTo(t, m, archive, true)
	must(t, err)
	if done.Tickets.Gap == nil || done.Routes.Gap == nil {
		t.Errorf("got %+v, want two gaps", done)
	}
}

func TestRestoreWhileReportRuns(t *testing.T) {
	m, archive := backedUp(t, usualPlace)
	held, err := os.Create(filepath.Join(m.Dir, reportDir, lockName))
	must(t, err)
	defer held.Close()
	must(t, atomicfile.TryLock(held))
	_, err = restoreTo(t, m, archive, true)
	wantError(t, err, "used by flowhound report: stop it first")
	must(t, CheckFinished(m.Dir))
}
