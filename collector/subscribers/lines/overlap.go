package lines

import (
	"fmt"
	"slices"

	"github.com/flowhound/flowhound/collector/subscribers"
)

func overlapError(a, b *row) error {
	what := "the prefixes overlap, and the names differ"
	if a.IsBlock() {
		what = "the ports overlap, and the holders differ"
	}
	return fmt.Errorf("lines %d and %d: %s", min(a.number, b.number), max(a.number, b.number), what)
}

// settle returns the rows that count, and passes each conflict between lasting ones to report. Rows that end may follow
// each other, and where they overlap [subscribers.Table] names nobody.
func settle(rows []*row, report func(a, b *row)) []subscribers.Row {
	var lines, blocks, ending []*row
	for _, r := range rows {
		switch {
		case r.IsSession() || !r.Until.IsZero():
			ending = append(ending, r)
		case r.IsBlock():
			blocks = append(blocks, r)
		default:
			lines = append(lines, r)
		}
	}
	lines = disjoint(lines, report)
	blocks = withoutCrowds(blocks, report)
	all := make([]subscribers.Row, 0, len(lines)+len(blocks)+len(ending))
	for _, r := range slices.Concat(lines, blocks, ending) {
		all = append(all, r.Row)
	}
	return all
}

// withoutCrowds reports the port blocks that overlap. They stay, so that only the ports that they share name nobody.
// Two holders of one block are enough for that, and each more would slow down the search for a port.
func withoutCrowds(blocks []*row, report func(a, b *row)) []*row {
	slices.SortStableFunc(blocks, comparePlaces)
	kept := blocks[:0]
	for _, r := range blocks {
		n := len(kept)
		if n > 0 && r.contests(kept[n-1]) {
			report(kept[n-1], r)
		}
		isCrowded := n > 1 && comparePlaces(r, kept[n-2]) == 0 && kept[n-1].contests(kept[n-2])
		if !isCrowded {
			kept = append(kept, r)
		}
	}
	return kept
}

// contests reports whether a block has ports of an earlier one in the order of [comparePlaces], and another holder.
func (r *row) contests(earlier *row) bool {
	sharesPorts := r.Prefix == earlier.Prefix && r.FirstPort <= earlier.LastPort
	sharesProtocol := r.Proto == 0 || earlier.Proto == 0 || r.Proto == earlier.Proto
	return sharesPorts && sharesProtocol && (r.Name != earlier.Name || r.Inside != earlier.Inside)
}

// disjoint returns the lines that no other name contests, and that lie within no other. It passes each
// conflict to report.
func disjoint(rows []*row, report func(a, b *row)) []*row {
	sortRows(rows)
	kept := uncontested(rows, report)

	// The rows that do not yield settle their conflicts among themselves.
	firm := slices.DeleteFunc(rows, func(r *row) bool { return r.yields })
	firm = outermost(uncontested(firm, func(_, _ *row) {}))
	kept = slices.DeleteFunc(kept, func(r *row) bool { return !r.yields || isContestedBy(firm, r) })
	kept = append(kept, firm...)
	sortRows(kept)
	return outermost(kept)
}

func compareRows(a, b *row) int { return a.Prefix.Compare(b.Prefix) }

// sortRows lets each prefix be followed by those within it.
func sortRows(rows []*row) { slices.SortStableFunc(rows, compareRows) }

// uncontested returns a copy of sorted rows without those that overlap a row of another name. A prefix
// around those of several others is a pool or a typing error, and does not take them with it.
func uncontested(rows []*row, report func(a, b *row)) (kept []*row) {
	for len(rows) > 0 {
		outer := rows[0]
		group := leading(rows, func(r *row) bool { return outer.Prefix.Overlaps(r.Prefix) })
		rows = rows[len(group):]

		rival := slices.IndexFunc(group, func(r *row) bool { return r.Name != outer.Name })
		if rival < 0 {
			kept = append(kept, group...)
			continue
		}
		report(outer, group[rival])
		isPool := slices.ContainsFunc(group, func(r *row) bool { return r.Name != outer.Name && r.Name != group[rival].Name })
		if isPool {
			same := leading(group, func(r *row) bool { return r.Prefix == outer.Prefix })
			kept = append(kept, uncontested(group[len(same):], report)...)
		}
	}
	return kept
}

// leading returns the rows before the first one that does not fit.
func leading(rows []*row, fits func(*row) bool) []*row {
	n := 0
	for n < len(rows) && fits(rows[n]) {
		n++
	}
	return rows[:n]
}

// outermost removes the sorted rows that lie within another.
func outermost(rows []*row) []*row {
	kept := rows[:0]
	for _, r := range rows {
		if len(kept) == 0 || !kept[len(kept)-1].Prefix.Overlaps(r.Prefix) {
			kept = append(kept, r)
		}
	}
	return kept
}

// isContestedBy reports whether r lies within a row of another name, among sorted and disjoint ones.
func isContestedBy(rows []*row, r *row) bool {
	i, found := slices.BinarySearchFunc(rows, r, compareRows)
	if !found {
		i--
	}
	return i >= 0 && rows[i].Prefix.Overlaps(r.Prefix) && rows[i].Name != r.Name
}
