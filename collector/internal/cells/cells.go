// Package cells splits the rows of tables as RFC 4180 does, with the liberties that feeds and spreadsheets take.
package cells

import (
	"slices"
	"strings"
)

// Cell is a value of a row, without its quotes and the blanks around it.
type Cell struct {
	Text    string
	Quoted  bool
	isRunOn bool // its quotes span lines, and text follows them
}

// Value returns the text without a second pair of quotes. A spreadsheet takes the quotes after ThreatFox's
// blanks for text, and saves them so.
func (c Cell) Value() string {
	if n := len(c.Text); n >= 2 && c.Text[0] == '"' && c.Text[n-1] == '"' {
		return c.Text[1 : n-1]
	}
	return c.Text
}

// Separator returns the most frequent separator outside of quotes, 0 if there is none.
func Separator(line string) (separator byte) {
	const separators = "\t,;|" // of two that are as frequent, the first
	var counts [len(separators)]int
	quoted := false
	for i := range len(line) {
		if quoted = quoted != (line[i] == '"'); !quoted {
			if k := strings.IndexByte(separators, line[i]); k >= 0 {
				counts[k]++
			}
		}
	}
	if most := slices.Max(counts[:]); most > 0 {
		return separators[slices.Index(counts[:], most)]
	}
	return 0
}

// Split splits a row. It allows blanks around quotes, which ThreatFox writes, and text behind them. open says
// that the row ends within quotes.
func Split(line string, separator byte) (cells []Cell, open bool) {
	return Append(nil, line, separator)
}

// Append is [Split] with a buffer.
func Append(cells []Cell, line string, separator byte) (all []Cell, open bool) {
	for {
		var c Cell
		if rest, ok := strings.CutPrefix(strings.TrimLeft(line, " "), `"`); ok {
			end := closingQuote(rest)
			if end < 0 {
				return append(cells, Cell{Text: rest, Quoted: true}), true
			}
			c.Text, c.Quoted, line = rest[:end], true, rest[end+1:]
			if strings.IndexByte(c.Text, '"') >= 0 {
				c.Text = strings.ReplaceAll(c.Text, `""`, `"`)
			}
		}
		end := 0
		for end < len(line) && line[end] != separator {
			end++
		}
		if end > 0 {
			c.isRunOn = c.Quoted && strings.Contains(c.Text, "\n") && strings.TrimSpace(line[:end]) != ""
			c.Text += line[:end]
		}
		c.Text = strings.TrimSpace(c.Text)
		cells = append(cells, c)
		if end == len(line) {
			return cells, false
		}
		line = line[end+1:]
	}
}

// closingQuote returns the place of the first quote that is not doubled, -1 for none.
func closingQuote(s string) int {
	for i := 0; i < len(s); i++ {
		if s[i] == '"' {
			if i++; i == len(s) || s[i] != '"' {
				return i - 1
			}
		}
	}
	return -1
}

// HasSurplus reports whether a row has text beyond the columns of its table.
func HasSurplus(row []Cell, columns int) bool {
	isFilled := func(c Cell) bool { return c.Text != "" }
	return slices.ContainsFunc(row[min(len(row), columns):], isFilled)
}

// mostLines bounds the lines of one row.
const mostLines = 1000

// Continue returns the cells of a row that ends within quotes, and the further lines that it took from next. If
// these do not close the quote as RFC 4180 has it, the quote is a stray one. The cells are then nil, and the
// lines are rows of their own.
func Continue(row string, separator byte, columns int, next func() (string, bool)) (cells []Cell, taken []string) {
	const longestRow = 64 << 10
	for len(row) <= longestRow && len(taken) < mostLines {
		line, ok := next()
		if !ok {
			break
		}
		taken = append(taken, line)
		row += "\n" + line
		if !strings.Contains(line, `"`) {
			continue
		}
		cells, open := Split(row, separator)
		isMalformed := slices.ContainsFunc(cells, func(c Cell) bool { return c.isRunOn })
		if isMalformed || HasSurplus(cells, columns) {
			break
		}
		if !open {
			return cells, taken
		}
	}
	return nil, taken
}
