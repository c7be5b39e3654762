package lines

import (
	"errors"
	"slices"
	"strings"
	"time"

	"github.com/flowhound/flowhound/collector/internal/abuse"
)

// The titles of columns with times. One of the titles counts whatever the cells have, and one that only contains a word
// if they look like times.
var (
	startTitles = []string{"start", "starttime", "startdate", "acctstarttime", "begin", "from", "since", "validfrom", "von", "ab"}
	endTitles   = []string{"end", "endtime", "enddate", "acctstoptime", "stop", "stoptime", "to", "until", "validuntil", "validto", "lastday", "bis"}
	startWords  = []string{"start", "begin", "from", "since", "firstseen", "alloc", "assigned", "connected", "login", "logon", "opened"}
	endWords    = []string{
		"end", "stop", "until", "till", "expir", "releas", "dealloc", "unassigned", "disconnect",
		"logout", "logoff", "closed", "terminat", "cancel", "delet", "deactivat",
	}
	// updateWords are those of the last time at which a session was open.
	updateWords = []string{"acctupdate", "lastupdate", "lastseen", "interim"}
	// createdWords are those of a start if the table has ends, and else of the date of an entry.
	createdWords = []string{"creat", "added", "install", "activat", "regist", "signup", "signed", "joined"}
	// bookkeepingWords are those of dates that say nothing about who has an address.
	bookkeepingWords = []string{
		"last", "next", "updat", "modif", "chang", "edit", "export", "birth", "dob", "invoice", "bill", "pay", "paid", "due",
		"discount", "promo", "trial", "warranty", "renew", "order", "number", "comment", "note", "blocked", "suspend",
	}
	// durationWords are those of a column that ends a row after its start.
	durationWords = []string{"duration", "sessiontime", "lifetime", "leasetime", "seconds", "ttl"}
)

var (
	errTime  = errors.New("want a time such as 2026-12-17T10:03:21Z, or a date")
	errOrder = errors.New("the end is before the start")
)

// timeColumn is a column with times.
type timeColumn struct {
	index int
	zone  *time.Location // from its title; nil for none
}

// timeColumns say where a row has its times. Of several starts the latest counts, and of several ends the earliest.
type timeColumns struct{ starts, ends, updates []timeColumn }

// findTimes chooses the columns with the times of a row, and refuses those whose times may limit it in an unknown way.
func (l *layout) findTimes(columns []*column) {
	t := &l.times
	var created []timeColumn
	var unknown []*column
	for _, c := range columns {
		title, zone := abuse.CutZone(c.title)
		key := lettersOf(strings.ToLower(title))
		found := timeColumn{c.index, zone}
		isOfText := (key == "from" || key == "to") && c.mostly(hasNoDigit)
		mayHaveTimes := !isOfText && !c.hasAddresses() && !c.mostly(isSharedPort)
		switch {
		case l.ports.has(c):
		case slices.Contains(startTitles, key) && mayHaveTimes:
			t.starts = append(t.starts, found)
		case slices.Contains(endTitles, key) && mayHaveTimes:
			t.ends = append(t.ends, found)
		case !c.mostly(abuse.LooksLikeTime):
		case c.mentions(updateWords...):
			t.updates = append(t.updates, found)
		case c.mentions(bookkeepingWords...), c.mentions(unrelatedWords...), c.endsIn("id"):
		case c.mentions(endWords...), c.endsIn("to"):
			t.ends = append(t.ends, found)
		case c.mentions(startWords...):
			t.starts = append(t.starts, found)
		case c.mentions(createdWords...):
			created = append(created, found)
		default:
			unknown = append(unknown, c)
		}
	}
	if len(t.starts) == 0 && len(t.ends) > 0 {
		t.starts = created
	}
	l.refuseTimes(unknown)
	l.refuseDurations(columns)
}

func hasNoDigit(cell string) bool { return !digits.MatchString(cell) }

// refuseTimes refuses columns of times whose titles are not known.
func (l *layout) refuseTimes(unknown []*column) {
	isPastDate := func(cell string) bool {
		span, ok := abuse.SpanOf(cell, nil)
		return ok && !span.HasClock && span.Earliest.Before(l.written)
	}
	isAlone := len(unknown) == 1 && len(l.times.starts)+len(l.times.ends) == 0
	for _, c := range unknown {
		// A date that all customers have behind them is no end.
		isAnniversary := !c.hasGaps && !slices.ContainsFunc(c.sample, func(cell string) bool { return !isPastDate(cell) })
		if !isAlone || !isAnniversary {
			l.refuse(c, `has times that may limit a row: give it the title "start" or "end", or remove it`)
		}
	}
}

// refuseDurations refuses a column that is all that ends the rows.
func (l *layout) refuseDurations(columns []*column) {
	if len(l.times.starts) == 0 || len(l.times.ends) > 0 {
		return
	}
	for _, c := range columns {
		if c.mentions(durationWords...) && len(c.sample) > 0 {
			l.refuse(c, `says how long a row lasts: want a column "end" instead`)
		}
	}
}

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
	held.lacksZone = start.HasClock && !start.HasZone || end.HasClock && !end.HasZone
	return held, nil
}

// spanOf returns a span around the times in some cells, so that all of them limit the row.
func spanOf(r *record, columns []timeColumn) (all abuse.Span, err error) {
	all.HasZone = true
	for _, c := range columns {
		cell := r.cell(c.index)
		if !isFilled(cell) {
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
