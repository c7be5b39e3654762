// Package lines reads the table of holders from a CSV file. Its simplest form lists static lines:
//
//	prefix,name
//	192.0.2.8/29,bakery
//	2001:db8:100::/48,bakery
//	198.51.100.7,"Doe, Jane"
//
// The header is optional, and a line that starts with # is a comment. Commas, semicolons or tabs
// separate the columns. If the header names an address and a name, there may be more columns, in any
// order, as in a billing export or LibreQoS's ShapedDevices.csv; titles.go has the titles. A cell may
// have several addresses, or none. A file that is neither UTF-8 nor UTF-16 is read as Windows-1252.
//
// Further columns limit a row to a port block of a NAT, or in time. columns.go says how they are told from others.
//
//	name,inside,public,ports,start,end
//	,100.64.0.7,203.0.113.1,1024-2047,,
//	alice,,198.51.100.9,,2026-12-17T06:00:00Z,2026-12-17T09:36:00Z
package lines

import (
	"errors"
	"io"
	"io/fs"
	"slices"
	"time"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"

	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/internal/memory"
	"github.com/flowhound/flowhound/internal/textfile"
)

// maxFile bounds a file, in bytes. It has room for two prefixes each of a million subscribers.
const maxFile = 128 << 20

// ReadTable returns the rows of a file that was written at some time. Of the whole addresses without an end no two
// overlap: a prefix within another of the same name is left out, and so is one that two names claim. If the error is
// a [*subscribers.Faults], the rows are the good ones. Errors give line numbers, and quote nothing of the file.
func ReadTable(r io.Reader, written time.Time) ([]subscribers.Row, error) {
	defer memory.Burst()()
	content, err := io.ReadAll(textfile.Limit(textfile.Text(r), maxFile))
	if err != nil {
		return nil, err
	}
	if !utf8.Valid(content) { // as Excel saves it by default
		if content, err = charmap.Windows1252.NewDecoder().Bytes(content); err != nil {
			return nil, err
		}
	}
	l, err := findLayout(string(content), written)
	if err != nil {
		return nil, err
	}
	var faults subscribers.Faults
	rows := l.readRows(&faults)
	rows = l.separateNamesakes(rows, &faults)
	chooseHolders(rows)
	if l.isOfSessions || areSessions(rows, written) {
		rows = withoutUntimely(rows, written, &faults)
		proveSessions(rows, written)
	}
	table := settle(rows, func(a, b *row) { faults.Add(overlapError(a, b)) })
	return table, faults.Err()
}

// Written returns when a file was written, which is no later than now.
func Written(file fs.File, now time.Time) time.Time {
	info, err := file.Stat()
	if err != nil || !info.Mode().IsRegular() || info.ModTime().After(now) {
		return now
	}
	return info.ModTime()
}

var errJoin = errors.New("a prefix overlaps one of an earlier file, and the names differ")

// JoinTables returns the rows of two files as [ReadTable] would return those of one. Its error is a
// [*subscribers.Faults].
func JoinTables(earlier, more []subscribers.Row) ([]subscribers.Row, error) {
	if len(earlier) == 0 {
		return more, nil
	}
	var rows []*row
	for _, r := range slices.Concat(earlier, more) {
		rows = append(rows, &row{Row: r})
	}
	endAtSuccessors(slices.DeleteFunc(slices.Clone(rows), func(r *row) bool { return isPrivate(r.Prefix.Addr()) })) // their routers are not known
	var faults subscribers.Faults
	table := settle(rows, func(_, _ *row) { faults.Add(errJoin) })
	return table, faults.Err()
}

// Read returns the static lines of a file that are in force, sorted by prefix.
//
// Deprecated: use [ReadTable], which also returns port blocks and sessions.
func Read(r io.Reader) ([]subscribers.Line, error) {
	now := time.Now()
	rows, err := ReadTable(r, now)
	var current []subscribers.Line
	for _, r := range rows {
		isInForce := !r.From.After(now) && (r.Until.IsZero() || r.Until.After(now))
		if isInForce && !r.IsBlock() && !r.IsSession() {
			current = append(current, r.Line)
		}
	}
	lines, _ := Join(nil, current)
	return lines, err
}

// Join is [JoinTables] for static lines.
//
// Deprecated: use [JoinTables].
func Join(earlier, more []subscribers.Line) (lines []subscribers.Line, err error) {
	var rows []*row
	for _, line := range slices.Concat(earlier, more) {
		rows = append(rows, &row{Row: subscribers.Row{Line: line}})
	}
	var faults subscribers.Faults
	for _, r := range disjoint(rows, func(_, _ *row) { faults.Add(errJoin) }) {
		lines = append(lines, r.Line)
	}
	return lines, faults.Err()
}
