package notice

import (
	"cmp"
	"crypto/sha256"
	"fmt"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/xarf"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
)

// Type says what happened to a customer.
type Type string

// The types of events.
const (
	Infected      Type = "infected"
	StillInfected Type = "still_infected"
	Quiet         Type = "quiet"
	Returned      Type = "returned"
	Retracted     Type = "retracted"

	Walled Type = "walled"
	Freed  Type = "released"
)

// Types lists all types.
var Types = []Type{Infected, StillInfected, Quiet, Returned, Retracted, Walled, Freed}

// IsForGarden reports whether the type is one of those that a garden gets, and no other output.
func (t Type) IsForGarden() bool { return t == Walled || t == Freed }

// Accuses reports whether the type says that the customer is infected. [Quiet] and [Retracted] end an incident.
func (t Type) Accuses() bool { return t == Infected || t == StillInfected || t == Returned }

// Event is one change in the state of a customer.
type Event struct {
	ID string `json:"id"` // a UUID
	// Incident is the ID of the [Infected] or [Returned] event that this one follows, or its own.
	Incident  string    `json:"incident"`
	Type      Type      `json:"type"`
	Created   time.Time `json:"created"`
	Pseudonym string    `json:"pseudonym"`
	Score     int       `json:"score"`
	// Findings are at least one. Each has an evidence flow, and the newest comes first.
	Findings []score.Part `json:"findings"`
	Reason   Reason       `json:"reason,omitempty"`
	// MergedInto is the incident that goes on if the reason is [Merged], and MergedThread is its thread.
	MergedInto   string `json:"merged_into,omitempty"`
	MergedThread string `json:"merged_thread,omitempty"`
	// Account is what the table of subscribers said when the event was made. It is zero for an address.
	Account Sealed `json:"account,omitzero"`
	Kinds   Kinds  `json:"kinds,omitzero"`
	// Continues is the first incident of the same customer, if this one is its return. See [Event.Thread].
	Continues string `json:"continues,omitempty"`
	// Cleanup is the recorded cleanup that the event [Returned] follows, zero if there was none.
	Cleanup Cleanup `json:"cleanup,omitzero"`
	// Others is what else stands against the subscriber of a notice, so that its text has all devices. These findings
	// have no pseudonyms.
	Others []score.Part `json:"others,omitempty"`
	// IsRecap says that other outputs had this before. See [State.Recaps].
	IsRecap bool `json:"recap,omitempty"`
}

// Cleanup is what a return says of the cleanup before it.
type Cleanup struct {
	Time time.Time `json:"time"`
	// HasFailed says that the bot has outlasted it. Otherwise the return may be a new infection.
	HasFailed bool `json:"failed,omitempty"`
}

// Thread returns the ID that an incident shares with its returns, as far as these are surely the same customer's.
func (e *Event) Thread() string { return cmp.Or(e.Continues, e.Incident) }

// Sealed is data that only a generation of the keys opens.
type Sealed struct {
	Generation flow.Generation `json:"generation"`
	Data       []byte          `json:"data"`
}

// Flow returns the evidence flow, which gives the event its time, protocol and ports.
func (e *Event) Flow() flow.Evidence { return *e.Findings[0].Flow }

// Pseudonyms returns all that the event has: the customer's, and those of its flows' addresses and
// of C2 servers.
func (e *Event) Pseudonyms() []string {
	names := []string{e.Pseudonym}
	for _, f := range e.Findings {
		if f.Flow.Public != "" {
			names = append(names, f.Flow.Public)
		}
		if f.Server != "" {
			names = append(names, f.Server)
		}
	}
	return names
}

// stamp gives an event its time and ID. The ID derives from the content and from the incident's previous
// event, if any, so that an event which is made again after a crash or a restore has the same one.
func (e *Event) stamp(now time.Time, last *Event) {
	previous := ""
	if last != nil {
		previous = last.ID
		e.Incident = last.Incident
		e.Continues = last.Continues
	}
	sum := sha256.Sum256(fmt.Appendln(nil, e.Pseudonym, e.Type, e.Flow().Time.Unix(), previous))
	e.ID = xarf.ID([16]byte(sum[:16]))
	if e.Type == Infected || e.Type == Returned {
		e.Incident = e.ID
		e.Continues = ""
	}
	// A retraction is a copy of the event before it.
	e.Cleanup = Cleanup{}
	e.Others = nil
	e.Created = now.UTC().Truncate(time.Second)
}
