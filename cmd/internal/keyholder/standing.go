package keyholder

import (
	"cmp"
	"fmt"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/defaults"
	"github.com/flowhound/flowhound/cmd/internal/query"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding"
)

// StandingRoutes counts, by case, the routes in the ledger beside a key file that are not withdrawn.
// It returns none if key file or ledger cannot be read.
func StandingRoutes(keyFile string) map[string]int {
	keys, err := OpenKeys(keyFile)
	if err != nil {
		return nil
	}
	defer keys.Wipe()
	l, err := readLedger(filepath.Join(filepath.Dir(keyFile), ledgerName), keys.Keys)
	if err != nil {
		return nil
	}
	counts := map[string]int{}
	for _, r := range l.Routes {
		if r.Withdrawn.IsZero() {
			counts[r.Case]++
		}
	}
	return counts
}

// RemindOfRoutes makes flowhound judge name the harmless cases that still have routes, if its user can
// read the key file of --config, or else the default one.
func RemindOfRoutes(judge *cobra.Command) *cobra.Command {
	judge.PostRun = func(cmd *cobra.Command, args []string) {
		last := len(args) - 1
		if args[last] != cases.Harmless {
			return
		}
		numbers, _ := query.ParseRanges(args[:last]) // the command has accepted them
		standing := StandingRoutes(cmp.Or(cli.Configured(cmd, cli.KeyFile), defaults.KeyFile()))
		for _, number := range numbers {
			if n := standing[fmt.Sprint(number)]; n > 0 {
				fmt.Fprintf(cmd.ErrOrStderr(), "warning: case %d still has %s: see flowhound routes withdraw --case %[1]d\n", number, finding.Plural(n, "blackhole route"))
			}
		}
	}
	return judge
}
