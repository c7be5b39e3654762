package api

import (
	"time"

	"github.com/flowhound/flowhound/detector/score"
)

// Tickets is the answer of /api/v1/tickets: what flowhound report has done about the customers. The
// appliance serves it from that service's files. A detector knows nothing of it.
type Tickets struct {
	Service ReportService `json:"service"`
	// Counts has each of [TicketStates]. It heeds the filters of the request, except that for states.
	Counts map[string]int `json:"counts"`
	// Stages counts the customers in each of [Stages]. It heeds the filters, except those for states and the stage.
	Stages map[string]int `json:"stages,omitempty"`
	// Summary has the states of Counts that have tickets, in the order of [TicketStates].
	Summary []TicketCount `json:"summary,omitempty"`
	// Host is the answer to the parameter host.
	Host *HostTicket `json:"host,omitempty"`
	// Advice is what the present texts say of that host's findings. It is not the text that was sent.
	Advice *Advice `json:"advice,omitempty"`
	// Total counts the tickets that were asked for, and Offset those of them before this page.
	Total  int `json:"total"`
	Offset int `json:"offset"`
	// Tickets has the review queue first, from the longest wait, and then the others, from the newest.
	Tickets []Ticket `json:"tickets"`
	// Index has all Total tickets in the same order. It is nil unless it was asked for.
	Index []IndexedTicket `json:"index,omitempty"`
}

// IndexedTicket is what it takes to count a ticket, and to join it with a list of hosts.
type IndexedTicket struct {
	Pseudonym string   `json:"pseudonym"`
	State     string   `json:"state"`
	Stage     string   `json:"stage,omitempty"` // the narrowest of [Stages], beside the garden's
	Walled    bool     `json:"walled,omitempty"`
	Cases     []uint32 `json:"cases,omitempty"`   // of its findings, 0 for one without
	Sources   []string `json:"sources,omitempty"` // pseudonyms of the addresses of its evidence flows
}

// The states of flowhound report. If several apply, the first one counts.
const (
	ReportNotSetUp   = "not_set_up" // on this node
	ReportNotRunning = "not_running"
	ReportCannotPoll = "cannot_poll"
	ReportStopped    = "stopped" // by the hourly limit
	ReportBlind      = "blind"   // flows are missing, so that no ticket is closed
	ReportRunning    = "running"
)

// ReportService is the health of flowhound report.
type ReportService struct {
	State   string         `json:"state"`
	Says    string         `json:"says"`             // the state in a sentence
	Halted  bool           `json:"halted,omitempty"` // it is set up, and sends no new notices
	Polled  time.Time      `json:"polled,omitzero"`  // when the last poll ended
	Error   string         `json:"error,omitempty"`  // of that poll
	Epoch   time.Time      `json:"epoch,omitzero"`   // the end of the last one that was read
	Stopped time.Time      `json:"stopped,omitzero"` // when the limit was exceeded
	Blind   string         `json:"blind,omitempty"`  // why flows are missing
	Outputs []ReportOutput `json:"outputs"`          // by name

	IntervalSeconds float64 `json:"interval_seconds,omitempty"` // between two polls
	// Garden is the output that is a walled garden, and ProbationSeconds for how long a cleanup frees a line.
	Garden           string  `json:"garden,omitempty"`
	ProbationSeconds float64 `json:"probation_seconds,omitempty"`
}

// ReportOutput is a receiver of events.
type ReportOutput struct {
	Name    string `json:"name"`
	Pending int    `json:"pending"` // events that it lacks
	// Error is that of the last attempt, and Since is when the first of the failed attempts was.
	Error string    `json:"error,omitempty"`
	Since time.Time `json:"since,omitzero"`
	Gone  bool      `json:"gone,omitempty"` // it answered 410, and is not tried again until a restart
	// Refused counts the mails that its server has refused for good, and that it still lacks.
	Refused int `json:"refused,omitempty"`
}

// The states of a ticket. If several apply, the first one counts.
const (
	TicketReview      = "review"      // findings wait for a person
	TicketReleased    = "released"    // a person let the notice go, and the next poll sends it
	TicketHeld        = "held"        // by the hourly limit
	TicketUndelivered = "undelivered" // an output lacks an event
	TicketNotified    = "notified"    // an incident is open
	TicketAccounting  = "accounting"  // no record has yet confirmed the subscriber's session
	TicketDiscarded   = "discarded"   // a person dropped the held notice
	TicketQuiet       = "quiet"
	TicketRetracted   = "retracted"
)

// TicketStates lists all states of a ticket.
var TicketStates = []string{
	TicketReview, TicketReleased, TicketHeld, TicketUndelivered, TicketNotified,
	TicketAccounting, TicketDiscarded, TicketQuiet, TicketRetracted,
}

// Ticket is what flowhound report remembers of an address or a subscriber.
type Ticket struct {
	Pseudonym string `json:"pseudonym"`
	// Matches are the requested pseudonyms that are the customer's, in any generation of the key.
	// SourceOf are those of addresses that its evidence flows came from.
	Matches  []string `json:"matches,omitempty"`
	SourceOf []string `json:"source_of,omitempty"`
	// ListedAs is the host that has the finding, if the list does not have it under this customer yet.
	ListedAs string `json:"listed_as,omitempty"`

	State string    `json:"state"`
	Since time.Time `json:"since,omitzero"` // of the wait for a review, or else of the last event
	Score int       `json:"score"`
	// Findings are those that the state is about, the newest first.
	Findings []score.Part `json:"findings"`

	// Label names the state, Says explains it, and Why is Reason in words. [Tickets.Describe] sets them.
	Label string `json:"label,omitempty"`
	Says  string `json:"says,omitempty"`
	Why   string `json:"why,omitempty"`

	// The rest describes the last incident, and is zero if there was none.
	Incident    string    `json:"incident,omitempty"`
	FirstNotice time.Time `json:"first_notice,omitzero"`
	LastNotice  time.Time `json:"last_notice,omitzero"`
	Quiet       time.Time `json:"quiet,omitzero"`
	Retracted   time.Time `json:"retracted,omitzero"`
	Reason      string    `json:"reason,omitempty"`      // of the last event
	Undelivered []string  `json:"undelivered,omitempty"` // outputs that lack an event
	// Wait is nil unless the incident is open.
	Wait *Wait `json:"wait,omitempty"`
	// Cleaned is when the customer cleaned up, if that ended the incident or came after its end. Verified says that flows
	// bear it out. [Tickets.Describe] sets that.
	Cleaned    time.Time  `json:"cleaned,omitzero"`
	Verified   bool       `json:"verified,omitempty"`
	Activities []Activity `json:"activities,omitempty"`
	// Garden is nil unless the line can be walled.
	Garden *TicketGarden `json:"garden,omitempty"`

	// History has all remembered incidents, the oldest step first. It is left out unless the customer was asked for.
	History []TicketEvent `json:"history,omitempty"`
}

// SendRequest is the body of POST /api/v1/tickets/{pseudonym}/send.
type SendRequest struct {
	// Kinds are those of the findings that the person saw. Others stay in the review queue.
	Kinds []string `json:"kinds"`
}

// SendAllRequest is the body of POST /api/v1/tickets/send.
type SendAllRequest struct {
	Tickets []TicketToSend `json:"tickets"`
}

// TicketToSend is a ticket with the findings that a person saw.
type TicketToSend struct {
	Pseudonym string `json:"pseudonym"`
	SendRequest
}

// SendResults is the answer of POST /api/v1/tickets/send, in the order of the request.
type SendResults struct {
	Results []SendResult `json:"results"`
}

// SendResult has either the ticket that was released, or why it was not.
type SendResult struct {
	Pseudonym string  `json:"pseudonym"`
	Ticket    *Ticket `json:"ticket,omitempty"`
	Error     string  `json:"error,omitempty"`
}
