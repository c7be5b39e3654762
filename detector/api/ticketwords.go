package api

import (
	"cmp"
	"slices"
	"strings"
)

// ticketWords has the name of each state, and what it means if the name does not say it.
var ticketWords = map[string]struct{ label, says string }{
	TicketReview:      {"waits for review", "No notice is sent until a person decides."},
	TicketReleased:    {"released", "The notice is sent at the next poll."},
	TicketHeld:        {"held by the limit", "The notice is sent when an operator resumes flowhound report."},
	TicketUndelivered: {"not delivered", ""},
	TicketNotified:    {"notified", ""},
	TicketAccounting:  {"waits for accounting", "The notice follows the next accounting record of the subscriber's session."},
	TicketDiscarded:   {"discarded", "An operator dropped the notice."},
	TicketQuiet:       {"closed as quiet", "There has been no new evidence."},
	TicketRetracted:   {"retracted", "The notice was taken back."},
}

// reasonWords say why an event was sent.
var reasonWords = map[string]string{
	"verdict":     "the review of its case did not confirm it",
	"dismissal":   "the finding was dismissed",
	"exemption":   "the host is exempt from the finding",
	"feed":        "its feed entry or its confirmed server was withdrawn",
	"evidence":    "the evidence is only a hint now",
	"attribution": "by later accounting, not this subscriber's flow",
	"merged":      "the incident goes on in another ticket",
	"named":       "the subscriber's name has become known",
	"new_kind":    "it has a new kind of finding",
	"undone":      "the cleanup was taken back",
	"not_cleaned": "the bot went on after the cleanup",
	"stopped":     "the bot has stopped",
	"check":       "only outside can flows show whether the bot goes on",
	"retracted":   "the reason to wall it no longer holds",
	Cleaned:       "the customer cleaned up",
}

// TicketCount is the number of tickets in a state.
type TicketCount struct {
	State string `json:"state"`
	Label string `json:"label"`
	Count int    `json:"count"`
}

// Describe sets the fields of a page that follow from the others, so that no client has to know the states.
func (p *Tickets) Describe() {
	p.Service.Halted = slices.Contains([]string{ReportNotRunning, ReportCannotPoll, ReportStopped}, p.Service.State)
	p.Summary = nil
	for _, state := range TicketStates {
		if n := p.Counts[state]; n > 0 {
			p.Summary = append(p.Summary, TicketCount{state, ticketWords[state].label, n})
		}
	}
	for i := range p.Tickets {
		p.Tickets[i].describe()
	}
}

func (t *Ticket) describe() {
	t.Label = ticketWords[t.State].label
	t.Says = ticketWords[t.State].says
	t.Why = cmp.Or(reasonWords[t.Reason], t.Reason)
	someStopped, allStopped := t.stoppedShare()
	t.Verified = allStopped
	isOpen := t.Wait != nil
	switch {
	case t.Verified:
		t.Label = "cleanup verified"
		t.Says = "The customer cleaned up, and the bot's traffic has stopped."
	case someStopped:
		t.Label = "cleanup partly verified"
		t.Says = "The customer cleaned up, and some of the bot's traffic has stopped. Flows cannot tell yet about the rest."
	case t.isCleaned():
		t.Label = "cleaned"
		t.Says = "The customer cleaned up. Flows cannot tell yet whether that worked. New evidence opens a new ticket."
	case isOpen && t.State == TicketReview:
		t.Label = "notified; more waits for review"
		t.Says = "The customer already has an open ticket. These further findings join it once a person decides."
	case isOpen && t.State == TicketNotified:
		t.Says = t.Wait.say()
	}
	if t.Garden != nil {
		t.Garden.Says = t.Garden.say()
		t.Says = strings.TrimSpace(t.Says + " " + t.Garden.Says)
	}
	for i := range t.Activities {
		t.Activities[i].describe()
	}
	for i := range t.History {
		t.History[i].describe()
	}
}
