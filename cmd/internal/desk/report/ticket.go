package report

import (
	"cmp"
	"slices"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/score"
)

// ticketOf returns a customer's ticket as far as the customer says it, which is without the outputs.
// Its state is "" if there is nothing to tell.
func ticketOf(name string, c *notice.Customer) api.Ticket {
	t := api.Ticket{Pseudonym: name, Score: cmp.Or(c.WaitingScore, c.Score), Findings: c.Findings}
	if c.Last != nil {
		describeIncident(&t, c.Incident)
	}
	switch review := unreleased(c); {
	case len(review) > 0:
		t.State = api.TicketReview
		t.Since = c.ReviewSince
		t.Findings = review
	case len(c.Review) > 0:
		t.State = api.TicketReleased
		t.Since = c.ReviewSince
		t.Findings = c.Review
	case c.Approved:
		t.State = api.TicketReleased
	case c.Held:
		t.State = api.TicketHeld
	case c.State().Accuses():
		t.State = api.TicketNotified
	case len(c.Waiting) > 0:
		t.State = api.TicketAccounting
		t.Findings = c.Waiting
	case len(c.Discarded) > 0:
		t.State = api.TicketDiscarded
	case c.State() == notice.Quiet:
		t.State = api.TicketQuiet
		t.Findings = c.Last.Findings
	case c.State() == notice.Retracted:
		t.State = api.TicketRetracted
		t.Findings = c.Last.Findings
	}
	if t.Findings == nil {
		t.Findings = []score.Part{}
	}
	return t
}

func describeIncident(t *api.Ticket, in notice.Incident) {
	last := in.Last
	t.Since = last.Created
	t.Incident = last.Incident
	t.FirstNotice, t.LastNotice = in.Notices()
	switch last.Type {
	case notice.Quiet:
		t.Quiet = last.Created
	case notice.Retracted:
		t.Retracted = last.Created
		t.Reason = string(last.Reason)
	}
}

// unreleased returns the findings of a customer that still wait for a person.
func unreleased(c *notice.Customer) []score.Part {
	return slices.DeleteFunc(slices.Clone(c.Review), func(p score.Part) bool { return slices.Contains(c.Released, p.Kind) })
}

// withDelivery returns the state of a ticket, given whether an output lacks one of its events.
func withDelivery(state string, isLacking bool) string {
	awaitsNotice := state == api.TicketReview || state == api.TicketReleased || state == api.TicketHeld
	if isLacking && !awaitsNotice {
		return api.TicketUndelivered
	}
	return state
}

// reviewQueue returns the tickets that wait for a person, the longest wait first.
func reviewQueue(st *state) []api.Ticket {
	queue := []api.Ticket{}
	for name, c := range st.Customers {
		if len(unreleased(c)) > 0 {
			queue = append(queue, ticketOf(name, c))
		}
	}
	slices.SortFunc(queue, func(a, b api.Ticket) int {
		return cmp.Or(a.Since.Compare(b.Since), cmp.Compare(a.Pseudonym, b.Pseudonym))
	})
	return queue
}
