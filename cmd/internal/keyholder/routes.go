package keyholder

import (
	"bufio"
	"fmt"
	"io"
	"net/netip"
	"strconv"
	"time"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/internal/cli"
)

// Formats of routes that let a network discard what is sent to a host: commands of
// ExaBGP's text API, and those of GoBGP for a shell.
const (
	exabgp cli.Format = "exabgp"
	gobgp  cli.Format = "gobgp"
)

func isRoutes(output cli.Format) bool { return output == exabgp || output == gobgp }

// Commands by speaker, of the prefix, the next hop and the address family. A route has the
// communities BLACKHOLE (RFC 7999 §5) and NO_EXPORT (RFC 1997), so that no other network hears it
// from the one that was told (RFC 7999 §3.2).
var (
	announcements = map[cli.Format]string{
		exabgp: "announce route %[1]s next-hop %[2]s community [65535:666 65535:65281]\n",
		gobgp:  "gobgp global rib add %[1]s nexthop %[2]s community 65535:666,65535:65281 -a %[3]s\n",
	}
	withdrawals = map[cli.Format]string{
		exabgp: "withdraw route %[1]s next-hop %[2]s\n",
		gobgp:  "gobgp global rib del %[1]s -a %[3]s\n",
	}
)

// printRoutes prints a command for each host. Routers that do not know BLACKHOLE have the next hop:
// a route to nowhere by custom (192.0.2.1), or by RFC 6666 (100::/64).
func printRoutes(w io.Writer, command string, hosts []netip.Prefix) error {
	b := bufio.NewWriter(w)
	for _, h := range hosts {
		hop, family := "192.0.2.1", "ipv4"
		if h.Addr().Is6() {
			hop, family = "100::1", "ipv6"
		}
		fmt.Fprintf(b, command, h, hop, family)
	}
	return b.Flush()
}

// routesOf returns the prefixes that hosts get routes for, each once, and says which hosts get none.
func (r *revealCall) routesOf(hosts []revealedHost) (targets []target) {
	seen := map[netip.Prefix]bool{} // an address may be in a case beside its subscriber
	for _, h := range hosts {
		if h.unrouted != "" {
			r.warnings = append(r.warnings, "no route for "+h.Pseudonym+": "+h.unrouted)
		}
		for _, t := range h.routes {
			if !seen[t.prefix] {
				seen[t.prefix] = true
				targets = append(targets, t)
			}
		}
	}
	return targets
}

// announce prints the routes of a case, once they are on disk.
func announce(w io.Writer, keyFile string, speaker cli.Format, number string, targets []target) error {
	prefixes := make([]netip.Prefix, len(targets))
	for i, t := range targets {
		prefixes[i] = t.prefix
	}
	return withLedger(keyFile, func(l *ledger) error {
		now := time.Now().UTC().Truncate(time.Second)
		l.announce(speaker, caseName(number), targets, now)
		if err := l.save(now); err != nil {
			return err
		}
		return printRoutes(w, announcements[speaker], prefixes)
	})
}

// caseName returns the one name that all spellings of a case's number have.
func caseName(number string) string {
	if n, err := strconv.ParseUint(number, 10, 32); err == nil {
		return strconv.FormatUint(n, 10)
	}
	return number
}

// NewRoutesCommand returns flowhound routes.
func NewRoutesCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "routes",
		Short: "list and withdraw the blackhole routes that reveal announced",
		Long: `flowhound reveal --output gobgp or exabgp records each route in routes.json, next to the
key file. These commands need both files, but no running appliance.`,
		Args: cobra.NoArgs,
		RunE: func(cmd *cobra.Command, _ []string) error { return cmd.Help() },
	}
	cmd.AddCommand(newRoutesListCommand(), newWithdrawCommand())
	return cmd
}

// caseRoutes counts the routes that one case has at one speaker.
type caseRoutes struct {
	Case      string     `json:"case"`
	Speaker   cli.Format `json:"speaker"`
	Announced int        `json:"announced"` // and not withdrawn
	Withdrawn int        `json:"withdrawn"`
	Since     time.Time  `json:"since"` // when the first one was announced
}

func newRoutesListCommand() *cobra.Command {
	cmd := &cobra.Command{Use: "list", Short: "count the announced and withdrawn routes of each case; shows no address", Args: cobra.NoArgs}
	key := AddKeyFlag(cmd)
	output := cli.AddOutputFlag(cmd, cli.CSV)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		var counts []caseRoutes
		if err := withLedger(*key, func(l *ledger) error { counts = countRoutes(l.Routes); return nil }); err != nil {
			return err
		}
		if *output == cli.JSON {
			return cli.PrintJSON(cmd.OutOrStdout(), counts)
		}
		list := cli.Listing{Columns: []string{"case", "speaker", "announced", "withdrawn", "since"}}
		for _, c := range counts {
			list.Rows = append(list.Rows, []any{c.Case, string(c.Speaker), c.Announced, c.Withdrawn, c.Since})
		}
		if len(counts) == 0 {
			list.Outro = "no routes were announced\n"
		}
		return list.Print(cmd.OutOrStdout(), *output)
	}
	return cmd
}

// countRoutes counts by case and speaker, in the order in which these were first announced.
func countRoutes(routes []route) []caseRoutes {
	counts, places := []caseRoutes{}, map[routeKey]int{}
	for _, r := range routes {
		key := routeKey{Case: r.Case, Speaker: r.Speaker}
		if _, ok := places[key]; !ok {
			places[key], counts = len(counts), append(counts, caseRoutes{Case: r.Case, Speaker: r.Speaker, Since: r.Announced})
		}
		c := &counts[places[key]]
		if r.Announced.Before(c.Since) {
			c.Since = r.Announced
		}
		if r.Withdrawn.IsZero() {
			c.Announced++
		} else {
			c.Withdrawn++
		}
	}
	return counts
}
