package lines

import (
	"encoding/csv"
	"errors"
	"net/netip"
	"slices"
	"strings"
	"unicode"

	"github.com/flowhound/flowhound/internal/config"
)

// errPrefix stands in for the error of the parser, which quotes the address.
var errPrefix = errors.New("want an address such as 192.0.2.1, or a prefix without host bits such as 192.0.2.0/24")

// record is one row of the file.
type record struct {
	number int      // of its first line
	cells  []string // trimmed; none if err is set
	err    error
}

// cell returns "" for a column that the record lacks.
func (r *record) cell(column int) string {
	if column < 0 || column >= len(r.cells) {
		return ""
	}
	return r.cells[column]
}

// records yields the rows of the body, except empty ones and comments. Each is valid until the next.
func (l *layout) records(yield func(*record) bool) {
	start := l.body
	reader := newReader(start.rest, l.separator)
	for {
		cells, err := reader.Read()
		if syntax, ok := errors.AsType[*csv.ParseError](err); ok {
			// A quote that is not closed has swallowed the rows below it.
			for range syntax.StartLine {
				start = start.next()
			}
			reader = newReader(start.rest, l.separator)
			if !yield(&record{number: start.above, err: syntax.Err}) {
				return
			}
			continue
		}
		if err != nil { // a string has no other error than its end
			return
		}
		number, _ := reader.FieldPos(0)
		cells = trim(cells)
		saysNothing := len(cells) == 0 || strings.HasPrefix(cells[0], "#")
		if !saysNothing && !yield(&record{number: start.above + number, cells: cells}) {
			return
		}
	}
}

// parseCell returns the prefixes in a cell, which are none for a customer without a fixed address.
func parseCell(cell string) ([]netip.Prefix, error) {
	if isPlaceholder(cell) {
		return nil, nil
	}
	isSeparator := func(r rune) bool { return unicode.IsSpace(r) || r == ',' || r == ';' || r == '|' }
	var prefixes []netip.Prefix
	for text := range strings.FieldsFuncSeq(cell, isSeparator) {
		var p config.Prefix
		if p.UnmarshalText([]byte(text)) != nil {
			return nil, errPrefix
		}
		if !p.Addr().IsUnspecified() && !netmasks.Contains(p.Addr()) {
			prefixes = append(prefixes, p.Prefix)
		}
	}
	return prefixes, nil
}

// netmasks also has 255.255.255.254, by which RADIUS leaves the address to the NAS (RFC 2865 §5.8).
var netmasks = netip.MustParsePrefix("255.0.0.0/8")

// isPrefix reports whether a cell is one address or prefix.
func isPrefix(cell string) bool { return new(config.Prefix).UnmarshalText([]byte(cell)) == nil }

// hasPrefix reports whether a cell is one or more of them.
func hasPrefix(cell string) bool {
	prefixes, _ := parseCell(cell)
	return len(prefixes) > 0 || isPrefix(cell)
}

// surrounds reports whether one of inner is a part of one of outer.
func surrounds(outer, inner []netip.Prefix) bool {
	return slices.ContainsFunc(outer, func(o netip.Prefix) bool {
		return slices.ContainsFunc(inner, func(i netip.Prefix) bool { return o.Bits() < i.Bits() && o.Overlaps(i) })
	})
}

// split returns the trimmed cells of one line, none if its quotes do not match.
func split(line string, separator rune) []string {
	cells, err := newReader(line, separator).Read()
	if err != nil {
		return nil
	}
	return trim(cells)
}

// trim removes the spaces around each cell, and the empty cells at the end.
func trim(cells []string) []string {
	for i := range cells {
		cells[i] = strings.TrimSpace(cells[i])
	}
	for len(cells) > 0 && cells[len(cells)-1] == "" {
		cells = cells[:len(cells)-1]
	}
	return cells
}

func newReader(text string, separator rune) *csv.Reader {
	r := csv.NewReader(strings.NewReader(text))
	r.Comma = separator
	r.Comment = '#'
	r.FieldsPerRecord = -1
	r.ReuseRecord = true
	r.TrimLeadingSpace = separator != '\t' // it would swallow empty cells
	return r
}
