// Package league holds flowhound league and its subcommands: cards, status and the daily round.
package league

import (
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/netip"
	"path/filepath"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/defaults"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/federation/identity"
	"github.com/flowhound/flowhound/internal/escape"
	"github.com/flowhound/flowhound/league"
)

// leagueExperimental begins the help of the commands that explain a league or take part in it.
const leagueExperimental = `Experimental: the protocol has had no outside security review. Read the known weaknesses
in docs/league.md before you join.

`

// NewCommand returns flowhound league. newLogger makes the logger of league run from its
// standard error.
func NewCommand(newLogger func(io.Writer) *slog.Logger) *cobra.Command {
	cmd := &cobra.Command{
		Use:   "league",
		Short: "find botnets together with other operators (experimental); off unless you join",
		Long: leagueExperimental + `One operator's edge sees about a tenth of a botnet's links, which is often too few to
find it. In a league, operators send a coordinator pseudonymised links between their
customers and outside hosts. The coordinator has no customers of its own. Each operator
gets back the groups that contain its customers, as ordinary cases. docs/league.md
describes which data is shared with whom.

Without a subcommand, shows the partners and the last round. With --dry-run, shows what the
next round would share, and sends nothing.`,
		Example: `  flowhound league card --name isp-a --address league.isp-a.example:8475 --networks own.txt > isp-a.card
  flowhound league add isp-b.card isp-c.card cert.card   # compare the fingerprints by telephone
  flowhound league --dry-run
  flowhound league run                                   # a round each night`,
		Args: cobra.NoArgs,
	}
	dir := addLeagueFlag(cmd)
	member := addMemberFlags(cmd)
	dry := cmd.Flags().Bool("dry-run", false, "show what a round would share, and send nothing")
	output := cli.AddOutputFlag(cmd)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		if *dry {
			return dryRun(cmd, member, *dir, *output)
		}
		return showLeague(cmd.OutOrStdout(), *dir, *output)
	}
	cmd.AddCommand(newLeagueCardCommand(), newLeagueAddCommand(), newLeagueRemoveCommand(), newLeagueRunCommand(newLogger))
	return cmd
}

// addLeagueFlag gives cmd the flag that names the league's directory.
func addLeagueFlag(cmd *cobra.Command) *string {
	dir := cmd.Flags().String("dir", filepath.Join(filepath.Dir(defaults.KeyFile()), "league"), "`directory` with this node's league key and the peer records")
	cli.Bind(cmd, "dir", cli.LeagueDir)
	return dir
}

// leagueStatus is what --output json prints.
type leagueStatus struct {
	Members []leagueMember `json:"members"` // this one first
	Last    *league.Report `json:"last_round,omitempty"`
}

type leagueMember struct {
	Name        string         `json:"name"`
	Role        identity.Role  `json:"role"`
	Address     string         `json:"address"`
	Networks    []netip.Prefix `json:"networks"`
	Fingerprint string         `json:"fingerprint"`
}

func showLeague(w io.Writer, dir string, output cli.Format) error {
	cards, err := identity.Cards(dir)
	if err != nil {
		return err
	}
	status := leagueStatus{Members: []leagueMember{}}
	table := cli.Listing{Columns: []string{"name", "role", "address", "networks", "fingerprint"}}
	for _, c := range cards {
		status.Members = append(status.Members, leagueMember{c.Name, c.Role, c.Address, append([]netip.Prefix{}, c.Networks...), c.Fingerprint()})
		table.Rows = append(table.Rows, []any{c.Name, string(c.Role), c.Address, len(c.Networks), c.Fingerprint()})
	}
	if status.Last, err = (league.Journal{Dir: dir}).Last(); err != nil {
		return err
	}
	if output == cli.JSON {
		return cli.PrintJSON(w, status)
	}
	switch {
	case len(cards) == 0:
		table.Outro = "this node is not in a league: flowhound league card creates its peer record; read docs/league.md first\n"
	case status.Last == nil:
		table.Outro = "\nno round yet\n"
	default:
		table.Outro = "\n" + cli.Wrap(cli.Minute(status.Last.Time)+": "+status.Last.String(), 0, 2) + "\n"
	}
	return table.Print(w, output)
}

// dryRun says what a round would tell at most.
func dryRun(cmd *cobra.Command, m *memberFlags, dir string, output cli.Format) error {
	cards, err := identity.Cards(dir)
	if err != nil {
		return err
	}
	if len(cards) == 0 || cards[0].Role != identity.Operator {
		return errors.New("this node shares nothing, because it has no operator's peer record; flowhound league card creates one without sending it anywhere")
	}
	cfg, err := m.config(dir)
	if err != nil {
		return err
	}
	told, err := league.WouldTell(cmd.Context(), cfg)
	if err != nil {
		return err
	}
	if output == cli.JSON {
		return cli.PrintJSON(cmd.OutOrStdout(), told)
	}
	searcher := "the coordinator"
	for _, c := range cards {
		if c.Role == identity.Searcher {
			searcher = c.Name
		}
	}
	text := finding.English.Sprintf("a round would share at most the following. Each partner would get blinded values for %d outside hosts, and %s would get the tokens (shared pseudonyms) of these hosts and %d links of %d customers. Customers are numbered for that round only. Nothing was sent.",
		told.Names, searcher, told.Links, told.Customers)
	if told.Names == 0 {
		text += " No customer has enough outside peers. Check that your peer record lists your networks and that the detector receives flows."
	}
	_, err = fmt.Fprintln(cmd.OutOrStdout(), cli.Wrap(escape.Lines(text), 0, 2))
	return err
}
