package query

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/internal/escape"
	"github.com/flowhound/flowhound/internal/flow"
)

// NewSuspectsCommand returns flowhound suspects.
func NewSuspectsCommand() *cobra.Command {
	return newListCommand("/api/v1/suspects", "top", "suspects", listSuspects, &cobra.Command{
		Use:   "suspects",
		Short: "list the hosts that are in a case, with their evidence",
		Long: `Lists the suspects (the hosts in cases) of the latest epoch, the most significant
group first. To list the customers to notify, use flowhound infected instead.

  PSEUDONYM       the host; flowhound reveal shows its IP address, given the key file
  BOT_SCORE       the bot score, as in flowhound infected
  CASE            the case number, for flowhound case
  GAIN            the significance of the host's group; none for a case of findings
  CLIENT, SERVER  the host's client and server rank, as multiples of the average

In CSV and JSON output, score is a deprecated name of gain.

` + GainText,
		Example: "  flowhound suspects --top 20\n  flowhound suspects --output json | jq .suspects[].pseudonym",
		Args:    cobra.NoArgs,
	})
}

// newListCommand completes a command that asks the appliance at a path, to which its
// arguments are added. The flag called limit says how many of something to list.
func newListCommand[T any](path, limit, what string, list func(*T) cli.Listing, cmd *cobra.Command) *cobra.Command {
	cmd.ValidArgsFunction = cobra.NoFileCompletions
	ask := AddServerFlag(cmd)
	n := cmd.Flags().Int(limit, 20, "list at most `N` "+what)
	output := cli.AddOutputFlag(cmd, cli.CSV)
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		path := path
		for _, a := range args {
			path += "/" + url.PathEscape(a)
		}
		return printList(cmd, ask(), path+"?"+limit+"="+strconv.Itoa(*n), *output, list)
	}
	return cmd
}

// printList is printAnswer, and tells people why a list may be incomplete.
func printList[T any](cmd *cobra.Command, c *Client, path string, output cli.Format, list func(*T) cli.Listing) error {
	if err := printAnswer(cmd, c, path, output, list); err != nil || output != cli.Table {
		return err
	}
	if s, err := getStanding(cmd.Context(), c); err == nil {
		fmt.Fprint(cmd.ErrOrStderr(), escape.Lines(s.unheard()+troubledRouters(cmd.Context(), c)))
	}
	return nil
}

// troubledRouters says how many routers are silent, broken or sample too little, "" if none
// is: a list without cases is no all clear then.
func troubledRouters(ctx context.Context, c *Client) string {
	var all []heardExporter
	if c.Get(ctx, "/api/v1/exporters", &all) != nil { // a detector alone has none
		return ""
	}
	troubled := slices.DeleteFunc(all, func(e heardExporter) bool { return e.Problem == "" && e.Advice == "" })
	if len(troubled) == 0 {
		return ""
	}
	return "problems with " + finding.Plural(len(troubled), "router") + ", so bots may be missed: see flowhound exporters\n"
}

// NoFlows is what lists say of an epoch without hosts: no flow has been analysed yet, or all have
// left the window.
const NoFlows = "the analysed window has no flows: see flowhound exporters. New flows count at the end of their slice, within 5 minutes by default.\n"

func listSuspects(l *api.Suspects) cli.Listing {
	list := cli.Listing{Columns: []string{"pseudonym", "score", "client", "server", "case", "evidence", "bot_score", "gain"}}
	short := cli.Listing{Columns: []string{"pseudonym", "bot_score", "case", "gain", "client", "server", "evidence"}, Sentences: true}
	for _, s := range l.Suspects {
		list.Rows = append(list.Rows, []any{s.Pseudonym, s.Score, s.ClientRank, s.ServerRank, s.Case, s.Evidence[0], s.BotScore, s.Score})
		var gain any
		if s.Score > 0 { // an older release has the gain only by that name
			gain = s.Score
		}
		short.Rows = append(short.Rows, []any{s.Pseudonym, s.BotScore, s.Case, gain, s.ClientRank, s.ServerRank, s.Evidence[0]})
	}
	window := finding.English.Sprintf("among %d hosts, window ending %s", l.Epoch.Hosts, cli.Minute(l.Epoch.End))
	switch {
	case l.Epoch.Hosts == 0:
		short.Outro = NoFlows
	case l.Total == 0:
		short.Outro = "no suspects " + window + "\n"
	default:
		short.Outro = finding.English.Sprintf("\n%d of %d suspects %s\n", len(l.Suspects), l.Total+l.LeftOut, window)
	}
	list.Short = &short
	return list
}

// printAnswer asks the appliance, and prints what it answers: as JSON as it is,
// otherwise what list makes of it.
func printAnswer[T any](cmd *cobra.Command, c *Client, path string, output cli.Format, list func(*T) cli.Listing) error {
	if output == cli.JSON {
		var answer json.RawMessage
		if err := c.Get(cmd.Context(), path, &answer); err != nil {
			return err
		}
		return cli.PrintJSON(cmd.OutOrStdout(), answer)
	}
	var answer T
	if err := c.Get(cmd.Context(), path, &answer); err != nil {
		return err
	}
	return list(&answer).Print(cmd.OutOrStdout(), output)
}

// NewExportersCommand returns flowhound exporters.
func NewExportersCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "exporters",
		Short: "list the flow exporters (routers) with their rate, loss and problems",
		Long: `Lists the exporters that send flows to the running collector.

  EXPORTER   the configured name, or the source IP of an unconfigured exporter
  RATE       flow records per second
  LOST       loss, calculated from sequence numbers
  SAMPLING   the sampling rate, 1 in N
  TEMPLATES  the number of templates
  FORKS      jumps back to an earlier series of sequence numbers: a sign of two
             senders behind one source IP (spoofing or NAT)
  CLOCK      how far the exporter's clock is ahead, in seconds
  SEEN       seconds since the last packet
  COVERAGE   the share of recent customer flows with a known subscriber, if
             collector.subscribers is set
  PROBLEM    what needs attention, such as unusable packets or a silent exporter

A weak export, such as one without TCP flags, is a problem too: the text says what it costs,
and which setting mends it. Notes below the table propose uplinks, and show what is
detectable at each sampling rate and which window length suits it.
The last lines show how well collector.customers matches the traffic. "Probes dropped"
counts inbound scans, and the part of a customer's own scan that is counted but not stored.`,
		Args: cobra.NoArgs,
	}
	ask := AddServerFlag(cmd)
	output := cli.AddOutputFlag(cmd, cli.CSV)
	cmd.RunE = func(cmd *cobra.Command, _ []string) error {
		s, err := getStanding(cmd.Context(), ask())
		if err != nil {
			return err
		}
		elsewhere := s.elsewhere()
		err = printAnswer(cmd, ask(), "/api/v1/exporters", *output, func(all *[]heardExporter) cli.Listing {
			list := listExporters(*all)
			list.Intro = s.remarks()
			if len(*all) == 0 && elsewhere != "" {
				list.Outro = "no export packet has arrived at this node; " + elsewhere + "\n"
			}
			list.Outro += s.Roles.Collector.paragraph()
			return withCoverage(list, *all)
		})
		if err != nil && elsewhere != "" { // a detector alone
			fmt.Fprint(cmd.ErrOrStderr(), escape.Lines(s.unheard()))
			return fmt.Errorf("%w; %s", err, elsewhere)
		}
		return err
	}
	return cmd
}

// heardExporter is what the list shows of an exporter.
type heardExporter struct {
	Name      string   `json:"name"`
	Problem   string   `json:"problem"`
	Advice    string   `json:"advice"`
	Versions  []int    `json:"versions"`
	Rate      float64  `json:"rate"`
	Records   uint64   `json:"records"`
	Lost      uint64   `json:"lost"`
	Sampling  uint32   `json:"sampling"`
	Templates int      `json:"templates"`
	Forks     uint64   `json:"sequence_forks"`
	ClockSkew float64  `json:"clock_skew"`
	LastSeen  *float64 `json:"last_seen_seconds"`
	Notes     []string `json:"notes"`
	Coverage  *float64 `json:"subscriber_coverage"`
}

const forksLegend = "\nFORKS counts signs that two senders share one source IP (spoofing or NAT). It should be 0.\n"

func listExporters(all []heardExporter) cli.Listing {
	list := cli.Listing{Columns: []string{"exporter", "protocol", "rate", "records", "lost", "sampling", "templates", "forks", "clock", "seen", "problem"}}
	for _, e := range all {
		var seen any
		if e.LastSeen != nil {
			seen = *e.LastSeen
		}
		list.Rows = append(list.Rows, []any{e.Name, Protocols(e.Versions), e.Rate, e.Records, e.Lost, e.Sampling, e.Templates, e.Forks, e.ClockSkew, seen, cmp.Or(e.Problem, e.Advice)})
	}
	list.Outro = forksLegend + exporterNotes(all)
	if len(all) == 0 {
		list.Outro = "no export packet has arrived yet: point a router's NetFlow, IPFIX or sFlow at this machine\n"
	}
	return list
}

// exporterNotes returns a paragraph for each note, with the exporters that it is about.
func exporterNotes(all []heardExporter) (text string) {
	about := map[string][]string{}
	for _, e := range all {
		for _, note := range e.Notes {
			about[note] = append(about[note], e.Name)
		}
	}
	for _, note := range slices.Sorted(maps.Keys(about)) {
		text += fmt.Sprintf("\n%s:\n  %s\n", strings.Join(about[note], ", "), strings.ReplaceAll(note, ". ", ".\n  "))
	}
	return text
}

// Protocols names versions of export protocols as the API tells them.
func Protocols(versions []int) string {
	var names []string
	for _, v := range versions {
		switch v {
		case 10:
			names = append(names, "IPFIX")
		case flow.VersionSFlow:
			names = append(names, "sFlow")
		default:
			names = append(names, "v"+strconv.Itoa(v))
		}
	}
	return strings.Join(names, " ")
}

// standing is what commands read of /api/v1/status.
type standing struct {
	Reason  string   `json:"reason"`
	Notices []string `json:"notices"`
	Roles   struct {
		Collector struct {
			Name string
			customerStatus
		}
		Detector struct{ Collectors []api.Collector }
	} `json:"roles"`
}

func getStanding(ctx context.Context, c *Client) (*standing, error) {
	s := new(standing)
	return s, c.Get(ctx, "/api/v1/status", s)
}

// remarks says why the appliance is not ready, if it is not, and what else an operator
// should know: a port that it cannot open explains why a router is not in the list.
func (s *standing) remarks() (text string) {
	if s.Reason != "" {
		text = "not ready: " + s.Reason + "\n\n"
	}
	for _, notice := range s.Notices {
		text += notice + "\n\n"
	}
	if unheard := s.unheard(); unheard != "" {
		text += unheard + "\n"
	}
	return text
}

// unheard names the collectors for which no slice waits, each in a line.
func (s *standing) unheard() (text string) {
	for _, c := range s.Roles.Detector.Collectors {
		switch {
		case c.WrongClock:
			text += "the clock of collector " + c.Name + " is out of step with the contact log, so results may be late. Its flows still count. This is normal for a few minutes after a long pause.\n"
		case c.LeftOut:
			text += "collector " + c.Name + " is not sending, so bots behind it are missed: run flowhound exporters on that node\n"
		}
	}
	return text
}

// elsewhere says where the routers of other machines' collectors are listed, "" if there
// are none.
func (s *standing) elsewhere() string {
	var names []string
	for _, c := range s.Roles.Detector.Collectors {
		if c.Name != s.Roles.Collector.Name {
			names = append(names, c.Name)
		}
	}
	if len(names) == 0 {
		return ""
	}
	return "for the routers of " + strings.Join(names, ", ") + ", run flowhound exporters there"
}
