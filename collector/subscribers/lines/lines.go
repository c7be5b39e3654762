// Package lines reads the subscribers with fixed addresses from a CSV file:
//
//	prefix,name
//	192.0.2.8/29,bakery
//	2001:db8:100::/48,bakery
//	198.51.100.7,"Doe, Jane"
//
// The header is optional, and a line that starts with # is a comment. Commas, semicolons or tabs
// separate the columns. If the header names the two columns, there may be others, in any order.
// A file that is neither UTF-8 nor UTF-16 is read as Windows-1252.
package lines

import (
	"encoding/csv"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"slices"
	"strings"
	"unicode"
	"unicode/utf8"

	"golang.org/x/text/encoding/charmap"

	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/internal/config"
	"github.com/flowhound/flowhound/internal/textfile"
)

// maxFile bounds a file, in bytes. It has room for two prefixes each of a million subscribers.
const maxFile = 128 << 20

// errPrefix stands in for the error of the parser, which quotes the address.
var errPrefix = errors.New("want an address such as 192.0.2.1, or a prefix without host bits such as 192.0.2.0/24")

// row is a subscriber's line, and its place in the file.
type row struct {
	subscribers.Line
	number int
}

// Read returns the lines of a file, sorted by prefix. No two overlap: a prefix within another of the
// same name is left out, and one within that of another name is an error. Errors give line numbers,
// and quote nothing of the file.
func Read(r io.Reader) ([]subscribers.Line, error) {
	content, err := io.ReadAll(textfile.Limit(textfile.Text(r), maxFile))
	if err != nil {
		return nil, err
	}
	if !utf8.Valid(content) { // as Excel saves it by default
		if content, err = charmap.Windows1252.NewDecoder().Bytes(content); err != nil {
			return nil, err
		}
	}
	l, err := findLayout(string(content))
	if err != nil {
		return nil, err
	}
	rows, err := l.readRows()
	if err != nil {
		return nil, err
	}
	return disjoint(rows)
}

// Join returns the lines of two files as [Read] would return those of one.
func Join(earlier, more []subscribers.Line) ([]subscribers.Line, error) {
	var rows []row
	for _, line := range slices.Concat(earlier, more) {
		rows = append(rows, row{Line: line})
	}
	all, err := disjoint(rows)
	if err != nil {
		return nil, errors.New("a prefix overlaps one of an earlier file, and the names differ")
	}
	return all, nil
}

// readRows returns the rows below the header.
func (l *layout) readRows() ([]row, error) {
	var rows []row
	reader := newReader(l.body, l.separator)
	for {
		cells, err := reader.Read()
		if errors.Is(err, io.EOF) {
			return rows, nil
		}
		if syntax, ok := errors.AsType[*csv.ParseError](err); ok {
			return nil, fmt.Errorf("line %d: %w", l.above+syntax.StartLine, syntax.Err)
		}
		if err != nil {
			return nil, err
		}
		cells = trim(cells)
		if saysNothing(cells) {
			continue
		}
		number, _ := reader.FieldPos(0)
		number += l.above
		line, err := l.parse(cells)
		if err != nil {
			return nil, fmt.Errorf("line %d: %w", number, err)
		}
		rows = append(rows, row{line, number})
	}
}

// parse returns the line in the cells of a row.
func (l *layout) parse(cells []string) (subscribers.Line, error) {
	// Cutting "Doe, Jane" and "Doe, John" at the comma would make them one subscriber.
	if len(cells) > l.columns {
		return subscribers.Line{}, fmt.Errorf("%d columns, want %d; quote a name that contains %q, or name the columns in a header",
			len(cells), l.columns, l.separator)
	}
	prefix, err := parsePrefix(cell(cells, l.prefix))
	if err != nil {
		return subscribers.Line{}, err
	}
	name := strings.Map(plainSpace, cell(cells, l.name))
	return subscribers.Line{Prefix: prefix, Name: name}, checkName(name)
}

// plainSpace replaces a no-break space and its like, which would make two subscribers that look like one.
func plainSpace(r rune) rune {
	if unicode.Is(unicode.Zs, r) {
		return ' '
	}
	return r
}

func cell(cells []string, column int) string {
	if column >= len(cells) {
		return ""
	}
	return cells[column]
}

func parsePrefix(text string) (netip.Prefix, error) {
	var p config.Prefix
	if p.UnmarshalText([]byte(text)) != nil {
		return netip.Prefix{}, errPrefix
	}
	return p.Prefix, nil
}

func checkName(name string) error {
	switch {
	case name == "":
		return errors.New("no name, want a prefix and a name")
	case len(name) > subscribers.MaxText:
		return fmt.Errorf("the name has %d bytes, want at most %d", len(name), subscribers.MaxText)
	case strings.ContainsFunc(name, unicode.IsControl):
		return errors.New("the name has a line break or another control character")
	}
	return nil
}

// disjoint returns the lines that lie within no other.
func disjoint(rows []row) ([]subscribers.Line, error) {
	slices.SortStableFunc(rows, func(a, b row) int { return a.Prefix.Compare(b.Prefix) })
	var lines []subscribers.Line
	var outer row // in this order, a prefix is followed by those within it
	for _, r := range rows {
		if !outer.Prefix.Overlaps(r.Prefix) {
			outer = r
			lines = append(lines, r.Line)
			continue
		}
		if r.Name != outer.Name {
			first, second := min(outer.number, r.number), max(outer.number, r.number)
			return nil, fmt.Errorf("lines %d and %d: the prefixes overlap, and the names differ", first, second)
		}
	}
	return lines, nil
}
