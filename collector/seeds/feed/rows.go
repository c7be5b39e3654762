package feed

import (
	"errors"
	"strings"

	"github.com/flowhound/flowhound/collector/internal/cells"
)

var errQuote = errors.New("a quote that is not closed")

// row reads a line as a row of the table, if there is one and the line fits it.
func (t *text) row(line string) error {
	if t.table.names == nil {
		t.free(strings.TrimSpace(line))
		return nil
	}
	row, open := cells.Append(t.table.cells[:0], line, t.table.separator)
	t.table.cells = row
	if open {
		whole, isLast := t.continued(line)
		if isLast && !t.hasStrayQuote { // the file was cut
			return errQuote
		}
		if whole != nil {
			row = whole
		}
		t.hasStrayQuote = t.hasStrayQuote || whole == nil
	}
	r, ok := t.table.record(row)
	switch {
	case ok && t.table.schema != nil:
		t.takeRecord(t.table.schema, r)
	case ok && (t.knownRecord(r) || t.unknownRecord(r)):
	case ok:
		t.guessed.skip(t.line, r.lack())
	default:
		t.free(strings.TrimSpace(line))
	}
	return nil
}

// continued returns the cells of a row that goes on in the next lines. If its quote is a stray one, it returns
// nil, and they are read again as rows of their own.
func (t *text) continued(line string) (row []cells.Cell, isLast bool) {
	next := func() (string, bool) {
		ok := t.next()
		return t.current, ok
	}
	row, taken := cells.Continue(line, t.table.separator, len(t.table.names), next)
	if row == nil {
		t.again = append(taken, t.again...)
		t.read -= len(taken)
	}
	return row, len(taken) == 0
}
