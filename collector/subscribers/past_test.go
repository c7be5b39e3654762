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
	"testing"
	"testing/cryptotest"
	"time"

	"github.com/flowhound/flowhound/internal/atomicfile"
)

// visit returns the records of a session that lasts an hour.
func visit(name string, from time.Duration, prefixes ...string) []Update {
	session := fmt.Sprint(name, from)
	return []Update{
		accounting(Start, name, session, from.String(), prefixes...),
		accounting(Stop, name, session, (from + time.Hour).String(), prefixes...),
	}
}

// days returns the paths of the day files.
func (d *disk) days() []string {
	paths, _ := filepath.Glob(d.path + ".*.2*")
	return paths
}

// after returns a store that has run for an hour at a later time, and what a new reader reads then.
func (d *disk) after(when string) (*Store, *Table) {
	d.t.Helper()
	return d.runUntil(when, DefaultKeep), d.read(NewReader(d.path))
}

// runUntil opens a store an hour before a time, so that it trusts the date by then.
func (d *disk) runUntil(when string, keep time.Duration) *Store {
	d.t.Helper()
	d.nowMS.Store(at(when).Add(-time.Hour).UnixMilli())
	s := d.openKeeping(keep)
	d.set(when)
	d.save(s)
	return s
}

// Whatever has moved to disk, a reader answers as a table does that has forgotten nothing.
func TestPastAnswersAsMemory(t *testing.T) {
	if testing.Short() {
		t.Skip("saves five days of sessions")
	}
	const seed, lines, hours = 1, 12, 120
	rng := rand.New(rand.NewPCG(seed, 0))
	shared := netip.MustParseAddr("198.51.100.1")
	pool := func(n int) []string {
		return []string{fmt.Sprint("100.64.0.", n), fmt.Sprintf("2001:db8:%d::/%d", n, 48+n%2*8), fmt.Sprintf("203.0.113.%d/29", 8*n)}
	}
	d := newDisk(t)
	store, reader, want := d.open(), NewReader(d.path), New(d.keys.Namer(), 64)
	store.large = 0
	for h := time.Duration(0); h < hours*time.Hour; h += 2 * time.Hour {
		for line, n := range rng.Perm(lines) {
			updates := visit(fmt.Sprint("line", line), h, pool(n)...)
			for i := range updates {
				updates[i].Ports = []Ports{{Addr: shared, First: uint16(1000 * (n + 1)), Last: uint16(1000*(n+1) + 999)}}
			}
			if rng.IntN(10) == 0 {
				updates = updates[:1] // its Stop is lost
			}
			want.Apply(updates...)
			store.Apply(updates...)
		}
		d.set((h + time.Hour).String())
		d.save(store)
	}
	got := d.read(reader)
	if got.Size() > want.Size()/10 {
		t.Errorf("%d of %d leases are in memory", got.Size(), want.Size())
	}
	confirmed := 0
	var queries []Query
	for range 300 {
		n, when := rng.IntN(lines), at("0s").Add(time.Duration(rng.IntN(hours*3600))*time.Second)
		sockets := []netip.AddrPort{netip.AddrPortFrom(shared, uint16(1000*n+1500))}
		for _, p := range pool(n) {
			sockets = append(sockets, netip.AddrPortFrom(prefix(p).Addr(), 443))
		}
		for _, s := range sockets {
			holding := want.Holder(s.Addr(), tcp, s.Port(), when)
			if h := got.Holder(s.Addr(), tcp, s.Port(), when); h != holding {
				t.Fatalf("seed %d: %v at %v: got %+v, want %+v", seed, s, when, h, holding)
			}
			queries = append(queries, Query{s.Addr(), s.Port(), when.Add(-time.Hour), when})
			if holding.Certainty != Confirmed {
				continue
			}
			confirmed++
			if inside := prefix(pool(n)[0]); !slices.Contains(got.Addresses(holding.Subscriber, when), inside) {
				t.Fatalf("seed %d: %s at %v lacks the address %v", seed, holding.Name, when, inside)
			}
		}
	}
	if confirmed < 400 {
		t.Errorf("only %d holders are confirmed", confirmed)
	}
	for some := range slices.Chunk(queries, 50) {
		excerpt, err := store.For(some)
		for _, q := range some {
			for _, when := range []time.Time{q.From, q.Until} {
				if h, holding := excerpt.Holder(q.Addr, tcp, q.Port, when), want.Holder(q.Addr, tcp, q.Port, when); h != holding || err != nil {
					t.Fatalf("seed %d: %+v in a batch, at %v: got %+v, %v, want %+v", seed, q, when, h, err, holding)
				}
			}
		}
	}
}

// The block of a NAT leads to the holder of its inside address, whichever of the two is on disk.
func TestPastBehindNAT(t *testing.T) {
	const inside = "100.64.0.1"
	d := newDisk(t)
	store := d.open()
	tell := func(first uint16, when string, released bool) {
		b := blockOf(inside, first, first+999, at(when).UnixMilli())
		b.Released = released
		store.Tell(b, b.AtMS)
	}
	tell(1000, "0s", false)
	tell(2000, "0s", false)
	store.Apply(visit("anna", 0, inside)...)
	store.Apply(accounting(Start, "ben", "b1", "2h", inside))
	tell(1000, "3h", true)
	d.save(store)
	_, table := d.after("72h")
	public := blockOf(inside, 0, 0, 0).Outside.NetIP()
	f := func(port uint16, when, want string) {
		t.Helper()
		if got := table.Holder(public, tcp, port, at(when)).Name; got != want {
			t.Errorf("port %d at %s: got %q, want %q", port, when, got, want)
		}
		part := d.readTopic(Topic{Prefix: prefix(public.String()), Port: port, At: at(when)})
		if got := part.Holder(public, tcp, port, at(when)).Name; got != want {
			t.Errorf("only port %d at %s: got %q, want %q", port, when, got, want)
		}
	}
	f(1500, "30m", "anna")
	f(2500, "30m", "anna")
	f(1500, "150m", "ben")
	f(1500, "4h", "")
}

func TestHoldersAreDeletedInTime(t *testing.T) {
	d := newDisk(t)
	d.save(d.open(), slices.Concat(visit("anna", 2*time.Hour, home), visit("ben", 5*time.Hour, home))...)
	store, table := d.after("170h")
	wantHolders(t, table, home, "150m", "anna", "330m", "ben")
	if h := table.Holder(prefix(home).Addr(), 0, 0, at("150m")); !h.From.Equal(at("2h")) || !h.Until.Equal(at("3h")) || !h.EndIsProven {
		t.Errorf("got %+v, want the session from 2h to 3h", h)
	}
	for _, path := range d.days() {
		b, err := os.ReadFile(path)
		if err != nil || bytes.Contains(b, []byte("anna2h")) || bytes.Contains(b, prefix(home).Addr().AsSlice()) {
			t.Errorf("%s has a secret in plain text, or %v", path, err)
		}
	}

	d.set("172h")
	d.save(store)
	wantHolders(t, table, home, "150m", nobody, "330m", "ben")
	d.set("175h")
	d.save(store)
	if left := d.days(); len(left) > 0 {
		t.Errorf("got %v, want no file", left)
	}
}

func wantRemembered(t *testing.T, table *Table, when string, want bool) {
	t.Helper()
	if got := table.Remembers(at(when)); got != want {
		t.Errorf("remembers %s: got %t, want %t", when, got, want)
	}
}

func TestRemembers(t *testing.T) {
	d := newDisk(t)
	d.save(d.open(), visit("anna", 2*time.Hour, home)...)
	_, table := d.after("100h")
	wantRemembered(t, table, "150m", true)
	_, table = d.after("172h")
	wantRemembered(t, table, "150m", false)
	wantRemembered(t, table, "6h", true)

	// A longer time brings nothing back.
	store, err := OpenKeeping(d.path, d.keys.Keys, 1, func() time.Time { return at("173h") }, 2*DefaultKeep)
	if err != nil {
		t.Fatal(err)
	}
	defer store.Close()
	wantRemembered(t, d.read(NewReader(d.path)), "150m", false)
}

func TestOperatorSetsTheTime(t *testing.T) {
	f := func(keep time.Duration, now, want string) {
		t.Helper()
		d := newDisk(t)
		d.save(d.open(), visit("anna", 0, home)...)
		d.runUntil(now, keep)
		wantHolders(t, d.read(NewReader(d.path)), home, "30m", want)
	}
	f(2*time.Hour, "2h", "anna")
	f(2*time.Hour, "4h", nobody)
	f(180*24*time.Hour, "4000h", "anna")
}

// A day file is searched once for a question, until late accounting changes it.
func TestAnswersAreKept(t *testing.T) {
	d := newDisk(t)
	d.save(d.open(), visit("anna", 0, home)...)
	store, _ := d.after("48h")
	reader := NewReader(d.path)
	table := d.read(reader)
	wantHolders(t, table, home, "30m", "anna")
	wantHolders(t, table, elsewhere, "30m", nobody)

	d.set("50h")
	d.save(store)
	table = d.read(reader)
	table.past.Load().days[0].aead = nil // a search would panic
	wantHolders(t, table, home, "30m", "anna")

	store.Apply(visit("ben", 0, elsewhere)...)
	d.set("52h")
	d.save(store)
	wantHolders(t, d.read(reader), elsewhere, "30m", "ben")
}

// Former holders outlast a rotation, and go with their key.
func TestPastOfAFormerKey(t *testing.T) {
	d := newDisk(t)
	d.save(d.open(), slices.Concat(visit("anna", 0, home), visit("ben", 47*time.Hour, home))...)
	if _, err := d.keys.Rotate(); err != nil {
		t.Fatal(err)
	}
	d.after("48h")
	_, table := d.after("96h")
	wantHolders(t, table, home, "30m", "anna", "47h30m", "ben")
	wantRemembered(t, table, "30m", true)

	if err := d.keys.Erase(1); err != nil {
		t.Fatal(err)
	}
	wantHolders(t, d.read(NewReader(d.path)), home, "30m", nobody, "47h30m", "ben")
	wantRemembered(t, d.read(NewReader(d.path)), "30m", false)
	wantRemembered(t, d.read(NewReader(d.path)), "50h", true)
	err := Erase(d.path, 1)
	if left, _ := filepath.Glob(d.path + ".1*"); err != nil || len(left) > 0 || len(d.days()) != 1 {
		t.Errorf("got %v and the files %v, want only that of the new key", err, d.days())
	}
}

// A crash after the day file is written, or within that write, loses and doubles nothing.
func TestCrashWhileShelving(t *testing.T) {
	d := newDisk(t)
	d.save(d.open(), visit("anna", 0, home)...)
	journal := d.bytes()
	d.after("48h")
	path := d.days()[0]
	before, err := os.ReadFile(path)
	if err := errors.Join(err, os.WriteFile(dayFileOf(d.path, 1, secondOf(at("24h"))).path+atomicfile.TempSuffix, before[:99], 0o600)); err != nil {
		t.Fatal(err)
	}
	d.write(journal)
	wantHolders(t, d.read(NewReader(d.path)), home, "30m", "anna")
	_, table := d.after("49h")
	wantHolders(t, table, home, "30m", "anna")
	if again, err := os.ReadFile(path); err != nil || len(again) != len(before) || len(d.days()) != 1 {
		t.Errorf("got %d bytes, %v and the files %v, want one file of %d", len(again), err, d.days(), len(before))
	}
}

// While a day file cannot be written, its leases stay in the journal and accounting goes on.
func TestDayFileCannotBeWritten(t *testing.T) {
	d := newDisk(t)
	store := d.open()
	d.save(store, visit("anna", 0, home)...)
	obstacle := dayFileOf(d.path, 1, secondOf(at("1h"))).path
	if err := os.Symlink(obstacle, obstacle); err != nil {
		t.Fatal(err)
	}
	d.set("48h")
	d.save(store, visit("ben", 47*time.Hour, home)...)
	if store.PastError() == nil {
		t.Error("got no error")
	}
	if err := os.Remove(obstacle); err != nil {
		t.Fatal(err)
	}
	d.set("50h")
	d.save(store)
	wantHolders(t, d.read(NewReader(d.path)), home, "30m", "anna", "47h30m", "ben")
	if err := store.PastError(); err != nil {
		t.Error(err)
	}
}

// The collector still sees the holders of a day when a large table has fewer in memory.
func TestLargeTableKnowsItsHistory(t *testing.T) {
	d := newDisk(t)
	store := d.open()
	store.large = 0
	d.save(store, slices.Concat(visit("anna", 0, home), visit("ben", 20*time.Hour, home))...)
	d.set("40h")
	d.save(store)
	wantHolders(t, store.Table, home, "20h30m", "ben")
	leases := slices.Collect(store.Leases())
	if len(leases) != 1 || leases[0].Subscriber != d.keys.Namer().Subscriber("ben") {
		t.Errorf("got %+v, want ben's lease", leases)
	}
}

// A damaged day file names the right holder, or nobody and an error. The damage may lie in another bucket that
// the search reads, which gives the right holder and an error.
func FuzzDayFile(f *testing.F) {
	f.Add(uint16(0), byte(1), false)
	f.Add(uint16(500), byte(0), true)
	f.Add(uint16(950), byte(0xff), false)
	f.Fuzz(func(t *testing.T, offset uint16, flip byte, cut bool) {
		cryptotest.SetGlobalRandom(t, 1) // the salt decides which bucket lies at an offset
		d := newDisk(t)
		d.save(d.open(), visit("anna", 0, home)...)
		store, _ := d.after("48h")
		path := d.days()[0]
		b, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		i := int(offset) % len(b)
		b[i] ^= flip
		if cut {
			b = b[:i]
		}
		if err := os.WriteFile(path, b, 0o600); err != nil {
			t.Fatal(err)
		}
		then, err := d.read(NewReader(d.path)).At(prefix(home).Addr(), 0, at("30m"))
		name := then.Holder(prefix(home).Addr(), 0, 0, at("30m")).Name
		isDamaged := flip != 0 || cut
		isRight := name == "anna" || name == "" && errors.Is(err, ErrDamaged)
		if !isRight || err != nil && !isDamaged {
			t.Errorf("got %q and %v", name, err)
		}

		d.set("50h")
		d.save(store, visit("ben", 0, elsewhere)...)
		wantHolders(t, d.read(NewReader(d.path)), elsewhere, "30m", "ben")
	})
}
