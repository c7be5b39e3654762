package abuse

import (
	"regexp"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/collector/internal/cells"
)

// inlineTable is a table within prose. A file ends its table, but here a sentence with commas may follow it.
type inlineTable struct {
	header
	title            string // the line of its column names
	body             string // the lines below it, up to the last row
	lines, wholeRows int    // the others may be parts of wrapped rows
	firstRow         string
	width            int // cells of the first row
}

// longestInline is the length of the longest line of a table, in bytes.
const longestInline = 64 << 10

// inlineTableOf returns the table at the beginning of a text, which has no lines if there is none. Column names without
// a row are prose, and so is a quoted table: whoever quotes it may dispute it.
func inlineTableOf(text string) (t inlineTable) {
	first := firstLine(text)
	if isQuote(first) || len(first) > longestInline {
		return t
	}
	t.title = strings.Trim(strings.TrimLeft(first, "#/- "), " \r\n")
	var isHeader bool
	if t.header, isHeader = headerOf(t.title); !isHeader || t.format == nil {
		return t
	}
	below, end := text[len(first):], 0
	isAfterGap := false
	for line := range strings.Lines(below) {
		end += len(line)
		switch {
		case strings.TrimSpace(line) == "":
			isAfterGap = true
		case isRuler(line), line[0] == '#':
		case len(line) > longestInline, !t.goesOnWith(line, isAfterGap), isWrapped(line, below[end:], t.separator):
			return t
		default:
			t.add(line)
			t.body = below[:end]
			isAfterGap = false
		}
	}
	return t
}

func (t *inlineTable) add(row string) {
	width := len(t.cellsOf(row))
	if t.lines == 0 {
		t.firstRow = row
		t.width = width
	}
	t.lines++
	if width >= len(t.names) {
		t.wholeRows++
	}
}

func isQuote(line string) bool { return strings.HasPrefix(strings.TrimSpace(line), ">") }

func (t *inlineTable) cellsOf(line string) []cells.Cell {
	row, _ := cells.Split(strings.TrimRight(line, "\r\n"), t.separator)
	return row
}

// goesOnWith reports whether a line belongs to the table. It may still be an invalid row.
func (t *inlineTable) goesOnWith(line string, isAfterGap bool) bool {
	row := t.cellsOf(line)
	switch {
	case len(row) < 2, isQuote(line):
		return false
	case t.lines == 0:
		return slices.ContainsFunc(row, isHost) && (!t.isSentence(line) || isLooseRow(line))
	case t.isSpaced(line) && !t.isSpaced(t.firstRow), t.isSentence(line) && !t.isSentence(t.firstRow):
		return false // it has the commas of a sentence
	case isAfterGap:
		return len(row) == t.width && slices.ContainsFunc(row, isHost)
	}
	return true
}

// isSpaced reports whether a space follows each comma or semicolon that separates the cells of a line.
func (t *inlineTable) isSpaced(line string) bool {
	separator := string(t.separator)
	return strings.Contains(",;", separator) && strings.Count(line, separator) == strings.Count(line, separator+" ")
}

var sentenceStop = regexp.MustCompile(`[.:!?]\s*$`)

func (t *inlineTable) isSentence(line string) bool {
	return t.isSpaced(line) && sentenceStop.MatchString(line)
}

// isRuler reports whether a line is empty, or only draws the border of a table.
func isRuler(line string) bool { return strings.Trim(line, "-=+|:_ \t\r\n") == "" }

// remainder matches the beginning of a line that begins no sentence, such as "panel", "PM" or "+0200".
var remainder = regexp.MustCompile(`^(?:[\p{Ll}\d+(]|\p{Lu}[\p{Lu}\d&]+\b)`)

// rowCount matches the last line of a table from psql.
var rowCount = regexp.MustCompile(`^\(\d+ rows?\)`)

// isWrapped reports whether a mail program has moved the end of a row's last cell to the line below.
func isWrapped(row, below string, separator byte) bool {
	const shortestWrapped = 60 // programs wrap at 72 to 80 columns
	next := firstLine(below)
	if len(row) <= shortestWrapped || rowCount.MatchString(next) {
		return false
	}
	return strings.IndexByte(next, separator) < 0 && remainder.MatchString(next)
}
