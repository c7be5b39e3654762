package console

import (
	"slices"
	"strings"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/problem"
)

// input is a row of "Is data arriving?".
type input struct {
	Name, Page string
	// Tone is fine or warn. It is "" if the input is not set up, or this node cannot tell.
	Tone         string
	Figure, Says string    // one phrase, whose figure is bold
	Detail       string    // a second line
	Time         time.Time // ends that line, unless it is zero
	Spark        *sparkline
}

type inputs []input

// inputs returns the four rows. None is fine while the checklist has a fault of its topic.
func (s source) inputs(service api.ReportService, problems []problem.Problem) inputs {
	var feeds api.Feeds
	_ = s.get("/api/v1/feeds", &feeds) // it fails only if the overview does
	c := s.collecting()
	rows := inputs{c.flows(), c.accounting(problems), feedsInput(feeds), noticesInput(service)}
	for i := range rows {
		row := &rows[i]
		isItsFault := func(p problem.Problem) bool { return p.Level == problem.Fault && strings.EqualFold(p.Topic, row.Name) }
		if at := slices.IndexFunc(problems, isItsFault); at >= 0 && row.Tone != "warn" {
			row.Tone = "warn"
			row.Detail = problems[at].Title
			row.Time = time.Time{}
		}
	}
	return rows
}

// Summary answers the card's question.
func (rows inputs) Summary() toned {
	var faulty []string
	for _, row := range rows {
		if row.Tone == "warn" {
			faulty = append(faulty, strings.ToLower(row.Name))
		}
	}
	switch {
	case len(faulty) > 0:
		return toned{"check " + strings.Join(faulty, ", "), "warn"}
	case slices.ContainsFunc(rows, func(row input) bool { return row.Tone == "" }):
		return toned{Text: "no warning"}
	}
	return toned{"yes, everything", "fine"}
}

func fineIf(isFine bool) string {
	if isFine {
		return "fine"
	}
	return "warn"
}

func someOf(some, all int) string { return finding.English.Sprintf("%d of %d", some, all) }

func feedsInput(answer api.Feeds) input {
	in := input{Name: "Feeds", Page: "feeds"}
	in.Detail, _, _ = strings.Cut(answer.Warning, ". ") // the page of the feeds has the rest
	feeds := answer.Feeds
	if len(feeds) == 0 {
		in.Says = "None"
		return in
	}
	faulty := slices.DeleteFunc(slices.Clone(feeds), isWorking)
	in.Tone = fineIf(len(faulty) == 0)
	in.Figure = someOf(len(feeds)-len(faulty), len(feeds))
	in.Says = "working"
	newest := slices.MaxFunc(feeds, func(a, b api.Feed) int { return a.Newest.Compare(b.Newest) }).Newest
	switch {
	case len(faulty) > 0 && faulty[0].State == wire.FeedStale:
		in.Detail = faulty[0].Name + " is stale: last entry"
		in.Time = faulty[0].Newest
	case len(faulty) > 0:
		in.Detail = faulty[0].Name + " is " + faulty[0].State
	case in.Detail == "" && !newest.IsZero():
		in.Detail = "Last entry"
		in.Time = newest
	}
	return in
}

func isWorking(f api.Feed) bool {
	if f.Role == wire.Infected { // a clean network gets no reports
		return f.State != wire.FeedUnreadable
	}
	return f.State == wire.FeedOK
}

func noticesInput(s api.ReportService) input {
	in := input{Name: "Notices", Page: "tickets"}
	if !isSetUp(s) {
		in.Says = "Not sent from this node"
		return in
	}
	var names, behind []string
	lacking := 0
	for _, o := range s.Outputs {
		names = append(names, o.Name)
		if n := o.Pending + o.Refused; n > 0 {
			lacking = max(lacking, n)
			behind = append(behind, o.Name)
		}
	}
	in.Tone = fineIf(!s.Halted && lacking == 0)
	switch {
	case s.Halted:
		in.Figure = "Stopped"
		in.Detail = "No new notice is sent"
	case lacking > 0:
		in.Figure = finding.Plural(lacking, "event")
		in.Says = "not delivered yet"
		in.Detail = "Waiting for " + withAnd(behind)
	default:
		in.Figure = "All"
		in.Says = "delivered"
		in.Detail = "Sent to " + withAnd(names)
	}
	return in
}

// withAnd lists names in a sentence.
func withAnd(names []string) string {
	if len(names) < 2 {
		return strings.Join(names, "")
	}
	last := len(names) - 1
	return strings.Join(names[:last], ", ") + " and " + names[last]
}
