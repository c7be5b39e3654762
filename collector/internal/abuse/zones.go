package abuse

import (
	"regexp"
	"slices"
	"strings"
	"sync"
	"time"
)

// abbreviations are the hours east of UTC of those that have one meaning.
var abbreviations = map[string]int{
	"Z": 0, "UTC": 0, "GMT": 0, "WET": 0, "WEST": 1, "CET": 1, "CEST": 2, "MEZ": 1, "MESZ": 2, "EET": 2, "EEST": 3, "MSK": 3,
	"JST": 9, "KST": 9, "EST": -5, "EDT": -4, "CDT": -5, "MDT": -6, "PDT": -7,
}

const region = `(?:Africa|America|Asia|Atlantic|Australia|Europe|Indian|Pacific|US|Etc)(?:/[A-Z][\w+-]+){1,2}`

var (
	offset     = regexp.MustCompile(`^(?:UTC|GMT)? ?([+-]) ?(\d\d?)(?::?([0-5]\d))?(?: \(?[A-Z]+\)?)?$`)
	regionName = regexp.MustCompile(`^` + region + `$`)
	regions    sync.Map // of *time.Location by name, since each is read from the disk
)

// ZoneNamed returns the zone of an offset, an abbreviation or a name such as Europe/Berlin, and nil for any other text.
func ZoneNamed(text string) *time.Location {
	upper := strings.ToUpper(strings.Trim(text, "()[] "))
	if hours, known := abbreviations[upper]; known {
		return fixedZone(hours * 3600)
	}
	const farthest = 14 // hours
	if m := offset.FindStringSubmatch(upper); m != nil && number(m[2]) <= farthest {
		east := number(m[2])*3600 + number(m[3])*60
		if m[1] == "-" {
			east = -east
		}
		return fixedZone(east)
	}
	if zone, known := regions.Load(text); known {
		return zone.(*time.Location)
	}
	if !regionName.MatchString(text) {
		return nil
	}
	zone, err := time.LoadLocation(text)
	if err != nil {
		return nil
	}
	regions.Store(text, zone)
	return zone
}

func fixedZone(east int) *time.Location {
	if east == 0 {
		return time.UTC
	}
	return time.FixedZone("", east)
}

// inZone returns the instant at which the clocks of a zone showed a time. There is none if the zone is nil, or
// if its clocks skipped that time or showed it twice.
func inZone(wall time.Time, zone *time.Location) (time.Time, timeForm) {
	if zone == nil {
		return time.Time{}, noTime
	}
	var found time.Time
	for _, nearby := range []time.Duration{-24 * time.Hour, 24 * time.Hour} {
		_, east := wall.Add(nearby).In(zone).Zone()
		t := wall.Add(-time.Duration(east) * time.Second)
		if _, then := t.In(zone).Zone(); then != east {
			continue
		}
		if !found.IsZero() && !found.Equal(t) {
			return time.Time{}, noTime
		}
		found = t
	}
	if found.IsZero() {
		return found, noTime
	}
	return found, instant
}

// cutZone splits the name of a time that ends in a zone. Any remark in brackets may be one.
func cutZone(name string) (key, zone string, ok bool) {
	if KeyOf(name) == "utc" {
		return "timestamp", "UTC", true
	}
	if i := strings.IndexAny(name, "(["); i > 0 {
		key, zone = KeyOf(name[:i]), strings.Trim(name[i:], "()[] ")
	} else if i := strings.LastIndexAny(name, "_ "); i > 0 && ZoneNamed(name[i+1:]) != nil {
		key, zone = KeyOf(name[:i]), name[i+1:]
	} else if rest, isUTC := strings.CutSuffix(KeyOf(name), "utc"); isUTC {
		key, zone = rest, "UTC"
	}
	return key, zone, slices.Contains(timeNames, key)
}
