package lines

import (
	"errors"
	"strings"
	"time"

	"github.com/flowhound/flowhound/collector/internal/abuse"
)

var (
	errTime  = errors.New("want a date, or a time such as 2026-12-17T10:03:21Z in one cell")
	errOrder = errors.New("the end is before the start")
)

// tenure is when a row surely holds, in whichever way its times may be read. Each time is zero if the row has none.
type tenure struct {
	from, until, updated time.Time
	hasClock             bool // its start has a time of day
	lacksZone            bool // one of its times of day has no zone
}

// parse returns the tenure of a record. It may end before it begins, if its times are not exact.
func (t timeColumns) parse(r *record) (tenure, error) {
	start, errStart := spanOf(r, t.starts)
	end, errEnd := spanOf(r, t.ends)
	update, errUpdate := spanOf(r, t.updates)
	if errStart != nil || errEnd != nil {
		return tenure{}, errTime
	}
	if !end.Latest.IsZero() && end.Latest.Before(start.Earliest) {
		return tenure{}, errOrder
	}
	held := tenure{from: start.Latest, until: end.Earliest, updated: update.Earliest, hasClock: start.HasClock}
	if errUpdate != nil {
		held.updated = held.from
	}
	if !held.from.IsZero() && !held.until.IsZero() {
		held.until = t.provenEnd(r, held)
	}
	held.lacksZone = start.HasClock && !start.HasZone || end.HasClock && !end.HasZone
	return held, nil
}

// provenEnd returns the end of a session, unless a script has closed it long after its router fell silent.
func (t timeColumns) provenEnd(r *record, held tenure) time.Time {
	lastHeard := between(held.from, held.updated, held.until)
	if strings.Contains(strings.ToLower(r.cell(t.cause)), "stale") {
		return lastHeard
	}
	seconds := number(r.cell(t.length))
	counted := held.from.Add(time.Duration(seconds) * time.Second)
	if seconds > 0 && held.until.Sub(counted) > clockSkew {
		return between(lastHeard, counted, held.until)
	}
	return held.until
}

// spanOf returns a span around the times in some cells, so that all of them limit the row.
func spanOf(r *record, columns []timeColumn) (all abuse.Span, err error) {
	all.HasZone = true
	for _, c := range columns {
		cell := r.cell(c.index)
		if !isFilled(cell) || c.isOfWords && !digits.MatchString(cell) {
			continue
		}
		span, ok := abuse.SpanOf(cell, c.zone)
		if !ok {
			return abuse.Span{}, errTime
		}
		if all.Earliest.IsZero() || span.Earliest.Before(all.Earliest) {
			all.Earliest = span.Earliest
		}
		if span.Latest.After(all.Latest) {
			all.Latest = span.Latest
		}
		all.HasClock = all.HasClock || span.HasClock
		all.HasZone = all.HasZone && (span.HasZone || !span.HasClock)
	}
	return all, nil
}
