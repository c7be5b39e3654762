package accuracy

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"slices"

	"github.com/flowhound/flowhound/detector/roc"
)

// Results are the results of measured cells.
type Results map[Cell]Result

// ReadResults reads results as [Results.Measure] writes them.
func ReadResults(r io.Reader) (Results, error) {
	all := Results{}
	for d := json.NewDecoder(r); ; {
		var one Result
		if err := d.Decode(&one); errors.Is(err, io.EOF) {
			return all, nil
		} else if err != nil {
			return nil, fmt.Errorf("result %d: %w", len(all)+1, err)
		}
		all[one.Cell] = one
	}
}

// Measure measures the cells of some rows that have no result yet, and writes each
// result to w at once, as a line of JSON. progress is told how many cells are done.
func (r Results) Measure(ctx context.Context, rows []Row, w io.Writer, progress func(done int)) error {
	done := 0
	for _, row := range rows {
		for _, c := range row.Cells() {
			if _, known := r[c]; !known {
				if err := ctx.Err(); err != nil {
					return fmt.Errorf("stopped after %d networks: %w", done, err)
				}
				one, err := Measure(c)
				if err != nil {
					return err
				}
				if err := json.NewEncoder(w).Encode(one); err != nil {
					return fmt.Errorf("write result: %w", err)
				}
				r[c] = one
			}
			done++
			progress(done)
		}
	}
	return nil
}

// Summary is the worst of some results, each figure on its own.
type Summary struct {
	Result
	Median float64 // of the shares of bots found
}

// Summary returns the worst of a row's cells, which must have been measured.
func (r Results) Summary(row Row) Summary {
	var s Summary
	var found []float64
	for i, c := range row.Cells() {
		one := r[c]
		found = append(found, one.Bots.Found)
		if i == 0 {
			s.Result = one
			continue
		}
		s.Bots, s.Swarm = worse(s.Bots, one.Bots), worse(s.Swarm, one.Swarm)
		s.Listed, s.Victims = min(s.Listed, one.Listed), max(s.Victims, one.Victims)
		s.OtherGroups, s.OtherHosts = max(s.OtherGroups, one.OtherGroups), max(s.OtherHosts, one.OtherHosts)
	}
	slices.Sort(found)
	s.Median = found[len(found)/2]
	return s
}

// worse returns the lower shares and the later place, of which none is the last.
func worse(m, o roc.Match) roc.Match {
	w := roc.Match{Found: min(m.Found, o.Found), Pure: min(m.Pure, o.Pure), Place: max(m.Place, o.Place)}
	if m.Place == 0 || o.Place == 0 {
		w.Place = 0
	}
	return w
}
