package pages

import (
	"context"
	"fmt"
	"slices"
	"time"

	"github.com/flowhound/flowhound/testbench/degrade"
	"github.com/flowhound/flowhound/testbench/internal/truth"
	"github.com/flowhound/flowhound/testbench/lists"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// hostCaptures is the folder of the captures of single hosts.
const hostCaptures = "hosts"

func (s Setup) readNetwork(n truth.Capture) (*lists.Perfect, error) {
	path, err := s.capture(n.File)
	if err != nil {
		return nil, err
	}
	return lists.ReadFlows(path, n.Customers)
}

var (
	unsampled    = subscriber.View{Sampling: 1}
	oneIn1000    = subscriber.View{Sampling: 1000}
	viewsOfHosts = []subscriber.View{
		unsampled, {Sampling: 10}, {Sampling: 100}, oneIn1000, {Sampling: 4096},
		{Sampling: 1, Outbound: true}, {Sampling: 100, Outbound: true}, {Sampling: 1000, Outbound: true},
	}
)

func measureHosts(ctx context.Context, s Setup) (result, error) {
	dir, err := s.capture(hostCaptures)
	if err != nil {
		return result{}, err
	}
	measured, err := lists.MeasureReal(ctx, lists.RealConfig{Captures: dir, Views: viewsOfHosts, Seed: 1})
	if err != nil {
		return result{}, err
	}
	whole := measured.Rows[slices.Index(viewsOfHosts, unsampled)].Alone
	sampled := measured.Rows[slices.Index(viewsOfHosts, oneIn1000)].Alone
	table := grid{{
		"sampling", fmt.Sprintf("%d bots", whole.Bots.Hosts), "the same, behind a home router",
		fmt.Sprintf("%d benign hosts (%.1f host-days)", whole.Benign.Hosts, measured.BenignDays), "false alerts",
	}}
	accused := 0
	for _, row := range measured.Rows {
		benign := row.Alone.Benign // the worse of the two networks
		benign.Infected = max(benign.Infected, row.Mixed.Benign.Infected)
		benign.Watch = max(benign.Watch, row.Mixed.Benign.Watch)
		accused = max(accused, benign.Infected)
		table.add(row.String(), onLists(row.Alone.Bots), onLists(row.Mixed.Bots), onLists(benign), number(len(row.FalseAlerts)))
	}
	headline := fmt.Sprintf("%s bots reported as infected, and %d more on the watch list; at 1:1000, %d reported. %s benign hosts reported.",
		outOf(whole.Bots.Infected, whole.Bots.Hosts), whole.Bots.Watch, sampled.Bots.Infected, outOf(accused, whole.Benign.Hosts))
	return result{blocks: []string{table.String()}, headline: headline}, nil
}

func measureNetworks(_ context.Context, s Setup) (result, error) {
	table := grid{{"network", "bots on the infected list", "benign hosts on the infected list", "watch list", "alerts"}}
	for _, n := range []truth.Capture{truth.ISP, truth.LAN} {
		flows, err := s.readNetwork(n)
		if err != nil {
			return result{}, err
		}
		said := flows.Lists()
		found := 0
		for _, bot := range n.Bots {
			if slices.Contains(said.Infected, bot) {
				found++
			}
		}
		accused := len(said.Infected) - found
		table.add(n.Name, outOf(found, len(n.Bots)), number(accused), number(said.Watch), number(said.Alerts))
	}
	return result{blocks: []string{table.String()}}, nil
}

// botColumns are the columns of the table about exports: a network, by its place among those of
// [exportedNetworks], and a label of its bots.
var botColumns = []struct {
	network      int
	label, title string
}{
	{0, "bots", "real bots"},
	{1, "listed hosts", "worm at the ISP"},
	{2, "P2P bots", "P2P bots"},
	{2, "SYN floods", "SYN floods"},
	{2, "TCP scanners", "TCP scanners"},
	{2, "other bots", "other generated bots"},
}

// exportedNetworks returns the real hosts, the real ISP and a generated network.
func exportedNetworks(s Setup) ([]*lists.Perfect, error) {
	dir, err := s.capture(hostCaptures)
	if err != nil {
		return nil, err
	}
	hosts, err := lists.ReadHosts(dir)
	if err != nil {
		return nil, err
	}
	isp, err := s.readNetwork(truth.ISP)
	if err != nil {
		return nil, err
	}
	generated, err := lists.Generate(lists.Population{Kinds: subscriber.Situations, Each: 10, EachBot: 3, Duration: time.Hour, Seed: 1})
	return []*lists.Perfect{hosts, isp, generated}, err
}

func measureExports(ctx context.Context, s Setup) (result, error) {
	networks, err := exportedNetworks(s)
	if err != nil {
		return result{}, err
	}
	measured, err := lists.MeasureExports(ctx, networks, degrade.Table, 1, noProgress)
	if err != nil {
		return result{}, err
	}
	head := []string{"export"}
	for _, column := range botColumns {
		bots := measured[0][column.network].Bots[column.label]
		head = append(head, fmt.Sprintf("%d %s", bots.Hosts, column.title))
	}
	table := grid{append(head, "benign added")}
	for _, cells := range measured {
		row := []string{cells[0].Export}
		for _, column := range botColumns {
			row = append(row, onLists(cells[column.network].Bots[column.label]))
		}
		accused := 0
		for _, cell := range cells {
			accused += len(cell.Accused)
		}
		table.add(append(row, number(accused))...)
	}
	return result{blocks: []string{table.String()}}, nil
}
