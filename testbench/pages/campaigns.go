package pages

import (
	"cmp"
	"context"
	"fmt"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/testbench/internal/campaigns"
	"github.com/flowhound/flowhound/testbench/internal/truth"
)

// campaignSeeds is the number of networks in each row, and randomDraws that of the draws in each real one.
const campaignSeeds, randomDraws = 5, 100

// campaignRow has the sums of some networks.
type campaignRow struct {
	found                                       []int // by campaign
	convicted, watched, falseAlerts, falseLeads int
}

func measureCampaigns(ctx context.Context, s Setup) (result, error) {
	byChance, err := listAtRandom(s)
	if err != nil {
		return result{}, err
	}
	captured, err := measureRealCampaigns(s)
	if err != nil {
		return result{}, err
	}
	needed, err := measureNeeded()
	if err != nil {
		return result{}, err
	}
	head := []string{"sampling"}
	for _, c := range campaigns.Standard {
		head = append(head, c.Name)
	}
	table := grid{append(head, "others convicted; clean customers watched; false alerts; false leads")}
	for _, row := range campaigns.Rows {
		sum, err := measureCampaignRow(ctx, row)
		if err != nil {
			return result{}, err
		}
		cells := []string{row.View.String()}
		for _, n := range sum.found {
			cells = append(cells, outOf(n, campaignSeeds))
		}
		table.add(append(cells, fmt.Sprintf("%d; %d; %d; %d", sum.convicted, sum.watched, sum.falseAlerts, sum.falseLeads))...)
	}
	chance := fmt.Sprintf("With known bots drawn at random in the real ISP, LAN and campus, %d times each, **%d cases** became critical or alerted for a C2 server.", randomDraws, byChance)
	return result{blocks: []string{table.String(), captured, needed, chance}}, nil
}

func measureCampaignRow(ctx context.Context, row campaigns.Row) (campaignRow, error) {
	sum := campaignRow{found: make([]int, len(campaigns.Standard))}
	for seed := range uint64(campaignSeeds) {
		r, err := campaigns.New(seed+1, row.Customers, campaigns.Standard).Measure(row.View, row.Length)
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return sum, err
		}
		for i, isFound := range r.Found {
			if isFound {
				sum.found[i]++
			}
		}
		sum.convicted += r.Convicted
		sum.watched += r.Watched
		sum.falseAlerts += len(r.FalseAlerts)
		sum.falseLeads += r.FalseLeads
	}
	return sum, nil
}

// measureRealCampaigns returns the table of the real campaigns.
func measureRealCampaigns(s Setup) (string, error) {
	dir, err := s.capture("campaigns")
	if err != nil {
		return "", err
	}
	campus, err := s.readNetwork(truth.Campus)
	if err != nil {
		return "", err
	}
	table := grid{{"real campaign", "known bots", "C2 server found", "hidden bots found", "benign customers", "other servers that are no candidate"}}
	for _, c := range []struct{ name, file string }{{"Mirai", "mirai-lab-2"}, {"NetSupport RAT", "netsupport"}, {"Hancitor", "hancitor"}} {
		allAttack := c.name == "Mirai"
		r, err := campus.WithCampaign(dir, c.file, allAttack)
		if err != nil {
			return "", err
		}
		hasC2 := "no"
		if r.HasC2 {
			hasC2 = "yes"
		}
		table.add(c.name, fmt.Sprint(r.Known), hasC2, outOf(r.Found, r.Quiet), fmt.Sprint(r.Benign), outOf(r.Others-r.OtherCandidates, r.Others))
	}
	return table.String(), nil
}

// measureNeeded returns the table of the known bots that a botnet needs.
func measureNeeded() (string, error) {
	table := grid{{"known bots for a lead; for an alert", "30 bots", "30 bots, list has 1 % of all", "150 bots", "150 bots, list has 1 % of all"}}
	for _, customers := range []int{1000, 4000, 20_000} {
		cells := []string{finding.Plural(customers, "customer")}
		for _, bots := range []int{30, 150} {
			all, err := campaigns.MeasureNeeded(customers, bots, 0, customers/100)
			if err != nil {
				return "", err
			}
			for _, needed := range all {
				cells = append(cells, fmt.Sprintf("%d; %d", needed.Lead, needed.Alert))
			}
		}
		table.add(cells...)
	}
	return table.String(), nil
}

// listAtRandom returns the number of false cases that random known bots make in the real networks.
func listAtRandom(s Setup) (cases int, err error) {
	for _, n := range []truth.Capture{truth.ISP, truth.LAN, truth.Campus} {
		flows, err := s.readNetwork(n)
		if err != nil {
			return 0, err
		}
		made, err := flows.ListAtRandom(randomDraws, 1)
		if err != nil {
			return 0, err
		}
		cases += len(made)
	}
	return cases, nil
}
