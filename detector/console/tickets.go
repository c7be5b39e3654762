package console

import (
	"maps"
	"math"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/internal/problem"
)

// ticketList is a part of the page of tickets.
type ticketList struct {
	Name, Title string
	states      []string
	top         int // tickets that are shown while the page has all lists
}

const reviewList = "review"

// reviewPage is the length of a page that has the review queue alone. All of it can be sent at once.
// Twice as many take over a second to show with their names and notices.
const reviewPage = 250

// pageSize returns the length of a page that has the list alone.
func (l ticketList) pageSize() int {
	if l.Name == reviewList {
		return reviewPage
	}
	return perPage
}

var ticketLists = []ticketList{
	{reviewList, "Review queue", []string{api.TicketReview, api.TicketReleased}, perPage},
	{"held", "Held by the hourly limit", []string{api.TicketHeld}, 10},
	{"undelivered", "Not delivered", []string{api.TicketUndelivered}, 10},
	{"accounting", "Waiting for accounting", []string{api.TicketAccounting}, 10},
	{"recent", "Recent tickets", []string{api.TicketNotified, api.TicketDiscarded, api.TicketQuiet, api.TicketRetracted}, 20},
}

// tickets is what the page of tickets says. Its address can name one list or stage, an offset in it, and a case.
type tickets struct {
	Service  api.ReportService
	Repairs  []problem.Problem // what keeps notices from being sent
	Sections []ticketSection
	Case     string
	Stage    string
	ReadOnly bool   // the login may not send
	Problem  string // why there is nothing to show, "" if there is
}

// ticketSection is a list with a page of its tickets.
type ticketSection struct {
	ticketList
	api.Tickets
	Pages []link
}

func newTickets(s source) any {
	asked := s.by.URL.Query()
	t := &tickets{Case: asked.Get("case"), Stage: asked.Get("stage"), ReadOnly: readOnly(s.by), Repairs: s.problemsOf("notices")}
	lists := listsOf(asked)
	isAlone := len(lists) == 1
	for _, l := range lists {
		query := url.Values{"state": l.states, "case": {t.Case}, "stage": {t.Stage}, "top": {strconv.Itoa(l.top)}}
		if isAlone {
			query.Set("top", strconv.Itoa(l.pageSize()))
			query.Set("offset", asked.Get("offset"))
		}
		section := ticketSection{ticketList: l}
		if err := s.get("/api/v1/tickets?"+query.Encode(), &section.Tickets); err != nil {
			t.Problem = err.Error()
			return t
		}
		t.Service = section.Service
		section.Pages = t.pages(section, isAlone)
		if section.Total > 0 || isAlone || section.IsReview() {
			t.Sections = append(t.Sections, section)
		}
	}
	return t
}

// listsOf returns the one list that an address names, or else all.
func listsOf(asked url.Values) []ticketList {
	if stage := asked.Get("stage"); stage != "" {
		return []ticketList{{Name: stage, Title: api.StageTitle(stage)}}
	}
	for _, l := range ticketLists {
		if l.Name == asked.Get("list") {
			return []ticketList{l}
		}
	}
	return ticketLists
}

// Views returns links to the stages that a desk works through, each with its length.
func (t *tickets) Views() []link {
	counts := t.Sections[0].Stages
	view := func(label, stage string) link {
		query := url.Values{"case": {t.Case}, "stage": {stage}}
		maps.DeleteFunc(query, func(_ string, values []string) bool { return values[0] == "" })
		return link{label, strings.TrimSuffix("tickets?"+query.Encode(), "?"), stage == t.Stage}
	}
	links := []link{view("All", "")}
	for _, v := range ticketViews {
		if n := counts[v.Value]; n > 0 {
			links = append(links, view(finding.English.Sprintf("%s (%d)", v.Text, n), v.Value))
		}
	}
	return links
}

var ticketViews = []choice{
	{api.StageOpen, "Open"}, {api.StageWalled, "Walled"}, {api.StageProbation, "On probation"},
	{api.StageCleaned, "Cleaned"}, {api.StageVerified, "Verified"}, {api.StageReturned, "Returned"},
}

// pages returns the links to the tickets that a section does not show.
func (t *tickets) pages(s ticketSection, isAlone bool) (links []link) {
	add := func(label string, offset int) {
		query := url.Values{"list": {s.Name}}
		if t.Stage != "" {
			query = url.Values{"stage": {t.Stage}}
		}
		if t.Case != "" {
			query.Set("case", t.Case)
		}
		if offset > 0 {
			query.Set("offset", strconv.Itoa(offset))
		}
		links = append(links, link{Label: label, Address: "tickets?" + query.Encode()})
	}
	if s.Offset > 0 {
		add("← Previous", min(s.Offset, s.Total)-s.pageSize())
	}
	next := s.Offset + len(s.Tickets.Tickets)
	switch {
	case next >= s.Total:
	case isAlone:
		add("Next →", next)
	default:
		add(finding.English.Sprintf("Show all %d", s.Total), 0)
	}
	return links
}

// IsSetUp reports whether this node has tickets.
func (t *tickets) IsSetUp() bool { return isSetUp(t.Service) }

// HasRows reports whether the page shows a ticket.
func (t *tickets) HasRows() bool {
	return slices.ContainsFunc(t.Sections, func(s ticketSection) bool { return len(s.Rows()) > 0 })
}

// IsReview reports whether the section is the review queue.
func (s ticketSection) IsReview() bool { return s.Name == reviewList }

// Rows returns the section's tickets.
func (s ticketSection) Rows() []api.Ticket { return s.Tickets.Tickets }

// Range says which tickets are shown.
func (s ticketSection) Range() string {
	return finding.English.Sprintf("%d to %d of %d", s.Offset+1, s.Offset+len(s.Tickets.Tickets), s.Total)
}

// lastEvent returns the time of the event that a ticket's state is named after, zero for another state.
func lastEvent(t api.Ticket) time.Time {
	if t.State == api.TicketQuiet && !t.Cleaned.IsZero() {
		return t.Cleaned
	}
	switch t.State {
	case api.TicketNotified, api.TicketQuiet, api.TicketRetracted:
		return t.Since
	}
	return time.Time{}
}

// closes says in a few words what an open ticket waits for, "" for another ticket.
func closes(t api.Ticket) string {
	if t.Wait == nil {
		return ""
	}
	var needs []string
	if t.Wait.Seconds > 0 {
		silence := time.Duration(math.Ceil(t.Wait.Seconds)) * time.Second
		needs = append(needs, "another "+finding.Lasting(silence)+" without evidence")
	}
	if t.Wait.Reports > 0 {
		needs = append(needs, finding.Plural(t.Wait.Reports, "more abuse report")+" without the customer")
	}
	if needs == nil {
		return ""
	}
	return "closes after " + strings.Join(needs, " and ")
}
