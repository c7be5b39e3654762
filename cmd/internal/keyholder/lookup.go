package keyholder

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"net/url"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/desk/holder"
	"github.com/flowhound/flowhound/cmd/internal/desk/xarf"
	"github.com/flowhound/flowhound/cmd/internal/query"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/escape"
	"github.com/flowhound/flowhound/internal/flow"
)

// lookedUp is what the appliance knows of a host under one of its pseudonyms.
type lookedUp struct {
	Host       string   `json:"host"`                 // its address, or its IPv6 prefix; "" for a subscriber that was asked for by name
	Subscriber string   `json:"subscriber,omitempty"` // its name, if the pseudonym is a subscriber's
	Pseudonym  string   `json:"pseudonym"`
	Suspect    bool     `json:"suspect"`
	Case       uint32   `json:"case"`            // that it is in, or was in last; 0 for none
	Cases      []uint32 `json:"cases,omitempty"` // all that it is in now
	// The fields from BotScore to BeforeCleanup are as in [api.Host].
	BotScore int          `json:"bot_score"`
	List     string       `json:"list"`
	Findings []score.Part `json:"findings,omitempty"`
	api.Standing
	Withdrawn     []api.WithdrawnFinding `json:"withdrawn,omitempty"`
	Cleanup       *api.Cleanup           `json:"cleanup,omitempty"`
	BeforeCleanup []score.Part           `json:"before_cleanup,omitempty"`

	Tenure   *holder.Tenure `json:"tenure,omitempty"`   // if it is the holder of the address
	Revealed []disclosure   `json:"revealed,omitempty"` // who was told its address

	known *api.Host // nil if the appliance does not know it
	in    string    // the case in words
}

// NewLookupCommand returns flowhound lookup.
func NewLookupCommand() *cobra.Command {
	cmd := &cobra.Command{
		Use:   "lookup ADDRESS|PREFIX|NAME",
		Short: "look up an IP address or a subscriber: findings, cases and past disclosures",
		Long: `Shows whether the host with an IP address is infected, its findings with their times, and
all its cases. The command computes one pseudonym per key generation and queries the
running appliance for each.
The address itself is not sent. After a key rotation, a host can have two pseudonyms in
the graph, and is then shown twice.

For a prefix, it queries every host, up to 65,536. For example, a subscriber's /56 has 256
hosts (/64s). Each of these hosts that has a finding or a case is logged in the audit file.

With collector.subscribers, it also takes a subscriber's name. For an address, it also shows
the subscriber who holds it now, or held it --at a time, with the start and end of the session
and whether records prove it. That needs no stored traffic, and is logged in the audit file.
Holders are kept for collector.subscribers.keep. For the public address of a CGNAT, add the
source --port, or write 198.51.100.7:40000.

Below each pseudonym, it lists past disclosures from the audit file: who revealed the
address, when, for which case and why. This also works for hosts that have left the graph,
but not for disclosures under a key generation that has been erased.`,
		Example: "  flowhound lookup 100.64.1.1\n  flowhound lookup 2001:db8:10::/56\n  flowhound lookup alice@isp.example\n  flowhound lookup 198.51.100.7 --port 40000 --at 2026-12-22T03:00:00Z",
		Args:    cli.WantOne("one address, prefix or name"),
	}
	key := AddKeyFlag(cmd)
	audit := addAuditFlag(cmd, key)
	file := addTableFlag(cmd, key)
	ask := query.AddServerFlag(cmd)
	output := cli.AddOutputFlag(cmd)
	atText := cmd.Flags().String("at", "", "find who held the address at this `time`: with its zone, such as 2026-12-22T03:00:00Z, or how long ago, such as 36h (default: now)")
	port := cmd.Flags().Uint16("port", 0, "the source `port`, for the public address of a CGNAT")
	cmd.RunE = func(cmd *cobra.Command, args []string) error {
		at, errAt := parseAt(*atText, time.Now())
		search, errPort := withPort(args[0], *port)
		if err := cmp.Or(errAt, errPort); err != nil {
			return err
		}
		keys, err := OpenKeys(*key)
		if err != nil {
			return err
		}
		defer keys.Wipe()
		table, err := file.readTopic(keys.Keys, holder.TopicOf(search, at))
		if err != nil {
			return err
		}
		asked, err := holder.Register{Keys: keys.Keys, Table: table, Now: at}.Find(search)
		if err != nil {
			return fmt.Errorf("lookup %q: %w", args[0], err)
		}
		if doubt := asked.Doubt(); doubt != "" {
			fmt.Fprintln(cmd.ErrOrStderr(), "warning:", doubt)
		}
		found, err := lookUpHosts(cmd, ask(), keys.Keys, audit(), asked)
		switch {
		case len(found) == 0 && err == nil && *atText != "" && asked.Prefix.IsValid():
			return fmt.Errorf("lookup %s: no holder is known for %s, and the host is not in the graph; holders are kept for collector.subscribers.keep", args[0], exactly(at))
		case len(found) == 0 && err == nil:
			return fmt.Errorf("lookup %s: the host is not in the graph under any key generation of %s, and %s records no disclosure of its address", args[0], *key, audit())
		case len(found) == 0:
			return err
		case *output == cli.JSON:
			return cmp.Or(cli.PrintJSON(cmd.OutOrStdout(), found), err)
		}
		printFound(cmd.OutOrStdout(), found, asked.Several || asked.Translated)
		return err
	}
	return cmd
}

// lookUpHosts returns what the appliance and the audit file know of hosts. With an error it may be a part.
func lookUpHosts(cmd *cobra.Command, c *query.Client, keys *pseudonym.Keys, audit string, asked holder.Found) ([]lookedUp, error) {
	names := make([]lookedUp, len(asked.Matches))
	for i, m := range asked.Matches {
		names[i] = lookedUp{Subscriber: m.Subscriber, Pseudonym: m.Pseudonym, Tenure: m.Tenure(time.Now())}
		if m.Host.IsValid() {
			names[i].Host = xarf.Name(m.Host)
		}
	}
	told, err := disclosures(audit)
	if err != nil {
		fmt.Fprintln(cmd.ErrOrStderr(), "the list of disclosures may be incomplete:", err)
	}
	progress := cli.Watch(cmd.ErrOrStderr(), "looking up hosts", nil)
	failed := lookUp(cmd.Context(), c, names, told)
	progress.Done()
	for i, h := range names {
		if h.known != nil && asked.Has(h.known.ListedAs) { // its findings are shown with the subscriber
			names[i] = lookedUp{Host: h.Host, Pseudonym: h.Pseudonym, Revealed: h.Revealed, in: "shown under " + h.known.ListedAs}
		}
	}
	found := worthShowing(names, asked)

	// Who looks up a prefix learns the addresses of its suspects, as by reveal, and who looks up an
	// address the name of its holder, or the inside address behind its port.
	r := CommandRequest(cmd)
	for _, h := range found {
		isHolder := h.Tenure != nil
		if isHolder || asked.Translated || asked.Several && (h.Case > 0 || h.BotScore > 0) {
			r.Pseudonyms = append(r.Pseudonyms, h.Pseudonym)
		}
	}
	if len(r.Pseudonyms) > 0 {
		if _, err := pseudonym.Reveal(keys, audit, r); err != nil {
			return nil, err
		}
	}
	return found, failed
}

// worthShowing returns the hosts that are in the graph, or whose address somebody was told. The holder of a
// single address or port is among them in any case.
func worthShowing(names []lookedUp, asked holder.Found) (found []lookedUp) {
	hasHistory := func(h lookedUp) bool { return h.known != nil || len(h.Revealed) > 0 }
	shown := map[flow.Addr]bool{}
	for i, h := range names {
		if hasHistory(h) {
			shown[asked.Matches[i].Addr] = true
		}
	}
	for i, h := range names {
		host := asked.Matches[i].Addr
		isHolder := !asked.Several && (h.Tenure != nil || asked.Translated)
		if hasHistory(h) || isHolder && !shown[host] {
			shown[host] = true
			found = append(found, h)
		}
	}
	return found
}

// printFound prints hosts, each with its address if that is not the one that was asked for.
func printFound(w io.Writer, found []lookedUp, withAddress bool) {
	for _, h := range found {
		if withAddress {
			fmt.Fprint(w, h.Host, " ")
		}
		if h.Subscriber != "" {
			fmt.Fprint(w, "subscriber ", escape.Line(h.Subscriber), " ")
		}
		fmt.Fprintln(w, h)
		if h.Tenure != nil {
			fmt.Fprintln(w, " ", escape.Line(sayTenure(h.Tenure)))
		}
		for _, d := range h.Revealed {
			fmt.Fprintln(w, " ", d)
		}
		fmt.Fprint(w, escape.Lines(h.sayScore()))
	}
}

// String tells the cases in one line.
func (h lookedUp) String() string {
	number := h.Case
	if len(h.Cases) > 0 {
		number = h.Cases[0]
	}
	if number == 0 {
		return h.Pseudonym + ": " + h.in
	}
	return fmt.Sprintf("%s: %s (see flowhound case %d)", h.Pseudonym, h.in, number)
}

// sayScore says which list the host is on, why and since when. It is "" if the appliance does not know it.
func (h lookedUp) sayScore() string {
	if h.known == nil {
		return ""
	}
	var b strings.Builder
	query.SayScore(&b, h.known)
	lines := strings.Split(strings.TrimSpace(b.String()), "\n")
	if h.State != "" {
		lines = slices.Insert(lines, 1, sayStanding(h.Standing))
	}
	return "  " + strings.Join(lines, "\n  ") + "\n"
}

// sayStanding says a state with its times: "active, first seen 2026-12-17 10:03 UTC".
func sayStanding(s api.Standing) string {
	text := s.State
	if !s.FirstSeen.IsZero() {
		text += ", first seen " + cli.Minute(s.FirstSeen)
	}
	if !s.LastSeen.IsZero() {
		text += ", last seen " + cli.Minute(s.LastSeen)
	}
	return text
}

// lookupWorkers is how many requests wait for the appliance at once.
const lookupWorkers = 8

// lookUp fills in what the appliance knows of each pseudonym, and who was told its address: for that
// no appliance needs to answer.
func lookUp(ctx context.Context, c *query.Client, names []lookedUp, told map[string][]disclosure) error {
	ctx, stop := context.WithCancelCause(ctx)
	defer stop(nil)
	ask := func(i int) {
		if err := names[i].ask(ctx, c); err != nil {
			stop(err)
		}
	}
	ask(0) // alone: the client connects with its first request
	var workers sync.WaitGroup
	for first := 1; first <= lookupWorkers; first++ {
		workers.Go(func() {
			for i := first; i < len(names); i += lookupWorkers {
				ask(i)
			}
		})
	}
	workers.Wait()
	for i := range names {
		names[i].Revealed = told[names[i].Pseudonym]
	}
	return context.Cause(ctx)
}

// ask fills in what the appliance knows of the pseudonym. That it knows nothing is no error.
func (h *lookedUp) ask(ctx context.Context, c *query.Client) error {
	h.in = "case unknown, no answer from the appliance"
	if ctx.Err() != nil {
		return nil
	}
	var answer api.Host
	if err := c.Get(ctx, "/api/v1/hosts/"+url.PathEscape(h.Pseudonym)+"?peers=0", &answer); query.IsMissing(err) {
		h.in = "not in the graph"
		return nil
	} else if err != nil {
		return err
	}
	h.known, h.in = &answer, query.CaseOf(&answer)
	h.Suspect, h.Case, h.Cases = answer.Suspect != nil, answer.Case, query.CasesOf(&answer)
	h.Standing, h.Withdrawn = answer.Standing, answer.Withdrawn
	h.Cleanup = answer.Cleanup
	h.BeforeCleanup = answer.BeforeCleanup
	h.BotScore, h.List, h.Findings = answer.BotScore, answer.List, answer.Findings
	return nil
}
