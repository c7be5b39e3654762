package lines

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"
)

// maxHeading is how many lines of text may stand above the rows: a title, and the header.
const maxHeading = 5

var (
	separators = []rune{',', ';', '\t'}

	// addressLike matches what was meant as an address, so that a mistyped first row is not taken for a header.
	addressLike = regexp.MustCompile(`^[\s"']*\d+\.\d|\d\.\d+\.\d+\.\d|::|(:[[:xdigit:]]+){3}`)

	errSessions = errors.New(`the header is that of sessions or leases: want fixed addresses, or the columns "start" and "end"`)
	errHeader   = errors.New(`the header has more than two columns: want "prefix" and "name", or "inside" and "public", among them`)
)

// layout says where a file has its prefixes and names. Columns count from 0, and -1 is none.
type layout struct {
	body      position // of the first row
	separator rune

	titles                 []string // in lower case; nil unless the header names the columns
	columns                int
	addresses              []int // the main column first
	name, customer, status int

	written      time.Time // of the file
	isOfNAT      bool      // the main column has the public addresses of a NAT, and is -1 if no row has one
	isOfSessions bool      // by its titles
	inside, nas  int
	on, off      int // flags that switch a row of a NAT
	ports        portColumns
	times        timeColumns
	refused      []refusal
}

// position is the start of a line.
type position struct {
	rest  string // the file from there on
	above int    // lines before it
}

func (p position) line() string {
	line, _, _ := strings.Cut(p.rest, "\n")
	return line
}

func (p position) next() position {
	_, rest, _ := strings.Cut(p.rest, "\n")
	return position{rest, p.above + 1}
}

// findLayout finds the columns by the header, or else by the first row with a prefix.
func findLayout(text string, written time.Time) (*layout, error) {
	heading, body := cutHeading(position{rest: text})
	first, separator := firstRow(body)
	for _, header := range slices.Backward(heading) {
		l := layoutOfHeader(header, first, written)
		if l == nil {
			continue
		}
		l.isOfSessions = !l.isBasic() && columnOf(l.titles, sessionTitles) >= 0
		lacksStarts := len(l.times.starts) == 0 && len(l.refused) == 0
		if l.isOfSessions && lacksStarts && first != "" {
			return nil, errSessions
		}
		l.keepBasicOrder(split(first, l.separator))
		return l, nil
	}

	l := &layout{
		body: body, separator: separator, columns: 2, addresses: []int{0}, name: 1,
		customer: -1, status: -1, inside: -1, nas: -1, on: -1, off: -1, ports: noPorts,
	}
	if first != "" {
		return l, l.orderColumns(heading, split(first, separator))
	}
	hasNoText := len(heading) == 0 || len(heading) == 1 && isHeader(heading[0].line())
	if hasNoText && body.rest == "" {
		return l, nil
	}
	if len(heading) > 0 && !addressLike.MatchString(body.line()) {
		body = heading[0]
	}
	return nil, fmt.Errorf("line %d: %w, then a comma and a name", body.above+1, errPrefix)
}

// cutHeading returns the lines of text above the first one that looks like a row.
func cutHeading(p position) (heading []position, body position) {
	for ; p.rest != ""; p = p.next() {
		line := p.line()
		if isBlankOrComment(line) {
			continue
		}
		_, hasPrefix := separatorOf(line)
		if hasPrefix || addressLike.MatchString(line) || len(heading) == maxHeading {
			break
		}
		heading = append(heading, p)
	}
	return heading, p
}

// firstRow returns the first line with a prefix and its separator, or "" and a comma.
func firstRow(p position) (string, rune) {
	for ; p.rest != ""; p = p.next() {
		line := p.line()
		if isBlankOrComment(line) || !strings.ContainsAny(line, ".:") {
			continue
		}
		if separator, ok := separatorOf(line); ok {
			return line, separator
		}
	}
	return "", ','
}

// layoutOfHeader returns nil unless a line has the titles of an address and a holder. Two columns need no
// header, so there the separator of the first row counts.
func layoutOfHeader(header position, first string, written time.Time) *layout {
	for _, separator := range separators {
		titles := split(strings.ToLower(header.line()), separator)
		l := &layout{
			body: header.next(), separator: separator, titles: titles, columns: len(titles),
			addresses: columnsOf(titles, addressTitles), name: columnOf(titles, nameTitles),
			customer: columnOf(titles, customerTitles), status: columnOf(titles, statusTitles),
			written: written, inside: -1, nas: columnOf(titles, nasTitles), ports: noPorts,
			on: columnOf(titles, onTitles), off: columnOf(titles, offTitles),
		}
		fitsRows := l.columns > 2 || first == "" || strings.ContainsRune(first, separator)
		if l.columns < 2 || !fitsRows {
			continue
		}
		if len(l.addresses) > 0 {
			l.chooseAddresses()
		}
		if isPair := l.columns == 2 && l.name >= 0; !isPair {
			l.findLimits(split(header.line(), separator))
		}
		hasHolders := l.name >= 0 || l.inside >= 0 && l.addresses[0] >= 0
		if len(l.addresses) > 0 && hasHolders {
			return l
		}
	}
	return nil
}

// findLimits finds the columns with ports and times, and the two sides of a NAT.
func (l *layout) findLimits(titles []string) {
	columns := l.otherColumns(titles)
	l.findPorts(columns)
	l.findTimes(columns)
	// Without ports, the public address beside a line's own may be one that many share.
	if hasOwnAddresses := len(l.addresses) > 0 && l.name >= 0; !hasOwnAddresses || l.ports.exist() {
		l.findSides(columns)
	}
}

// orderColumns finds the order of two columns that the header does not name.
func (l *layout) orderColumns(heading []position, first []string) error {
	var titles []string
	if len(heading) > 0 {
		titles = split(strings.ToLower(heading[len(heading)-1].line()), l.separator)
	}
	if len(titles) > 2 {
		return errHeader
	}
	l.setOrder(addressColumn(titles, first))
	return nil
}

// keepBasicOrder lets the first row of two columns overrule a title that release 0.5.0 did not know.
func (l *layout) keepBasicOrder(first []string) {
	if l.isOfNAT || l.columns != 2 || len(first) != 2 || isBasic(l.titles[l.name]) && isBasic(l.titles[l.addresses[0]]) {
		return
	}
	if column := addressColumn(l.titles, first); isPrefix(first[column]) {
		l.setOrder(column)
	}
}

func (l *layout) setOrder(address int) { l.addresses, l.name = []int{address}, 1-address }

// addressColumn returns 1 if the first row or a basic title says that the name comes first, and else 0.
func addressColumn(titles, first []string) int {
	titles = slices.Clone(titles)
	for i, title := range titles {
		if !isBasic(title) {
			titles[i] = ""
		}
	}
	beginsWithText := len(first) == 2 && !hasPrefix(first[0]) && !addressLike.MatchString(first[0])
	if beginsWithText || columnOf(titles, basicAddressTitles) == 1 || columnOf(titles, basicNameTitles) == 0 {
		return 1
	}
	return 0
}

// chooseAddresses leaves out the columns that only have the title of an address column: a postal address,
// and the network that a line shares with its neighbours.
func (l *layout) chooseAddresses() {
	if len(l.addresses) == 1 {
		return
	}
	// A few addresses in a column of text are typing errors.
	good, bad := make([]int, l.columns), make([]int, l.columns)
	for r := range l.records {
		for _, column := range l.addresses {
			if cell := r.cell(column); hasPrefix(cell) {
				good[column]++
			} else if !isPlaceholder(cell) {
				bad[column]++
			}
		}
	}
	isText := func(column int) bool { return good[column] == 0 || good[column] < bad[column] }
	if used := slices.DeleteFunc(slices.Clone(l.addresses), isText); len(used) > 0 {
		l.addresses = used
	}

	networks := columnsOf(l.titles, networkTitles)
	var kept []int
	for _, column := range l.addresses {
		isBasicMain := column == l.addresses[0] && l.isBasic()
		if isBasicMain || !slices.Contains(networks, column) || !l.surroundsOthers(column) {
			kept = append(kept, column)
		}
	}
	if len(kept) > 0 {
		l.addresses = kept
	}
}

// surroundsOthers reports whether in some row a column has a prefix around that of another address column.
func (l *layout) surroundsOthers(column int) bool {
	for r := range l.records {
		networks, _ := parseCell(r.cell(column))
		for _, other := range l.addresses {
			inner, _ := parseCell(r.cell(other))
			if surrounds(networks, inner) {
				return true
			}
		}
	}
	return false
}

// isBasic reports whether release 0.5.0 found the name and the main address. Unless ports or
// times limit them, such a file keeps the lines that it had then.
func (l *layout) isBasic() bool {
	if l.isOfNAT || l.name < 0 {
		return false
	}
	return l.columns == 2 || isBasic(l.titles[l.name]) && isBasic(l.titles[l.addresses[0]])
}

func isHeader(line string) bool {
	return slices.ContainsFunc(separators, func(separator rune) bool {
		return columnOf(split(strings.ToLower(line), separator), addressTitles) >= 0
	})
}

// separatorOf returns the separator with which a line has a prefix in one of its cells.
func separatorOf(line string) (rune, bool) {
	// One prefix comes first: "192.0.2.1;192.0.2.2" has two cells, and not a list in one.
	for _, fits := range []func(string) bool{isPrefix, hasPrefix} {
		for _, separator := range separators {
			if slices.ContainsFunc(split(line, separator), fits) {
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
