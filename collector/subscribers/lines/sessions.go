package lines

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"time"

	"github.com/flowhound/flowhound/collector/subscribers"
)

// A contract without an end goes on until its row is removed. A session without an end was only open when the table
// was exported, and its end may be lost.

const (
	// longSession is how long few sessions last, and most contracts.
	longSession = 30 * 24 * time.Hour
	// clockSkew is by how much the clock of a router may be ahead of the file's, and mostAhead any zone.
	clockSkew, mostAhead = 5 * time.Minute, 14 * time.Hour
)

var (
	errNoZone = fmt.Errorf(`the times of the sessions have no zone: end them in Z or +01:00, or give the columns titles such as `+
		`"start (Europe/Berlin)" and "end (Europe/Berlin)"; %w`, ErrLimits)
	errNoStart = errors.New("a session wants a start with a time of day")
	errLater   = errors.New("the session starts after the file was written")
)

// areSessions reports whether the rows with a time of day are sessions: at least half of them are short.
func areSessions(rows []*row, written time.Time) bool {
	all, short := 0, 0
	for _, r := range rows {
		if !r.hasClock {
			continue
		}
		all++
		if cmp.Or(r.Until, written).Sub(r.From) < longSession {
			short++
		}
	}
	return all > 0 && 2*short >= all
}

// withoutUntimely removes the sessions whose times cannot be trusted.
func withoutUntimely(rows []*row, written time.Time, faults *subscribers.Faults) []*row {
	// remove adds one fault for all rows that have it.
	remove := func(has func(*row) bool, why error) {
		if i := slices.IndexFunc(rows, has); i >= 0 {
			faults.Add(fmt.Errorf("line %d: %w", rows[i].number, why))
			rows = slices.DeleteFunc(rows, has)
		}
	}
	remove(func(r *row) bool { return r.hasClock && r.lacksZone }, errNoZone)
	remove(func(r *row) bool { return r.From.IsZero() && !r.Until.IsZero() }, errNoStart)
	remove(func(r *row) bool { return r.hasClock && r.From.Sub(written) > mostAhead+clockSkew }, errLater)

	isAhead := func(r *row) bool { return r.hasClock && r.From.Sub(written) > clockSkew }
	if i := slices.IndexFunc(rows, isAhead); i >= 0 {
		faults.Add(fmt.Errorf("line %d: %w, so the zone of all times is wrong; %w", rows[i].number, errLater, ErrLimits))
		return slices.DeleteFunc(rows, func(r *row) bool { return r.hasClock })
	}
	return rows
}

// proveSessions says until when each session is known to have lasted.
func proveSessions(rows []*row, written time.Time) {
	exported := exportTime(rows, written)
	for _, r := range rows {
		if r.hasClock {
			r.Seen = r.lastProof(exported, written)
		}
	}
	endAtSuccessors(rows)
}

func (r *row) lastProof(exported, written time.Time) time.Time {
	switch {
	case !r.Until.IsZero():
		return between(r.From, r.Until, written) // a lease may be released before it expires
	case !r.updated.IsZero():
		return between(r.From, r.updated, written)
	}
	return between(r.From, exported, written)
}

// between returns the time nearest to t from earliest to latest.
func between(earliest, t, latest time.Time) time.Time {
	if t.After(latest) {
		t = latest
	}
	if t.Before(earliest) {
		return earliest
	}
	return t
}

// exportTime returns until when the table tells of all sessions. A copy of a file is newer than its content, and so is
// the export of a database that gets no more accounting. A busy table shows that by its silence.
func exportTime(rows []*row, written time.Time) time.Time {
	const missedEvents, shortestOutage = 20, time.Hour
	var events []int64
	for _, r := range rows {
		for _, t := range []time.Time{r.From, r.Until} {
			if r.hasClock && !t.IsZero() && !t.After(written) {
				events = append(events, t.Unix())
			}
		}
	}
	slices.Sort(events)
	events = slices.Compact(events)
	if len(events) <= missedEvents {
		return written
	}
	newest := time.Unix(events[len(events)-1], 0).UTC()
	usualPause := newest.Sub(time.Unix(events[len(events)-1-missedEvents], 0))
	if hasFallenSilent := written.Sub(newest) > max(usualPause, shortestOutage); hasFallenSilent {
		return newest
	}
	return written
}

// endAtSuccessors ends each open session when the next one on its place starts. Its own end is lost, so it is proven
// only until its last update.
func endAtSuccessors(rows []*row) {
	var sessions []*row
	for _, r := range rows {
		if r.IsSession() {
			sessions = append(sessions, r)
		}
	}
	slices.SortFunc(sessions, func(a, b *row) int { return cmp.Or(compareSeats(a, b), a.From.Compare(b.From)) })
	for i := 1; i < len(sessions); i++ {
		r, next := sessions[i-1], sessions[i]
		goesOnBeside := r.updated.After(next.From)
		if !r.Until.IsZero() || compareSeats(r, next) != 0 || !next.From.After(r.From) || goesOnBeside {
			continue
		}
		r.Until = next.From
		if !r.Seen.Before(next.From) {
			r.Seen = between(r.From, r.updated, r.Until)
		}
	}
}

// compareSeats orders rows by what they hold. Each router can give out the same private address.
func compareSeats(a, b *row) int {
	if order := comparePlaces(a, b); order != 0 || !isPrivate(a.Prefix.Addr()) {
		return order
	}
	return cmp.Compare(a.nas, b.nas)
}

func comparePlaces(a, b *row) int {
	if order := a.Prefix.Compare(b.Prefix); order != 0 {
		return order
	}
	return cmp.Or(cmp.Compare(a.FirstPort, b.FirstPort), cmp.Compare(a.LastPort, b.LastPort), cmp.Compare(a.Proto, b.Proto))
}
