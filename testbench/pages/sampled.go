package pages

import (
	"cmp"
	"context"
	"fmt"

	"github.com/flowhound/flowhound/testbench/sampled"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// sampledRows are the rows of the table about P2P botnets in sampled flows.
var sampledRows = []sampled.Config{
	{Cell: sampled.Cell{Sampling: 1000, Days: 1, Outbound: true}},
	{Cell: sampled.Cell{Sampling: 1000, Days: 1, Outbound: true}, Known: 5, WrongSeeds: 5},
	{Cell: sampled.Cell{Sampling: 1000, Days: 1}},
	{Cell: sampled.Cell{Sampling: 4096, Days: 1, Outbound: true}},
	{Cell: sampled.Cell{Sampling: 4096, Days: 7, Outbound: true}},
}

// sampledRuns are the networks of each row. Seed 11 is known to be a hard one.
var sampledRuns = []struct {
	bots int
	seed uint64
}{{30, 11}, {30, 101}, {300, 101}}

// worst has the worst figures of some networks, each figure on its own.
type worst struct {
	found, infected []float64 // shares, by the botnets of [sampled.Botnets]
	accused, alerts int       // of benign customers
}

func measureSampled(ctx context.Context, _ Setup) (result, error) {
	head := []string{"sampling", "days", "listed bots"}
	for _, p := range sampled.Botnets {
		head = append(head, code(p.Name))
	}
	table := grid{append(head, "benign: infected list; alerts")}
	for _, c := range sampledRows {
		w, err := measureWorst(ctx, c)
		if err != nil {
			return result{}, err
		}
		view := subscriber.View{Sampling: uint32(c.Sampling), Outbound: c.Outbound}
		cells := []string{view.String(), number(c.Days), number(c.Known)}
		for i := range sampled.Botnets {
			cells = append(cells, fmt.Sprintf("%d; %d", wholePercent(w.found[i]), wholePercent(w.infected[i])))
		}
		table.add(append(cells, fmt.Sprintf("%d; %d", w.accused, w.alerts))...)
	}
	return result{blocks: []string{table.String()}}, nil
}

// measureWorst measures all runs of a row.
func measureWorst(ctx context.Context, c sampled.Config) (w worst, err error) {
	for range sampled.Botnets {
		w.found = append(w.found, 1)
		w.infected = append(w.infected, 1)
	}
	c.Customers = 50_000
	for _, run := range sampledRuns {
		c.Bots = run.bots
		c.Seed = run.seed
		r, err := sampled.Measure(c)
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return w, err
		}
		for i, b := range r.Botnets {
			w.found[i] = min(w.found[i], float64(b.Found)/float64(b.Customers))
			w.infected[i] = min(w.infected[i], float64(b.Infected)/float64(b.Customers))
		}
		w.accused = max(w.accused, r.Benign.Infected)
		w.alerts = max(w.alerts, r.Benign.Alerts)
	}
	return w, nil
}
