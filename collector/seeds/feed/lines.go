package feed

import (
	"bufio"
	"bytes"
	"cmp"
	"io"
	"regexp"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/collector/internal/cells"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/textfile"
)

// text reads a feed that is no JSON.
type text struct {
	*parser
	in      *bufio.Scanner
	read    int      // lines
	current string   // the line that was read last
	again   []string // lines to read before those of in
	table   table
	pairs   lineSet // lines of exactly two addresses
	heading bool    // nothing but titles and comments came so far

	hasStrayQuote bool

	routerOS          routerOS
	trails, trailRows bool // the file is one of Maltrail's: of a family, or trails.csv
}

// lines reads comments, rules, the rows of a table, and lines of addresses.
func (p *parser) lines(r io.Reader) error {
	t := &text{parser: p, in: bufio.NewScanner(r), heading: true}
	t.in.Split(t.splitLines)
	for t.next() {
		p.line = t.read
		line := t.current
		before := len(p.sure.entries)
		if err := cmp.Or(t.take(line), p.full()); err != nil {
			return err
		}
		t.noteLineMention(line, p.sure.entries[before:])
		t.noteAnyAddress(line)
		t.heading = t.heading && p.sure.taken.count+p.guessed.taken.count+p.known == 0
	}
	if err := t.in.Err(); err != nil {
		p.line = t.read + 1
		return textfile.LineError(err)
	}
	if t.pairs.count > 1 && t.pairs.count == p.sure.taken.count { // columns, such as source and destination
		p.severalAddresses = t.pairs
		doubt(p.sure.entries, wire.UncertainColumn)
	}
	return nil
}

// next makes the next line the current one, and reports whether there is one.
func (t *text) next() bool {
	switch {
	case len(t.again) > 0:
		t.current, t.again = t.again[0], t.again[1:]
	case t.in.Scan():
		t.current = t.in.Text()
	default:
		return false
	}
	t.read++
	return true
}

// noteAnyAddress keeps the first address of a line as a hint, for as long as no line has given an entry.
func (t *text) noteAnyAddress(raw string) {
	line := strings.TrimSpace(raw)
	if !t.heading || line == "" || t.isComment(line) || len(t.lastResort.entries) > MaxEntries {
		return
	}
	found, wrong, _ := scan(splitWords(line))
	if isMalformed := wrong != fine && wrong < noAddress; len(found) > 0 && !isMalformed {
		doubt(found[0], wire.UncertainColumn)
		t.lastResort.put(t.line, found[0], fine)
	}
}

// splitLines is [bufio.ScanLines], and notes how the last line that has text ends.
func (t *text) splitLines(data []byte, atEOF bool) (advance int, line []byte, err error) {
	advance, line, err = bufio.ScanLines(data, atEOF)
	switch trimmed := bytes.TrimSpace(line); {
	case len(trimmed) == 0:
	case trimmed[0] == '#' && !t.heading:
		t.ending = Footer
	case data[advance-1] == '\n':
		t.ending = WholeLine
	default:
		t.ending = MidLine
	}
	return advance, line, err
}

func (t *text) take(raw string) error {
	if strings.HasPrefix(raw, "│") { // cscli's table, as on a terminal
		raw = strings.ReplaceAll(raw, "│", "|")
	}
	hadHeader := t.table.sure
	line := strings.TrimSpace(strings.TrimPrefix(raw, "\ufeff")) // files may have been joined
	switch {
	case strings.Trim(line, ",;|\t \"") == "" || strings.HasPrefix(line, "```"):
	case tableFrame.MatchString(line):
	case t.isComment(line):
		t.comments++
		t.trails = t.trails || isTrailComment(line)
		t.table.offerComment(line)
	case isRule(line):
		for strings.HasSuffix(line, `\`) && t.join(&line, len(line)-1, " ") {
			line = strings.TrimSpace(line)
		}
		entries, why := rule(line)
		if why == fine || why >= noAddress {
			t.known++
		}
		t.qualify(entries, metadataOf(line))
		t.sure.put(t.line, entries, why)
	case !t.trails && t.routerOS.owns(line):
		t.command(line)
	case t.trail(line):
	case t.table.offer(raw, t.heading):
		if t.heading { // what came before was a title
			t.sure.skips[unreadable], t.sure.skips[noAddress] = lineSet{}, lineSet{}
		}
		if t.heading && !hadHeader {
			t.guessed.skips[noAddress] = lineSet{}
		}
	default:
		return t.row(raw)
	}
	return nil
}

// errorCell matches a row that begins with an error of a spreadsheet, such as #N/A or #REF!.
var errorCell = regexp.MustCompile(`^#(N/A|[A-Z/0]+[!?])[,;\t]`)

// isComment reports whether a line is a comment, also one that a spreadsheet has quoted.
// A semicolon begins none in a table whose cells it separates.
func (t *text) isComment(line string) bool {
	if line[0] == '#' && t.table.sure && errorCell.MatchString(line) {
		return false
	}
	if inner, quoted := strings.CutPrefix(line, `"#`); quoted {
		_, rest, _ := strings.Cut(strings.ReplaceAll(inner, `""`, ""), `"`)
		return strings.Trim(rest, ",;\t") == ""
	}
	return line[0] == '#' || strings.HasPrefix(line, "//") || line[0] == ';' && t.table.separator != ';'
}

// join puts the next line behind the first n bytes of line, if there is one and both are
// within the limit of a line.
func (t *text) join(line *string, n int, between string) bool {
	if len(*line) > bufio.MaxScanTokenSize || !t.next() {
		return false
	}
	*line = (*line)[:n] + between + t.current
	return true
}

// free reads a line whose columns, if it has any, have no names. All of its addresses
// count if it has nothing else; otherwise only one does.
func (t *text) free(line string) {
	line = cutComment(line)
	if cell := strings.Trim(line, `",;`); isScoped(cell) {
		entries, why := crowdSec(record{{key: "ip", value: cell}})
		t.sure.put(t.line, entries, why)
		return
	}
	if entries, why := value(line); why == fine && len(entries) == 1 {
		t.noteNumber(line, entries[0])
		t.sure.put(t.line, entries, fine)
		return
	}
	if strings.Contains(line, `":`) || strings.Contains(line, "sid:") { // their names and flags would be lost
		t.guess(line)
		return
	}
	found, wrong, others := scan(splitWords(line))
	separator := cells.Separator(line)
	if others && separator != 0 {
		found, wrong, _ = scan(addressWords(line, separator))
	}
	switch {
	case len(found) == 0 && wrong == fine && separator == 0:
		t.sure.skip(t.line, unreadable)
	case len(found) == 0:
		t.sure.skip(t.line, cmp.Or(wrong, noAddress))
	case others && (wrong == mistyped || slices.ContainsFunc(found, func(e []Entry) bool { return !sameAddresses(e, found[0]) })):
		t.choose(found, wrong == fine)
	default:
		t.noteNumber(line, found[0][0])
		if wrong != fine && !others {
			t.sure.skip(t.line, wrong)
		}
		if len(found) == 2 && !others {
			t.pairs.add(t.line)
		}
		t.sure.put(t.line, slices.Concat(found...), fine)
	}
}

// choose takes one of the different addresses of a line that has other words too. complete is false
// if the line also has a malformed address, which may be the one that is meant.
func (t *text) choose(found [][]Entry, complete bool) {
	var columns []column
	for _, entries := range found[:min(len(found), maxItems)] {
		columns = append(columns, column{entries: entries})
	}
	chosen, sure := chooseColumn(columns)
	if t.allFields {
		chosen.entries = slices.Concat(found...)
	} else if !sure || !complete {
		doubt(chosen.entries, wire.UncertainColumn)
	}
	t.severalAddresses.add(t.line)
	t.sure.put(t.line, chosen.entries, fine)
}

// guess takes the first address of JSON or a rule that follows other text, as a hint.
func (t *text) guess(line string) {
	found, _, _ := scan(splitWords(line))
	if len(found) == 0 {
		t.sure.skip(t.line, misplaced)
		return
	}
	doubt(found[0], wire.UncertainColumn)
	t.afterText.add(t.line)
	t.sure.put(t.line, found[0], fine)
}

// noteNumber notes a line in which a number follows an address without a port. Without a column name
// the number may be a port or a count.
func (t *text) noteNumber(line string, e Entry) {
	if e.Port != 0 || !e.Prefix.IsSingleIP() || !strings.ContainsAny(line, " \t,;|") {
		return
	}
	if slices.ContainsFunc(splitWords(line), func(word string) bool { return port(strings.TrimSuffix(word, "/tcp")) > 0 }) {
		t.unusedPorts.add(t.line)
	}
}

// scan returns the addresses among some words, what is wrong with the first word that
// nearly is one, and whether there are other words.
func scan(words []string) (found [][]Entry, wrong reason, others bool) {
	for len(words) > 0 {
		entries, used, why := read(words)
		switch {
		case why == fine:
			found = append(found, entries)
		case why != noAddress && (wrong == fine || wrong == hostName):
			wrong = why
		}
		others = others || why >= noAddress
		words = words[used:]
	}
	return found, wrong, others
}

// addressWords returns the words of those cells of a line that may hold its address: the
// cells that are addresses, else all that are no quoted text.
func addressWords(line string, separator byte) (words []string) {
	row, _ := cells.Split(line, separator)
	if first := splitWords(line); len(first) > 0 && strings.Contains(first[0], "://") && !row[0].Quoted {
		return first // a URL may have separators in it
	}
	var prose []string
	found := false
	for _, c := range row {
		_, why := value(c.Text)
		found = found || why < noAddress
		if why != noAddress || port(c.Text) > 0 { // a number may be a prefix length
			words = append(words, splitWords(c.Text)...)
		}
		if !c.Quoted || why != noAddress {
			prose = append(prose, splitWords(c.Text)...)
		}
	}
	if found {
		return words
	}
	return prose
}

// cutComment cuts a line at a # that stands outside of quotes, unless it stands in a cell
// before the line's address: INC #4711,192.0.2.1.
func cutComment(line string) string {
	quoted := false
	for i := range len(line) {
		if quoted = quoted != (line[i] == '"'); line[i] != '#' || quoted {
			continue
		}
		if found, wrong, _ := scan(splitWords(line[:i])); len(found) == 0 && wrong == fine && cells.Separator(line[i:]) != 0 {
			return line
		}
		return strings.TrimSpace(line[:i])
	}
	return line
}

func sameAddresses(a, b []Entry) bool {
	return slices.EqualFunc(a, b, func(x, y Entry) bool { return x.Prefix == y.Prefix })
}
