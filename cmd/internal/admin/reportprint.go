package admin

import (
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/desk/report"
	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/cmd/internal/query"
	"github.com/flowhound/flowhound/cmd/internal/words"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/escape"
	"github.com/flowhound/flowhound/internal/flow"
)

func printPreview(w io.Writer, p *report.Preview, cfg report.Config, output cli.Format) error {
	if output == cli.JSON {
		return cli.PrintJSON(w, p)
	}
	list := cli.Listing{Columns: []string{"event", "time", "case", "host"}, Sentences: true}
	for _, e := range slices.Concat(p.Events, p.Held) {
		list.Rows = append(list.Rows, []any{string(e.Type), e.Flow().Time, query.UnlessZero(int(e.Findings[0].Case)), e.Pseudonym + "\n" + e.Findings[0].Text})
	}
	if p.Revealed != nil {
		var err error
		if list, err = listRevealed(p.Revealed); err != nil {
			return err
		}
	}
	list.Outro = fmt.Sprintf("\ndry run: %s would be sent\n", finding.Plural(len(p.Events), "event"))
	for _, name := range slices.Sorted(maps.Keys(p.Recaps)) {
		list.Outro += fmt.Sprintf("output %s would catch up on %s\n", name, finding.Plural(p.Recaps[name], "earlier incident"))
	}
	if len(p.Held) > 0 {
		list.Outro += fmt.Sprintf("%s would be held until flowhound report resume: report.max_per_hour is %d\n", finding.Plural(len(p.Held), "notice"), cfg.MaxPerHour)
	}
	for _, reason := range slices.Sorted(maps.Keys(p.Skipped)) {
		if n := p.Skipped[reason]; n > 0 {
			list.Outro += fmt.Sprintf("%s skipped: %s\n", finding.Plural(n, "infected host"), reason)
		}
	}
	if list.Short != nil {
		list.Short.Outro = list.Outro
	}
	if err := list.Print(w, output); err != nil {
		return err
	}
	return printReviewQueue(w, p.Review, output)
}

// listRevealed lists events as a ticket system reads them.
func listRevealed(events []report.RevealedEvent) (cli.Listing, error) {
	list := cli.Listing{Columns: []string{"event", "waits", "flow", "host", "subscriber_text"}}
	list.Short = &cli.Listing{Columns: []string{"event", "waits", "flow", "host"}, Sentences: true}
	for _, revealed := range events {
		var e struct {
			Type, Address, Subscriber, Attribution, Message string
			flow.Evidence
			SubscriberText string `json:"subscriber_text"`
		}
		if err := json.Unmarshal(revealed.Event, &e); err != nil {
			return list, err
		}
		host := e.Address
		if e.Public != "" {
			host += " behind " + e.Public
		}
		if e.Subscriber != "" {
			host += fmt.Sprintf(", %s (%s)", e.Subscriber, e.Attribution)
		}
		e.Public = ""
		waits := cmp.Or(revealed.Waits, "-")
		evidence := words.Flow(&e.Evidence)
		cell := escape.Line(host) + "\n" + e.Message
		list.Rows = append(list.Rows, []any{e.Type, waits, evidence, cell, e.SubscriberText})
		if e.SubscriberText != "" {
			cell += "\nText for the subscriber:\n" + strings.ReplaceAll(e.SubscriberText, "\n\n", "\n")
		}
		list.Short.Rows = append(list.Short.Rows, []any{e.Type, waits, evidence, cell})
	}
	return list, nil
}

func printReportStatus(w io.Writer, s *report.Status, output cli.Format) error {
	if output == cli.JSON {
		return cli.PrintJSON(w, s)
	}
	var b strings.Builder
	fmt.Fprintln(&b, escape.Line(s.Service.Says))
	if s.Paused {
		b.WriteString("PAUSED: stop the original node, repeat the verdicts, dismissals and cleanups since the backup, and then run flowhound report resume\n")
	}
	finding.English.Fprintf(&b, "reported: %d infected, %d quiet again\n", s.Infected, s.Quiet)
	if s.Walled > 0 {
		finding.English.Fprintf(&b, "in the walled garden: %d\n", s.Walled)
	}
	if !s.Epoch.IsZero() {
		fmt.Fprintf(&b, "infected list read up to %s\n", cli.Minute(s.Epoch))
	}
	if s.Blind != "" && s.Service.State != api.ReportBlind {
		fmt.Fprintf(&b, "no customer can be reported as quiet: %s\n", escape.Line(s.Blind))
	}
	if o := s.Outage; !o.Since.IsZero() {
		fmt.Fprintf(&b, "an exporter of collector %s is silent since %s: customers without later activity cannot be reported as quiet\n",
			escape.Line(o.Collector), cli.Minute(o.Since))
	}
	for _, name := range slices.Sorted(maps.Keys(s.Pending)) {
		fmt.Fprintf(&b, "output %s: %s pending\n", name, finding.Plural(s.Pending[name], "event"))
		b.WriteString(describeFailure(s, name))
	}
	b.WriteString(describeRefused(s.Refused))
	var held [][]score.Part
	for _, e := range s.Held {
		held = append(held, e.Findings)
	}
	list := listByCase(held)
	if !s.Stopped.IsZero() {
		fmt.Fprintf(&b, "\nSTOPPED by report.max_per_hour since %s: %s\n", cli.Minute(s.Stopped), finding.Plural(len(s.Held), "held notice"))
		list.Outro = fmt.Sprintf("\nto drop a case's notices: flowhound report discard --case N\nto send them and resume:  flowhound report resume --max %d\n", len(s.Held))
	}
	list.Intro = b.String()
	if err := list.Print(w, output); err != nil {
		return err
	}
	return printReviewQueue(w, s.Review, output)
}

// describeFailure returns the lines that say why an output takes no events, "" if it does.
func describeFailure(s *report.Status, name string) string {
	outputs := s.Service.Outputs
	i := slices.IndexFunc(outputs, func(o api.ReportOutput) bool { return o.Name == name })
	if i < 0 || outputs[i].Error == "" {
		return ""
	}
	o := outputs[i]
	lines := fmt.Sprintf("  failing since %s: %s\n", cli.Minute(o.Since), escape.Line(o.Error))
	remedy := "restart flowhound report"
	if s.InAppliance {
		remedy = "reload the appliance"
	}
	if o.Gone {
		lines += "  no more attempts: repair the receiver or its url, and " + remedy + "\n"
	}
	return lines
}

// describeRefused returns the lines about the mails that are set aside, "" if none is.
func describeRefused(mails []report.RefusedMail) string {
	const most = 10
	if len(mails) == 0 {
		return ""
	}
	var b strings.Builder
	fmt.Fprintf(&b, "\nREFUSED and set aside: %s\n", finding.Plural(len(mails), "mail"))
	for _, m := range mails[:min(len(mails), most)] {
		what := fmt.Sprintf("%s %s", m.Type, m.Pseudonym)
		if m.IsSuperseded {
			what = "replaced by a later mail of its ticket"
		}
		fmt.Fprintf(&b, "  output %s, event %s: %s\n    %s: %s\n", m.Output, m.Event, what, cli.Minute(m.Time), escape.Line(m.Answer))
	}
	if len(mails) > most {
		b.WriteString("  --output json lists the others\n")
	}
	b.WriteString("the SMTP server's log has the cause; a mail is tried again every hour and at a restart, unless it is replaced\n")
	b.WriteString("to give them up: flowhound report discard --refused\n")
	return b.String()
}

// printReviewQueue prints the queue by case.
func printReviewQueue(w io.Writer, queue []api.Ticket, output cli.Format) error {
	if len(queue) == 0 {
		return nil
	}
	var waiting [][]score.Part
	for _, t := range queue {
		waiting = append(waiting, t.Findings)
	}
	list := listByCase(waiting)
	list.Intro = fmt.Sprintf("\nwaiting for review: %s\n", finding.Plural(len(queue), "customer"))
	list.Outro = "\nto send notices:      Tickets in the console\nto send a whole case: flowhound judge N botnet --reason malware\n"
	return list.Print(w, output)
}

// listByCase sums customers by the cases of their findings, the largest first.
func listByCase(customers [][]score.Part) cli.Listing {
	var sources []notice.Source
	counts, examples := map[notice.Source]int{}, map[notice.Source]string{}
	for _, findings := range customers {
		seen := map[notice.Source]bool{}
		for _, p := range findings {
			s := notice.Source{Kind: p.Kind, Case: p.Case}
			if counts[s] == 0 {
				sources, examples[s] = append(sources, s), p.Text
			}
			if !seen[s] {
				seen[s] = true
				counts[s]++
			}
		}
	}
	slices.SortStableFunc(sources, func(a, b notice.Source) int { return cmp.Compare(counts[b], counts[a]) })
	list := cli.Listing{Columns: []string{"case", "kind", "customers", "example"}, Sentences: true}
	for _, s := range sources {
		list.Rows = append(list.Rows, []any{query.UnlessZero(int(s.Case)), s.Kind, counts[s], examples[s]})
	}
	return list
}
