package contact

import (
	"net/netip"
	"slices"
	"sync"

	"github.com/flowhound/flowhound/internal/flow"
)

// Tables are the two tables of a worker: records enter one of them while the
// flusher drains the other. One goroutine may add while another one swaps.
type Tables struct {
	full func() // asks for a flush, never waits
	cfg  Config

	mu       sync.Mutex // guards all below
	swapped  sync.Cond  // signals that Swap took the table
	table    *Table
	spare    *Table // empty, nil while it is drained
	accounts accounts
	ended    flow.Slice         // no record of a slice ≤ ended enters the table
	late     uint64             // records of ended slices in the table
	written  func(written bool) // see OnWritten
	counts   Counts

	runs   []run        // of the records to add
	slices []flow.Slice // of the same, those of ended slices moved
}

// Counts say what became of the records.
type Counts struct {
	Records uint64 // in contacts
	Late    uint64 // of those, moved out of a slice that was over
	Limited uint64 // dropped, as their exporter may not begin another contact
	Waiting uint64 // in the table now

	Contacts int     // the same, in contacts
	Fill     float64 // see [Table.Fill]
}

// NewTables returns two empty tables, which no record of a slice ≤ ended enters.
// full is called when a flush is due; it must not wait.
func NewTables(cfg Config, limits Limits, ended flow.Slice, full func()) *Tables {
	t := &Tables{full: full, cfg: cfg, table: New(cfg), spare: New(cfg), accounts: accounts{limits: limits}, ended: ended}
	t.swapped.L = &t.mu
	return t
}

// Add adds records, of which each has its slice, as far as their exporters'
// limits go; beyond these, only records whose contact is in the table already.
// Records of a slice that is over count into the next one. While nobody takes a full
// table, it grows; at Config.Most contacts, Add waits.
func (t *Tables) Add(records []flow.Record, slices []flow.Slice, spans []flow.Span, nowMS int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.runs = t.accounts.runs(t.runs[:0], spans, nowMS)
	at := 0
	for runs := t.runs; len(runs) > 0; {
		n := alike(runs)
		end := runs[n-1].end
		if t.accounts.cover(runs[:n], end-at) {
			t.addAll(runs[:n], records, slices, at, end)
		} else {
			t.addLimited(runs[:n], records, slices, at)
		}
		runs, at = runs[n:], end
	}
}

// alike returns how many of the runs, from the first on, are all of strangers or
// all of known exporters.
func alike(runs []run) int {
	n := 1
	for n < len(runs) && runs[n].account.stranger == runs[0].account.stranger {
		n++
	}
	return n
}

// addAll adds the records [at, end) of runs that are alike.
func (t *Tables) addAll(runs []run, records []flow.Record, slices []flow.Slice, at, end int) {
	for at < end {
		t.table.Strangers(runs[0].account.stranger) // the flusher may have put another table there
		n := t.add(records[at:end], slices[at:end])
		t.accounts.charge(runs, at, t.table.Fresh())
		at += n
		if t.table.Full() {
			t.full()
		}
		if at < end && (t.spent() || !t.table.Grow()) {
			// The flusher is draining the other table, which takes tens of
			// milliseconds whatever the log does; the socket's buffer holds
			// what arrives meanwhile.
			t.swapped.Wait()
		}
	}
}

// spent reports whether the table may not grow.
func (t *Tables) spent() bool { return t.table.Len() >= t.cfg.Most || t.table.Records() > maxRecords/2 }

// Spent reports whether the table has as many contacts or records as it may hold, so that
// it has to be taken.
func (t *Tables) Spent() bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	return t.spent()
}

// add adds records to the table and returns how many it took.
func (t *Tables) add(records []flow.Record, slices []flow.Slice) int {
	if !t.anyLate(slices) { // as nearly always
		n := t.table.Add(records, slices)
		t.counts.Records += uint64(n)
		return n
	}
	t.slices = t.slices[:0]
	for _, s := range slices {
		t.slices = append(t.slices, max(s, t.ended+1))
	}
	n := t.table.Add(records, t.slices)
	t.count(slices[:n])
	return n
}

// anyLate reports whether one of some slices is over.
func (t *Tables) anyLate(of []flow.Slice) bool { return len(of) > 0 && slices.Min(of) <= t.ended }

// count counts records that entered the table.
func (t *Tables) count(slices []flow.Slice) {
	late := uint64(0)
	for _, s := range slices {
		if s <= t.ended {
			late++
		}
	}
	t.late += late
	t.counts.Late += late
	t.counts.Records += uint64(len(slices))
}

// addLimited adds the records of the runs, from at on, as far as their exporters'
// limits go; beyond these, only those whose contact is in the table.
func (t *Tables) addLimited(runs []run, records []flow.Record, slices []flow.Slice, at int) {
	for i, r := range runs {
		for at < r.end {
			n := min(r.end-at, t.accounts.room(r.account))
			if n <= 0 {
				break
			}
			t.addAll(runs[i:i+1], records, slices, at, at+n)
			at += n
		}
		for ; at < r.end; at++ {
			t.addKnown(r.account, records[at:at+1], slices[at:at+1])
		}
	}
}

// addKnown adds one record if its contact is in the table, and drops it
// otherwise. A stranger that goes so far remains one.
func (t *Tables) addKnown(from *account, record []flow.Record, slice []flow.Slice) {
	t.table.Strangers(from.stranger)
	if t.table.AddKnown(record, []flow.Slice{max(slice[0], t.ended+1)}) {
		t.count(slice)
		return
	}
	t.counts.Limited++
	from.cutMS = from.heardMS
	if from.stranger {
		from.sinceMS = from.heardMS
	}
}

// Limited appends the exporters that lost records to their limits in the last ten minutes.
func (t *Tables) Limited(to []netip.Addr, nowMS int64) []netip.Addr {
	t.mu.Lock()
	defer t.mu.Unlock()
	for from, e := range t.accounts.exporters {
		if nowMS-e.cutMS < knownAfter.Milliseconds() {
			to = append(to, from)
		}
	}
	return to
}

// OnWritten says what to call when the records that were added until now are in
// the log, or were dropped with their flush. It takes the place of the function
// before.
func (t *Tables) OnWritten(f func(written bool)) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.written = f
}

// Swap takes the table away, for the caller to drain and to return by GiveBack.
// From now on no record enters a slice ≤ ended. late is how many of the table's
// records were moved out of slices that were over; written is what the last
// OnWritten said, nil if none did.
func (t *Tables) Swap(ended flow.Slice) (table *Table, late uint64, written func(bool)) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.spare == nil {
		panic("BUG: a second flush while the first one drains")
	}
	table, late = t.table, t.late
	t.table, t.spare, t.late = t.spare, nil, 0
	t.ended = ended
	t.swapped.Broadcast()
	return table, late, t.written
}

// GiveBack returns a table that was drained. One that has grown is let go when its
// contacts would have had room in a new one: until then it would only grow again.
func (t *Tables) GiveBack(table *Table) {
	if table.grown && table.held < t.cfg.IPv4/4*3 {
		table = New(t.cfg)
	}
	t.mu.Lock()
	defer t.mu.Unlock()
	t.spare = table
}

// Counts returns one consistent reading.
func (t *Tables) Counts() Counts {
	t.mu.Lock()
	defer t.mu.Unlock()
	c := t.counts
	c.Waiting, c.Contacts, c.Fill = t.table.Records(), t.table.Len(), t.table.Fill()
	return c
}
