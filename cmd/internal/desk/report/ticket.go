package report

import (
	"cmp"
	"slices"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/detector/api"
)

// ticketOf returns a customer's ticket as far as the customer says it, which is without the outputs.
// Its state is "" if there is nothing to tell.
func ticketOf(name string, c *notice.Customer) api.Ticket {
	t := api.Ticket{Pseudonym: name, Garden: gardenOf(c.Garden, time.Now())}
	if in := c.Current(); in != nil {
		describeIncident(&t, in)
	}
	// The first state that has claims counts.
	states := []struct {
		name   string
		claims []*notice.Claim
	}{
		{api.TicketReview, c.At(notice.Review)},
		{api.TicketReleased, c.At(notice.Released, notice.Approved)},
		{api.TicketHeld, c.At(notice.Held)},
		{api.TicketNotified, c.Evidence()},
		{api.TicketAccounting, c.At(notice.Accounting)},
		{api.TicketDiscarded, c.At(notice.Discarded)},
	}
	for _, state := range states {
		if len(state.claims) == 0 {
			continue
		}
		t.State = state.name
		latest := state.claims[len(state.claims)-1]
		t.Score = latest.Score
		if latest.Finding.HasFlow() && latest.Host != name && latest.Host != latest.Origin(name) {
			t.ListedAs = latest.Host
		}
		if findings := notice.Findings(state.claims); len(findings) > 0 || t.Findings == nil {
			t.Findings = findings
		}
		break
	}
	if !c.ReviewSince.IsZero() {
		t.Since = c.ReviewSince
	}
	return t
}

// describeIncident gives a ticket what the last event of an incident says.
func describeIncident(t *api.Ticket, in *notice.Incident) {
	last := in.Last
	t.State = api.TicketNotified
	t.Since = last.Created
	t.Score = last.Score
	t.Findings = last.Findings
	t.Incident = last.Incident
	t.FirstNotice = in.First
	t.LastNotice = in.Latest
	t.Reason = string(last.Reason)
	t.Wait = in.Wait
	t.Cleaned = in.CleanedAt()
	t.Activities = activitiesOf(in)
	switch last.Type {
	case notice.Quiet:
		t.State = api.TicketQuiet
		t.Quiet = last.Created
	case notice.Retracted:
		t.State = api.TicketRetracted
		t.Retracted = last.Created
	}
}

// draft returns the notice that a customer gets once all its findings are released. ok is false if none waits.
func draft(st *state, name string, keys *keyring, table *subscribers.Table, now time.Time) (e notice.Event, ok bool) {
	if e, ok = st.Draft(name, now); ok {
		e.Account = holders{keys, table, now}.Seal(&e, nil)
	}
	return e, ok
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
		if len(c.At(notice.Review)) > 0 {
			queue = append(queue, ticketOf(name, c))
		}
	}
	slices.SortFunc(queue, func(a, b api.Ticket) int {
		return cmp.Or(a.Since.Compare(b.Since), cmp.Compare(a.Pseudonym, b.Pseudonym))
	})
	return queue
}
