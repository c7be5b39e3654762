package field

import (
	"fmt"
	"io"
	"slices"
	"strconv"
	"strings"

	"github.com/flowhound/flowhound/testbench/botnet"
	"github.com/flowhound/flowhound/testbench/report"
)

// Results are those of the networks that were judged.
type Results []Result

// WriteTable writes what was found in each network, how far a person looks in other orders
// of the hosts, and what was found of planted botnets.
func (results Results) WriteTable(w io.Writer) error {
	cases := [][]string{{"real network", "hosts watched", "bots found", "false cases", "per 1,000 hosts", "called probably harmless", "first true case", "harmless hosts in cases ahead of it", "on a clock alone"}}
	var orders [][]string
	for _, r := range results {
		if r.Planted != nil {
			continue
		}
		line := []string{r.Network, strconv.Itoa(r.Hosts), "", "0", fmt.Sprintf("%.1f", 1000*float64(r.False)/float64(max(r.Hosts, 1))), strconv.Itoa(r.Dismissed), "", "", ""}
		if r.False > 0 {
			line[3] = fmt.Sprintf("%d, %d hosts, the first %q", r.False, r.FalseHosts, r.FalseLevel)
		}
		if r.Bots > 0 {
			line[2], line[6] = fmt.Sprintf("%d of %d", r.Found, r.Bots), "none"
		}
		if r.Place > 0 {
			line[6], line[7] = strconv.Itoa(r.Place), strconv.Itoa(r.Ahead)
		}
		if r.Beats > 0 {
			line[8] = fmt.Sprintf("bots: %d, others: %d", r.BeatBots, r.Beats-r.BeatBots)
		}
		cases = append(cases, line)
		if len(r.Orders) == 0 {
			continue
		}
		if orders == nil {
			orders = [][]string{{"harmless hosts before the first bot; before half of the bots"}}
			for _, o := range r.Orders {
				orders[0] = append(orders[0], o.By)
			}
		}
		line = []string{r.Network}
		for _, o := range r.Orders {
			line = append(line, looked(o.First)+"; "+looked(o.Half))
		}
		orders = append(orders, line)
	}
	tables := [][][]string{cases, orders, named(results), planted(results)}
	return report.Markdown(w, slices.DeleteFunc(tables, func(t [][]string) bool { return len(t) < 2 })...)
}

// named returns a line for each network in which a bot can have a family's name.
func named(results []Result) [][]string {
	table := [][]string{{"one bot left out, all others known", "bots", "named rightly", "wrong names at a time, at most"}}
	for _, r := range results {
		if f := r.Families; f.Bots > 0 {
			table = append(table, []string{r.Network, strconv.Itoa(f.Bots), strconv.Itoa(f.Right), strconv.Itoa(f.Wrong)})
		}
	}
	return table
}

func looked(hosts int) string {
	if hosts < 0 {
		return "–"
	}
	return strconv.Itoa(hosts)
}

// planted returns a line for each botnet that was planted in each view of a network: the
// worst of all draws, each figure on its own.
func planted(results []Result) [][]string {
	type row struct {
		network   string
		overlay   botnet.Family
		edge      bool
		operators int
	}
	type worst struct{ found, others, cases map[int]int }
	var order []row
	of := make(map[row]worst)
	for _, r := range results {
		if r.Planted == nil {
			continue
		}
		at := row{r.Network, r.Planted.Overlay, r.Planted.Edge, r.Planted.Operators}
		if _, known := of[at]; !known {
			order = append(order, at)
			of[at] = worst{map[int]int{}, map[int]int{}, map[int]int{}}
		}
		w, bots := of[at], r.Planted.Bots
		if least, known := w.found[bots]; !known || r.Found < least {
			w.found[bots] = r.Found
		}
		w.others[bots], w.cases[bots] = max(w.others[bots], r.Others), max(w.cases[bots], r.Cases)
	}
	table := [][]string{{"planted botnet: found; other hosts in cases; cases that it is in"}}
	for _, bots := range plantedBots {
		table[0] = append(table[0], fmt.Sprint(bots, " bots"))
	}
	for _, at := range order {
		line := []string{fmt.Sprintf("%s in %s", at.overlay, strings.TrimSuffix(at.network, cleaned))}
		if at.edge {
			line[0] = fmt.Sprintf("%s at the edge of %s", at.overlay, strings.TrimSuffix(at.network, cleaned))
		}
		if at.operators > 0 {
			line[0] = fmt.Sprintf("%s, %d operators of %s", at.overlay, at.operators, strings.TrimSuffix(at.network, cleaned))
		}
		for _, bots := range plantedBots {
			cell := ""
			if found, known := of[at].found[bots]; known {
				cell = fmt.Sprintf("%d %%; %d; %d", 100*found/bots, of[at].others[bots], of[at].cases[bots])
			}
			line = append(line, cell)
		}
		table = append(table, line)
	}
	return table
}
