package lines

import (
	"errors"
	"strings"
)

// A reload may find a table while it is being written. Its last row may then name user1 for user12, or lack its end.

var errCut = errors.New("the row may be cut: end the file with a line break")

// unendedLine returns the number of the last line if it has no line break, and else 0. Static lines need none.
func (l *layout) unendedLine() int {
	hasLimits := l.isOfNAT || len(l.times.ends) > 0
	if !hasLimits || strings.HasSuffix(l.body.rest, "\n") {
		return 0
	}
	return l.body.above + strings.Count(l.body.rest, "\n") + 1
}

// mayBeCut reports whether the last record lacks cells, or ends in a holder that an earlier one has too.
func (l *layout) mayBeCut(last *record) bool {
	line := l.body.rest[strings.LastIndexByte(l.body.rest, '\n')+1:]
	end := l.columns - 1
	if lacksCells := strings.Count(line, string(l.separator)) < end; lacksCells {
		return true
	}
	if endsInHolder := end == l.name || end == l.inside; !endsInHolder || last.cell(end) == "" {
		return false
	}
	for r := range l.records {
		if r.number != last.number && r.cell(end) == last.cell(end) {
			return true
		}
	}
	return false
}
