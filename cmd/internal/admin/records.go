package admin

import (
	"fmt"
	"io"
	"path/filepath"

	"github.com/flowhound/flowhound/cmd/internal/backup"
	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/desk/report"
	"github.com/flowhound/flowhound/cmd/internal/keyholder"
	"github.com/flowhound/flowhound/internal/escape"
)

var recordReaders = backup.Readers{Tickets: report.Changed, Routes: keyholder.RoutesChanged}

const (
	lostVerdicts = `verdicts and dismissals after %s are lost: repeat them before you start flowhound report,
  or it reports cleared customers again and retracts confirmed ones
`
	lostTickets = `warning: tickets opened after %s are unknown: %s
  If flowhound report ran after that time, close those tickets and release their customers yourself:
  no event will end them. Customers who are still infected get a new incident.
`
	lostRoutes = `warning: blackhole routes announced after %s are unknown: %s
  If you announced any, delete them in the BGP speaker yourself: flowhound routes withdraw omits them.
`
	lostAccounting = `warning: accounting after %s is unknown: %s
  Until its next record, an address can count for the subscriber who held it then.
`
	replacedRoutes = "  To withdraw those of the previous state: flowhound routes withdraw --all --key %s --output gobgp\n"
)

// tellRecords says what a restore did about tickets, routes and accounting, and what it leaves to the operator.
func tellRecords(w io.Writer, done *backup.Restored) {
	since := cli.Minute(done.Time)
	if done.Rotated {
		fmt.Fprintln(w, "kept the key generations from after the backup")
	}
	if done.Tickets.Kept {
		fmt.Fprintln(w, "kept the state of flowhound report: open tickets will end as usual")
	}
	if done.Routes.Kept {
		fmt.Fprintln(w, "kept routes.json: flowhound routes withdraw knows the routes from after the backup")
	}
	if done.Accounting.Kept {
		fmt.Fprintln(w, "kept the table of subscribers: it has the accounting from after the backup")
	}
	if gap := done.Accounting.Gap; gap != nil {
		fmt.Fprintf(w, lostAccounting, since, escape.Line(gap.Error()))
	}
	if done.Tickets != (backup.Record{}) {
		fmt.Fprintf(w, lostVerdicts, since)
	}
	if gap := done.Tickets.Gap; gap != nil {
		fmt.Fprintf(w, lostTickets, since, escape.Line(gap.Error()))
	}
	if gap := done.Routes.Gap; gap != nil {
		fmt.Fprintf(w, lostRoutes, since, escape.Line(gap.Error()))
		keys := filepath.Join(done.Replaced, "keys")
		if done.Replaced != "" && len(keyholder.StandingRoutes(keys)) > 0 {
			fmt.Fprintf(w, replacedRoutes, keys)
		}
	}
}
