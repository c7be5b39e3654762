package query

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding"
)

// sayServers writes all servers of a campaign: a verdict lists them, so a person must have seen each.
func sayServers(b *strings.Builder, c *api.CaseDetails) {
	if len(c.Servers) == 0 {
		return
	}
	b.WriteString("\nservers:\n")
	table := tabwriter.NewWriter(b, 0, 0, 2, ' ', 0)
	fmt.Fprintln(table, "  PSEUDONYM\tPORT\tCLIENTS\tKNOWN_BOTS\tLISTED_AS_C2\tCLASS")
	for _, s := range c.Servers {
		counts := finding.English.Sprintf("%d\t%d", s.Clients, s.KnownBots)
		if s.Clients == 0 {
			counts = "-\t-"
		}
		fmt.Fprintf(table, "  %s\t%s\t%s\t%s\t%s\n", s.Pseudonym, finding.Service{Proto: s.Proto, Port: s.Port}, counts, listing(c, s), cmp.Or(s.Class, "-"))
	}
	_ = table.Flush() // a Builder takes all
	b.WriteString(nextForServers(c.Case, c.Servers))
}

// listing says whether a server is a C2 server by a verdict.
func listing(c *api.CaseDetails, s api.CaseServer) string {
	switch {
	case s.ListedBy == c.Number:
		return "until " + cli.Minute(s.ListedUntil)
	case s.ListedBy != 0:
		return fmt.Sprint("by case ", s.ListedBy)
	case c.State == cases.Botnet:
		return "no"
	}
	return "-"
}

// nextForServers names the command that lists the servers of a campaign, if some wait for a verdict.
func nextForServers(c api.Case, servers []api.CaseServer) string {
	switch {
	case c.UnreviewedServers > 0:
		return fmt.Sprintf("  %s joined after the verdict; to list all, repeat: %s\n", finding.Plural(c.UnreviewedServers, "server"), judgeAgain(c))
	case c.State == cases.Open:
		return fmt.Sprintf("  To list %s as C2 servers for %d days, which convicts their clients: flowhound judge %d botnet\n", proposed(servers), cases.ListingDays, c.Number)
	}
	return ""
}

// proposed names the servers that a verdict lists.
func proposed(servers []api.CaseServer) string {
	var classes []string
	leavesOut := false
	for _, s := range servers {
		if s.Proposed && !slices.Contains(classes, s.Class) {
			classes = append(classes, s.Class)
		}
	}
	for _, s := range servers {
		leavesOut = leavesOut || s.Class != "" && !slices.Contains(classes, s.Class)
	}
	if !leavesOut || classes == nil {
		return "them"
	}
	return "those of the class " + strings.Join(classes, " or ")
}

func judgeAgain(c api.Case) string {
	command := fmt.Sprintf("flowhound judge %d botnet", c.Number)
	if c.Family != "" {
		command += " --family " + c.Family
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
		list.Rows = append(list.Rows, []any{m.Pseudonym, m.InCampaign(), UnlessZero(m.BotScore), m.LastContact, note})
	}
	return list
}
