package subscribers

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/pseudonym"
)

// disk is a state directory and a clock.
type disk struct {
	t     *testing.T
	path  string
	keys  *pseudonym.KeyFile
	nowMS atomic.Int64
}

func newDisk(t *testing.T) *disk {
	t.Helper()
	dir := t.TempDir()
	keys, err := pseudonym.CreateKeyFile(filepath.Join(dir, "keys"), "test", 64)
	if err != nil {
		t.Fatal(err)
	}
	d := &disk{t: t, path: filepath.Join(dir, "subscribers"), keys: keys}
	d.nowMS.Store(start)
	return d
}

func (d *disk) set(when string) { d.nowMS.Store(at(when).UnixMilli()) }

// open does not close the store before: that is a crash.
func (d *disk) open() *Store {
	d.t.Helper()
	return d.openKeeping(DefaultKeep)
}

func (d *disk) openKeeping(keep time.Duration) *Store {
	d.t.Helper()
	s, err := OpenKeeping(d.path, d.keys.Keys, d.keys.Newest(), func() time.Time { return time.UnixMilli(d.nowMS.Load()) }, keep)
	if err != nil {
		d.t.Fatal(err)
	}
	d.t.Cleanup(func() { _ = s.closeFile() })
	return s
}

// save applies updates as the RADIUS server does before it answers.
func (d *disk) save(s *Store, updates ...Update) {
	d.t.Helper()
	s.Apply(updates...)
	if err := s.Sync(); err != nil {
		d.t.Fatal(err)
	}
}

func (d *disk) read(r *Reader) *Table {
	d.t.Helper()
	table, err := r.Read(d.keys.Keys)
	if err != nil {
		d.t.Fatal(err)
	}
	return table
}

func (d *disk) bytes() []byte {
	d.t.Helper()
	b, err := os.ReadFile(d.path)
	if err != nil {
		d.t.Fatal(err)
	}
	return b
}

func (d *disk) write(b []byte) {
	d.t.Helper()
	if err := os.WriteFile(d.path, b, 0o600); err != nil {
		d.t.Fatal(err)
	}
}

func (d *disk) wantName(table *Table, name string, known bool) {
	d.t.Helper()
	if got := table.Name(d.keys.Namer().Subscriber(name)); (got == name) != known {
		d.t.Errorf("the name of %s: got %q, want it known: %v", name, got, known)
	}
}

func TestNoFileWithoutLeases(t *testing.T) {
	d := newDisk(t)
	if err := d.open().Close(); err != nil {
		t.Fatal(err)
	}
	if _, err := os.Stat(d.path); !errors.Is(err, os.ErrNotExist) {
		t.Errorf("an empty table left a file: %v", err)
	}
	if d.read(NewReader(d.path)).InUse() {
		t.Error("a missing file has subscribers")
	}
}

// A store that crashes again and again, and a reader that follows it, answer as a table in memory does.
func TestCrashesChangeNothing(t *testing.T) {
	rng := rand.New(rand.NewPCG(1, 0))
	sessions := busyPool(rng)
	d := newDisk(t)
	store, reader, want := d.open(), NewReader(d.path), New(d.keys.Namer(), 64)
	for i, u := range (network{lost: 0.1, late: 0.1, repeated: 0.1}).deliver(rng, sessions) {
		d.nowMS.Store(u.Time.UnixMilli())
		want.Apply(u)
		store.Apply(u)
		if i%50 == 0 {
			d.save(store)
			d.read(reader)
		}
		if i%500 == 0 {
			store = d.open()
		}
	}
	d.save(store)
	remembered := slices.DeleteFunc(sessions, func(s session) bool { return s.from.Before(at("2h")) })
	for name, table := range map[string]*Table{"store": store.Table, "reopened": d.open().Table, "reader": d.read(reader)} {
		for _, s := range remembered {
			for when := s.from; when.Before(s.until); when = when.Add(7 * time.Minute) {
				got, want := table.Holder(s.address, 0, 0, when), want.Holder(s.address, 0, 0, when)
				got.Due, got.Assumed = want.Due, want.Assumed // a crash is a gap
				if got != want {
					t.Fatalf("%s: %s at %s: got %+v, want %+v", name, s.address, when, got, want)
				}
			}
		}
	}
}

func TestFileTellsNothing(t *testing.T) {
	d := newDisk(t)
	d.save(d.open(), accounting(Start, "anna@example.net", "session-4711", "0s", home))
	for _, secret := range []string{"anna@", "session-4711", string(netip.MustParseAddr(home).AsSlice())} {
		if bytes.Contains(d.bytes(), []byte(secret)) {
			t.Errorf("the file has %q", secret)
		}
	}
	if info, err := os.Stat(d.path); err != nil || info.Mode().Perm() != 0o600 {
		t.Errorf("got %v and %v, want mode 0600", info, err)
	}
	if _, err := NewReader(d.path).Read(newDisk(t).keys.Keys); !errors.Is(err, ErrDamaged) {
		t.Errorf("with other keys: got %v, want %v", err, ErrDamaged)
	}
}

// A crash within a write loses only what was not acknowledged.
func TestTornWrite(t *testing.T) {
	d := newDisk(t)
	store := d.open()
	d.save(store, accounting(Start, "anna", "a1", "0s", home))
	acknowledged := len(d.bytes())
	d.save(store, accounting(Start, "ben", "b1", "0s", elsewhere))
	whole := d.bytes()
	for size := acknowledged; size < len(whole); size += 9 {
		d.write(whole[:size])
		store = d.open()
		if store.Damage != nil {
			t.Fatalf("%d bytes: %v", size, store.Damage)
		}
		d.save(store, accounting(Start, "carl", "c1", "1m", elsewhere))
		store = d.open()
		wantHolders(t, store.Table, home, "2m", "anna")
		wantHolders(t, store.Table, elsewhere, "30s", nobody, "2m", "carl")
	}
}

func TestDamage(t *testing.T) {
	d := newDisk(t)
	store := d.open()
	d.save(store, accounting(Start, "anna", "a1", "0s", home))
	first := len(d.bytes())
	d.save(store, accounting(Start, "ben", "b1", "0s", elsewhere))
	damaged := d.bytes()
	damaged[first-1] ^= 1
	d.write(damaged)
	wantHolders(t, d.read(NewReader(d.path)), elsewhere, "1m", "ben")

	store = d.open()
	if !errors.Is(store.Damage, ErrDamaged) {
		t.Errorf("got %v, want %v", store.Damage, ErrDamaged)
	}
	wantHolders(t, store.Table, home, "1m", nobody)
	wantHolders(t, store.Table, elsewhere, "1m", "ben")
	if kept, err := os.ReadFile(d.path + ".corrupt"); err != nil || !bytes.Equal(kept, damaged) {
		t.Errorf("the damaged file was not kept: %v", err)
	}
	if store = d.open(); store.Damage != nil {
		t.Errorf("at the next start: %v", store.Damage)
	}
}

func TestFailedWriteIsMadeUp(t *testing.T) {
	d := newDisk(t)
	store := d.open()
	d.save(store, accounting(Start, "anna", "a1", "0s", home))
	if err := store.file.Close(); err != nil {
		t.Fatal(err)
	}
	store.Apply(accounting(Start, "ben", "b1", "0s", elsewhere))
	if err := store.Sync(); err == nil {
		t.Fatal("a write to a closed file was acknowledged")
	}
	d.save(store)
	wantHolders(t, d.open().Table, elsewhere, "1m", "ben")
}

func TestForgetting(t *testing.T) {
	d := newDisk(t)
	store := d.open()
	d.save(store,
		accounting(Start, "anna", "a1", "0s", home), accounting(Stop, "anna", "a1", "1h", home),
		accounting(Start, "ben", "b1", "0s", elsewhere))
	f := func(now, recent, kept string, isNamed bool) {
		t.Helper()
		d.set(now)
		d.save(store)
		for table, holder := range map[*Table]string{store.Table: recent, d.read(NewReader(d.path)): kept} {
			wantHolders(t, table, home, "30m", holder)
			wantHolders(t, table, elsewhere, now, "ben")
			d.wantName(table, "anna", isNamed)
		}
	}
	f("26h", "anna", "anna", true)
	f("28h", nobody, "anna", true)
	f("168h", nobody, "anna", true)
	f("170h", nobody, nobody, true)
	f("2160h", nobody, nobody, true)
	f("2163h", nobody, nobody, false)
}

func TestRotationAndErasure(t *testing.T) {
	d := newDisk(t)
	d.save(d.open(),
		accounting(Start, "anna", "a1", "0s", home), accounting(Stop, "anna", "a1", "1h", home),
		accounting(Start, "ben", "b1", "0s", elsewhere))
	d.set("48h")
	former := d.keys.Newest()
	if _, err := d.keys.Rotate(); err != nil {
		t.Fatal(err)
	}
	store, reader := d.open(), NewReader(d.path)
	wantHolders(t, store.Table, elsewhere, "48h", "ben")
	d.wantName(d.read(reader), "anna", true)

	if err := d.keys.Erase(former); err != nil {
		t.Fatal(err)
	}
	for _, table := range []*Table{d.read(reader), d.open().Table} {
		d.wantName(table, "anna", false)
		d.wantName(table, "ben", true)
	}
}

// Accounting, flows and a reader go on while the store forgets the past.
func TestCompactionLosesNothing(t *testing.T) {
	const senders, each = 4, 100
	d := newDisk(t)
	store := d.open()
	addressOf := func(sender, n int) string { return fmt.Sprintf("10.0.%d.%d", sender, n) }
	var wg sync.WaitGroup
	for sender := range senders {
		wg.Go(func() {
			reader := NewReader(d.path)
			for n := range each {
				address := addressOf(sender, n)
				store.Apply(accounting(Start, address, "1", "0s", address))
				if n%10 == 0 {
					d.nowMS.Add(time.Hour.Milliseconds())
				}
				err := store.Sync()
				read, readErr := reader.Read(d.keys.Keys)
				if err := errors.Join(err, readErr); err != nil {
					t.Error(err)
					return
				}
				wantHolders(t, store.Table, address, "1m", address)
				wantHolders(t, read, address, "1m", address)
			}
		})
	}
	wg.Wait()
	if got := d.open().Size(); got != senders*each {
		t.Errorf("got %d leases, want %d", got, senders*each)
	}
}

// Without their source, sessions and leases end instead of lasting for ever.
func TestSourceSwitchedOff(t *testing.T) {
	d := newDisk(t)
	store := d.open()
	store.SetLines([]Line{{prefix("192.0.2.3"), "carl"}}, at("0s"))
	d.save(store, accounting(Start, "anna", "a1", "0s", home), dhcp(Start, "ben", "0s", elsewhere))
	store = d.open()
	store.EndSessions(at("10m"))
	wantHolders(t, store.Table, home, "11m", nobody)
	wantHolders(t, store.Table, elsewhere, "11m", "ben")
	store.EndLeases(at("10m"))
	wantHolders(t, store.Table, elsewhere, "11m", nobody)
	wantHolders(t, store.Table, "192.0.2.3", "11m", "carl")
	store.SetLines(nil, at("10m"))
	d.save(store)
	wantHolders(t, d.open().Table, "192.0.2.3", "9m", "carl", "11m", nobody)
}

// A table reads any records without a panic, and can then be asked and written.
func FuzzRecords(f *testing.F) {
	seed := newTable(f)
	seed.journaled = true
	seed.Apply(accounting(Start, "anna", "a1", "0s", home, "2001:db8::/56"), accounting(Stop, "anna", "a1", "1h"))
	seed.Tell(blockOf("100.64.0.1", 1024, 2047, start), start)
	f.Add(seed.takeUnsaved())
	f.Fuzz(func(t *testing.T, records []byte) {
		table, again := newTable(t), newTable(t)
		table.journaled = true
		_ = table.load(records) // what precedes an error stays
		table.Apply(accounting(Start, "ben", "b1", "30m", home))
		table.Tell(blockOf("100.64.0.2", 0, 65535, start), start)
		if err := again.load(table.takeUnsaved()); err != nil || again.Size() > table.Size() {
			t.Fatalf("read %d of its own %d leases: %v", again.Size(), table.Size(), err)
		}
		for l := range table.Leases() {
			table.Holder(l.Prefix.Addr(), tcp, 1024, l.From)
			table.Addresses(l.Subscriber, l.Until)
		}
		table.dropPast(horizon{journalFrom: secondOf(at("2h"))}, 0)
		only := selection{prefixes: []netip.Prefix{prefix(home)}}
		_, _ = only.filter(bytes.Clone(records))
	})
}

// An update without room is named, and costs no other one.
func TestFullTableRefuses(t *testing.T) {
	d := newDisk(t)
	store := d.open()
	store.Apply(accounting(Start, "anna", "a1", "0s", home))
	store.holders[store.all[1].holder].leases = maxPerHolder
	err := store.Save(accounting(Start, "ben", "b1", "1m", elsewhere), accounting(Start, "anna", "a2", "1m", "192.0.2.99"))
	if full := new(FullError); !errors.As(err, &full) || !slices.Equal(full.Refused, []int{1}) {
		t.Errorf("got %#v, want the second update refused", err)
	}
	wantHolders(t, d.open().Table, elsewhere, "1m", "ben")
}
