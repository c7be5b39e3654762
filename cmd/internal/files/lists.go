package files

import (
	"fmt"
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/flowhound/flowhound/cmd/internal/desk/holder"
	"github.com/flowhound/flowhound/cmd/internal/words"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/c2"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
)

// listedHost is a host on the infected list or the watch list.
type listedHost struct {
	ID       any          `json:"id"`
	Score    int          `json:"score"` // the bot score
	Findings []score.Part `json:"findings"`
	account
	// lacksProof says that a subscriber is convicted for its traffic without an evidence flow, while addresses change hands.
	lacksProof bool
}

// listed returns the hosts of a list by their names in the files.
func listed(g *loadedGraph, entries []score.Entry) []listedHost {
	hosts := make([]listedHost, 0, len(entries))
	for _, h := range entries {
		if x, ok := g.view.Find(h.Host); ok {
			findings := withAddresses(withServerNames(g, withoutCases(h.Parts)))
			host := listedHost{ID: g.name(x), Score: h.Score, Findings: findings, account: g.account(x)}
			isOnlyNamed := host.Subscriber != "" && host.Attribution == holder.Unknown
			host.lacksProof = isOnlyNamed && g.names.isTimed && slices.ContainsFunc(h.Parts, convictsByTraffic)
			hosts = append(hosts, host)
		}
	}
	return hosts
}

// convictsByTraffic reports whether a part convicts a host for its flows. A report names it by a time of its own.
func convictsByTraffic(p score.Part) bool { return p.Convicts() && p.Kind != c2.Listed.Name }

// withServerNames returns parts whose servers have their names in the files, not pseudonyms.
func withServerNames(g *loadedGraph, parts []score.Part) []score.Part {
	parts = slices.Clone(parts)
	for i, p := range parts {
		if server, _, err := flow.ParsePseudonym(p.Server); err == nil {
			if x, ok := g.view.FindPseudonym(server); ok {
				parts[i].Server = fmt.Sprint(g.name(x))
			}
		}
	}
	return parts
}

// Hosts of each list that the table shows without --top.
const (
	shownInfected = 50
	shownWatched  = 10
)

// sayLists says who is infected and whom to watch. top bounds each list, unless it is 0.
func sayLists(g *loadedGraph, e *epoch.Epoch, top int) string {
	lists := score.Compute(e, g.cases)
	var b strings.Builder
	say := func(title string, entries []score.Entry, most int) {
		if top > 0 {
			most = top
		}
		fmt.Fprintf(&b, "%s: %s\n", title, finding.Plural(len(entries), "host"))
		hosts, width := listed(g, entries[:min(most, len(entries))]), 0
		for _, h := range hosts {
			width = max(width, utf8.RuneCountInString(h.caption()))
		}
		for _, h := range hosts {
			words.SayFindings(&b, fmt.Sprintf("  %-*v  %3d  ", width, h.caption(), h.Score), h.Findings)
		}
		if more := len(entries) - len(hosts); more > 0 {
			finding.English.Fprintf(&b, "  and %d more: --top N or --output json lists them\n", more)
		}
	}
	say("infected", lists.Infected, shownInfected)
	say("watch list", lists.Watch, shownWatched)
	if !lists.CustomersKnown && g.ids == nil && len(lists.Infected)+len(lists.Watch) > 0 {
		b.WriteString("No customer is known, so the lists can include outside hosts: see --customers.\n")
	}
	return b.String() + "\n"
}
