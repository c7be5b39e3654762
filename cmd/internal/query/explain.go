package query

import (
	"fmt"
	"net/netip"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/words"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/result"
	"github.com/flowhound/flowhound/detector/score"
)

// NewExplainCommand returns flowhound explain.
func NewExplainCommand() *cobra.Command {
	return newListCommand("/api/v1/hosts", "peers", "peers", listHost, &cobra.Command{
		Use:     "explain PSEUDONYM",
		Short:   "show one host's findings, ranks, group, beacons and peers",
		Example: "  flowhound explain p1.1.abcdefghijklmnopqrstuvwxyz",
		Args: func(cmd *cobra.Command, args []string) error {
			if err := cli.WantOne("one pseudonym")(cmd, args); err != nil {
				return err
			}
			return NoAddress(cmd, args[0])
		},
	})
}

// NoAddress refuses an address where a pseudonym is wanted, and says how to come by that.
func NoAddress(cmd *cobra.Command, text string) error {
	if _, err := netip.ParseAddr(text); err != nil {
		return nil
	}
	return fmt.Errorf("%s takes a pseudonym: flowhound lookup %s shows the pseudonym and case of an IP address (needs the key file)", cmd.Name(), text)
}

func listHost(h *api.Host) cli.Listing {
	var b strings.Builder
	fmt.Fprintf(&b, "%s\n\n", h.Pseudonym)
	SayScore(&b, h)
	fmt.Fprintln(&b, CaseOf(h))
	if s := h.Suspect; s != nil {
		if !s.Since.IsZero() {
			fmt.Fprintf(&b, "  - a member since %s\n", cli.Minute(s.Since))
		}
		for _, e := range s.Evidence {
			fmt.Fprintf(&b, "  - %s\n", e)
		}
		if s.Group.ID > 0 {
			words.Say(&b, "\nits group", s.Group.Summary)
		}
	}
	if h.Seed && h.Suspect == nil {
		fmt.Fprintf(&b, "  - is a feed match%s\n", result.ListedBy(h.Feeds))
	}
	list := cli.Listing{Columns: []string{"pseudonym", "score", "links", "flows", "bytes", "service", "seen", "bot_score", "gain"}}
	if h.Out+h.In == 0 {
		list.Intro = b.String() + "no traffic in the current window\n"
		return list
	}
	fmt.Fprintf(&b, "\nin the graph of hosts (for information, not part of the bot score):\n")
	if h.Score > 0 {
		finding.English.Fprintf(&b, "significance %.0f (of its strongest group)\n", h.Score)
	}
	fmt.Fprintf(&b, "client rank  %.2f × the average PageRank (%s %% of hosts have at least this)\n", h.ClientRank, words.Percent(h.ClientShare))
	fmt.Fprintf(&b, "server rank  %.2f × the average PageRank (%s %% of hosts have at least this)\n", h.ServerRank, words.Percent(h.ServerShare))
	finding.English.Fprintf(&b, "links        %d out, %d in\n", h.Out, h.In)
	if len(h.Beats) > 0 {
		fmt.Fprintf(&b, "\nbeacons (many benign programs beacon too):\n")
	}
	for _, x := range h.Beats {
		call := map[bool]string{true: "beacons to ", false: "receives beacons from "}[x.Calls]
		fmt.Fprintf(&b, "  - %s%s, %s, %s\n", call, x.Peer, words.Service(x.Proto, x.Port), x.Says)
	}
	finding.English.Fprintf(&b, "\n%d of %d peers:\n", len(h.Peers), h.PeersTotal)
	list.Short = &cli.Listing{Intro: b.String(), Columns: []string{"pseudonym", "bot_score", "links", "flows", "bytes", "service", "seen"}}
	for _, p := range h.Peers {
		links := map[[2]bool]string{{true, true}: "both", {true, false}: "out", {false, true}: "in"}[[2]bool{p.Out, p.In}]
		service := words.Service(p.Proto, p.Port)
		// An older release has the gain only by the name Score.
		list.Rows = append(list.Rows, []any{p.Pseudonym, p.Score, links, p.Flows, p.Bytes, service, p.LastSeen, p.BotScore, p.Score})
		list.Short.Rows = append(list.Short.Rows, []any{p.Pseudonym, p.BotScore, links, p.Flows, p.Bytes, service, p.LastSeen})
	}
	return list
}

// SayScore writes the bot score, and its parts with their weights.
func SayScore(b *strings.Builder, h *api.Host) {
	fmt.Fprintln(b, ListOf(h))
	for _, p := range h.Findings {
		text := words.Finding(p)
		if p.HasFlow() {
			text += "; last flow " + words.Flow(p.Flow)
		} else if !p.Time.IsZero() {
			text += "; last seen " + cli.Minute(p.Time)
		}
		if p.Case > 0 {
			text += "; " + caseName(p.Case)
		}
		fmt.Fprintln(b, cli.Wrap(fmt.Sprintf("  %2d  %s", p.Weight, text), 6, 6))
	}
	words.SayCleared(b, "  ", h)
	b.WriteByte('\n')
}

// ListOf says which list a host is on, and its bot score.
func ListOf(h *api.Host) string {
	where := map[string]string{score.Infected: "infected", score.Watch: "on the watch list", "": "on no list"}[h.List]
	return fmt.Sprintf("%s, bot score %d", where, h.BotScore)
}

// CasesOf returns the numbers of the cases that a host is in now, ascending.
func CasesOf(h *api.Host) (numbers []uint32) {
	for _, p := range h.Findings {
		if p.Case > 0 {
			numbers = append(numbers, p.Case)
		}
	}
	// A case keeps its members for a while after their evidence is gone.
	hasEvidence := h.Suspect != nil || h.Victim
	if h.Case > 0 && h.Left.IsZero() && hasEvidence {
		numbers = append(numbers, h.Case)
	}
	slices.Sort(numbers)
	return slices.Compact(numbers)
}

// CaseOf says which cases a host is in, or which it was in last.
func CaseOf(h *api.Host) string {
	numbers := CasesOf(h)
	switch {
	case len(numbers) > 1:
		texts := make([]string, len(numbers))
		for i, n := range numbers {
			texts[i] = strconv.Itoa(int(n))
		}
		return "in cases " + strings.Join(texts, ", ")
	case h.Victim && (numbers == nil || numbers[0] == h.Case):
		return "the victim of " + caseName(h.Case)
	case len(numbers) == 1:
		return "in " + caseName(numbers[0])
	case h.Case == 0:
		return "in no case"
	case h.Left.IsZero():
		return "was in " + caseName(h.Case) + ", and has no finding there now"
	}
	return "was in " + caseName(h.Case) + " until " + cli.Minute(h.Left)
}

func caseName(number uint32) string {
	if number == 0 {
		return "no case"
	}
	return "case " + strconv.Itoa(int(number))
}
