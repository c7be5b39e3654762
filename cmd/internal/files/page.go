package files

import (
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/words"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/report"
	"github.com/flowhound/flowhound/detector/result"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
)

// html is a page for a colleague, in one file.
const html cli.Format = "html"

// drawnHosts is how many hosts a person can tell apart in a picture.
const drawnHosts = 150

// printPage writes the first groups of all as a page, all for 0.
func printPage(w io.Writer, g *loadedGraph, e *epoch.Epoch, top int) error {
	p := report.Page{
		Files: slices.Concat(g.files, g.notes), From: g.from, To: g.to, Made: time.Now(), Version: cli.VersionText(),
		Hosts: g.view.Len(), Links: g.view.Links(),
	}
	for _, w := range g.weaknesses {
		p.Weaknesses = append(p.Weaknesses, report.Weakness{Says: w.headline(), Cost: w.Cost, Fix: w.Fix})
	}
	lists := score.Compute(e, g.cases)
	p.Infected, p.Watch, p.Outsiders = pageList(g, lists.Infected), pageList(g, lists.Watch), !lists.CustomersKnown && g.ids == nil
	for _, thing := range things(first(top, groups(g, e))) {
		var pieces report.Thing
		for _, x := range thing {
			pieces = append(pieces, pageGroup(g, e, &x))
		}
		p.Things = append(p.Things, pieces)
	}
	for _, b := range loneBeats(g, e) {
		client, server := b.captions()
		p.Beats = append(p.Beats, report.Beat{Client: client, Server: server, Service: words.Service(b.Proto, b.Port), Clock: finding.Every(b.PeriodSeconds, b.Jitter)})
	}
	if labels := newLabelReport(g, e); labels != nil {
		p.Notes = append(p.Notes, strings.TrimSpace(labels.String()))
	}
	if g.alike != nil {
		p.Notes = append(p.Notes, strings.TrimSpace(describeFamilies(g.alike)))
	}
	return p.Write(w)
}

// pageList returns a list as the page shows it.
func pageList(g *loadedGraph, entries []score.Entry) (list report.List) {
	for _, h := range listed(g, entries) {
		list = append(list, report.Scored{Name: h.caption(), Score: h.Score, Findings: h.Findings})
	}
	return list
}

// first returns the first few of all groups, all for 0.
func first(top int, all []detectedGroup) []detectedGroup {
	if top > 0 && top < len(all) {
		return all[:top]
	}
	return all
}

// pageGroup returns a group as the page shows it.
func pageGroup(g *loadedGraph, e *epoch.Epoch, x *detectedGroup) report.Section {
	r := report.Section{ID: x.ID, Summary: x.Summary, Members: pageMembers(g, e, x)}
	if len(x.Ports) > 0 {
		r.Services = services(x.Ports)
	}
	for _, s := range x.Servers {
		r.Servers = append(r.Servers, s.String())
	}
	if x.PeriodSeconds > 0 {
		r.Clock = finding.Every(x.PeriodSeconds, x.Jitter)
	}
	place := make(map[graph.Vertex]uint32, len(x.hosts)) // in the list, where one with a role comes first
	for i, v := range x.hosts {
		place[v] = uint32(i)
	}
	r.Drawn, r.Pairs = x.kept.Part(drawnHosts)
	vertices := e.Vertices(&e.Groups[x.ID-1])
	for i, at := range r.Drawn {
		r.Drawn[i] = place[vertices[at]]
	}
	return r
}

// pageMembers returns the members of a group with their roles and partners. A member with a role
// comes first.
func pageMembers(g *loadedGraph, e *epoch.Epoch, x *detectedGroup) []report.Host {
	members := e.Groups[x.ID-1].Members
	list := make([]report.Host, len(x.hosts))
	for i, v := range x.hosts {
		at, _ := slices.BinarySearchFunc(members, g.view.Host(v), func(m result.Member, h flow.Host) int { return m.Compare(h) })
		list[i] = report.Host{Name: caption(g.name(v), g.account(v).Subscriber), Partners: members[at].Partners, Bot: members[at].Listed}
	}
	list[0].Role = x.Role
	for i, role := range x.Roles {
		list[i].InCampaign = words.Role(role)
		list[i].Bot = role == api.AsKnownBot
		if role == api.AsServer {
			list[i].Role = role
		}
	}
	return list
}

// listGroupMembers lists all members of the first groups, a row each, for programs.
func listGroupMembers(g *loadedGraph, e *epoch.Epoch, top int) cli.Listing {
	list := cli.Listing{Columns: []string{"group", "thing", "level", "says", "kind", "host", "role", "partners", "known_bot", "subscriber", "session", "attribution"}}
	for _, thing := range things(first(top, groups(g, e))) {
		for _, x := range thing {
			for i, m := range pageMembers(g, e, &x) {
				host, held := fmt.Sprint(x.Members[i]), g.account(x.hosts[i])
				list.Rows = append(list.Rows, []any{
					x.ID, x.Thing, string(x.Level), x.Says, x.Kind, host, m.Role, m.Partners, m.Bot,
					held.Subscriber, held.Session, string(held.Attribution),
				})
			}
		}
	}
	return list
}
