package subscribers

import (
	"slices"
	"sync"
	"time"

	"github.com/flowhound/flowhound/internal/steady"
)

// dates is a store's view of the system clock. It is safe for concurrent use.
type dates struct {
	now    func() time.Time
	uptime func(now time.Time) time.Duration

	mu    sync.Mutex // guards all below, and orders the readings
	clock steady.Clock
	// wrongSince is that of a [steady.Date] until the table is corrected. wasAhead stays.
	wrongSince time.Time
	wasAhead   bool
}

func newDates(now func() time.Time) *dates {
	opened := now()
	uptime := func(now time.Time) time.Duration { return now.Sub(opened) } // time.Now has a monotonic reading
	return &dates{now: now, uptime: uptime}
}

// read returns the date. Its WrongSince stays set until corrected is called.
func (d *dates) read() (steady.Date, steady.State) {
	d.mu.Lock()
	defer d.mu.Unlock()
	now := d.now()
	date := d.clock.Read(now, d.uptime(now))
	if d.wrongSince.IsZero() {
		d.wrongSince = date.WrongSince
	}
	date.WrongSince = d.wrongSince
	d.wasAhead = d.wasAhead || !d.wrongSince.IsZero()
	return date, d.clock.State
}

func (d *dates) corrected() {
	d.mu.Lock()
	defer d.mu.Unlock()
	d.wrongSince = time.Time{}
}

// redate returns the updates without the dates that are known to be wrong on their arrival.
func (d *dates) redate(updates []Update) []Update {
	date, _ := d.read()
	d.mu.Lock()
	wasAhead := d.wasAhead
	d.mu.Unlock()
	// A smaller step back may be a correction, and flows follow it at once.
	longAgo := date.Latest.Add(-24 * time.Hour)
	isFarBehind := date.Now.Before(longAgo)
	if !wasAhead && !isFarBehind {
		return updates
	}
	updates = slices.Clone(updates)
	for i := range updates {
		u := &updates[i]
		wasQueuedWhileAhead := u.Time.Sub(date.Latest) > steady.Tolerance
		if wasQueuedWhileAhead || isFarBehind && u.Time.Before(longAgo) {
			u.Time = date.Latest
		}
	}
	return updates
}

// Dates returns the date by which stored data expires, and the latest that it may be now. They differ from
// the system clock for an hour after a step or a downtime.
func (s *Store) Dates() (expiry, latest time.Time) {
	date, _ := s.dates.read()
	return date.Expiry, date.Latest
}

// correctDates corrects the table if a reading has shown that the clock was ahead.
func (s *Store) correctDates(date steady.Date) {
	if !date.WrongSince.IsZero() {
		s.takeBack(secondOf(date.WrongSince), secondOf(date.Latest))
		s.dates.corrected()
	}
}

// appendNewDate appends the state of the clock, if the journal's is a minute old.
func (s *Store) appendNewDate(b []byte) []byte {
	_, state := s.dates.read()
	hasRun := state.Trusted.Sub(s.dateSaved.Trusted) >= time.Minute
	hasStepped := state.Highest.Sub(s.dateSaved.Highest) >= time.Minute
	if !hasRun && !hasStepped {
		return b
	}
	s.dateSaved = state
	s.mu.RLock()
	defer s.mu.RUnlock()
	return s.appendHorizon(b, state)
}

// takeBack corrects what was dated while the clock was ahead: it happened between since and now. The journal
// knows a lease by its start, so it must be rewritten.
func (t *Table) takeBack(since, now second) {
	t.mu.Lock()
	defer t.mu.Unlock()
	for ref := leaseRef(1); int(ref) < len(t.all); ref++ {
		l := &t.all[ref]
		before := *l
		l.takeBack(since, now)
		if *l == before {
			continue
		}
		if spelling, differs := t.spellings[before.spelt()]; differs {
			t.spellings[l.spelt()] = spelling
		}
		t.changed(ref)
	}
	for i := range t.nases {
		n := &t.nases[i]
		n.since = min(n.since, now)
		n.heard = min(n.heard, now)
		n.resumed = min(n.resumed, now)
		n.stretches = slices.DeleteFunc(n.stretches, func(s stretch) bool { return s.until > now })
		n.skew = skew{}
	}
	t.lastGuess.Store(min(t.lastGuess.Load(), uint32(now)))
}

// takeBack leaves a lease no more proof than its true times would give.
func (l *lease) takeBack(since, now second) {
	lastRecord := max(l.sure, l.settled)
	switch {
	case l.flags&(ended|yielded) != 0:
		l.until = min(l.until, now)
	case lastRecord > now && l.until != forever: // it lapses as long after its last record as before
		l.until = now + l.until.minus(lastRecord)
	}
	if l.sure > now {
		l.sure = since
	}
	l.from = min(l.from, now)
	l.settled = min(l.settled, now)
	l.origin = min(l.origin, now)
}
