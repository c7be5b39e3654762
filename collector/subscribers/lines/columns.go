package lines

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
	"unicode"

	"github.com/flowhound/flowhound/collector/subscribers"
)

// A title alone does not tell whether a column limits its row: "port" may be that of a switch, and "bis" an end.
// So the values count too. A column that seems to limit a row and is not understood costs the rows that fill it.

// ErrLimits is among the faults of a file if its rows have ports or times that cannot be used.
var ErrLimits = errors.New("until then, such rows name nobody")

// column is one that has neither the name nor an address of a row.
type column struct {
	index  int
	title  string   // as it is written
	key    string   // see [lettersOf]
	sample []string // its first filled cells
}

// refusal says why a column can be neither used nor ignored.
type refusal struct {
	column int
	why    string
	// isOfPast says that the column is at worst an end. It spares the rows whose date is to come, or whose status is active.
	isOfPast bool
}

func (l *layout) refuse(c *column, why string) {
	l.refused = append(l.refused, refusal{column: c.index, why: why})
}

// reportRefusals adds a fault for each column that costs rows. These come first, as only the first faults are shown.
func (l *layout) reportRefusals(faults *subscribers.Faults) {
	if len(l.refused) == 0 {
		return
	}
	costs := map[*refusal]int{}
	for r := range l.records {
		costs[l.refusalOf(r)]++
	}
	for i := range l.refused {
		if x := &l.refused[i]; costs[x] > 0 {
			faults.Add(fmt.Errorf("column %d %s; %w (%d in all)", x.column+1, x.why, ErrLimits, costs[x]))
		}
	}
}

// refusalOf returns why a record has a limit that is not understood, nil if it has none.
func (l *layout) refusalOf(r *record) *refusal {
	for i := range l.refused {
		x := &l.refused[i]
		cell := r.cell(x.column)
		if !isFilled(cell) {
			continue
		}
		if !x.isOfPast || l.hasPassed(cell) && !l.isActive(r) {
			return x
		}
	}
	return nil
}

// isActive reports whether a record says that its service goes on. Without a status of the service, another will do.
func (l *layout) isActive(r *record) bool {
	column := l.status
	if column < 0 {
		column = slices.IndexFunc(l.titles, func(title string) bool { return strings.Contains(title, "status") })
	}
	return slices.Contains(activeStatuses, strings.ToLower(r.cell(column)))
}

// otherColumns returns the columns beside the name, the customer and the status.
func (l *layout) otherColumns(titles []string) (columns []*column) {
	const sampleSize = 100
	for i, title := range titles {
		if i != l.name && i != l.customer && i != l.status {
			columns = append(columns, &column{index: i, title: title, key: lettersOf(strings.ToLower(title))})
		}
	}
	hasRoom := func(c *column) bool { return len(c.sample) < sampleSize }
	for r := range l.records {
		for _, c := range columns {
			if cell := r.cell(c.index); hasRoom(c) && isFilled(cell) {
				c.sample = append(c.sample, cell)
			}
		}
		if !slices.ContainsFunc(columns, hasRoom) {
			break
		}
	}
	return columns
}

// mostly reports whether more than half of the filled cells fit, so that a typing error changes nothing.
func (c *column) mostly(fits func(cell string) bool) bool {
	fitting := 0
	for _, cell := range c.sample {
		if fits(cell) {
			fitting++
		}
	}
	return 2*fitting > len(c.sample)
}

// hasCell reports whether any cell of a column fits, also beyond its sample.
func (l *layout) hasCell(c *column, fits func(cell string) bool) bool {
	for r := range l.records {
		if r.err == nil && fits(r.cell(c.index)) {
			return true
		}
	}
	return false
}

// mentions reports whether the title contains one of some words.
func (c *column) mentions(words ...string) bool {
	return slices.ContainsFunc(words, func(word string) bool { return strings.Contains(c.key, word) })
}

// endsIn reports whether a word is the last of the title.
func (c *column) endsIn(word string) bool {
	rest, has := strings.CutSuffix(strings.ToLower(c.title), word)
	return has && strings.TrimRightFunc(rest, unicode.IsLetter) == rest
}

// isFilled is false for a cell that states no limit.
func isFilled(cell string) bool {
	const longestWord = len("unlimited")
	if slices.Contains(emptyDates, cell[:min(len(cell), len(time.DateOnly))]) {
		return false
	}
	if len(cell) > longestWord {
		return true
	}
	return !isPlaceholder(cell) && !slices.Contains(noLimits, strings.ToLower(cell))
}

// emptyDates are what databases and programs write for none.
var emptyDates = []string{"0000-00-00", "0001-01-01", "1899-12-30", "1900-01-01", "1970-01-01"}

var noLimits = []string{"0", "never", "open", "active", "online", "infinity", "unlimited", "all", "any", "*"}
