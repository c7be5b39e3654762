package query

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/words"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding"
)

// sayServers writes all servers of a campaign, alone or in their pools: a verdict lists them, so a person must see them.
func sayServers(b *strings.Builder, c *api.CaseDetails) {
	if len(c.Servers) == 0 {
		return
	}
	b.WriteString("\nservers:\n")
	alone := slices.DeleteFunc(slices.Clone(c.Servers), func(s api.CaseServer) bool { return s.Pool != "" })
	if len(alone) > 0 {
		sayEachServer(b, c, alone)
	}
	for _, line := range words.Pools(c.Servers) {
		fmt.Fprintln(b, " ", line)
	}
	if len(alone) < len(c.Servers) {
		b.WriteString("  --output json has each server. --list and --leave-out also take the name of a pool.\n")
	}
	b.WriteString(nextForServers(c.Case, c.Servers))
}

func sayEachServer(b *strings.Builder, c *api.CaseDetails, servers []api.CaseServer) {
	table := tabwriter.NewWriter(b, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "  PSEUDONYM\tPORT\tCLIENTS\tKNOWN_BOTS\tCONFIRMED_C2\tCLASS\tUSE")
	var notes []string
	for _, s := range servers {
		counts := finding.English.Sprintf("%d\t%d", s.Clients, s.KnownBots)
		if s.Clients == 0 {
			counts = "-\t-"
		}
		fmt.Fprintf(table, "  %s\t%s\t%s\t%s\t%s\t%s\n", s.Pseudonym, finding.Service{Proto: s.Proto, Port: s.Port}, counts, listing(c, s),
			cmp.Or(s.Class, "-"), cmp.Or(s.Use, "-"))
		for _, note := range notesOn(s) {
			if line := fmt.Sprintf("  %s%s\n", shortName(s.Pseudonym), note); !slices.Contains(notes, line) {
				notes = append(notes, line)
			}
		}
	}
	_ = table.Flush() // a Builder takes all
	b.WriteString(strings.Join(notes, ""))
}

// shortName returns the beginning of a pseudonym, which judge takes for the whole.
func shortName(pseudonym string) string {
	const letters = 8
	return pseudonym[:min(len(pseudonym), strings.LastIndex(pseudonym, ".")+1+letters)]
}

// notesOn returns what is to be said of a server, each to be read after its name.
func notesOn(s api.CaseServer) (notes []string) {
	if s.Successor {
		notes = append(notes, " has taken over the bots of a confirmed server")
	}
	if s.Undecided && s.Proposed {
		notes = append(notes, " is where the bots are now, but the flows cannot tell whether it is their C2 server")
	}
	if s.LeftOut != "" {
		notes = append(notes, " is left out, because "+s.LeftOut)
	}
	if s.Warning != "" && s.LeftOut == "" {
		notes = append(notes, ": warning: "+s.Warning)
	}
	return notes
}

// listing says whether a server is a C2 server by a verdict.
func listing(c *api.CaseDetails, s api.CaseServer) string {
	switch {
	case s.ListedBy == c.Number:
		return "until " + cli.Minute(s.ListedUntil)
	case s.ListedBy != 0:
		return fmt.Sprint("by case ", s.ListedBy)
	case c.IsConfirmed():
		return "no"
	}
	return "-"
}

// nextForServers names the commands that decide on the servers of a campaign, if some wait for a verdict. servers may be nil.
func nextForServers(c api.Case, servers []api.CaseServer) string {
	return renewal(c) + nextForUnconfirmed(c, servers)
}

// renewal warns of a confirmation that runs out under its bots.
func renewal(c api.Case) string {
	if c.Expires.IsZero() {
		return ""
	}
	verb := "expires"
	if c.Expired {
		verb = "expired"
	}
	return fmt.Sprintf("  The confirmation %s on %s, but bots remain. To renew it: %s\n", verb, cli.Minute(c.Expires), judgeAgain(c))
}

func nextForUnconfirmed(c api.Case, servers []api.CaseServer) string {
	const choose = "; change that with --list or --leave-out\n"
	news := finding.Plural(c.UnreviewedServers, "server") + " joined after the verdict"
	if c.State == cases.Open && !c.Expired {
		news = "The bots have moved to a server that the verdict does not cover"
	}
	switch {
	case c.UnreviewedServers > 0 && servers == nil:
		return fmt.Sprintf("  %s; check before you confirm more: flowhound case %d\n", news, c.Number)
	case c.UnreviewedServers > 0:
		return fmt.Sprintf("  %s. To confirm those that are not left out: %s%s", news, judgeAgain(c), choose)
	case c.State == cases.Open && !c.Expired && proposesNothing(servers):
		return fmt.Sprintf("  No server is proposed. If you know a C2 server among them: flowhound judge %d botnet --list SERVER\n", c.Number)
	case c.State == cases.Open && !c.Expired:
		return fmt.Sprintf("  To confirm %s as C2 servers for %d days, which convicts their clients: flowhound judge %d botnet%s",
			proposed(servers), cases.ListingDays, c.Number, choose)
	}
	return ""
}

// proposesNothing reports whether there are servers, and all are left out.
func proposesNothing(servers []api.CaseServer) bool {
	return len(servers) > 0 && !slices.ContainsFunc(servers, func(s api.CaseServer) bool { return s.Proposed })
}

// proposed names the servers that a verdict lists.
func proposed(servers []api.CaseServer) string {
	if slices.ContainsFunc(servers, func(s api.CaseServer) bool { return s.LeftOut != "" }) {
		return "those that are not left out"
	}
	return "them"
}

func judgeAgain(c api.Case) string {
	command := fmt.Sprintf("flowhound judge %d botnet", c.Number)
	if c.Family != "" {
		command += " --family " + c.Family
	}
	if c.Verdict != nil && c.Verdict.FutureMembers {
		command += " --future-members"
	}
	return command
}

// shortClients lists the members of a campaign, each with what it is there.
func shortClients(c *api.CaseDetails, intro string) *cli.Listing {
	list := &cli.Listing{Intro: intro, Columns: []string{"pseudonym", "role", "bot_score", "last_contact", "note"}}
	for _, m := range slices.Concat(c.Members, c.Former) {
		note := ""
		switch {
		case m.Dismissed:
			note = "dismissed"
		case !m.Until.IsZero():
			note = "left"
		}
		list.Rows = append(list.Rows, []any{m.Pseudonym, words.Role(m.InCampaign()), UnlessZero(m.BotScore), m.LastContact, note})
	}
	return list
}
