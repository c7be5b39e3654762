package notice

import (
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/api"
)

// maxHistory bounds the history of an incident and its returns. The oldest steps go first.
const maxHistory = 100

// remember adds a step to the history. Of several plain reminders in a row it keeps the last.
func (in *Incident) remember(e api.TicketEvent) {
	isReminder := func(e api.TicketEvent) bool { return e.Type == string(StillInfected) && e.Reason == "" }
	if n := len(in.History); n > 0 && isReminder(e) && isReminder(in.History[n-1]) {
		in.History = in.History[:n-1]
	}
	in.History = append(in.History, e)
	in.History = in.History[max(0, len(in.History)-maxHistory):]
}

func stepOf(e *Event) api.TicketEvent {
	return api.TicketEvent{Time: e.Created, Type: string(e.Type), Reason: string(e.Reason), Incident: e.Incident, Kinds: kindsOf(e.Findings)}
}

// recoverHistory gives an incident of an earlier release the steps that its state still has.
func (in *Incident) recoverHistory() {
	if in.Last == nil || in.History != nil {
		return
	}
	if in.Last.ID != in.Last.Incident && !in.First.IsZero() {
		in.remember(api.TicketEvent{Time: in.First, Type: string(Infected), Incident: in.Last.Incident})
	}
	in.remember(stepOf(in.Last))
}

// forgetHistory drops the earlier incidents that ended before a time.
func (in *Incident) forgetHistory(before time.Time) {
	isRemembered := func(id string) bool {
		isRecent := func(e api.TicketEvent) bool { return e.Incident == id && e.Time.After(before) }
		return id == in.Last.Incident || slices.ContainsFunc(in.History, isRecent)
	}
	for len(in.History) > 0 && !isRemembered(in.History[0].Incident) {
		in.History = in.History[1:]
	}
}

// History returns the steps of all the customer's incidents, the oldest first.
func (c *Customer) History() (steps []api.TicketEvent) {
	for _, in := range c.Incidents {
		steps = append(steps, in.History...)
	}
	slices.SortStableFunc(steps, func(a, b api.TicketEvent) int { return a.Time.Compare(b.Time) })
	return steps
}
