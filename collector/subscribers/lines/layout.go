package lines

import (
	"encoding/csv"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// maxHeading is how many lines of text may stand above the first prefix: a title, and the header.
const maxHeading = 5

var (
	separators = []rune{',', ';', '\t'}

	// The titles by which a header names the two columns.
	prefixTitles = []string{"prefix", "address", "ip", "ip address", "network", "subnet", "cidr"}
	nameTitles   = []string{"name", "subscriber"}

	// addressLike matches what was meant as an address, so that a mistyped first row is not taken for a header.
	addressLike = regexp.MustCompile(`^[\s"']*\d+\.\d|\d\.\d+\.\d+\.\d|::|(:[[:xdigit:]]+){3}`)
)

// layout says where a file has its prefixes and names.
type layout struct {
	body      string // the file from its first prefix on
	above     int    // lines before the body
	separator rune

	columns      int
	prefix, name int // columns, from 0
}

// findLayout finds the first row with a prefix. It shows the separator, and the line above it is the header.
func findLayout(text string) (*layout, error) {
	l := &layout{body: text, separator: ',', columns: 2, prefix: 0, name: 1}
	var heading []string
	firstText := 0 // the number of heading[0]
	for line := range strings.Lines(text) {
		number := l.above + 1
		if !isBlankOrComment(line) {
			if separator, ok := separatorOf(line); ok {
				l.separator = separator
				l.takeFirstRow(split(line, separator))
				return l, l.takeHeader(heading)
			}
			if addressLike.MatchString(line) {
				return nil, fmt.Errorf("line %d: %w, then a comma and a name", number, errPrefix)
			}
			if len(heading) == 0 {
				firstText = number
			}
			heading = append(heading, line)
		}
		if len(heading) > maxHeading {
			break
		}
		l.body = l.body[len(line):]
		l.above++
	}
	hasNoRows := len(heading) == 0 || len(heading) == 1 && isHeader(heading[0])
	if !hasNoRows {
		return nil, fmt.Errorf("line %d: %w, then a comma and a name", firstText, errPrefix)
	}
	return l, nil
}

// takeFirstRow swaps the columns if the first row has a name and then a prefix.
func (l *layout) takeFirstRow(cells []string) {
	_, err := parsePrefix(cells[0])
	hasNameFirst := err != nil && len(cells) == 2 && !addressLike.MatchString(cells[0])
	if hasNameFirst {
		l.prefix, l.name = 1, 0
	}
}

// takeHeader sets the columns by the last line of the heading.
func (l *layout) takeHeader(heading []string) error {
	if len(heading) == 0 {
		return nil
	}
	titles := split(strings.ToLower(heading[len(heading)-1]), l.separator)
	prefix, name := columnOf(titles, prefixTitles), columnOf(titles, nameTitles)
	switch {
	case prefix >= 0 && name >= 0:
		l.columns, l.prefix, l.name = len(titles), prefix, name
	case len(titles) > 2:
		return errors.New(`the header has more than two columns: want "prefix" and "name" among them`)
	case prefix == 1 || name == 0:
		l.prefix, l.name = 1, 0
	}
	return nil
}

// columnOf returns the column with the first of the wanted titles that the header has, or -1.
func columnOf(titles, wanted []string) int {
	for _, title := range wanted {
		if column := slices.Index(titles, title); column >= 0 {
			return column
		}
	}
	return -1
}

func isHeader(line string) bool {
	return slices.ContainsFunc(separators, func(separator rune) bool {
		return columnOf(split(strings.ToLower(line), separator), prefixTitles) >= 0
	})
}

// separatorOf returns the separator with which a line has a prefix in one of its cells.
func separatorOf(line string) (rune, bool) {
	for _, separator := range separators {
		for _, text := range split(line, separator) {
			if _, err := parsePrefix(text); err == nil {
				return separator, true
			}
		}
	}
	return 0, false
}

func isBlankOrComment(line string) bool {
	text := strings.TrimLeft(line, "\",; \t\r\n")
	return text == "" || text[0] == '#'
}

// saysNothing reports whether trimmed cells are an empty row or a comment.
func saysNothing(cells []string) bool {
	return len(cells) == 0 || strings.HasPrefix(cells[0], "#")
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
	r.TrimLeadingSpace = separator != '\t' // it would swallow empty cells
	return r
}
