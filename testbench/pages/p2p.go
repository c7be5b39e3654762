package pages

import (
	"context"
	"fmt"
	"io"
	"slices"

	"github.com/flowhound/flowhound/testbench/accuracy"
	"github.com/flowhound/flowhound/testbench/botnet"
	"github.com/flowhound/flowhound/testbench/lists"
)

// usualBackground is the standard model of benign traffic.
const usualBackground = "isp"

func rowOf(overlay botnet.Family, background string, c accuracy.Cell) accuracy.Row {
	return accuracy.Row{Cell: c, Overlays: []botnet.Family{overlay}, Backgrounds: []string{background}}
}

func measureRows(ctx context.Context, rows ...accuracy.Row) (accuracy.Results, error) {
	results := accuracy.Results{}
	return results, results.Measure(ctx, rows, io.Discard, noProgress)
}

var unsampledRows = []accuracy.Row{
	rowOf(botnet.Kademlia, usualBackground, accuracy.Cell{}),
	rowOf(botnet.Chord, usualBackground, accuracy.Cell{}),
	rowOf(botnet.Chord, "p2pheavy", accuracy.Cell{}),
	rowOf(botnet.Koorde, usualBackground, accuracy.Cell{}),
	rowOf(botnet.Koorde, "flat", accuracy.Cell{}),
	rowOf(botnet.Kademlia, usualBackground, accuracy.Cell{POPs: 1}),
	rowOf(botnet.Chord, usualBackground, accuracy.Cell{POPs: 1}),
	rowOf(botnet.Koorde, usualBackground, accuracy.Cell{POPs: 1}),
	rowOf(botnet.Kademlia, usualBackground, accuracy.Cell{POPs: 4}),
	rowOf(botnet.Kademlia, usualBackground, accuracy.Cell{Sampling: 20}),
	rowOf(botnet.Chord, usualBackground, accuracy.Cell{Sampling: 20}),
}

func measureUnsampled(ctx context.Context, _ Setup) (result, error) {
	results, err := measureRows(ctx, unsampledRows...)
	if err != nil {
		return result{}, err
	}
	table := grid{{"topology", "background", "visible links", "found: worst", "median", "benign groups (hosts)"}}
	for _, row := range unsampledRows {
		s := results.Summary(row)
		others := fmt.Sprintf("%d (%s)", s.OtherGroups, number(s.OtherHosts))
		table.add(code(string(row.Overlays[0])), code(row.Backgrounds[0]), visibleLinks(row.Cell), percent(s.Bots.Found), percent(s.Median), others)
	}
	return result{blocks: []string{table.String()}}, nil
}

func visibleLinks(c accuracy.Cell) string {
	switch {
	case c.POPs > 1:
		return fmt.Sprintf("edge, 1 of %d POPs", c.POPs)
	case c.POPs == 1:
		return "edge"
	case c.Sampling > 1:
		return fmt.Sprintf("1 in %d", c.Sampling)
	}
	return "all"
}

// The experiment of BotCloud (François et al. 2011 §V).
var botCloud = lists.BotCloudConfig{
	Overlays: []botnet.Family{botnet.Kademlia, botnet.Chord, botnet.Koorde},
	Hosts:    323_000, Share: .01, Known: 20, Seed: 101,
}

func measureBotCloud(ctx context.Context, _ Setup) (result, error) {
	ranks, err := rankTable(ctx)
	if err != nil {
		return result{}, err
	}
	rows, err := lists.MeasureBotCloud(ctx, botCloud)
	if err != nil {
		return result{}, err
	}
	listed := grid{{"topology", "bots on the infected list", "benign hosts on the infected list"}}
	for _, row := range rows {
		listed.add(code(string(row.Overlay)), outOf(row.Bots.Infected, row.Bots.Hosts), outOf(row.Benign.Infected, row.Benign.Hosts))
	}
	return result{blocks: []string{ranks.String(), listed.String()}}, nil
}

// rankTable compares the order of hosts by PageRank with the detector's, without and with listed bots.
func rankTable(ctx context.Context) (grid, error) {
	table := grid{{"topology", "listed bots", "false positives of PageRank", "false positives of FlowHound"}}
	for _, known := range []int{0, botCloud.Known} {
		for _, overlay := range botCloud.Overlays {
			row := rowOf(overlay, usualBackground, accuracy.Cell{Seeds: known, Quiet: true})
			row.Draws = 1
			row.Plot = true
			results, err := measureRows(ctx, row)
			if err != nil {
				return nil, err
			}
			curves := results.Summary(row).Curves
			pageRank := min(falsePositives(curves.Client), falsePositives(curves.Server))
			table.add(code(string(overlay)), number(known), twoDigits(pageRank), twoDigits(falsePositives(curves.Detector)))
		}
	}
	return table, nil
}

// falsePositives returns the lowest share of [accuracy.FalsePositives] at which a curve has 99 % of the bots.
func falsePositives(found []float64) float64 {
	i := slices.IndexFunc(found, func(share float64) bool { return share >= .99 })
	if i < 0 {
		return 1
	}
	return accuracy.FalsePositives[i]
}
