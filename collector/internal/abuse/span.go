package abuse

import (
	"regexp"
	"strings"
	"time"
)

// The table of holders has times too. There a time that is not exact still limits its row, so it is read as a span.

// Span is the times that a text may stand for.
type Span struct {
	Earliest, Latest time.Time
	HasClock         bool // the text has a time of day
	HasZone          bool
}

var (
	// eitherOrder matches a date whose day and month may be in both orders.
	eitherOrder = regexp.MustCompile(`^(\d\d?)[-/](\d\d?)[-/](\d{4})`)
	// shortYear matches a time as spreadsheets show it.
	shortYear = regexp.MustCompile(`^\d\d?[-/.]\d\d?[-/.]\d\d +\d\d?:\d\d`)
	// farDate matches one such as 9999-12-31, by which a database says "never".
	farDate = regexp.MustCompile(`^(?:[2-9]\d{3}-12-31|(?:31.12|12.31).[2-9]\d{3})(?:$|[T ])`)
)

// LooksLikeTime reports whether a cell begins with a date or a time, even one that cannot be read.
func LooksLikeTime(cell string) bool {
	cell = strings.TrimLeft(cell, `[("' `) // as in a range of PostgreSQL
	return timeLike.MatchString(cell) || shortYear.MatchString(cell) || farDate.MatchString(cell)
}

// CutZone splits the title of a column of times, such as "start (Europe/Berlin)". The zone is nil if it names none.
func CutZone(title string) (rest string, zone *time.Location) {
	key, name, _ := cutZone(title)
	if zone = ZoneNamed(name); zone == nil {
		return title, nil
	}
	return key, zone
}

// SpanOf reads a time or a date. zone is that of a text that states none, and nil stands for any zone.
func SpanOf(text string, zone *time.Location) (s Span, ok bool) {
	if t, form := parseTime(text); form != noTime {
		return spanOf(t, form, zone), true
	}
	dayFirst, formA := parseTime(eitherOrder.ReplaceAllString(text, "$1.$2.$3"))
	monthFirst, formB := parseTime(eitherOrder.ReplaceAllString(text, "$2.$1.$3"))
	if formA == noTime || formB == noTime {
		return s, false
	}
	if monthFirst.Before(dayFirst) {
		dayFirst, monthFirst = monthFirst, dayFirst
	}
	s = spanOf(dayFirst, formA, zone)
	s.Latest = spanOf(monthFirst, formB, zone).Latest
	return s, true
}

func spanOf(t time.Time, form timeForm, zone *time.Location) Span {
	s := Span{Earliest: t, Latest: t, HasClock: form != dateOnly, HasZone: form == instant || zone != nil}
	if form == instant {
		return s
	}
	if form == dateOnly {
		s.Latest = t.Add(24 * time.Hour)
	}
	earliest, formA := inZone(s.Earliest, zone)
	latest, formB := inZone(s.Latest, zone)
	if formA == instant && formB == instant {
		s.Earliest, s.Latest = earliest, latest
		return s
	}
	// The time zones reach from UTC+14 to UTC−12. Where the clocks are changed, it is by an hour.
	ahead, behind := 14*time.Hour, 12*time.Hour
	if zone != nil {
		_, east := t.In(zone).Zone()
		ahead = time.Hour + time.Duration(east)*time.Second
		behind = time.Hour - time.Duration(east)*time.Second
	}
	s.Earliest, s.Latest = s.Earliest.Add(-ahead), s.Latest.Add(behind)
	return s
}
