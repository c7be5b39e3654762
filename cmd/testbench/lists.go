package main

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/testbench"
	"github.com/flowhound/flowhound/testbench/lists"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

func newBotsCommand() *cobra.Command {
	var names []string
	for _, k := range slices.Concat(subscriber.Bots, subscriber.Benign) {
		names = append(names, k.Name)
	}
	cmd := &cobra.Command{
		Use:   "bots",
		Short: "measure the detection rate and false positives for single bots",
		Long: `Generates days of traffic for bots and for benign subscribers that resemble them, each with
ordinary browsing. The bots scan ports, send spam, brute-force logins, flood or connect to a known
C2 server. A simulated router samples the packets, and the collector and detector analyse its flow
records. The run takes some minutes.

Each combination of kind and view is a separate network. Subscribers are added until it has enough
flow records, so a cell with busy, unsampled subscribers covers few days. The table shows how many.`,
		Example: `  testbench bots
  testbench bots --kind mail-relay,spammer --view 1000-outbound --list`,
	}
	var c lists.GeneratedConfig
	kinds := cmd.Flags().StringSlice("kind", names, "`list` of kinds of subscribers")
	views := cmd.Flags().StringSlice("view", lists.GeneratedViews, viewUsage)
	cmd.Flags().IntVar(&c.Records, "records", 650_000, "`number` of flow records that are enough for a cell")
	cmd.Flags().IntVar(&c.LeastDays, "least-days", 10, "minimum `number` of subscriber-days per cell")
	cmd.Flags().IntVar(&c.BotDays, "bot-days", 200, "maximum `number` of subscriber-days per cell of bots")
	cmd.Flags().IntVar(&c.Window, "window-days", 1, "`number` of days in the window; above 1, each subscriber-day in the table is one such window")
	cmd.Flags().Uint64Var(&c.Seed, "seed", 1, "random seed `number` for subscribers and packet sampling")
	cmd.Flags().BoolVar(&c.Hosts, "list", false, "list the missed bots and the benign subscribers on either list, with their findings")
	return measures(cmd, func(ctx context.Context) (f figures, err error) {
		for _, name := range *kinds {
			k, known := subscriber.Named(name)
			if !known || !slices.Contains(names, name) {
				return nil, fmt.Errorf("kind %q: want one of %s", name, strings.Join(names, ", "))
			}
			c.Kinds = append(c.Kinds, k)
		}
		if c.Views, err = parseViews(*views); err != nil {
			return nil, err
		}
		bar := testbench.NewProgress(cmd.ErrOrStderr(), "measuring", uint64(len(c.Kinds)*len(c.Views)), "networks")
		return lists.MeasureGenerated(ctx, c, func(done int) { bar.At(uint64(done)) })
	})
}

const viewUsage = "`list` of sampling rates; 1000-outbound is 1:1000 of what subscribers send"

func parseViews(texts []string) (views []subscriber.View, err error) {
	for _, text := range texts {
		v, err := lists.ParseView(text)
		if err != nil {
			return nil, err
		}
		views = append(views, v)
	}
	return views, nil
}
