package accuracy

import (
	"fmt"
	"io"
	"slices"

	"github.com/flowhound/flowhound/testbench/botnet"
	"github.com/flowhound/flowhound/testbench/report"
)

// seen are the draws on which the rules of a league were chosen.
const seen = 14

var (
	chord      = []botnet.Family{botnet.Chord}
	kademlia   = []botnet.Family{botnet.Kademlia}
	koordeLogN = []botnet.Family{botnet.KoordeLogN}

	isp   = []string{"isp"}
	heavy = []string{"p2pheavy"}
)

// PublishedTogether are the rows about operators that look together.
var PublishedTogether = slices.Concat(
	togetherRows(3, Cell{}, 2, 4, 8),
	togetherRows(2, Cell{Bots: 1000}, 4),
	togetherRows(1, Cell{Bots: 300}, 4),
	togetherRows(1, Cell{Sampling: 5}, 4),
)

// togetherRows returns a row for each botnet in a cell, on each background, with each number of operators.
func togetherRows(draws uint, c Cell, operators ...int) (rows []Row) {
	for _, background := range [][]string{isp, heavy} {
		for _, overlay := range [][]botnet.Family{chord, kademlia, koordeLogN} {
			for _, c.Operators = range operators {
				rows = append(rows, Row{Cell: c, Overlays: overlay, Backgrounds: background, Draws: draws, Seen: seen})
			}
		}
	}
	return rows
}

// WriteTable writes a line for each row. It returns an error for a row without operators.
func (t Table) WriteTable(w io.Writer) error {
	table := [][]string{{"botnet", "found, median", "worst", "place", "harmless customers named", "other groups", "links told", "names a customer", "one operator alone"}}
	for _, row := range t.Rows {
		if row.Operators == 0 {
			return fmt.Errorf("row %q: no operators", row)
		}
		table = append(table, togetherLine(row, t.Results))
	}
	return report.Markdown(w, table)
}

func togetherLine(row Row, results Results) []string {
	s := results.Summary(row)
	var mean Together
	cells := row.Cells()
	for _, c := range cells {
		one, n := results[c].Together, float64(len(cells))
		mean.Harmless, mean.Links = mean.Harmless+one.Harmless/n, mean.Links+one.Links/n
		mean.Names, mean.Alone = mean.Names+one.Names/n, mean.Alone+one.Alone/n
	}
	place := fmt.Sprint(s.Bots.Place)
	if s.Bots.Place == 0 {
		place = "none"
	}
	return []string{
		row.String(), percent(s.Median), percent(s.Bots.Found), place, percent(mean.Harmless),
		fmt.Sprintf("%d (%d customers)", s.OtherGroups, s.OtherHosts), percent(mean.Links), fmt.Sprintf("%.0f", mean.Names), percent(mean.Alone),
	}
}
