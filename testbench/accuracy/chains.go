package accuracy

import (
	"context"
	"fmt"
	"io"

	"github.com/flowhound/flowhound/testbench/report"
	"github.com/flowhound/flowhound/testbench/traffic"
)

// ChainConfig says how much is drawn to measure the detector's access chains.
type ChainConfig struct {
	Callers  int // for each row of beats
	Harmless int // pairs for the beats, servers for the stars
	Stars    int // command servers for each number of bots
	Clean    int // subscribers of a network without bots, and ten times those of one with bots
	Bots     int // of each family in that one
}

// Chains is how well hosts that call on a clock are found: by one pair alone, by the
// clock that the callers of one server share, and what harmless subscribers look like.
type Chains struct {
	Beats   []BeatRow    `json:"beats"`
	Stars   []StarRow    `json:"stars"`
	Clean   []DayRow     `json:"clean"`
	Company []CompanyRow `json:"families"`
}

// ChainRows is the number of rows that [MeasureChains] measures.
var ChainRows = len(beats()) + len(stars) + cleanDays

// MeasureChains calls done with the number of rows that are measured.
func MeasureChains(ctx context.Context, c ChainConfig, done func(int)) (chains Chains, err error) {
	rows := 0
	next := func() {
		rows++
		done(rows)
	}
	if chains.Beats, err = MeasureBeats(ctx, c.Callers, c.Harmless, next); err != nil {
		return chains, err
	}
	if chains.Stars, err = MeasureStars(ctx, c.Stars, c.Harmless, next); err != nil {
		return chains, err
	}
	if chains.Clean, err = MeasureClean(ctx, c.Clean); err != nil {
		return chains, err
	}
	chains.Company, err = MeasureCompany(ctx, c.Clean/10, c.Bots)
	done(ChainRows)
	return chains, err
}

// WriteTable writes a table of each.
func (c Chains) WriteTable(w io.Writer) error {
	beats := [][]string{{"one host that calls", "after a day", "after a week", "RITA's formula, a day", "target", "met"}}
	for _, row := range c.Beats {
		line := []string{row.What, percent(row.Day), percent(row.Week), percent(row.RITA), "", ""}
		if row.Least > 0 {
			line[4], line[5] = fmt.Sprintf("≥ %.0f %%", 100*row.Least), report.Met(row.Day >= row.Least)
		}
		beats = append(beats, line)
	}
	stars := [][]string{{"hosts that call one server"}}
	for _, crew := range Crews {
		stars[0] = append(stars[0], fmt.Sprintf("%d hosts", crew))
	}
	stars[0] = append(stars[0], "harmless servers")
	for _, row := range c.Stars {
		line := []string{row.What}
		for _, found := range row.Found {
			line = append(line, percent(found))
		}
		stars = append(stars, append(line, fmt.Sprint(row.Harmless)))
	}
	clean := [][]string{{"day without bots", "stars", "new ones", "fans", "either in bad company"}}
	for i, row := range c.Clean {
		clean = append(clean, []string{fmt.Sprint(i + 1), fmt.Sprint(row.Stars), fmt.Sprint(row.New), fmt.Sprint(row.Fans), fmt.Sprint(row.Company)})
	}
	company := [][]string{{"bots in a star"}}
	for _, f := range traffic.Families {
		company[0] = append(company[0], f.Name)
	}
	for _, row := range c.Company {
		line := []string{map[bool]string{false: "their server is new", true: "their server is known"}[row.Known]}
		for _, found := range row.Found {
			line = append(line, percent(found))
		}
		company = append(company, line)
	}
	return report.Markdown(w, beats, stars, clean, company)
}
