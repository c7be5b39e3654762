package lines

import (
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/flowhound/flowhound/collector/internal/abuse"
)

// A billing export has many dates, and few say who has an address. So a title must say "start" or "end" of nothing
// else: the end of a contract's term, or of a card, ends no line.

// filler is what such a title may have beside its verb.
const filler = `(?:date|time|stamp|at|on|of|valid|active|service|lease|session|acct|pppoe|ip|address|block|nat|assigned|assignment|allocation|data|fecha|de)*`

var (
	startTitle = regexp.MustCompile(`^` + filler + `(?:start(?:ed|s)?|begin[ns]?|from|since|alloc|allocated|assigned|connected|login|logon|opened|` +
		`firstseen|von|ab|inicio|desde)` + filler + `$`)
	endTitle = regexp.MustCompile(`^` + filler + `(?:end(?:ed|s|e)?|stop(?:ped)?|to|until|till|expir(?:e[ds]?|y|ation)|released?|deallocated|` +
		`unassigned|disconnected|logout|logoff|closed|terminated|cancell?ed|deleted|deactivated|lastday|bis|fi[mn]|hasta)` + filler + `$`)
	// serial matches a date that a spreadsheet has saved as its number.
	serial = regexp.MustCompile(`^[345]\d{4}(?:[.,]\d+)?$`)
	// sureTitles count even if their cells do not look like times.
	sureTitles = append([]string{"start", "starttime", "startdate", "acctstarttime", "enddate", "until"}, stopTitles...)
	// stopTitles are those of a session's end, where an unknown word must not pass for none.
	stopTitles = []string{"end", "endtime", "acctstoptime", "stop", "stoptime"}

	// updateWords are those of the last time at which a session was open.
	updateWords = []string{"acctupdate", "lastupdate", "lastseen", "interim"}
	// createdWords are those of a start if the table has ends, and else of the date of an entry.
	createdWords = []string{"creat", "added", "install", "activated", "activation", "regist", "signup", "signed", "joined"}
	// bookkeepingWords are those of dates that say nothing about who has an address.
	bookkeepingWords = []string{
		"last", "next", "updat", "modif", "chang", "edit", "export", "birth", "invoice", "bill", "pay", "paid", "due", "card", "period",
		"discount", "promo", "trial", "warranty", "renew", "order", "number", "comment", "note", "blocked", "suspend", "minimum",
		"ultim", "atualiz", "actualiz", "venc", "letzt", "laufzeit",
	}
	// endWords are those of a date that may end a line, or something else.
	endWords = []string{"end", "stop", "until", "expir", "terminat", "cancel", "bis"}
	// durationWords are those of a column that ends a row after its start.
	durationWords = []string{"duration", "sessiontime", "lifetime", "leasetime", "seconds", "ttl"}
)

// timeColumn is a column with times.
type timeColumn struct {
	index int
	zone  *time.Location // from its title; nil for none
	// isOfWords says that most cells have a word in place of a time, such as "indefinite". Those limit nothing.
	isOfWords bool
}

// timeColumns say where a row has its times. Of several starts the latest counts, and of several ends the earliest.
type timeColumns struct {
	starts, ends, updates []timeColumn
	// length and cause are RADIUS's Acct-Session-Time and Acct-Terminate-Cause. They count only beside an end.
	length, cause int
}

// findTimes chooses the columns with the times of a row, and refuses those whose times may limit it in an unknown way.
func (l *layout) findTimes(columns []*column) {
	t := &l.times
	var created []timeColumn
	var known, unknown []*column
	for _, c := range columns {
		title, zone := abuse.CutZone(c.title)
		key := lettersOf(strings.ToLower(title))
		found := timeColumn{index: c.index, zone: zone}
		found.isOfWords = len(c.sample) > 0 && !c.mostly(digits.MatchString) && !slices.Contains(stopTitles, key)
		isLimit := startTitle.MatchString(key) || endTitle.MatchString(key)
		hasSerials := isLimit && c.mostly(serial.MatchString)
		isSure := slices.Contains(sureTitles, key) && !c.hasAddresses() && !found.isOfWords || hasSerials
		hasTimes := isSure || c.mostly(abuse.LooksLikeTime) || isLimit && l.hasCell(c, abuse.LooksLikeTime)
		switch {
		case l.ports.has(c), !hasTimes:
		case endTitle.MatchString(key):
			t.ends, known = append(t.ends, found), append(known, c)
		case startTitle.MatchString(key):
			t.starts, known = append(t.starts, found), append(known, c)
		case c.mentions(updateWords...):
			t.updates = append(t.updates, found)
		case c.mentions(bookkeepingWords...), c.mentions(unrelatedWords...), c.endsIn("id"):
		case c.mentions(createdWords...):
			created = append(created, found)
		default:
			unknown = append(unknown, c)
		}
	}
	if len(t.starts) == 0 && len(t.ends) > 0 {
		t.starts = created
	}
	for i := range t.updates {
		if len(t.starts) > 0 && t.updates[i].zone == nil {
			t.updates[i].zone = t.starts[0].zone
		}
	}
	t.length, t.cause = columnOf(l.titles, lengthTitles), columnOf(l.titles, causeTitles)
	l.refuseEvents(columns)
	l.refuseTimes(unknown, known)
	l.refuseDurations(columns)
}

// refuseTimes judges the columns of times whose titles do not tell their meaning.
func (l *layout) refuseTimes(unknown, known []*column) {
	const advice = `: if it starts or ends the use of the address, give it the title "start" or "end", and else the title "note"`
	hasBothLimits := len(l.times.starts) > 0 && len(l.times.ends) > 0
	for _, c := range unknown {
		isToCome := func(cell string) bool { return !l.hasPassed(cell) }
		isGap := func(cell string) bool { return !isFilled(cell) }
		// A date that all customers have behind them is no end.
		mayBeEnd := c.mentions(endWords...) || l.hasCell(c, isGap) || slices.ContainsFunc(c.sample, isToCome)
		switch {
		case !hasBothLimits && c.mayBeOfSessions(slices.Concat(unknown, known)):
			l.refuse(c, "has times as sessions do"+advice)
		case mayBeEnd:
			l.refused = append(l.refused, refusal{column: c.index, why: "has dates that have passed" + advice, isOfPast: true})
		}
	}
}

// hasPassed is false for a cell that is surely a time after the file was written.
func (l *layout) hasPassed(cell string) bool {
	span, ok := abuse.SpanOf(cell, nil)
	return !ok || span.Earliest.Before(l.written)
}

// mayBeOfSessions reports whether the times of a column are close together, as those of a log are, and have a time of
// day or are close to another column's too. The dates of customers are years apart.
func (c *column) mayBeOfSessions(all []*column) bool {
	middle, ok := c.middleTime()
	if !ok {
		return true
	}
	isClose := func(cell string) bool {
		span, ok := abuse.SpanOf(cell, time.UTC)
		return ok && span.Earliest.Sub(middle.Earliest).Abs() < longSession
	}
	isPartner := func(other *column) bool { return other != c && other.mostly(isClose) }
	return c.mostly(isClose) && (middle.HasClock || slices.ContainsFunc(all, isPartner))
}

// middleTime returns the median of the times that can be read.
func (c *column) middleTime() (middle abuse.Span, ok bool) {
	var spans []abuse.Span
	for _, cell := range c.sample {
		if span, ok := abuse.SpanOf(cell, time.UTC); ok {
			spans = append(spans, span)
		}
	}
	if len(spans) == 0 {
		return middle, false
	}
	slices.SortFunc(spans, func(a, b abuse.Span) int { return a.Earliest.Compare(b.Earliest) })
	return spans[len(spans)/2], true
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

// The cells by which a log says what happened.
var (
	anyEvent = regexp.MustCompile(`(?i)(?:^|_)(?:(?:de)?alloc(?:ate)?|release|start|stop|interim-update|create|delete|log(?:in|out))$`)
	endEvent = regexp.MustCompile(`(?i)(?:^|_)(?:dealloc(?:ate)?|release|stop|delete|logout)$`)
)

// refuseEvents refuses a log, whose rows give an address back as often as they give it out.
func (l *layout) refuseEvents(columns []*column) {
	for _, c := range columns {
		if c.mostly(anyEvent.MatchString) && l.hasCell(c, endEvent.MatchString) {
			l.refuse(c, `has the events of a log: want one row for each holder, with the columns "start" and "end"`)
		}
	}
}
