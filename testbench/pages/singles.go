package pages

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/testbench/accuracy"
	"github.com/flowhound/flowhound/testbench/degrade"
	"github.com/flowhound/flowhound/testbench/lists"
	"github.com/flowhound/flowhound/testbench/subscriber"
	"github.com/flowhound/flowhound/testbench/traffic"
)

func measureSituations(ctx context.Context, _ Setup) (result, error) {
	measured, err := lists.MeasureSituations(ctx, lists.Small(subscriber.Situations, 1), degrade.Table, noProgress)
	if err != nil {
		return result{}, err
	}
	var wrong []string
	for _, m := range measured.Mistakes {
		wrong = append(wrong, code(m.Situation))
	}
	wrong = slices.Compact(wrong) // the mistakes are ordered by situation
	all := len(measured.Names)
	right := outOf(all-len(wrong), all)
	summary := fmt.Sprintf("%d situations are bots, and %d are benign. **%s get the right result.**", all-measured.Benign, measured.Benign, right)
	if len(wrong) > 0 {
		summary += " FlowHound misjudges " + strings.Join(wrong, ", ") + "."
	}
	table := grid{{"kind", "bots convicted", "benign convicted", "benign with a hint"}}
	for _, k := range measured.Kinds {
		table.add(code(k.Kind), number(k.Bots), number(k.Convicted), number(k.Hinted))
	}
	return result{blocks: []string{summary, table.String()}}, nil
}

var viewsOfBots = []subscriber.View{unsampled, {Sampling: 1, Outbound: true}, oneIn1000, {Sampling: 1000, Outbound: true}}

func measureBots(ctx context.Context, _ Setup) (result, error) {
	c := lists.GeneratedConfig{Kinds: subscriber.Bots, Views: viewsOfBots, Records: 300_000, LeastDays: 5, BotDays: 200, Seed: 1}
	bots, err := lists.MeasureGenerated(ctx, c, noProgress)
	if err != nil {
		return result{}, err
	}
	c.Kinds = subscriber.Benign
	c.Records = 150_000
	benign, err := lists.MeasureGenerated(ctx, c, noProgress)
	if err != nil {
		return result{}, err
	}
	return result{blocks: []string{botTable(bots).String(), lookAlikeTable(benign).String()}}, nil
}

// sumOfView adds up all kinds of subscribers in one view.
func sumOfView(kinds lists.Generated, v subscriber.View) (total lists.Count) {
	for _, cell := range slices.Concat(kinds...) {
		if cell.View == v {
			total = sum(total, cell.Count)
		}
	}
	return total
}

func botTable(bots lists.Generated) grid {
	head := []string{"bot"}
	for _, v := range viewsOfBots {
		head = append(head, v.String())
	}
	table := grid{head}
	for _, cells := range bots {
		row := []string{code(cells[0].Kind)}
		for _, cell := range cells {
			row = append(row, outOf(cell.Infected, cell.Hosts))
		}
		table.add(row...)
	}
	return table
}

func lookAlikeTable(benign lists.Generated) grid {
	table := grid{{fmt.Sprintf("%d kinds of look-alikes", len(benign)), "subscriber-days", "on the infected list", "on the watch list"}}
	for _, v := range viewsOfBots {
		total := sumOfView(benign, v)
		table.add(v.String(), number(total.Hosts), number(total.Infected), number(total.Watch))
	}
	return table
}

func measureFloods(ctx context.Context, _ Setup) (result, error) {
	head := []string{"flood"}
	for _, v := range viewsOfBots {
		head = append(head, v.String())
	}
	table := grid{head}
	for _, f := range subscriber.Floods {
		row := []string{f.Name}
		for _, v := range viewsOfBots {
			rate, err := lists.LeastFlood(ctx, f, v)
			if err != nil {
				return result{}, err
			}
			cell := "never"
			if rate > 0 {
				cell = number(rate)
			}
			row = append(row, cell)
		}
		table.add(row...)
	}
	return result{blocks: []string{table.String()}}, nil
}

func measureBeacons(ctx context.Context, _ Setup) (result, error) {
	const beacons, benign = 1200, 100_000
	rows, err := accuracy.MeasureBeats(ctx, beacons, benign, func() {})
	if err != nil {
		return result{}, err
	}
	table := grid{{"beacon", "after a day", "after a week", "RITA's formula, after a day"}}
	for _, row := range rows {
		what := strings.Replace(row.What, "harmless clocks", "benign programs, such as NTP", 1)
		table.add(what, percent(row.Day), percent(row.Week), percent(row.RITA))
	}
	return result{blocks: []string{table.String()}}, nil
}

func measureFamilies(ctx context.Context, s Setup) (result, error) {
	dir, err := s.capture(hostCaptures)
	if err != nil {
		return result{}, err
	}
	captured, err := lists.MeasureFamilies(ctx, dir)
	if err != nil {
		return result{}, err
	}
	generated, err := accuracy.MeasureFamilies(ctx, accuracy.FamilyConfig{Hosts: 3000, Bots: 40, Known: 5, Draws: 3}, noProgress)
	if err != nil {
		return result{}, err
	}
	return result{blocks: []string{realFamilyTable(captured).String(), generatedFamilyTable(generated).String()}}, nil
}

func realFamilyTable(captured *lists.Families) grid {
	// The rows with a benign computer on all infected addresses are left out: its programs are then no
	// longer rare, which hides false matches.
	browsing := map[string]string{"none": "no", "the family's": "yes"}
	table := grid{{"real bots, by", "confirmed bots", "browsing", "found", "bots of other families", "benign hosts"}}
	for _, row := range captured.Rows {
		if browsing[row.Mixed] == "" {
			continue
		}
		found := 0
		for _, n := range row.Found {
			found += n
		}
		table.add(row.Method, number(row.Known), browsing[row.Mixed], outOf(found, row.Sought), number(row.Others), number(row.Benign))
	}
	return table
}

func generatedFamilyTable(rows accuracy.Families) grid {
	head := []string{"generated bots, by"}
	for _, f := range traffic.Families {
		head = append(head, f.Name)
	}
	table := grid{append(head, "benign hosts")}
	for _, row := range rows {
		if row.Without != "" {
			continue
		}
		cells := []string{"sums"}
		if row.Traits {
			cells[0] = "traits"
		}
		accused := 0.0
		for i, found := range row.Found {
			cells = append(cells, percent(found))
			accused += row.Accused[i]
		}
		table.add(append(cells, fmt.Sprintf("%.2f %%", 100*accused))...)
	}
	return table
}
