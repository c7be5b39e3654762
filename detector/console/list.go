package console

import (
	"html/template"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/chart"
	"github.com/flowhound/flowhound/detector/finding"
)

// perPage is how many cases or customers a page lists: a phone on a bad line has them soon.
const perPage = 50

// list is what the page of cases says.
type list struct {
	query
	api.Cases
	Problem  string // why there is nothing to show, "" if there is
	Blind    blind
	ReadOnly bool // the login may not judge

	found   []*api.ListedCase // that are asked for
	calm    []*api.ListedCase // open ones that are probably harmless
	botnets []api.Botnet
}

// readOnly reports whether the login of a request may not judge cases.
func readOnly(r *http.Request) bool {
	login := api.LoginOf(r)
	return login.Support || login.Role < api.Triage
}

// newList asks the API for the cases that a request is about.
func newList(s source) any {
	l := &list{query: newQuery(s.by.URL.Query()), ReadOnly: readOnly(s.by), Blind: s.blind()}
	if err := s.get("/api/v1/cases?top=1000000", &l.Cases); err != nil {
		l.Problem = err.Error()
		return l
	}
	for i := range l.Cases.Cases {
		c := &l.Cases.Cases[i]
		calm := c.Folded()
		if calm {
			l.calm = append(l.calm, c)
		}
		if l.Narrow() && l.matches(c) || !l.Narrow() && c.State == cases.Open && !calm {
			l.found = append(l.found, c)
		}
	}
	l.sort(l.found)
	l.From = min(l.From, len(l.found))
	var counts api.Overview
	_ = s.get("/api/v1/overview", &counts) // without an answer, fewer rows name their server
	l.botnets = counts.Botnets
	return l
}

// caseRow is a case with the pseudonym of its main server or its victim, "" if it has neither.
type caseRow struct {
	*api.ListedCase
	Server string
}

// Row returns what a table says of a case.
func (l *list) Row(c *api.ListedCase) caseRow {
	for _, b := range l.botnets {
		if b.Number == c.Number && b.Server != nil {
			return caseRow{c, b.Server.Pseudonym}
		}
	}
	return caseRow{c, c.Centre}
}

// Sentence returns the description with the whole pseudonym of its centre, which can be revealed.
func (r caseRow) Sentence() string {
	short := pseudonyms.ReplaceAllString(r.Centre, "$1")
	return strings.Replace(r.Says, short, r.Centre, 1)
}

// Title says first how much there is to do.
func (l *list) Title() string {
	switch {
	case l.Problem != "":
		return "Nothing to show"
	case l.Narrow():
		return finding.English.Sprintf("%d of %s", len(l.found), finding.Plural(l.Total, "case"))
	case len(l.found) > 0:
		return finding.Plural(len(l.found), "case") + " to triage"
	}
	title := "No open cases"
	if l.Open > 0 {
		title = "No cases to triage"
	}
	if l.Blind.Bad {
		title += ", but flow data is missing"
	}
	return title
}

// Page returns the cases that the page lists.
func (l *list) Page() []*api.ListedCase {
	return l.found[l.From:min(l.From+perPage, len(l.found))]
}

// Pages returns links to the other pages, with what each has: 101–200.
func (l *list) Pages() (links []link) {
	for from := 0; from < len(l.found) && len(l.found) > perPage; from += perPage {
		to := min(from+perPage, len(l.found))
		links = append(links, link{strconv.Itoa(from+1) + "–" + strconv.Itoa(to), l.Set("from", strconv.Itoa(from)), from == l.From})
	}
	return links
}

// link is a link to another view.
type link struct {
	Label, Address string
	Here           bool // it is this one
}

// Chart shows the open peer-to-peer cases by partners and data, or those that are asked for.
func (l *list) Chart() template.HTML {
	shown := l.found
	if !l.Narrow() {
		shown = slices.Concat(l.found, l.calm)
	}
	var groups []chart.Entry
	for _, c := range shown {
		if c.IsCampaign() { // the clients of a server are no peers
			continue
		}
		groups = append(groups, chart.Entry{ID: int(c.Number), Link: "case?number=" + strconv.Itoa(int(c.Number)), Summary: c.Summary})
	}
	return chart.Draw("case", help("Peers", "peers"), groups)
}

// Calm says in one line what is probably harmless.
func (l *list) Calm() string {
	var looks []string
	for _, x := range l.Folded.Looks {
		looks = append(looks, string(x))
	}
	is := map[bool]string{true: " is", false: " are"}[len(l.calm) == 1]
	return finding.Plural(len(l.calm), "case") + " with " + finding.Plural(l.Folded.Hosts, "host") + is + " probably harmless: " + strings.Join(looks, ", ")
}

// CalmVerdicts are the numbers of these cases, each with the place of the verdict that
// whoever judges them has seen.
func (l *list) CalmVerdicts() [][2]uint64 { return verdicts(l.calm) }

func verdicts(some []*api.ListedCase) [][2]uint64 {
	all := make([][2]uint64, len(some))
	for i, c := range some {
		all[i][0] = uint64(c.Number)
		if c.Verdict != nil {
			all[i][1] = c.Verdict.Place
		}
	}
	return all
}

// Closed returns how many cases are judged or gone, without confirmed botnets.
func (l *list) Closed() int { return l.Total - l.Open - len(l.Confirmed) }

// Silent says how long the hosts of a confirmed botnet have had no contact.
func (l *list) Silent(c api.ListedCase) string { return span(l.Epoch.End.Sub(c.LastActive)) }

// Over says whether the confirmed botnets are over.
func (l *list) Over() string {
	active := 0
	for _, c := range l.Confirmed {
		if l.Active(c) {
			active++
		}
	}
	switch active {
	case 0:
		return "not active now"
	case len(l.Confirmed):
		return "still active"
	}
	return strconv.Itoa(active) + " still active"
}

// span says how long something takes, in its largest unit that tells enough.
func span(d time.Duration) string {
	switch {
	case d < 100*time.Second:
		return finding.English.Sprintf("%.0f s", d.Seconds())
	case d < 100*time.Minute:
		return finding.English.Sprintf("%.0f min", d.Minutes())
	case d < 48*time.Hour:
		return finding.English.Sprintf("%.0f h", d.Hours())
	}
	return finding.English.Sprintf("%.0f days", d.Hours()/24)
}
