package main

import (
	"context"
	"fmt"
	"strings"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/testbench"
)

// addSampledDemo adds the flags of the sampled demonstration. The function that it returns runs that,
// with those settings of c that the user has changed.
func addSampledDemo(cmd *cobra.Command) func(ctx context.Context, c testbench.DemoConfig) (*shownDemo, error) {
	s, f := testbench.DefaultSampledDemoConfig(), cmd.Flags()
	f.IntVar(&s.Sampling, "sampling", 0, "simulate edge routers that sample 1 in `N` packets, from 100 to 1024")
	f.BoolVar(&s.Outbound, "outbound", false, "with --sampling: export only what customers send")
	f.IntVar(&s.Known, "known", 0, "with --sampling: `number` of each botnet's customers that a feed lists as infected")
	for _, other := range []string{"botnet", "view", "probes", "web", "no-prefixes"} {
		cmd.MarkFlagsMutuallyExclusive("sampling", other)
	}
	return func(ctx context.Context, c testbench.DemoConfig) (*shownDemo, error) {
		s.Seed, s.Progress = c.Seed, c.Progress
		if f.Changed("hosts") {
			s.Share, s.Customers = min(0.1, s.Share*float64(s.Customers)/float64(max(1, c.Hosts))), c.Hosts // as many bots
		}
		if f.Changed("bots") {
			s.Share = c.Share
		}
		d, err := testbench.RunSampledDemo(ctx, s)
		if err != nil {
			return nil, err
		}
		return &shownDemo{Appliance: d.Appliance, result: d.SampledDemoResult, truth: listSampledDemo(&d.SampledDemoResult), found: d.Found}, nil
	}
}

// listSampledDemo says of each botnet how much of it was found.
func listSampledDemo(r *testbench.SampledDemoResult) cli.Listing {
	list := cli.Listing{Intro: truthIntro, Columns: []string{"botnet", "customers", "found", "others", "infected", "watch", "confidence", "behaviour"}}
	for _, b := range r.Botnets {
		list.Rows = append(list.Rows, []any{b.Name, b.Customers, b.Found, b.Others, b.Infected, b.Watch, string(b.Level), b.Is})
	}
	var b strings.Builder
	b.WriteString("\nFOUND counts the bots in the botnet's cases, and OTHERS the other hosts in those cases.\nINFECTED and WATCH count the bots on each list. Bots listed with --known are not counted.\n")
	b.WriteString(finding.English.Sprintf("Of %d benign customers, %d are on the infected list, and %d on the watch list.\n", r.Benign.Customers, r.Benign.Infected, r.Benign.Watch))
	seen := "both directions"
	if r.Outbound {
		seen = "outbound only"
	}
	fmt.Fprintf(&b, "\na day at 1:%d, %s: %d flow records in %d packets, in %.0f s\n", r.Sampling, seen, r.Flows, r.Packets, r.Seconds)
	if r.Lost > 0 {
		fmt.Fprintf(&b, lostFlows, r.Lost)
	}
	verdict := "were NOT found"
	if r.Found {
		verdict = "were found"
	}
	fmt.Fprintf(&b, "the busy botnets, %s and %s, %s\n", r.Botnets[0].Name, r.Botnets[1].Name, verdict)
	b.WriteString(`
Low-traffic bots leave too few sampled packets, and bots inside BitTorrent's DHT look like
file sharers. Shared peers alone put customers on the watch list. Known bots among them
(--known 5) move these customers to the infected list, and expose bots on web ports.
`)
	list.Outro = b.String()
	return list
}
