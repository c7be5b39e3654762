package accuracy

import (
	"encoding/json"
	"fmt"
	"io"

	"github.com/flowhound/flowhound/testbench/report"
)

// Table has rows and the results of their cells.
type Table struct {
	Rows    []Row
	Results Results
}

// MarshalJSON returns the results in the order of the rows.
func (t Table) MarshalJSON() ([]byte, error) {
	var list []Result
	for _, row := range t.Rows {
		for _, c := range row.Cells() {
			list = append(list, t.Results[c])
		}
	}
	return json.Marshal(list)
}

// WriteTable writes a line for each row. Rows with operators have columns of their own.
func (t Table) WriteTable(w io.Writer) error {
	if t.Rows[0].Operators > 0 {
		return t.writeTogether(w)
	}
	table := [][]string{{"botnet", "found", "median", "in any group", "pure", "place", "other groups", "target", "met"}}
	for _, row := range t.Rows {
		table = append(table, line(row, t.Results.Summary(row)))
	}
	return report.Markdown(w, table)
}

func line(row Row, s Summary) []string {
	cells := []string{row.String(), "", "", "", "", "", fmt.Sprintf("%d (%d hosts)", s.OtherGroups, s.OtherHosts), row.Text, ""}
	if len(row.Overlays) > 0 {
		cells[1], cells[2], cells[3] = percent(s.Bots.Found), percent(s.Median), percent(s.Listed)
	}
	if s.Bots.Place > 0 {
		cells[4], cells[5] = percent(s.Bots.Pure), fmt.Sprint(s.Bots.Place)
	}
	if row.Swarm > 0 {
		cells[6] += fmt.Sprintf("; of the DHT %s, %s pure", percent(s.Swarm.Found), percent(s.Swarm.Pure))
	}
	if row.Victims > 0 {
		cells[6] += fmt.Sprintf("; %d of the victims", s.Victims)
	}
	if row.Met != nil {
		cells[8] = report.Met(row.Met(s))
	}
	return cells
}

// percent prints a share with three digits, rounded down so that it never claims too
// much.
func percent(share float64) string {
	return fmt.Sprintf("%.1f %%", float64(int(1000*share+1e-9))/10)
}
