package feed

import (
	"math"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/flowhound/flowhound/collector/internal/abuse"
	"github.com/flowhound/flowhound/federation/wire"
)

// The fields in which feeds qualify an entry, as [keyOf] spells them.
var (
	confidenceNames  = abuse.ConfidenceNames
	statusNames      = strings.Fields(`c2status urlstatus status state`)
	onlineNames      = strings.Fields(`online isonline active isactive alive`)
	compromisedNames = strings.Fields(`iscompromised compromised extraiscompromised`)
	firstSeenNames   = strings.Fields(`firstseen firstseenutc firstseenat extrafirstseen dateadded added listingdate
		validfrom timesource created createdat date timestamp`)
	lastSeenNames = strings.Fields(`lastseen lastseenutc lastseenat extralastseen lastonline lastactive lastreportedat`)
	// changeNames say when somebody last worked on the entry, or reported it again.
	changeNames = strings.Fields(`modified modifiedat lastmodified updated updatedat lastupdated lastupdate
		lastreported datesighting`)
	// fetchNames say only when a program read the entry from another feed.
	fetchNames  = strings.Fields(`timeobservation`)
	expiryNames = strings.Fields(`validuntil until expires expiresat expiry expirydate expiration expirationdate`)

	tagNames   = strings.Fields(`tagname attributetag eventtag labels`)
	decayNames = strings.Fields(`decayed expired`)

	// qualifiers are all of these fields.
	qualifiers = setOf(slices.Concat(confidenceNames, statusNames, onlineNames, compromisedNames, firstSeenNames, lastSeenNames,
		changeNames, fetchNames, expiryNames, tagNames, decayNames))

	offlineWords = strings.Fields(`offline inactive down dead expired removed takendown`)
)

const (
	// sightingLasts is how long an entry convicts after the last thing known of it. Rented servers change
	// hands. An entry that the feed calls online lasts twice as long, which is the six months after
	// which ThreatFox drops its entries.
	sightingLasts = 90 * 24 * time.Hour
	onlineLasts   = 2 * sightingLasts
)

// doubtingTag matches the tags by which MISP users doubt an attribute.
var doubtingTag = regexp.MustCompile(`confidence-level="(rarely-confident|unconfident)"|false-positive:(risk="high"|confirmed="true")|` +
	`confidence-in-analytic-judgment="low"`)

// qualify gives entries the dates and the doubt that their record states.
func (p *parser) qualify(entries []Entry, r record) {
	if len(entries) == 0 {
		return
	}
	r = r.only(qualifiers) // a report has dozens of other fields
	firstSeen := dateOf(r.get(firstSeenNames...))
	lastSeen := p.limitingDate(r.get(lastSeenNames...))
	expiry := p.limitingDate(r.get(expiryNames...))
	p.noteDate(firstSeen)
	p.noteDate(lastSeen)

	why := r.doubt()
	if why == "" && !expiry.IsZero() && !expiry.After(p.now) {
		why = wire.Outdated
	}
	doubt(entries, why)

	// An expiry is the feed's own word on the entry's age. Only a sighting can shorten it.
	lastKnown := lastSeen
	if lastSeen.IsZero() && expiry.IsZero() {
		lastKnown = p.lastChange(r)
	}
	until := expiry
	if faded := r.fades(lastKnown); !lastKnown.IsZero() && (until.IsZero() || faded.Before(until)) {
		until = faded
	}
	for i := range entries {
		entries[i].Since = seconds(firstSeen)
		entries[i].Until = seconds(until)
	}
}

// lastChange returns the newest of the dates on which a record's entry was listed or changed, and the zero
// time if there is none.
func (p *parser) lastChange(r record) (last time.Time) {
	for _, f := range r {
		if !slices.Contains(firstSeenNames, f.key) && !slices.Contains(changeNames, f.key) {
			continue
		}
		if t := p.limitingDate(f.value); t.After(last) && !p.isFuture(t) {
			last = t
		}
	}
	if last.IsZero() {
		return dateOf(r.get(fetchNames...))
	}
	return last
}

// limitingDate reads a date that can make an entry outdated, and notes the line if it cannot.
func (p *parser) limitingDate(text string) time.Time {
	t := dateOf(text)
	if looksLikeDate := len(text) >= len("1/1/26") && strings.ContainsAny(text, "123456789"); t.IsZero() && looksLikeDate {
		if _, err := time.ParseDuration(text); err != nil { // CrowdSec states the time that is left
			p.unreadableDates.add(p.line)
		}
	}
	return t
}

// fades returns when the last thing known of the record's server is too old to convict.
func (r record) fades(lastKnown time.Time) time.Time {
	if keyOf(r.get(statusNames...)) == "online" {
		return lastKnown.Add(onlineLasts)
	}
	return lastKnown.Add(sightingLasts)
}

// isFuture reports whether a date is a mistake that would keep a dead feed or entry alive. A day allows for
// time zones.
func (p *parser) isFuture(t time.Time) bool { return t.Sub(p.now) >= 24*time.Hour }

// noteDate keeps the newest date of the feed.
func (p *parser) noteDate(t time.Time) {
	if t.After(p.newest) && !p.isFuture(t) {
		p.newest = t
	}
}

// doubt returns the doubt that a record states, apart from its dates. One that the entry was ever true comes first.
func (r record) doubt() wire.Doubt {
	hasOfflineStatus := slices.Contains(offlineWords, keyOf(r.get(statusNames...)))
	isNotOnline := slices.Contains([]string{"0", "false", "f", "no", "n"}, strings.ToLower(r.get(onlineNames...)))
	tags := r.all(tagNames...)
	switch {
	case slices.ContainsFunc(compromisedNames, r.is):
		return wire.Compromised
	case abuse.IsLow(r.get(confidenceNames...)) || tags != "" && doubtingTag.MatchString(tags):
		return wire.LowConfidence
	case hasOfflineStatus || isNotOnline:
		return wire.Offline
	case slices.ContainsFunc(decayNames, r.is):
		return wire.Outdated
	}
	return ""
}

// doubt gives a doubt to the entries that have none.
func doubt(entries []Entry, why wire.Doubt) {
	for i := range entries {
		if entries[i].Doubt == "" {
			entries[i].Doubt = why
		}
	}
}

// spreadsheetDate matches 31.12.2026, 12/31/2026 and 31-12-26, with or without a time.
var spreadsheetDate = regexp.MustCompile(`^(\d{1,2})([./-])(\d{1,2})[./-](\d{4}|\d{2})\b`)

// Dates with the name of the month: "31 Dec 2026" and "December 31, 2026".
var (
	dayMonthYear = regexp.MustCompile(`\b(\d{1,2})[ -]([A-Za-z]{3})[a-z]*[ -](\d{4})\b`)
	monthDayYear = regexp.MustCompile(`\b([A-Za-z]{3})[a-z]* (\d{1,2}),? (\d{4})\b`)
)

var dashes = strings.NewReplacer("/", "-", "_", "-", ".", "-")

// dateOf reads a date in the ways that feeds write one. It returns the zero time for any other text.
func dateOf(text string) time.Time {
	if text == "" {
		return time.Time{}
	}
	if t, err := time.Parse(time.DateTime, text); err == nil {
		return t
	}
	if t, isMonth := monthOf(text); isMonth {
		return t
	}
	if n, err := strconv.ParseFloat(text, 64); err == nil && !strings.Contains(text, "_") { // Go allows 2026_12_31 as a number
		return numericDate(n, text)
	}
	if m := spreadsheetDate.FindStringSubmatch(text); m != nil {
		return dayAndMonth(m[1], m[2], m[3], m[4])
	}
	if t, ok := timeOf(strings.TrimSuffix(text, " UTC")); ok {
		return t
	}
	if m := dayMonthYear.FindStringSubmatch(text); m != nil {
		return namedMonth(m[1], m[2], m[3])
	}
	if m := monthDayYear.FindStringSubmatch(text); m != nil {
		return namedMonth(m[2], m[1], m[3])
	}
	t, _ := time.Parse(time.DateOnly, dashes.Replace(text[:min(len(text), len(time.DateOnly))]))
	return t
}

// monthOf reads a date without a day. The first of the month counts, because an older entry convicts for a shorter time.
func monthOf(text string) (time.Time, bool) {
	if len(text) > len("September 2026") { // spares most dates of a large feed the attempts
		return time.Time{}, false
	}
	text = dashes.Replace(text)
	for _, layout := range []string{"2006-1", "1-2006", "Jan-2006", "Jan 2006", "January 2006"} {
		if t, err := time.Parse(layout, text); err == nil {
			return t, true
		}
	}
	return time.Time{}, false
}

func namedMonth(day, month, year string) time.Time {
	t, _ := time.Parse("2 Jan 2006", day+" "+month+" "+year)
	return t
}

// numericDate reads 20261231, a Unix time in seconds, milliseconds or microseconds, or the days since
// 1899-12-30 that a spreadsheet counts.
func numericDate(n float64, text string) time.Time {
	const year2000, year2100 = 36526, 73051
	if n >= year2000 && n < year2100 {
		return time.Date(1899, time.December, 30+int(n), 0, 0, 0, 0, time.UTC)
	}
	for _, perSecond := range []float64{1, 1e3, 1e6} {
		if s := n / perSecond; s >= 1e9 && s < math.MaxUint32 {
			return time.Unix(int64(s), 0).UTC()
		}
	}
	t, _ := time.Parse("20060102", text)
	return t
}

// dayAndMonth reads a date whose year comes last. With dots the day is first. Otherwise either may
// be, and the earlier reading counts, because an older entry convicts for a shorter time.
func dayAndMonth(first, separator, second, year string) time.Time {
	if len(year) == 2 {
		year = "20" + year
	}
	text := first + " " + second + " " + year
	dayFirst, _ := time.Parse("2 1 2006", text)
	monthFirst, err := time.Parse("1 2 2006", text)
	if err == nil && separator != "." && (dayFirst.IsZero() || monthFirst.Before(dayFirst)) {
		return monthFirst
	}
	return dayFirst
}

// seconds returns a time as Unix seconds, 0 for the zero time and one that does not fit.
func seconds(t time.Time) uint32 {
	if s := t.Unix(); s > 0 && s <= math.MaxUint32 {
		return uint32(s)
	}
	return 0
}
