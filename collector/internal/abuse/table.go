package abuse

import (
	"bufio"
	"errors"
	"io"
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/flowhound/flowhound/collector/internal/cells"
)

// table reads a text that has rows below a line of column names.
type table struct {
	*document
	in        *bufio.Reader
	err       error    // of in
	again     []string // lines to read before those of in
	isUnended bool     // the last line of in has no line break

	header    header // that is in force
	lastNames header // of the last line that may have column names, but of no format
	cells     []cells.Cell
	row       Record
	width     int    // cells of the first row
	lastCell  string // of the previous row
}

// header is a line of column names.
type header struct {
	names     Record // without values; nil if there is no such line
	separator byte
	format    *Format // nil if the rows cannot be read
	isComment bool
}

// table reads all lines.
func (d *document) table(in *bufio.Reader) error {
	t := &table{document: d, in: in}
	for line, ok := t.next(); ok; line, ok = t.next() {
		t.take(line)
		if err := d.full(); err != nil {
			return err
		}
	}
	if t.header.format != nil && t.width == 0 {
		d.noteEmptyTable(t.header)
	}
	return t.err
}

// next returns the next line. One that is too long is a bad row.
func (t *table) next() (line string, ok bool) {
	t.line++
	if len(t.again) > 0 {
		line, t.again = t.again[0], t.again[1:]
		return line, true
	}
	const longestLine = 64 << 10
	text, err := t.in.ReadSlice('\n')
	isLong := len(text) > longestLine
	for errors.Is(err, bufio.ErrBufferFull) {
		_, err = t.in.ReadSlice('\n')
	}
	if err != nil && !errors.Is(err, io.EOF) {
		t.err = err
		return "", false
	}
	t.isUnended = err != nil && !t.isPacked
	switch {
	case isLong:
		t.fault(longLine)
		return "", true
	case len(text) == 0 || t.isUnended && t.IsGrowing:
		return "", false
	}
	return strings.TrimRight(string(text), "\r\n"), true
}

func (t *table) take(line string) {
	line = strings.TrimPrefix(line, "\ufeff") // files may have been joined
	text := strings.TrimLeft(line, ` "`)
	switch {
	case strings.Trim(text, ",;|\t \"") == "", strings.HasPrefix(text, "```"):
	case t.isComment(text):
		h, ok := headerOf(strings.TrimLeft(line, "#;/ "))
		h.isComment = true
		if !ok || h.format == nil || t.header.format != nil && !t.header.isComment {
			t.noteText(line, h, ok)
			return
		}
		t.adopt(h)
	case t.header.format == nil:
		t.takeText(line)
	default:
		t.takeRow(line)
	}
}

// spreadsheetError matches a row that begins with #N/A or the like.
var spreadsheetError = regexp.MustCompile(`^#(N/A|[A-Z/0]+[!?])[,;\t]`)

// isComment reports whether a line is one. A semicolon begins none in a table whose cells it separates.
func (t *table) isComment(line string) bool {
	if line[0] == '#' {
		return !spreadsheetError.MatchString(line)
	}
	return strings.HasPrefix(line, "//") || line[0] == ';' && t.header.separator != ';'
}

// label is what may stand before the first column name: "Format:", or Zeek's "fields".
var label = regexp.MustCompile(`^(?:\pL+: *|fields\t)`)

// headerOf returns the column names of a line, if it may have some.
func headerOf(line string) (h header, ok bool) {
	line = label.ReplaceAllString(line, "")
	if h.separator = cells.Separator(line); h.separator == 0 {
		return h, false
	}
	row, _ := cells.Split(line, h.separator)
	named := 0
	for _, c := range row {
		f := fieldNamed(c.Value())
		if f.Key != "" && unicode.IsDigit(rune(f.Key[0])) || hasAddress(c.Text) {
			return h, false
		}
		if f.Key != "" {
			named++
		}
		h.names = append(h.names, f)
	}
	h.format = formatAmongAll(h.names)
	return h, named > 1
}

func (t *table) adopt(h header) {
	t.header = h
	t.lastNames = header{}
	if h.format == nil {
		t.lastNames = h
	}
	t.width = 0
	t.hasStructure = t.hasStructure || h.format != nil && !h.isComment
}

// takeText takes a line that is no row of a table that can be read.
func (t *table) takeText(line string) {
	h, ok := headerOf(line)
	switch {
	case ok && h.format != nil:
		t.adopt(h)
	case !hasAddress(line):
		t.noteText(line, h, ok)
	case !t.takeOwnRow(line):
		t.noteLooseAddress(line)
	}
}

// noteText notes a remark. If it may be a header, h has its names.
func (t *table) noteText(line string, h header, mayBeHeader bool) {
	t.remarks.note(line, false)
	followsHeader := h.isComment && t.lastNames.names != nil && !t.lastNames.isComment
	if mayBeHeader && h.format == nil && !followsHeader {
		t.lastNames = h
	}
}

func (t *table) takeRow(line string) {
	row, open := cells.Append(t.cells[:0], line, t.header.separator)
	t.cells = row
	if open {
		if row = t.continued(line); row == nil {
			t.fault(openQuote)
			return
		}
	}
	// A comment with commas is no header unless the rows fit it.
	if t.header.isComment && t.width == 0 && len(row) != len(t.header.names) {
		t.takeText(line)
		return
	}
	if !slices.ContainsFunc(row, func(c cells.Cell) bool { return hasAddress(c.Text) }) && t.takeOtherLine(line, row) {
		return
	}
	if why := t.faultOf(row); why != 0 {
		t.fault(why)
		return
	}
	t.row = append(t.row[:0], t.header.names...)
	for i := range min(len(row), len(t.row)) {
		t.row[i].Value = row[i].Value()
	}
	t.record(t.header.format, t.row)
}

// takeOtherLine takes a line without an address between rows, and reports whether it is no row. Files may have
// been joined, and other column names end the table even if they are not known.
func (t *table) takeOtherLine(line string, row []cells.Cell) bool {
	h, isHeader := headerOf(line)
	if isHeader && (h.format != nil || len(row) == len(t.header.names) && !slices.Contains(h.names, Field{})) {
		t.adopt(h)
		return true
	}
	if isRow := len(row) == len(t.header.names) && cells.HasSurplus(row, 1); isRow {
		return false
	}
	t.remarks.note(line, false)
	t.fault(wrongWidth)
	return true
}

// continued returns the cells of a row that goes on in the next lines, nil if its quote is a stray one.
func (t *table) continued(line string) []cells.Cell {
	first := t.line
	row, taken := cells.Continue(line, t.header.separator, len(t.header.names), t.next)
	if row == nil {
		t.again = append(taken, t.again...)
		t.line = first
	}
	return row
}

// faultOf returns why the cells of a row cannot be trusted to be whole and in their columns.
func (t *table) faultOf(row []cells.Cell) fault {
	names := t.header.names
	if t.width == 0 {
		t.width = len(row)
	}
	above, last := t.lastCell, row[len(row)-1]
	t.lastCell = last.Text
	isNeeded := func(f Field) bool { return f.Key != "" && !slices.Contains(noteNames, f.Key) }
	shared := min(len(row), len(names))
	isLastLine := t.isUnended && len(t.again) == 0
	switch {
	case slices.ContainsFunc(names[shared:], isNeeded), cells.HasSurplus(row, len(names)):
		return wrongWidth
	case len(row) > len(names) && len(row) != t.width: // some programs end each row with a separator
		return wrongWidth
	case isLastLine && !last.Quoted && len(row) <= len(names) && mayBeCut(names[shared-1].Key, last.Text, above):
		return cutRow
	}
	return 0
}

// mayBeCut reports whether the last cell of a file may be the beginning of another value, which would name another
// subscriber. above is the cell above it.
func mayBeCut(key, text, above string) bool {
	switch {
	case slices.Contains(timeNames, key), slices.Contains(zoneNames, key):
		return len(text) < len(above)
	case key == "port" || slices.Contains(sourcePortNames, key):
		return text == "" || portOf(text+"0") > 0
	case slices.Contains(typeNames, key) || slices.Contains(familyNames, key):
		return len(text) < len(above) && strings.HasPrefix(above, text)
	case slices.Contains(hostNames, key):
		_, ok := hostOf(text + "0")
		return ok
	}
	return false
}
