package abuse

import (
	"cmp"
	"errors"
	"html"
	"regexp"
	"slices"
	"strings"
	"time"
)

// A title, a comment, a last line, an outer object or the text of a mail may state the zone of the rows.

// foreignZones are the words for a zone in other languages, and a place or a people beside the word for time.
const foreignZones = `fuseau|zona horaria|\b[fh]uso (?:h?or)|strefa czasowa|tijdzone|tidszon|tidssone|aikavyöhyke|časov\pL+ pásm|часов\pL+ пояс|` +
	`\b(?:heure|hor(?:a|ario|ário)|ora) (?:local|légale|legale|solare|oficial|peninsular|française|italiana|española|d'(?:été|hiver))|` +
	`\b(?:heure|hor(?:a|ario|ário)|ora) (?:de|di|d[ao]) (?-i:\p{Lu}\p{Ll}+\s*(?:[.,;)]|$))|` +
	`\btijden (?:zijn )?in\b|(?:^|\bl?[ae]s )(?:heures|horas) (?:\pL+ )?e[nm]\b|\bczas\pL* (?:polsk|lokaln)|` +
	`\b(?:lokale?|nederlandse|belgische|deutscher?|schweizer|svensk|norsk|dansk) (?:tijd|tid|zeit)\b|` +
	`(?:\bin |\bare |\()(?-i:\p{Lu}\p{Ll}+) time\b|(?:московск|местн|київськ)\pL+ (?:врем|час)|(?:北京|日本|台北|当地|現地)[时時][间間]|한국 ?시간`

var (
	// mention finds zones in a text, also those whose abbreviation is ambiguous.
	mention = regexp.MustCompile(region + `|(?i:\b(?:UTC|GMT)(?: ?[+-] ?\d\d?(?::?\d\d)?)?\b|\b(?:CES?T|MES?Z|EES?T)\b)|` +
		`(?:^|[\s(=]|:\d\d)([+-]\d\d:?[034][05])\b|^[#; ]*([+-]\d\d?)$|` +
		`\b(?:WES?T|[ECMP][SD]T|A[ECW][SD]T|NZ[SD]T|MSK|[JKBIAH]ST|BRT|SGT|HKT|ICT|WIB|SAST)\b`)
	// aboutZones finds words that speak of a zone.
	aboutZones = regexp.MustCompile(`(?i)time.?zone|zeitzone|\btz\b|\btime(?:stamp)?s (?:are|in|UTC)\b|\bzeiten (?:sind|in)\b|` +
		`ortszeit|sommerzeit|local.?time|(?:standard|summer|daylight|european|eastern|central|pacific) time|` + foreignZones)
	// qualifier finds words that make a zone beside them another one.
	qualifier   = regexp.MustCompile(`(?i)\b(?:not|nicht|local|ahead|behind|plus|minus|offset|hours?|stunden?)\b`)
	clockInText = regexp.MustCompile(`(?:^|[^+\d-])\d\d?:\d\d`)
)

// remarks are the lines around the rows, each once. Most files never need them, since their times have a zone.
type remarks struct {
	lines  []remark
	isSeen map[remark]bool
	size   int
	outer  *remarks     // of the archive or the mail around them, nil for none
	said   *zoneRemarks // see [remarks.zones]

	isRetraction *bool // see [remarks.takeBack]
}

type remark struct {
	text    string
	isProse bool // of a mail or a name, where a zone may be about anything
}

// maxRemarks bounds their bytes.
const maxRemarks = 1 << 20

func (r *remarks) note(line string, isProse bool) {
	x := remark{line, isProse}
	if r.size > maxRemarks || r.isSeen[x] {
		return
	}
	if r.isSeen == nil {
		r.isSeen = map[remark]bool{}
	}
	r.isSeen[x] = true
	r.lines = append(r.lines, x)
	r.size += len(line) + 16
}

// sentenceEnd also ends one at a tag of HTML.
var sentenceEnd = regexp.MustCompile(`\. |<`)

// dashes are what word processors put into UTC-4.
var dashes = strings.NewReplacer("\u2212", "-", "\u2013", "-", "\u2014", "-", "\u2011", "-")

// zones returns what the remarks and the outer ones say of zones. Call it once all are noted.
func (r *remarks) zones() zoneRemarks {
	if r == nil {
		return zoneRemarks{}
	}
	if r.said == nil {
		z := r.outer.zones().clone()
		z.isCut = z.isCut || r.size > maxRemarks
		for _, x := range r.lines {
			for _, sentence := range sentenceEnd.Split(x.text, -1) {
				words := strings.Fields(dashes.Replace(html.UnescapeString(sentence)))
				z.noteSentence(strings.Join(words, " "), x.isProse)
			}
		}
		r.said = &z
	}
	return *r.said
}

// namesVictims reports whether a remark of the file itself speaks of victims or of vulnerable hosts.
func (r *remarks) namesVictims() bool {
	return slices.ContainsFunc(r.lines, func(x remark) bool { return hasWord(x.text, vulnerable) })
}

// zoneRemarks is what remarks say of zones.
type zoneRemarks struct {
	stated    []*time.Location // nil for one that is not known
	mentioned []*time.Location // in passing, such as beside the time of the export
	isVague   bool             // they speak of a zone without naming one
	isCut     bool             // there are too many to read
}

var (
	clauseEnd = regexp.MustCompile(`[,;|] | - `)
	// officeHours finds the hours in which a reporter can be reached.
	officeHours = regexp.MustCompile(`(?i:(?:desk|office|business|opening|working|support) hours|(?:büro|sprech|geschäfts)zeit|` +
		`\bmo\pL* ?(?:-|to|bis) ?fr)|(?:^|\s)\d\d?(?:am|h)? ?(?:-|to|bis) ?\d\d? ?(?:pm|h|Uhr)? \(?[A-Z]{3,4}\b`)
)

// noteSentence reads a sentence. The zone of an export or of office hours is only mentioned, and casts no doubt on
// another clause that states the zone of the times.
func (z *zoneRemarks) noteSentence(line string, isProse bool) {
	var asides, rest []string
	for _, clause := range clauseEnd.Split(line, -1) {
		hasOwnTime := officeHours.MatchString(clause) || clockInText.MatchString(clause)
		if hasOwnTime && mention.MatchString(clause) && !aboutZones.MatchString(clause) {
			asides = append(asides, clause)
		} else {
			rest = append(rest, clause)
		}
	}
	if len(asides) == 0 {
		z.note(line, isProse)
		return
	}
	z.note(strings.Join(asides, ", "), true)
	z.note(strings.Join(rest, ", "), true)
}

// note reads some clauses. In prose, a zone counts as stated only beside words about zones.
func (z *zoneRemarks) note(line string, isProse bool) {
	const mostZones = 16
	isAboutZones := aboutZones.MatchString(line)
	found := mention.FindAllStringSubmatch(line, mostZones)
	z.isVague = z.isVague || isAboutZones && found == nil
	isQualified := found != nil && qualifier.MatchString(line)
	isStatement := (isAboutZones || !isProse) && !clockInText.MatchString(line) && !isQualified
	list := &z.mentioned
	if isStatement {
		list = &z.stated
	}
	for _, m := range found {
		zone := ZoneNamed(cmp.Or(m[1], m[2], m[0]))
		if isQualified && zone == time.UTC { // as in "two hours ahead of UTC"
			zone = nil
		}
		if len(*list) < mostZones && !slices.Contains(*list, zone) {
			*list = append(*list, zone)
		}
	}
}

func (z zoneRemarks) clone() zoneRemarks {
	z.stated = slices.Clone(z.stated)
	z.mentioned = slices.Clone(z.mentioned)
	return z
}

var (
	errZones       = errors.New("it states several time zones, or one that is not known")
	errUnclearZone = errors.New("it mentions a time zone, but not whether its times are in it: give its reporter a feed with a timezone")
)

// resolve returns the zone of the times that state none, of which sample is one. isUTC says that their format
// defines it. ofFeed may be nil.
func (z zoneRemarks) resolve(sample time.Time, isUTC bool, ofFeed *time.Location) (*time.Location, error) {
	differsFrom := func(zone *time.Location) func(*time.Location) bool {
		want, _ := inZone(sample, zone)
		return func(other *time.Location) bool {
			got, _ := inZone(sample, other)
			return other == nil || !got.Equal(want)
		}
	}
	zone := time.UTC
	if len(z.stated) > 0 && !isUTC {
		zone = z.stated[0]
	}
	switch {
	case slices.ContainsFunc(z.stated, differsFrom(zone)):
		return nil, errZones
	case len(z.stated) > 0 || isUTC:
		return zone, nil
	case ofFeed != nil:
		return ofFeed, nil
	case z.isCut, z.isVague && len(z.mentioned) == 0, slices.ContainsFunc(z.mentioned, differsFrom(zone)):
		return nil, errUnclearZone
	}
	return zone, nil
}

// noteZoneCells notes the zones in the notes of a row. In the first row, it also looks for a cell that is a zone,
// although its column does not say so.
func (d *document) noteZoneCells(r Record, isFirst bool) {
	for i := range r {
		f := &r[i]
		isNote := len(f.Value) >= len("CET") && strings.IndexByte(f.Value, ' ') > 0 && slices.Contains(noteNames, f.Key)
		if !isNote && (!isFirst || slices.Contains(zoneNames, f.Key)) {
			continue
		}
		if zone := mention.FindString(f.Value); zone != "" && (isNote || zone == f.Value) {
			d.remarks.note(zone, true)
		}
	}
}

// settleZone puts the times that state no zone into the one of their document.
func (d *document) settleZone() error {
	zones := map[bool]*time.Location{} // by isUTC
	kept := d.rows[:0]
	for _, row := range d.rows {
		if row.form == wallClock {
			wall := time.Unix(int64(row.Time), 0)
			if zones[row.isUTC] == nil {
				zone, err := d.remarks.zones().resolve(wall, row.isUTC, d.Zone)
				if err != nil {
					return err
				}
				zones[row.isUTC] = zone
			}
			if !row.setTime(inZone(wall, zones[row.isUTC])) {
				d.fault(unreadableTime)
				continue
			}
			isUnzoned := !row.isUTC && len(d.remarks.zones().stated) == 0
			if isUnzoned && row.Time > d.newestUnzoned.Time {
				d.newestUnzoned = row.Row
			}
		}
		kept = append(kept, row)
	}
	d.rows = kept
	return nil
}
