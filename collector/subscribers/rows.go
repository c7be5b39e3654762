package subscribers

import (
	"net/netip"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/memory"
)

// Row is one of the operator's table of holders: a [Line], and what limits it.
type Row struct {
	Line

	// Inside takes the place of Name for a port block that belongs to whoever holds this address behind the NAT.
	Inside netip.Addr
	// FirstPort and LastPort limit the row to a port block of one IPv4 address, unless LastPort is 0.
	FirstPort, LastPort uint16
	Proto               uint8 // of the block; 0 for TCP and UDP

	// From and Until limit the row in time. Each is zero if the table does not state it.
	From, Until time.Time
	// Seen is zero unless the row is a session. That has a From, and is proven only until Seen.
	Seen time.Time
}

// IsBlock reports whether a row has only some ports of its address.
func (r *Row) IsBlock() bool { return r.LastPort != 0 }

// IsSession reports whether a row needs later tables to go on.
func (r *Row) IsSession() bool { return !r.Seen.IsZero() }

// nextExport is how long an open session of the table gets flows that only the next table can prove.
const nextExport = hour

// listing is what a [Row] and its lease have in common, from one table to the next.
type listing struct {
	place
	name   string
	inside flow.Addr
	from   second // 0 if the row has no start
}

// listed is a [Row] in the table's terms.
type listed struct {
	listing
	until second
	seen  second // 0 unless it is a session
}

// SetLines is [Table.SetRows] for rows without limits.
func (t *Table) SetLines(lines []Line, now time.Time) {
	rows := make([]Row, len(lines))
	for i, line := range lines {
		rows[i].Line = line
	}
	t.SetRows(rows, now, now)
}

// SetRows makes some rows the table of holders. Those without a start are proven from now on, and the first
// ones of a table are assumed since ever. A row that is no longer there keeps its past, unless another contradicts it.
// written is when the table last changed.
func (t *Table) SetRows(all []Row, written, now time.Time) {
	defer memory.Burst()()
	at := secondOf(now)
	t.mu.Lock()
	defer t.mu.Unlock()
	rows, isNew := t.listedOf(all)
	var hadPrefixes, hadBlocks bool
	gone := map[leaseRef]bool{}
	for ref := leaseRef(1); int(ref) < len(t.all); ref++ {
		l := &t.all[ref]
		if l.source() != fromList {
			continue
		}
		hadPrefixes = hadPrefixes || l.isPrefix()
		hadBlocks = hadBlocks || l.isPorts()
		if row := t.rowOf(l, isNew); row != nil {
			delete(isNew, row.listing)
			t.renew(ref, row, at)
		} else {
			t.unlist(ref, secondOf(written), at)
			gone[ref] = true
		}
	}
	t.reserveFor(isNew)
	for i := range rows { // in their order, so that each run builds the same table
		row := &rows[i]
		if isNew[row.listing] != row {
			continue
		}
		since := second(0)
		if row.isPrefix() && hadPrefixes || row.isPorts() && hadBlocks {
			since = at
		}
		t.addRow(row, since, at, gone)
	}
	t.doubtOpenRows()
}

// reserveFor makes room for some rows at once. [leases.reserve] would copy a large table dozens of times.
func (ls *leases) reserveFor(rows map[listing]*listed) {
	text := 0
	for row := range rows {
		text += 1 + len(row.name)
	}
	ls.all = withRoom(ls.all, len(rows))
	ls.holders = withRoom(ls.holders, len(rows))
	ls.text = withRoom(ls.text, text)
}

// doubtOpenRows marks each open session whose place another holder has got since, by any source. Its end is lost,
// so it names nobody. The flag keeps that known when the other lease has gone to a day file.
func (t *Table) doubtOpenRows() {
	for ref := leaseRef(1); int(ref) < len(t.all); ref++ {
		l := &t.all[ref]
		isOpenRow := l.source() == fromList && !l.isFixed() && l.sure < l.until
		if isOpenRow && l.flags&yielded == 0 && t.hasSuccessor(l) {
			l.flags |= yielded
			t.save(ref)
		}
	}
}

func (ls *leases) hasSuccessor(l *lease) bool {
	for ref := range ls.rivals(l) {
		other := &ls.all[ref]
		beganMeanwhile := l.from < other.began() && other.began()+clocks < l.sure
		if isWithdrawn := other.until < other.began(); beganMeanwhile && !isWithdrawn {
			return true
		}
	}
	return false
}

// listedOf returns the valid rows, and the one that counts of those that repeat a listing.
func (t *Table) listedOf(all []Row) (rows []listed, byListing map[listing]*listed) {
	rows = make([]listed, 0, len(all)) // so that the pointers stay valid
	byListing = make(map[listing]*listed, len(all))
	for i := range all {
		row, ok := t.listedOfRow(&all[i])
		if !ok {
			continue
		}
		rows = append(rows, row)
		if other := byListing[row.listing]; other == nil || row.outdates(other) {
			byListing[row.listing] = &rows[len(rows)-1]
		}
	}
	return rows, byListing
}

// outdates reports whether a row says more than another of its listing. A session's end says more than that it was open.
func (row *listed) outdates(other *listed) bool {
	isOpen, otherIsOpen := row.seen < row.until, other.seen < other.until
	if isOpen != otherIsOpen {
		return otherIsOpen
	}
	return row.until > other.until
}

func (t *Table) listedOfRow(r *Row) (row listed, ok bool) {
	row.place, ok = t.placeOf(r.Prefix)
	if ok && r.IsBlock() {
		row.place = place{addr: row.addr, first: r.FirstPort, last: r.LastPort, step: 1, proto: r.Proto}
		ok = r.Prefix.IsSingleIP() && t.isValid(&row.place)
	}
	if r.Inside.IsValid() {
		var c claim
		t.findClaimant(&c, r.Inside)
		row.inside = c.addr
		ok = ok && row.isPorts()
	} else {
		row.name = r.Name
		ok = ok && row.name != "" && len(row.name) <= MaxText
	}
	row.from, row.seen, row.until = secondOf(r.From), secondOf(r.Seen), forever
	switch {
	case !r.Until.IsZero():
		row.until = secondOf(r.Until)
	case r.IsSession():
		row.until = row.seen + nextExport
	}
	lacksStart := r.IsSession() && row.from == 0
	return row, ok && !lacksStart && row.from <= row.until
}

// rowOf returns the row that a lease was made from, nil if it is not among some.
func (ls *leases) rowOf(l *lease, rows map[listing]*listed) *listed {
	key := listing{place: l.place, name: string(ls.spellingOf(l)), from: l.from}
	if key.name == "" {
		key.inside = ls.holders[l.holder].addr
	}
	if row := rows[key]; row != nil && l.from != 0 {
		return row
	}
	// A row without a start that comes back begins anew.
	if !l.isFixed() || l.flags&ended != 0 {
		return nil
	}
	key.from = 0
	return rows[key]
}

// renew gives a lease the times that its row has now.
func (t *Table) renew(ref leaseRef, row *listed, now second) {
	l := &t.all[ref]
	before := *l
	row.date(l, now)
	l.flags &^= ended
	if *l != before {
		t.save(ref)
	}
}

// date gives a lease the end and the proof of a row.
func (row *listed) date(l *lease, now second) {
	l.until = row.until
	isOpen := row.seen != 0 && row.seen < row.until
	if !isOpen {
		l.flags &^= yielded
	}
	if row.seen == 0 {
		l.origin, l.sure = 0, min(l.sure, l.until, now)
		return
	}
	l.origin, l.sure = row.from, row.seen
}

// unlist ends a lease whose row is gone: a session with its proof, and a line now. A NAT may have given a port block
// away as soon as the table was written.
func (t *Table) unlist(ref leaseRef, written, now second) {
	l := &t.all[ref]
	switch {
	case l.flags&ended != 0:
	case l.isFixed() && l.isPorts():
		t.end(ref, written)
	case l.isFixed():
		t.end(ref, now)
	default:
		t.end(ref, l.sure)
	}
}

// addRow adds the lease of a row, which begins at since unless the row has a start.
func (t *Table) addRow(row *listed, since, now second, gone map[leaseRef]bool) {
	l := lease{place: row.place, from: since, settled: now, sure: now, flags: static}
	if row.from != 0 {
		l.from, l.settled = row.from, row.from
	}
	row.date(&l, now)
	c := claim{name: row.name, addr: row.inside}
	if row.name != "" {
		c.addr, c.holder = t.subscriber(row.name)
	} else {
		c.holder = t.findHolder(&c.addr)
	}
	l.holder = c.holder
	if row.from != 0 && len(gone) > 0 {
		t.correctPast(&l, gone)
	}
	isPlain := row.isPrefix() && row.from == 0 && row.until == forever
	switch {
	case l.until < max(l.from, t.horizon.keptFrom):
	case isPlain:
		t.open(&c, l)
	default: // of two rows that overlap, neither is the newer word
		t.insert(&c, l)
	}
}

// correctPast takes the time from the start of a new row on from the leases that it contradicts, if their rows are gone.
func (t *Table) correctPast(l *lease, gone map[leaseRef]bool) {
	candidates := t.covering(&l.addr)
	if l.isPorts() {
		candidates = t.ports.overlapping(&l.addr, l.first, l.last, l.from)
	}
	for ref := range candidates {
		former := &t.all[ref]
		if !gone[ref] || !l.overlaps(former) {
			continue
		}
		// The holder's own line has got a start, so it never held what lies before.
		wasTooLong := former.holder == l.holder && former.isFixed()
		former.until = l.from
		if wasTooLong || l.from <= former.from {
			former.until = former.began().minus(2 * clocks) // so that no time fits
		}
		former.sure = min(former.sure, former.until)
		t.save(ref)
	}
}
