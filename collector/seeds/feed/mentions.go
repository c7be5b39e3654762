package feed

import (
	"net/netip"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/flowhound/flowhound/collector/internal/abuse"
)

// An address changes hands. So a list of bots must not seem undated because its times stand where none is expected.

// Mention is something that looks like a time, in the line or the record of an entry.
type Mention struct {
	Day time.Time // at midnight UTC; zero if it cannot be read
	// IsNote says that it is in a comment, or tells when somebody worked on the entry. Else it may be when the host
	// was seen.
	IsNote bool
}

const anyMonth = `(?:Jan|Feb|Mar|Apr|May|Jun|Jul|Aug|Sep|Oct|Nov|Dec)[a-z]*`

var (
	dateInText = regexp.MustCompile(`\b(?:20\d\d[-/._]\d\d?[-/._]\d\d?|\d\d?[-/.]\d\d?[-/.](?:20\d\d|[23]\d)\b|` +
		`\d\d?\.?[-/ ]` + anyMonth + `[-/ ]20\d\d|` + anyMonth + ` \d\d? 20\d\d)`)
	clockInText = regexp.MustCompile(`(?:^|[ \[(=])\d\d?:\d\d(?::\d\d)?(?:$|[^:\w]|Z)`)
	// numberInText finds a Unix time or 20261231.
	numberInText = regexp.MustCompile(`(?:^|[ \[(=])(1[5-9]\d{8}|20\d\d[01]\d[0-3]\d)(?:\d{3}|T\d{6}){0,3}(?:$|[ \])Z.])`)
	// ofNumbers matches the names of the fields whose numbers are no times.
	ofNumbers = regexp.MustCompile(`ticket|case|customer|account|contract|phone|number|bytes|packets|^(?:ref|no|nr)$|id$`)
	// commentMark begins the comment of a line.
	commentMark = regexp.MustCompile(`#|\s;|\s//`)
)

// mentionIn looks for a time in a text. If mayBeNumber is false, a mere number is none.
func mentionIn(text string, mayBeNumber bool) (m Mention, ok bool) {
	// These spare most cells and lines of a large list the search.
	if day, err := time.Parse(time.DateOnly, text[:min(len(text), len(time.DateOnly))]); err == nil {
		return Mention{Day: day}, true
	}
	if _, err := netip.ParseAddr(text); err == nil || !mayHaveTime(text) {
		return m, false
	}
	isSeparator := func(c rune) bool { return strings.ContainsRune(" \t,;|@\"'", c) }
	isAddress := func(word string) bool {
		_, why := value(word)
		return why < noAddress
	}
	text = strings.Join(slices.DeleteFunc(strings.FieldsFunc(text, isSeparator), isAddress), " ")
	date := dateInText.FindString(text)
	if number := numberInText.FindStringSubmatch(text); date == "" && number != nil && mayBeNumber {
		date = number[1]
	}
	m.Day = dateOf(date).Truncate(24 * time.Hour)
	return m, date != "" || clockInText.MatchString(text)
}

// mayHaveTime reports whether a text has a digit, and is as long as a date or has the colon of a time of day.
func mayHaveTime(text string) bool {
	hasRoom := len(text) >= len("1.1.26") || strings.Contains(text, ":")
	return hasRoom && strings.ContainsAny(text, "0123456789")
}

// noteLineMention notes the time in a line without column names, which gave some entries.
func (p *parser) noteLineMention(line string, entries []Entry) {
	if p.mentions == nil || len(entries) == 0 {
		return
	}
	comment := ""
	if at := commentMark.FindStringIndex(line); at != nil {
		line, comment = line[:at[0]], line[at[1]:]
	}
	if m, ok := mentionIn(comment, false); ok {
		m.IsNote = true
		p.noteMention(m, entries)
	}
	if m, ok := mentionIn(line, true); ok {
		p.noteMention(m, entries)
	}
}

// noteFieldMentions notes the times in a record of an unknown structure, which gave some entries.
func (p *parser) noteFieldMentions(r record, entries []Entry) {
	if p.mentions == nil {
		return
	}
	for _, f := range r {
		if slices.Contains(expiryNames, f.key) {
			continue
		}
		isAside := slices.Contains(asides, f.key) || f.key == "reason"
		mayBeNumber := !isAside && mayHaveTime(f.value) && !ofNumbers.MatchString(f.key)
		m, ok := mentionIn(f.value, mayBeNumber)
		m.IsNote = isAside || slices.Contains(abuse.UpkeepNames, f.key)
		// A spreadsheet may have turned the time into a number of days.
		isNamedTime := slices.Contains(firstSeenNames, f.key) || slices.Contains(lastSeenNames, f.key) || f.key == "time"
		if ok || isNamedTime && strings.ContainsAny(f.value, "123456789") {
			p.noteMention(m, entries)
		}
	}
}

// noteMention keeps the mention that says most about when each entry was true: the newest one that is no note.
func (p *parser) noteMention(m Mention, entries []Entry) {
	for _, e := range entries {
		known, isKnown := p.mentions[e.Prefix]
		isNewer := m.IsNote == known.IsNote && m.Day.After(known.Day)
		if !isKnown || isNewer || known.IsNote && !m.IsNote {
			p.mentions[e.Prefix] = m
		}
	}
}

// ReadHosts reads a list that may name customers. Unlike [ReadFile], it fills [Feed.Mentions].
func ReadHosts(path string, now time.Time) (Feed, error) { return readFile(path, hostsParser(now)) }

func hostsParser(now time.Time) *parser {
	return &parser{now: now, mentions: map[netip.Prefix]Mention{}}
}
