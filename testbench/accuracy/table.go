package accuracy

import (
	"encoding/json"
	"fmt"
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

// percent prints a share with three digits, rounded down so that it never claims too
// much.
func percent(share float64) string {
	return fmt.Sprintf("%.1f %%", float64(int(1000*share+1e-9))/10)
}
