package keyholder

import (
	"cmp"
	"errors"
	"fmt"
	"net/netip"
	"slices"
	"time"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/desk/holder"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/internal/escape"
	"github.com/flowhound/flowhound/internal/flow"
)

// repeatMoved is how long --moved prints a withdrawal again. It runs from a timer, so a later run makes up for
// a command that the speaker missed.
const repeatMoved = 10 * time.Minute

// withdrawCall is one call of routes withdraw.
type withdrawCall struct {
	cmd   *cobra.Command
	audit func() string
	table tableFile

	number, reason string
	speaker        cli.Format
	all, moved     bool
	within         []netip.Prefix // the hosts that are named; none for all

	holders register // with --moved
}

func newWithdrawCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "withdraw [ADDRESS|PREFIX...]",
		Short: "print the commands that withdraw blackhole routes, by case, by host or all at once",
		Long: `Prints a withdraw command for each route that was announced for a case, including the
routes of hosts that have since left the case. A route that was also announced for another
case stays until you withdraw it for that case too.

If you pass addresses or prefixes, only their routes are withdrawn. Without --case, they are
withdrawn for every case. Each host is logged in the audit file.

--moved withdraws only the routes of addresses that their subscriber no longer holds. Run it
every minute, so that no route blocks the next holder. It repeats a command for 10 minutes.

If the commands did not reach the BGP speaker, run the same command again. It prints
withdrawn routes for another 90 days.`,
		Example: `  flowhound routes withdraw --case 7 --output gobgp | sh
  flowhound routes withdraw 198.51.100.7 --output gobgp --reason "router replaced" | sh
  flowhound routes withdraw --moved --output gobgp | sh
  flowhound routes withdraw --all --output exabgp > /run/exabgp/exabgp.in`,
	}
	key := AddKeyFlag(cmd)
	c := &withdrawCall{cmd: cmd, audit: addAuditFlag(cmd, key), table: addTableFlag(cmd, key)}
	cmd.Flags().StringVar(&c.number, "case", "", "withdraw the routes of case `N`, or of the ticket number that you passed to reveal")
	cmd.Flags().BoolVar(&c.all, "all", false, "withdraw the routes of all cases")
	cmd.Flags().BoolVar(&c.moved, "moved", false, "withdraw the routes of addresses that their subscriber no longer holds")
	cmd.Flags().StringVar(&c.reason, "reason", "", "the `reason`, for the audit file")
	cmd.Flags().StringVar((*string)(&c.speaker), "output", "", "print commands for `gobgp|exabgp` (required)")
	cmd.RunE = func(_ *cobra.Command, args []string) error {
		if err := c.check(args); err != nil {
			return err
		}
		return withLedger(*key, c.run)
	}
	return cmd
}

func (c *withdrawCall) check(args []string) error {
	if !isRoutes(c.speaker) {
		return errors.New("withdraw: want --output gobgp or --output exabgp")
	}
	if c.all == (c.number != "" || len(args) > 0 || c.moved) {
		return errors.New("withdraw: want --case N, addresses, --moved, or --all alone; flowhound routes list shows the cases")
	}
	for _, text := range args {
		p, err := holder.ParsePrefix(text)
		if err != nil {
			return fmt.Errorf("withdraw %q: %w", text, err)
		}
		c.within = append(c.within, p)
	}
	c.number = caseName(c.number)
	return nil
}

// chosen reports whether a route is asked for, of whichever speaker.
func (c *withdrawCall) chosen(r route) bool {
	if c.moved && !c.isDue(r) {
		return false
	}
	return (c.number == "" || r.Case == c.number) && (len(c.within) == 0 || slices.ContainsFunc(c.within, r.prefix.Overlaps))
}

// isDue reports whether --moved prints a route.
func (c *withdrawCall) isDue(r route) bool {
	isRecent := r.Withdrawn.IsZero() || c.holders.Now.Sub(r.Withdrawn) < repeatMoved
	return isRecent && c.holders.hasMoved(r)
}

// readHolders refuses a table without subscribers, by which every route would seem to have moved.
func (c *withdrawCall) readHolders(keys *pseudonym.Keys, now time.Time) error {
	table, err := c.table.read(keys)
	if err != nil {
		return err
	}
	if !table.InUse() {
		return fmt.Errorf("withdraw --moved: %s has no subscribers: pass the collector's file with --subscribers", c.table.path())
	}
	c.holders = register{holder.Register{Keys: keys, Table: table, Now: now}}
	return nil
}

func (c *withdrawCall) run(l *ledger) error {
	now := time.Now().UTC().Truncate(time.Second)
	if c.moved {
		if err := c.readHolders(l.keys, now); err != nil {
			return err
		}
	}
	free, kept := l.withdraw(c.speaker, c.chosen, now)
	c.warn("still announced for that case", kept)
	c.warn("run this again with that --output", slices.DeleteFunc(slices.Clone(l.Routes), func(r route) bool { return !c.chosen(r) || !r.Withdrawn.IsZero() }))
	switch isNone := len(free)+len(kept) == 0; {
	case isNone && c.moved:
		return nil
	case isNone:
		return fmt.Errorf("withdraw: %s has no such route for %s; flowhound routes list shows what it has", l.path, c.speaker)
	}
	if err := c.note(l.keys, free); err != nil {
		return err
	}
	if err := l.save(now); err != nil {
		return err
	}
	return printRoutes(c.cmd.OutOrStdout(), withdrawals[c.speaker], free)
}

// warn tells of routes that are not withdrawn, case by case.
func (c *withdrawCall) warn(why string, routes []route) {
	for _, n := range countRoutes(routes) {
		fmt.Fprintf(c.cmd.ErrOrStderr(), "not withdrawn: %s of case %s for %s: %s\n", finding.Plural(n.Announced, "route"), escape.Line(n.Case), n.Speaker, why)
	}
}

// note leaves an audit line for each host whose address is about to be printed.
func (c *withdrawCall) note(keys *pseudonym.Keys, hosts []netip.Prefix) error {
	r := CommandRequest(c.cmd)
	r.Case, r.Reason = cmp.Or(c.number, r.Case), cmp.Or(c.reason, r.Reason)
	addresses := make([]flow.Addr, len(hosts))
	for i, h := range hosts {
		addresses[i] = flow.AddrFrom(h.Addr())
	}
	return holder.Note(keys, c.audit(), r, addresses)
}
