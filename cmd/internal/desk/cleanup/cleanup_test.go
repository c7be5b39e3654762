package cleanup

import (
	"errors"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/flow"
)

var (
	noon    = time.Date(2026, 12, 17, 12, 0, 0, 0, time.UTC)
	address = netip.MustParseAddr("192.0.2.1")
)

type fixture struct {
	Store
	t    *testing.T
	file *pseudonym.KeyFile
}

// newFixture has a note and a waiting claim, both of the address at noon.
func newFixture(t *testing.T) fixture {
	dir := t.TempDir()
	keys, err := pseudonym.CreateKeyFile(filepath.Join(dir, "keys"), pseudonym.DefaultRealm, 64)
	if err != nil {
		t.Fatal(err)
	}
	f := fixture{Store{dir, keys.Keys}, t, keys}
	f.must(f.SetNote(f.cleanupAt(noon), "camera", noon))
	f.must(f.Await(Claim{Customer: address.String(), Time: noon, Accepted: noon, Address: address}))
	return f
}

func (f fixture) must(errs ...error) {
	f.t.Helper()
	if err := errors.Join(errs...); err != nil {
		f.t.Fatal(err)
	}
}

func (f fixture) pseudonymOf(host flow.Addr) string {
	p, err := f.Keys.Permuter(f.Keys.Newest())
	f.must(err)
	return p.Host(host).Pseudonym.Text(p.Generation())
}

func (f fixture) cleanupAt(at time.Time) api.Cleanup {
	return api.Cleanup{Pseudonym: f.pseudonymOf(flow.AddrFrom(address)), Time: at}
}

func (f fixture) want(note string, claims int) {
	f.t.Helper()
	got, errNote := f.Note(f.cleanupAt(noon))
	awaited, errAwaited := f.Awaited()
	f.must(errNote, errAwaited)
	if got != note || len(awaited) != claims {
		f.t.Errorf("got the note %q and %d claims, want %q and %d", got, len(awaited), note, claims)
	}
}

func TestExpiry(t *testing.T) {
	f := newFixture(t)
	f.must(f.Sweep(noon.AddDate(0, 0, 1)))
	f.want("camera", 1)
	f.must(f.Sweep(noon.AddDate(0, 0, 30)))
	f.want("camera", 0)
	f.must(f.Sweep(noon.AddDate(0, 0, 31)))
	if left, _ := filepath.Glob(f.path("*/*")); left != nil {
		t.Errorf("got the files %q, want none", left)
	}
}

func TestFormerKeyCanBeErased(t *testing.T) {
	f := newFixture(t)
	_, err := f.file.Rotate()
	f.must(err, f.Sweep(time.Time{}), f.file.Erase(1))
	f.want("camera", 1)
}

func TestForget(t *testing.T) {
	f := newFixture(t)
	f.must(f.Forget(f.cleanupAt(noon.Add(time.Second))))
	f.want("camera", 1)
	f.must(f.Forget(f.cleanupAt(noon)))
	f.want("", 0)
}

func TestNotesOfOneCustomerAreBounded(t *testing.T) {
	f := newFixture(t)
	for i := range maxNotes {
		f.want("camera", 1)
		f.must(f.SetNote(f.cleanupAt(noon.AddDate(0, 0, i+1)), "again", noon))
	}
	f.want("", 1)
}

func TestDamageIsReportedAndBlocksNothing(t *testing.T) {
	f := newFixture(t)
	files, _ := filepath.Glob(f.path("*/*"))
	for _, file := range files {
		f.must(os.Truncate(file, 30))
	}
	if err := f.Sweep(noon); !errors.Is(err, errUnreadable) {
		t.Errorf("got %v, want %v", err, errUnreadable)
	}
	f.must(f.SetNote(f.cleanupAt(noon), "router", noon), f.Await(Claim{}))
	f.want("router", 1)
}

// A holder is presumed only until its next update is overdue.
func TestPresumed(t *testing.T) {
	f := newFixture(t)
	path := filepath.Join(f.StateDir, "subscribers")
	u := subscribers.Update{Name: "alice", Session: "a", Time: noon.Add(-25 * time.Minute), Prefixes: []netip.Prefix{netip.PrefixFrom(address, 32)}}
	accounting, err := subscribers.Open(path, f.Keys, 1, func() time.Time { return u.Time })
	f.must(err)
	for _, u.Kind = range []subscribers.Kind{subscribers.Start, subscribers.Interim, subscribers.Interim, subscribers.Interim} {
		u.Time = u.Time.Add(5 * time.Minute)
		f.must(accounting.Save(u))
	}
	f.must(accounting.Close())
	table, err := subscribers.NewReader(path).Read(f.Keys)
	f.must(err)
	alice := api.Cleanup{Pseudonym: f.pseudonymOf(table.Subscriber("alice")), Time: noon}
	for after, want := range map[time.Duration][]api.Cleanup{time.Minute: {alice}, 3 * time.Hour: nil} {
		if got, err := f.Presumed(table, noon.Add(after)); err != nil || !slices.Equal(got, want) {
			t.Errorf("after %v: got %v, %v, want %v", after, got, err, want)
		}
	}
}
