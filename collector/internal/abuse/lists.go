package abuse

import (
	"slices"
	"strings"
)

// A feed that is a single file may be the operator's own list, whose addresses need no claim. These functions
// tell such a list from a log or a report.

// ListType is the type of a row that states none.
const ListType = "list"

// listNames are the fields of an operator's list.
var listNames = slices.Concat(hostNames, familyNames, timeNames, zoneNames, noteNames, ConfidenceNames, UpkeepNames,
	strings.Fields(`port reason expires expiresat expiry validuntil until status count`))

// UpkeepNames are the fields that say when somebody worked on an entry of a list, and not when its host was seen.
var UpkeepNames = strings.Fields(`added dateadded updated updatedat lastupdated modified lastmodified`)

// isMoment reports whether a field has the date and the time of day of an event. Those of a first and a last
// sighting are also in lists.
func isMoment(f Field) bool {
	if f.Key == "firstseen" || f.Key == "lastseen" {
		return false
	}
	isEpoch := slices.Contains(timeNames, f.Key) && epoch.MatchString(f.Value)
	return isEpoch || timeLike.MatchString(f.Value) && moment.MatchString(f.Value)
}

// noteKind notes what a row of a CERT's table or a list says of its file.
func (d *document) noteKind(e *Event, r Record) {
	if !d.isLog && !r.hasOnly(listNames) {
		d.isLog = slices.ContainsFunc(r, isMoment)
	}
	if isInnocent := e.Claim != Unstated && e.Claim < Infected; isInnocent && !d.hasInnocents {
		// In a list without times, the family may be any word.
		d.hasInnocents = e.Time != "" || r.has(typeNames...) || e.Claim == Serves
	}
}

// noteLooseAddress notes a line that has an address, and no column names above it.
func (d *document) noteLooseAddress(line string) {
	const (
		sampleLines = 100
		listWords   = 3 // a family, a port and a zone
	)
	d.looseLines++
	if d.looseLines > sampleLines {
		return
	}
	line, _, _ = strings.Cut(line, "#")
	if !moment.MatchString(line) {
		return
	}
	rest := moment.ReplaceAllString(line, " ")
	isSeparator := func(c rune) bool { return strings.ContainsRune(" \t,;|", c) }
	words := slices.DeleteFunc(strings.FieldsFunc(rest, isSeparator), hasAddress)
	d.isLog = d.isLog || len(words) > listWords
}
