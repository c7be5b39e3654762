package feed

import (
	"regexp"
	"strings"

	"github.com/flowhound/flowhound/federation/wire"
)

// Maltrail has a file for each family, with one trail a line, and trails.csv with all of them. Most
// trails are domains, URL paths or patterns.

// isTrailComment reports whether a comment is one of those that head the trails of a family.
func isTrailComment(line string) bool {
	return strings.HasPrefix(line, "# Copyright") && strings.Contains(line, "Maltrail")
}

// trailRow matches a row of trails.csv: trail, description with its class, and source.
var trailRow = regexp.MustCompile(`^(.+),([^,]+?)(?: \((malware|malicious|suspicious)\))?,(\(static\)|\(custom\)|[^,]*)$`)

// trail reads a line as one of Maltrail, and reports whether it is one.
func (t *text) trail(line string) bool {
	switch {
	case t.trailRow(line):
	case line[0] == '/' && !strings.ContainsAny(line, " \t,;|"): // a URL path, also in a file that has lost its comments
		t.sure.skip(t.line, noAddress)
	case t.trails:
		entries, why := trailAddress(cutComment(line))
		t.sure.put(t.line, entries, why)
	default:
		return false
	}
	return true
}

// trailRow reads a line as a row of trails.csv, and reports whether it is one.
func (t *text) trailRow(line string) bool {
	hasClass := strings.Contains(line, " (malware),") || strings.Contains(line, " (malicious),") || strings.Contains(line, " (suspicious),")
	isOwn := strings.HasSuffix(line, ",(static)") || strings.HasSuffix(line, ",(custom)")
	if t.table.sure || !hasClass && !isOwn && !t.trailRows {
		return false
	}
	m := trailRow.FindStringSubmatch(line)
	if m == nil {
		return false
	}
	t.trailRows = true
	t.known++
	entries, why := trailAddress(m[1])
	switch description, class := m[2], m[3]; {
	case class == "malware":
		describe(entries, 0, description, Unstated)
	case roleOf(description) == Attacker: // "known attacker", "mass scanner"
		describe(entries, 0, "", Attacker)
	default: // such as mining pools, Tor relays and parked sites
		doubt(entries, wire.LowConfidence)
	}
	t.sure.put(t.line, entries, why)
	return true
}

// trailAddress returns the address that a trail is. Any other trail is no fault of the file.
func trailAddress(trail string) ([]Entry, reason) {
	entries, _, why := read([]string{trail})
	if why != fine && why != hostName {
		why = noAddress
	}
	return entries, why
}
