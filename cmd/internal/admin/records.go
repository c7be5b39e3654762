package admin

import (
	"fmt"
	"io"
	"path/filepath"
	"strings"

	"github.com/flowhound/flowhound/cmd/internal/backup"
	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/defaults"
	"github.com/flowhound/flowhound/cmd/internal/desk/checklist"
	"github.com/flowhound/flowhound/cmd/internal/desk/report"
	"github.com/flowhound/flowhound/cmd/internal/keyholder"
	"github.com/flowhound/flowhound/internal/escape"
)

var recordReaders = backup.Readers{Tickets: report.Changed, Routes: keyholder.RoutesChanged}

const (
	lostVerdicts = `verdicts and dismissals after %s are lost: repeat them before you %s flowhound report,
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
	changedSecrets = `these files stay, but differ from the backup's: %s
  To take the backup's, delete them and restore again.
`
	otherConfig = `the backup has another configuration than this node. To put it in place:
  %s
`
	pausedNotices = `notices are paused. Once the original node is stopped and this one runs:
  %s
`
	replacedRoutes = "  To withdraw those of the previous state: flowhound routes withdraw --all --key %s --output gobgp\n"
)

// tellSetup says what of an archive's secrets and configuration is not in use.
func tellSetup(w io.Writer, done *backup.Restored, archive, configFile string) {
	if len(done.Changed) > 0 {
		fmt.Fprintf(w, changedSecrets, escape.Line(strings.Join(done.Changed, ", ")))
	}
	if done.HasOtherConfig(configFile) {
		archive, _ = filepath.Abs(archive) // tar takes a relative name with a colon for another host
		fmt.Fprintf(w, otherConfig, checklist.Extract(archive, defaults.ConfigName, configFile))
	}
}

// tellRecords says what a restore did about tickets, routes and accounting, and what it leaves to the operator.
func tellRecords(w io.Writer, done *backup.Restored, isPaused bool) {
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
		verb := "start"
		if isPaused {
			verb = "resume"
		}
		fmt.Fprintf(w, lostVerdicts, since, verb)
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
