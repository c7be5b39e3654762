package cli

import (
	"strings"
	"unicode/utf8"
)

// columns is how wide a text for people may be.
const columns = 100

// Wrap breaks a line of words that is wider than 100 columns, but not before column from.
// What follows is indented by so many columns.
func Wrap(line string, from, indent int) string {
	var b strings.Builder
	for from < columns && utf8.RuneCountInString(line) > columns {
		runes := []rune(line)
		at := strings.LastIndexByte(string(runes[from:columns+1]), ' ')
		if at < 0 {
			break
		}
		first := string(runes[:from]) + string(runes[from : columns+1])[:at]
		b.WriteString(strings.TrimRight(first, " ") + "\n")
		line = strings.Repeat(" ", indent) + strings.TrimLeft(line[len(first):], " ")
		from = indent
	}
	return b.String() + line
}

// wrapRow wraps a row whose last cell begins in column from, and indents that cell's further lines.
func wrapRow(row string, from, indent int) string {
	lines := strings.Split(row, "\n")
	lines[0] = Wrap(lines[0], from, indent)
	for i := 1; i < len(lines); i++ {
		lines[i] = Wrap(strings.Repeat(" ", indent)+lines[i], indent+2, indent+2)
	}
	return strings.Join(lines, "\n")
}
