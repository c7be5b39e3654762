package subscribers

import (
	"slices"
	"testing"
	"time"
)

const fortyDays = 40 * 24 * time.Hour

// machine runs a store by a clock that may be wrong.
type machine struct {
	*disk
	store *Store
	right time.Duration // the true time of the test
	off   time.Duration
}

// newMachine has run for 100 hours. Anna's lease is in a day file, ben's in the journal, and cleo is online.
func newMachine(t *testing.T) *machine {
	m := &machine{disk: newDisk(t)}
	m.boot(0)
	m.run(2*time.Hour, visit("anna", 0, home)...)
	m.run(97*time.Hour, visit("ben", 90*time.Hour, home)...)
	m.run(0, m.record(Start, "cleo", 0))
	m.run(time.Hour, accounting(Interim, "cleo", "cleo", "100h", home).stamped("100h").lasting(time.Hour))
	return m
}

func (m *machine) step(off time.Duration) {
	m.off = off
	m.set((m.right + off).String())
}

func (m *machine) boot(off time.Duration) {
	m.step(off)
	m.store = m.open()
	booted := m.right
	m.store.dates.uptime = func(time.Time) time.Duration { return m.right - booted }
}

// run lets some time pass, and then saves updates.
func (m *machine) run(d time.Duration, updates ...Update) {
	m.t.Helper()
	m.right += d
	m.step(m.off)
	if err := m.store.Save(updates...); err != nil {
		m.t.Fatal(err)
	}
}

// record returns one for the address home that arrives now, from a router with the right time.
func (m *machine) record(kind Kind, name string, elapsed time.Duration) Update {
	arrival := (m.right + m.off).String()
	return accounting(kind, name, name, arrival, home).stamped(m.right.String()).lasting(elapsed)
}

func (m *machine) table() *Table { return m.read(NewReader(m.path)) }

// eachWrongDate runs a test for each way in which the clock goes wrong, and comes right again.
func eachWrongDate(t *testing.T, test func(t *testing.T, m *machine, goWrong, comeRight func())) {
	ways := map[string]func(*machine, time.Duration){"step": (*machine).step, "start": (*machine).boot}
	for _, off := range []time.Duration{fortyDays, 3 * 24 * time.Hour, -fortyDays} {
		for first, goWrong := range ways {
			for second, comeRight := range ways {
				t.Run(off.String()+"/"+first+"/"+second, func(t *testing.T) {
					m := newMachine(t)
					test(t, m, func() { goWrong(m, off) }, func() { comeRight(m, 0); m.run(0) })
				})
			}
		}
	}
}

func TestWrongDateDeletesNothing(t *testing.T) {
	eachWrongDate(t, func(t *testing.T, m *machine, goWrong, comeRight func()) {
		goWrong()
		for range 5 {
			m.run(10 * time.Minute)
		}
		comeRight()
		wantTenures(t, m.table(), home, "30m", "anna", "90h30m", "ben", "99h30m", "cleo")
		wantRemembered(t, m.table(), "30m", true)
	})
}

func TestRecordsOfAWrongDate(t *testing.T) {
	eachWrongDate(t, func(t *testing.T, m *machine, goWrong, comeRight func()) {
		goWrong()
		m.run(time.Minute)
		m.run(0, m.record(Stop, "cleo", 61*time.Minute))
		m.run(time.Minute)
		m.run(0, m.record(Start, "dora", 0))
		m.run(time.Minute)
		comeRight()
		m.run(17 * time.Minute)
		m.run(0, m.record(Stop, "dora", 18*time.Minute))
		m.run(time.Hour, visit("erin", 100*time.Hour+20*time.Minute, home)...)
		wantTenures(t, m.table(), home, "30m", "anna", "99h30m", "cleo", "100h10m", "dora", "101h", "erin")

		m.run(DefaultKeep + time.Hour)
		if left := slices.Collect(m.table().Leases()); len(left) > 0 {
			t.Errorf("a week later: got %+v, want no lease", left)
		}
	})
}

func TestDueHoldersGoAfterADowntime(t *testing.T) {
	m := newMachine(t)
	m.right += 21 * 24 * time.Hour
	m.boot(0)
	m.run(59 * time.Minute)
	wantHolders(t, m.table(), home, "30m", "anna")
	m.run(time.Minute)
	wantHolders(t, m.table(), home, "30m", nobody, "90h30m", nobody)
}

func TestDueHoldersGoBetweenRestarts(t *testing.T) {
	f := func(up, down time.Duration) {
		t.Helper()
		m := newMachine(t)
		m.run(68 * time.Hour)
		for m.right+up+down < 193*time.Hour { // a day after anna's lease is due
			m.right += down
			m.boot(0)
			m.run(up)
		}
		wantHolders(t, m.table(), home, "30m", nobody, "90h30m", "ben")
	}
	f(3*time.Hour, time.Hour)
	f(40*time.Minute, 20*time.Minute)
}

func TestHorizonReturnsFromTheFuture(t *testing.T) {
	m := newMachine(t)
	for _, off := range []time.Duration{fortyDays, 0} {
		m.step(off)
		m.run(0)
		m.run(2 * time.Hour)
	}
	wantRemembered(t, m.table(), "105h", true)
}
