package query

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/words"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/internal/escape"
)

// NewCasesCommand returns flowhound cases.
func NewCasesCommand() *cobra.Command {
	return newListCommand("/api/v1/cases", "top", "cases", ListCases, &cobra.Command{
		Use:   "cases",
		Short: "list the cases (groups of suspicious hosts), highest confidence first",
		Long: `Lists the cases. A case is a set of hosts that have the same finding, or that form a
statistically significant group. A case keeps its number between epochs.
CONFIDENCE shows how likely the case is to be a botnet:

  likely a botnet    a finding in each host's own traffic, two independent indicators,
                     or a feed match (a host in a threat feed)
  may be a botnet    one more indicator for a botnet than against
  unclear            the indicators cancel out, or there are none
  probably harmless  file sharing or similar; these cases are summarised in one line

A case with a single bot is "likely infected" or "may be infected".

Each open case is followed by its indicators for (+) and against (-) a botnet. SINCE is
when the case was first found. Run flowhound case N to see its ports and hosts.
A case that has ended is kept for 90 days.

CSV and JSON output also include the probably harmless cases, and each case's kind and
statistics. The kinds are:

` + words.KindsText() + "\n" + GainText,
		Example: "  flowhound cases\n  flowhound cases --top 1000 --output csv\n  flowhound cases --output json | jq .cases[].number",
		Args:    cli.None("flowhound case %s shows one case"),
	})
}

// GainText explains the gain wherever a command shows it.
const GainText = "Significance (gain) measures how unlikely a group is by chance, not how harmful it is."

// ListCases lists the cases as flowhound cases prints them.
func ListCases(l *api.Cases) cli.Listing {
	list := cli.Listing{Columns: []string{"case", "state", "kind", "hosts", "seeds", "gain", "life", "since", "seen", "level", "says", "centre", "last_active", "customers", "outside_hosts"}}
	short := cli.Listing{Columns: []string{"case", "confidence", "state", "since", "summary"}, Sentences: true}
	for _, c := range l.Cases {
		list.Rows = append(list.Rows, []any{c.Number, c.State, kindOf(c.Case), c.Hosts, c.Seeds, c.Gain, string(c.Life), c.Since, c.Seen, string(c.Level), c.Says, c.Centre, c.LastActive,
			ifCounted(c.Customers), ifCounted(c.OutsideHosts)})
		if !c.Folded() {
			short.Rows = append(short.Rows, []any{c.Number, c.LevelText(), c.State, c.Since, withSigns(c.Case)})
		}
	}
	short.Outro = "\n" + lookFirst(l) + confirmed(l) + probablyHarmless(l)
	short.Outro += finding.English.Sprintf("%d open of %d cases among %d hosts, window ending %s\n", l.Open, l.Total, l.Epoch.Hosts, cli.Minute(l.Epoch.End))
	if l.LeftOut > 0 {
		short.Outro += finding.English.Sprintf("%d more groups have no case, because the case limit is reached. They are weaker than those shown.\n", l.LeftOut)
	}
	if l.Total == 0 && l.Epoch.Hosts == 0 {
		short.Outro = NoFlows
	}
	list.Short = &short
	return list
}

// withSigns returns the sentence about a case and, while it waits for a verdict, a line for each sign.
func withSigns(c api.Case) string {
	text := c.Says
	if breakdown := c.Breakdown(); breakdown != "" {
		text += "\n" + breakdown
	}
	if c.State == cases.Open {
		for _, s := range c.Signs {
			text += "\n" + words.Signed(s)
		}
	}
	return text
}

// lookFirst names the next step, if a case needs a look.
func lookFirst(l *api.Cases) string {
	if len(l.Cases) == 0 || l.Cases[0].State != cases.Open || l.Cases[0].Folded() {
		return ""
	}
	return fmt.Sprintf("  flowhound case %d            # show its ports and hosts\n  flowhound judge %[1]d botnet    # confirm it as a botnet\n\n", l.Cases[0].Number)
}

// probablyHarmless stands for the cases that nobody has to look at: why one of them is taken for
// harmless, and how to judge all.
func probablyHarmless(l *api.Cases) string {
	f := l.Folded
	if len(f.Cases) == 0 {
		return ""
	}
	text := words.Folded(len(f.Cases), "case", f.Hosts, f.Looks) + "\n"
	if i := slices.IndexFunc(l.Cases, func(c api.ListedCase) bool { return c.Folded() }); i >= 0 {
		c := l.Cases[i]
		if k := slices.IndexFunc(c.Signs, func(s finding.Sign) bool { return !s.For }); k >= 0 {
			text += cli.Wrap(fmt.Sprintf("  for example, case %d: %s", c.Number, c.Signs[k].Text), 4, 4) + "\n"
		}
	}
	reason := "REASON" // a verdict keeps its reason: only the true one is offered
	if slices.Equal(f.Looks, []finding.Looks{finding.Sharing}) {
		reason = "file-sharing"
	}
	return text + fmt.Sprintf("  flowhound judge %s harmless --reason %s    # if you agree; undo with judge N open\n\n", ranges(f.Cases), reason)
}

// confirmed says of each confirmed botnet whether it is over, however many open cases come
// before it in the list.
func confirmed(l *api.Cases) (text string) {
	for _, c := range l.Confirmed {
		active := "last active " + cli.Minute(cmp.Or(c.LastActive, c.Seen))
		if l.Active(c) {
			active = "active now"
		}
		text += fmt.Sprintf("case %d is a confirmed botnet: %s, ", c.Number, active) +
			finding.English.Sprintf("%s, %d new since yesterday\n", cmp.Or(c.Breakdown(), finding.English.Sprintf("%d hosts", c.Hosts)), c.JoinedLately)
		text += nextForServers(c.Case, nil)
	}
	if text != "" {
		text += "\n"
	}
	return text
}

// kindOf says what a case looks like, or else its kind.
func kindOf(c api.Case) string {
	if c.FileSharing {
		return "file sharing?"
	}
	return c.Kind
}

// NewCaseCommand returns flowhound case.
func NewCaseCommand() *cobra.Command {
	return newListCommand("/api/v1/cases", "top", "hosts, customers first", listCase, &cobra.Command{
		Use:   "case N",
		Short: "show one case with its indicators, history and hosts",
		Long: `Shows what the hosts of a case do, the confidence that they are a botnet, and the
indicators for (+) and against (-). The statistics, the history and the hosts follow.

ROLE marks the central host, such as the server of a shared beacon or the client
("caller") of a fan-out beacon. In a case of shared servers, it tells servers, known
bots and other clients apart. PEERS counts a host's peers within the case. If the hosts
have a finding in common, the table shows each host's BOT_SCORE and finding.
The table omits columns that do not fit. CSV and JSON output have all columns.

` + ContactsText,
		Example: "  flowhound case 7\n  flowhound case 7 --top 100000 --output json | jq -r .members[].pseudonym",
		Args:    cli.WantOne("the number of a case"),
	})
}

// headline says in one line what a case is.
func headline(c api.Case) string {
	state := c.State
	switch {
	case c.State == cases.Open && c.IsConfirmed():
		state += " (the bots of a confirmed botnet have moved)"
	case c.Family != "":
		state += " of family " + c.Family
	case !c.Until.IsZero():
		state += " (reopens on " + cli.Minute(c.Until) + ")"
	case c.Rule != "":
		state += " (collector.harmless: " + c.Rule + ")"
	}
	if c.ListedServers > 0 {
		state += ", confirms " + finding.Plural(c.ListedServers, "C2 server")
	}
	return fmt.Sprintf("case %d: %s, %s, %s%s", c.Number, state, c.Life, c.Size(), coverage(c))
}

// coverage says which customers of a case the verdict botnet covers, "" for any other verdict.
func coverage(c api.Case) string {
	if !c.IsConfirmed() {
		return ""
	}
	text := "; the verdict covers " + finding.Plural(c.ReviewedMembers, "member")
	switch {
	case c.Verdict != nil && c.Verdict.FutureMembers:
		text += " and all future ones"
	case c.UnreviewedMembers > 0:
		text += ", and not the " + finding.Count(uint64(c.UnreviewedMembers)) + " that joined later"
	}
	return text
}

func listCase(c *api.CaseDetails) cli.Listing {
	var b strings.Builder
	fmt.Fprintf(&b, "%s\n\n", headline(c.Case))
	words.SayLevel(&b, "confidence", c.Summary)
	sayServers(&b, c)
	if c.Key == "" {
		fmt.Fprintln(&b, "\nstatistics (a significant group can still be benign):")
	} else {
		fmt.Fprintln(&b, "\nevidence:")
	}
	for _, e := range c.Evidence {
		fmt.Fprintf(&b, "  %s\n", e)
	}
	for i, p := range c.Ports {
		if p.Share >= words.LeastShare {
			fmt.Fprintf(&b, "  %s %% of the links use %s\n", words.Percent(p.Share), words.Service(p.Proto, p.Port))
		} else if i == 0 {
			fmt.Fprintf(&b, "  the links use many ports, each for less than %g %% of them\n", 100*words.LeastShare)
		}
	}
	sayEntry(&b, c)
	if c.Clears != "" {
		fmt.Fprintf(&b, "\n%s\n", c.Clears)
	}
	fmt.Fprintln(&b, "\nhistory:")
	for _, e := range c.History {
		what := e.What
		if e.Case != 0 {
			what += " case " + strconv.Itoa(int(e.Case))
		}
		for _, more := range []struct{ before, text string }{{": ", e.Reason}, {", by ", e.By}, {": ", e.Note}} {
			if more.text != "" {
				what += more.before + more.text
			}
		}
		fmt.Fprintf(&b, "  %s  %s\n", cli.Minute(e.Time), escape.Line(what))
	}
	fmt.Fprintf(&b, "\nsize: %s\n", sizes(c.Sizes))
	order := "newest first"
	if c.Customers != nil {
		order = "customers first"
	}
	finding.English.Fprintf(&b, "\n%d of %d hosts, %s", len(c.Members), c.Hosts, order)
	if len(c.Former) > 0 {
		fmt.Fprintf(&b, ", and %d that left in the last week", len(c.Former))
	}
	fmt.Fprintln(&b, ":")
	list := cli.Listing{Intro: b.String(), Columns: []string{"pseudonym", "since", "until", "role", "partners", "first_contact", "last_contact", "customer", "bot_score", "finding", "dismissed"}}
	for _, m := range slices.Concat(c.Members, c.Former) {
		role := m.Role
		if c.IsCampaign() {
			role = m.InCampaign()
		}
		list.Rows = append(list.Rows, []any{m.Pseudonym, m.Since, m.Until, role, UnlessZero(m.Partners), m.FirstContact, m.LastContact, customerCell(c, m), m.BotScore, m.Finding, m.Dismissed})
	}
	switch {
	case c.Key != "":
		list.Short = shortFindings(c, list.Intro)
	case c.IsCampaign():
		list.Short = shortClients(c, list.Intro)
	default:
		list.Short = shortMembers(c, list.Intro)
	}
	return list
}

// sayEntry writes what a person needs to doubt the feed entry of a listed server.
func sayEntry(b *strings.Builder, c *api.CaseDetails) {
	hasServer := c.Key != finding.Others && all.KindOf(c.Kind).Centre.Role != ""
	if c.Entry == nil || !hasServer {
		return
	}
	fmt.Fprintf(b, "\nfeed entry: %s, %s\n", c.Entry.Source(), cmp.Or(c.Entry.Since, "without a date"))
	finding.English.Fprintf(b, "  %s: %d beacon, %d browse", finding.Plural(c.Hosts-1, "client"), c.Entry.Beaconing, c.Entry.Browsing)
	if c.Bytes > 0 {
		fmt.Fprintf(b, "; %s per client (median)", finding.Size(c.Bytes))
	}
	b.WriteByte('\n')
}

// shortFindings lists the members of a rule's case, each with what it did or with its role.
func shortFindings(c *api.CaseDetails, intro string) *cli.Listing {
	list := &cli.Listing{Intro: intro, Columns: []string{"bot_score", "since", "last_seen", "host"}, Sentences: true}
	for _, m := range slices.Concat(c.Members, c.Former) {
		host := m.Pseudonym
		switch {
		case m.Role != "":
			host += " (the " + m.Role + ")"
		case m.Dismissed:
			host += " (dismissed)"
		case !m.Until.IsZero():
			host += "\nleft the case " + cli.Minute(m.Until)
		case m.Finding != "":
			host += "\n" + m.Finding
		}
		list.Rows = append(list.Rows, []any{UnlessZero(m.BotScore), m.Since, m.LastContact, host})
	}
	return list
}

// shortMembers lists the members of a case within 100 columns. Where one has a role, the
// others have it as their only partner, so that roles stand in place of partners.
func shortMembers(c *api.CaseDetails, intro string) *cli.Listing {
	column, cell := "peers", func(m api.CaseMember) any { return UnlessZero(m.Partners) }
	if all.KindOf(c.Kind).Centre.Role != "" {
		column, cell = "role", func(m api.CaseMember) any { return m.Role }
	}
	list := &cli.Listing{Intro: intro, Columns: []string{"pseudonym", "since", "until", column, "last_contact"}}
	for _, m := range slices.Concat(c.Members, c.Former) {
		list.Rows = append(list.Rows, []any{m.Pseudonym, m.Since, m.Until, cell(m), m.LastContact})
		if m.Dismissed {
			list.Outro += "\n" + m.Pseudonym + " (dismissed)"
		}
	}
	if list.Outro != "" {
		list.Outro += "\n"
	}
	if c.Customers != nil {
		ever, kept := slices.Concat(c.Members, c.Former), len(list.Columns)
		if slices.ContainsFunc(ever, func(m api.CaseMember) bool { return !m.Until.IsZero() }) {
			kept-- // three times leave no room for another column
		}
		list.Columns = append(list.Columns[:kept], "customer")
		for i, m := range ever {
			list.Rows[i] = append(list.Rows[i][:kept], m.Customer)
		}
	}
	return list
}

// customerCell says whether a member is a customer. The cell is empty if that is not known.
func customerCell(c *api.CaseDetails, m api.CaseMember) any {
	if c.Customers == nil && !m.Customer {
		return nil
	}
	return m.Customer
}

// ifCounted returns a count as a cell of a listing, which is empty if there is none.
func ifCounted(n *int) any {
	if n == nil {
		return nil
	}
	return *n
}

// UnlessZero returns a number as a cell of a listing, which is empty for 0: not known.
func UnlessZero(n int) any {
	if n == 0 {
		return nil
	}
	return n
}

// ContactsText explains the times in a list of members.
const ContactsText = `SINCE is when a host joined the case. FIRST_CONTACT and LAST_CONTACT are its first and
last known contact with other hosts of the case. Both may be rounded up to 5 minutes, so
do not identify a subscriber by them. Use the FLOW column of flowhound reveal instead.`

// sizes prints the last few sizes, oldest first.
func sizes(all []api.CaseSize) string {
	if len(all) == 1 {
		return finding.Plural(all[0].Hosts, "host")
	}
	var texts []string
	for _, s := range all[max(0, len(all)-8):] {
		texts = append(texts, finding.English.Sprint(s.Hosts))
	}
	return strings.Join(texts, " → ") + " hosts"
}
