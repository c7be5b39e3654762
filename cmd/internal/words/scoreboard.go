package words

import (
	"strconv"
	"strings"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/detector/api"
)

// Scoreboard returns a scoreboard as a table, after an empty line.
func Scoreboard(s api.Scoreboard) string {
	list := cli.Listing{
		Intro:   "\nInfected customers, by who knew of them:\n",
		Columns: []string{"days", "family", "reported_only", "found_only", "both", "hours_earlier"},
	}
	for _, t := range s.Rows {
		list.Rows = append(list.Rows, []any{t.Days, t.Family, t.ReportedOnly, t.FoundOnly, t.Both, t.SayHoursEarlier()})
	}
	return table(list)
}

// Outcomes returns what became of the tickets as a table, after an empty line. It is "" without periods.
func Outcomes(periods []api.TicketOutcomes) string {
	if len(periods) == 0 {
		return ""
	}
	list := cli.Listing{
		Intro:   "\nTickets, by outcome:\n",
		Columns: []string{"days", "opened", "returned", "cleaned", "quiet", "hours_to_end"},
	}
	for _, o := range periods {
		hours := "-"
		if o.HoursToEnd != nil {
			hours = strconv.FormatFloat(*o.HoursToEnd, 'f', 1, 64)
		}
		list.Rows = append(list.Rows, []any{o.Days, o.Opened, o.Returned, o.Cleaned, o.Quiet, hours})
	}
	return table(list)
}

func table(list cli.Listing) string {
	var b strings.Builder
	_ = list.Print(&b, cli.Table) // a Builder takes all
	return b.String()
}
