package keyholder

import (
	"fmt"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/query"
	"github.com/flowhound/flowhound/cmd/internal/words"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/escape"
)

// list prints the dismissals in force.
func (c *dismissCall) list() error {
	var all api.Dismissals
	if err := c.client.Get(c.cmd.Context(), dismissalsPath, &all); err != nil {
		return err
	}
	return c.printDismissals(all.Dismissals)
}

func (c *dismissCall) printDismissals(all []api.Dismissal) error {
	if c.output == cli.JSON {
		return cli.PrintJSON(c.cmd.OutOrStdout(), api.Dismissals{Dismissals: all})
	}
	list := cli.Listing{Columns: []string{"pseudonym", "kind", "since", "until", "by", "reason"}}
	short := cli.Listing{Columns: []string{"kind", "since", "until", "host"}, Sentences: true, Outro: "\n" + finding.Plural(len(all), "dismissal") + "\n"}
	for _, d := range all {
		list.Rows = append(list.Rows, []any{d.Pseudonym, d.Kind, d.Since, d.Until, d.By, d.Reason})
		short.Rows = append(short.Rows, []any{d.Kind, d.Since, d.Until, d.Pseudonym + "\n" + words.WhyDismissed(d)})
	}
	list.Short = &short
	return list.Print(c.cmd.OutOrStdout(), c.output)
}

// printChanged says how a customer stands after a change. Programs get the customer's dismissals.
func (c *dismissCall) printChanged(changed []dismissee) error {
	if c.output != cli.Table {
		all := []api.Dismissal{}
		for _, d := range changed {
			all = append(all, d.host.Dismissals...)
		}
		return c.printDismissals(slices.Compact(all))
	}
	var b strings.Builder
	for _, d := range changed {
		if d.Subscriber != "" {
			b.WriteString("subscriber " + escape.Line(d.Subscriber) + " ")
		}
		fmt.Fprintf(&b, "%s: %s\n", d.Pseudonym, query.ListOf(&d.host))
		words.SayFindings(&b, "  ", d.host.Findings)
		words.SayCleared(&b, "  ", &d.host)
	}
	isInfected := slices.ContainsFunc(changed, func(d dismissee) bool { return d.host.List == score.Infected })
	if !c.dismissal.Undo && !isInfected {
		b.WriteString("If this customer was notified, flowhound report now sends a retraction.\n")
	}
	_, err := fmt.Fprint(c.cmd.OutOrStdout(), escape.Lines(b.String()))
	return err
}
