package lines

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/flowhound/flowhound/collector/internal/abuse"
	"github.com/flowhound/flowhound/collector/subscribers"
)

// row is a subscriber's line, and its place in the file.
type row struct {
	subscribers.Row
	number   int
	customer string // tells apart the subscribers of one name; may be empty
	// yields says that the prefix gives way to those of other names: it is not in the main address
	// column, or its service has ended.
	yields bool

	// Of a row that may be a session; see [tenure].
	updated             time.Time
	hasClock, lacksZone bool
	nas                 string
}

// readRows returns a row for each prefix in the body.
func (l *layout) readRows(faults *subscribers.Faults) []*row {
	l.reportRefusals(faults)
	var rows []*row
	unended := l.unendedLine()
	for r := range l.records {
		if r.number == unended && l.mayBeCut(r) {
			faults.Add(fmt.Errorf("line %d: %w", r.number, errCut))
			continue
		}
		more, err := l.parse(r)
		if err != nil {
			faults.Add(fmt.Errorf("line %d: %w", r.number, err))
		}
		rows = append(rows, more...)
	}
	return rows
}

// parse returns the rows of a record. With an error they are none, or those of a basic file's main column.
func (l *layout) parse(r *record) ([]*row, error) {
	if r.err != nil {
		return nil, r.err
	}
	// Cutting "Doe, Jane" and "Doe, John" at the comma would make them one subscriber.
	if len(r.cells) > l.columns {
		return nil, fmt.Errorf("%d columns, want %d: quote a name that contains %q, or name the columns in a header",
			len(r.cells), l.columns, l.separator)
	}
	if l.refusalOf(r) != nil || l.ports.isPortless(r) {
		return nil, nil
	}
	held, timeErr := l.times.parse(r)
	if timeErr == nil && l.isOfSessions && !held.hasClock {
		timeErr = errNoStart
	}
	hasEnded := held.until.IsZero() && l.hasEnded(r)
	if hasEnded && (!l.isBasic() || held.hasClock) {
		return nil, nil
	}

	each := row{number: r.number, customer: nameIn(r.cell(l.customer)), yields: hasEnded, nas: r.cell(l.nas)}
	each.From, each.Until = held.from, held.until
	each.updated, each.hasClock, each.lacksZone = held.updated, held.hasClock, held.lacksZone
	each.Name = nameIn(r.cell(l.name))
	if l.isBasic() {
		each.Name = strings.Map(plainSpace, r.cell(l.name))
	}
	rows, mains, err := l.rowsOf(r, each)
	if err == nil && l.isOfNAT {
		rows, err = l.translate(r, each, rows, mains)
	}
	if len(rows) == 0 {
		return nil, err
	}
	if timeErr != nil {
		return nil, timeErr
	}
	if isNameless := each.Name == "" && rows[0].Inside.IsValid(); !isNameless {
		if err := checkName(each.Name); err != nil {
			return nil, err
		}
	}
	return rows, err
}

// hasEnded reports whether a record says that its service has ended, or that a NAT's rule is switched off.
func (l *layout) hasEnded(r *record) bool {
	isOff := abuse.IsSet(r.cell(l.off)) || slices.Contains(unsetFlags, strings.ToLower(r.cell(l.on)))
	return l.isOfNAT && isOff || slices.Contains(endedStatuses, strings.ToLower(r.cell(l.status)))
}

// rowsOf returns a row like each for every address of a record, and how many of them are from the main column.
func (l *layout) rowsOf(r *record, each row) (rows []*row, mains int, err error) {
	for i, column := range l.addresses {
		prefixes, err := parseCell(r.cell(column))
		if err != nil && (i == 0 || !l.isBasic()) { // the cells may be shifted, and the name cut
			return nil, 0, err
		}
		if err != nil {
			return rows, mains, fmt.Errorf("column %d: %w", column+1, err)
		}
		for _, each.Prefix = range prefixes {
			rows = append(rows, new(each))
		}
		if i == 0 {
			mains = len(rows)
		}
		each.yields = true
	}
	return rows, mains, nil
}

// nameIn returns "" for a placeholder, which would make one subscriber of all who have it.
func nameIn(cell string) string {
	if isPlaceholder(cell) {
		return ""
	}
	return strings.Map(plainSpace, cell)
}

// plainSpace replaces a no-break space and its like, which would make two subscribers that look like one.
func plainSpace(r rune) rune {
	if unicode.Is(unicode.Zs, r) {
		return ' '
	}
	return r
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

// separateNamesakes finds the names that several customers have. The column "subscriber" then names them,
// and all others keep their names. Any other column only causes a warning.
func (l *layout) separateNamesakes(rows []*row, faults *subscribers.Faults) []*row {
	if l.customer < 0 || l.customer == l.name {
		return rows
	}
	renames := l.titles[l.customer] == "subscriber"
	first := map[string]*row{}
	isShared := map[string]bool{}
	for _, r := range rows {
		if r.Name == "" {
			continue
		}
		other := first[r.Name]
		if other == nil || other.customer == "" {
			first[r.Name] = r
			continue
		}
		if r.customer == "" || r.customer == other.customer || isShared[r.Name] {
			continue
		}
		isShared[r.Name] = true
		if !renames {
			faults.Add(fmt.Errorf(`lines %d and %d: two customers have one name, and count as one: give column %d the title "subscriber"`,
				other.number, r.number, l.customer+1))
		}
	}
	if !renames {
		return rows
	}

	kept := make([]*row, 0, len(rows))
	for _, r := range rows {
		if isShared[r.Name] {
			r.Name = r.customer
			isTaken := first[r.Name] != nil && first[r.Name].customer != r.customer && !isShared[r.Name]
			if isTaken || checkName(r.Name) != nil {
				faults.Add(fmt.Errorf(`line %d: several customers have the name, want a unique "subscriber"`, r.number))
				continue
			}
		}
		kept = append(kept, r)
	}
	return kept
}
