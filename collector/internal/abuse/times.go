package abuse

import (
	"cmp"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"
)

// The time of an event names a subscriber, so nothing is guessed here.

// timeNames are the fields with the time of an event, the most exact one first. The times at which a row was
// observed, added or exported are not among them.
var timeNames = strings.Fields(`timesource sourcetime eventtime eventtimestamp incidenttime timestamp datetime zeitstempel
	zeitpunkt ts epoch unixtime time zeit uhrzeit detectiontime detecttime timedetected detected detectedat seen seenat
	lastseen firstseen date eventdate datum`)

// zoneNames are the fields with the zone of that time.
var zoneNames = strings.Fields(`timezone tz zeitzone utcoffset tzoffset gmtoffset`)

// takeTime gives an event the time of its record. isPeriod says that it is the last of several.
func (e *Event) takeTime(r Record) (isPeriod bool) {
	at := r.first(timeNames...)
	if at.Value == "" {
		mayHaveTime := func(f Field) bool { return timeLike.MatchString(f.Value) || moment.MatchString(f.Value) }
		e.hasUnreadTime = slices.ContainsFunc(r, mayHaveTime)
		return false
	}
	e.Time = at.Value
	e.Zone = at.zone
	if isClock := strings.IndexByte(at.Value, ':') <= len("hh") && onlyClock.MatchString(at.Value); isClock {
		date := r.first("date", "eventdate", "datum")
		e.Time = date.Value + " " + at.Value
		e.Zone = cmp.Or(e.Zone, date.zone)
	}
	if at.Key != "lastseen" {
		return false
	}
	first := r.get("firstseen")
	return first != "" && first != at.Value
}

// hasRivalTime reports whether a field of an unknown name may have the true time of an event: the time of day
// for its date, or a time before it. Then the one that was read is that of the export.
func (r Record) hasRivalTime(e *Event) bool {
	read, form := parseTime(e.Time)
	return slices.ContainsFunc(r, func(f Field) bool {
		isOfPeriod := strings.HasPrefix(f.Key, "first") || strings.HasPrefix(f.Key, "start")
		if form == noTime || isOfPeriod || slices.Contains(timeNames, f.Key) {
			return false
		}
		if form == dateOnly {
			return onlyClock.MatchString(f.Value) && timeLike.MatchString(f.Value)
		}
		other, otherForm := parseTime(f.Value)
		return otherForm == form && moment.MatchString(f.Value) && read.Sub(other) > time.Minute
	})
}

// Parts of patterns.
const (
	anyMonth  = `(?:Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)[a-z]*`
	anyDate   = `20\d\d[-/.]\d\d?[-/.]\d\d?|\d\d?[-/.]\d\d?[-/.]20\d\d|\d\d?[-/ ]` + anyMonth + `[-/ ]20\d\d|` + anyMonth + ` +\d\d?\b(?:,? 20\d\d)?`
	shortDate = `\d\d?[./]\d\d?[./][23]\d(?:$| )`
	anyClock  = `\d\d?:\d\d(?::\d\d(?:[.,]\d+)?)?`
	anyEpoch  = `1[5-9]\d{8}(?:\d{3}){0,3}(?:\.\d+)?|20\d\d[01]\d[0-3]\d(?:T?\d{6}Z?)?`
)

var (
	// timeLike matches a value that begins with a date or a time.
	timeLike = regexp.MustCompile(`^\[?(?:[A-Z][a-z]{2,8},? )?(?:` + anyDate + `|` + shortDate + `|` + anyClock + `$|(?:` + anyEpoch + `)$)`)
	// moment finds a date with a time of day.
	moment = regexp.MustCompile(`\b(?:(?:` + anyDate + `)[T:_,;|@\s]+` + anyClock + `|20\d{6}T?\d{6})`)
)

var (
	onlyClock = regexp.MustCompile(`^\d\d?:\d\d`)
	epoch     = regexp.MustCompile(`^([1-3]\d{9})(?:\d{3}){0,3}(?:[.,]\d+)?$`)
	// compact is the basic format of ISO 8601.
	compact = regexp.MustCompile(`^(20\d\d)(\d\d)(\d\d)(?:[T ]?(\d\d)(\d\d)(\d\d))?([^\d].*)?$`)
	// dated has the three parts of a date after the day of the week, and the rest.
	dated = regexp.MustCompile(`^(?:[A-Za-z]{3,9},? )??(\d{1,4}|[A-Za-z]{3,9})([-/. ]) ?(\d\d?|[A-Za-z]{3,9})[-/., ] ?(\d{1,4})(?:$|[T:_, ] *(.*))`)
	// clock has hour, minute, second, the half of the day, and the zone.
	clock = regexp.MustCompile(`^(\d\d?):(\d\d)(?::(\d\d)(?:[.,]\d+)?)? ?([AaPp][Mm])? ?(.*)$`)
)

// timeForm is how much the text of a time says.
type timeForm uint8

const (
	noTime    timeForm = iota // it is none, or is ambiguous
	dateOnly                  // read as midnight UTC
	wallClock                 // it has no zone, and is read as UTC
	instant
)

// parseTime reads the time or the date of an event.
func parseTime(text string) (time.Time, timeForm) {
	if t, err := time.Parse(time.DateTime, text); err == nil {
		return t, wallClock
	}
	if t, err := time.Parse(time.RFC3339, text); err == nil {
		return t, instant
	}
	if m := epoch.FindStringSubmatch(text); m != nil {
		return time.Unix(int64(number(m[1])), 0), instant
	}
	if m := compact.FindStringSubmatch(text); m != nil {
		text = strings.Join(m[1:4], "-")
		if m[4] != "" {
			text += " " + strings.Join(m[4:7], ":")
		}
		text += m[7]
	}
	m := dated.FindStringSubmatch(strings.Join(strings.Fields(text), " "))
	if m == nil {
		return time.Time{}, noTime
	}
	day := dayOf(m[1], m[2], m[3], m[4])
	switch {
	case day.IsZero():
		return day, noTime
	case m[5] == "":
		return day, dateOnly
	}
	sinceMidnight, zone, ok := clockOf(m[5])
	switch {
	case !ok:
		return time.Time{}, noTime
	case zone == "":
		return day.Add(sinceMidnight), wallClock
	}
	return inZone(day.Add(sinceMidnight), ZoneNamed(zone))
}

// dayOf reads the three parts of a date. With dots the day is first. With other separators either the day or the
// month may be, so only one reading must be possible.
func dayOf(first, separator, second, third string) time.Time {
	if len(third) == 2 && len(first) <= 2 && separator == "." {
		third = "20" + third
	}
	layouts := []string{"2006 1 2", "2 1 2006", "2 Jan 2006", "Jan 2 2006", "2 January 2006", "January 2 2006"}
	if separator != "." {
		layouts = append(layouts, "1 2 2006")
	}
	var day time.Time
	for _, layout := range layouts {
		reading, err := time.Parse(layout, first+" "+second+" "+third)
		if err != nil {
			continue
		}
		if !day.IsZero() && !reading.Equal(day) {
			return time.Time{}
		}
		day = reading
	}
	return day
}

// clockOf reads a time of day, and the zone behind it.
func clockOf(text string) (sinceMidnight time.Duration, zone string, ok bool) {
	m := clock.FindStringSubmatch(text)
	if m == nil {
		return 0, "", false
	}
	hour, minute, second := number(m[1]), number(m[2]), number(m[3])
	if hour > 23 || minute > 59 || second > 60 || m[4] != "" && hour > 12 {
		return 0, "", false
	}
	if m[4] != "" {
		hour %= 12
	}
	if strings.EqualFold(m[4], "pm") {
		hour += 12
	}
	return time.Duration(hour*3600+minute*60+second) * time.Second, m[5], true
}

// number reads the digits that a pattern has matched, 0 if there are none.
func number(digits string) int {
	n, _ := strconv.Atoi(digits)
	return n
}
