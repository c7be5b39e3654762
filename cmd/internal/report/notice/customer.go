package notice

import (
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/score"
)

// Customer is what is remembered of one address or subscriber. Its state is the type of its last event:
//
//	            ┌─ evidence a day newer: still_infected ─┐
//	            ▼                                        │
//	none ─► infected ────────────────────────────────────┘
//	         ▲  │ ▲ └─ no new evidence ─► quiet ─┐
//	         │  │ └──── new evidence: returned ──┤
//	         │  └─ harmless ─► retracted ◄───────┘ harmless
//	         └─── any evidence ───┘
type Customer struct {
	// Score and Findings are the newest evidence, as an [Event] has it.
	Score    int          `json:"score"`
	Findings []score.Part `json:"findings"`
	// Waiting is that of the last [Host]. Findings is empty while there has been nothing else.
	Waiting []score.Part `json:"waiting,omitempty"`
	// Active is the newest time of any finding, and Silence how long flows were watched since it advanced.
	Active  time.Time     `json:"active"`
	Silence time.Duration `json:"silence"`

	Last  *Event   `json:"last,omitempty"`  // nil before the first
	Cases []uint32 `json:"cases,omitempty"` // of all notices of the last incident; 0 stands for none
	// Joined is empty unless the last event accuses.
	Joined []Incident `json:"joined,omitempty"`

	Held     bool `json:"held,omitempty"`     // a notice is due, and the limit holds it back
	Approved bool `json:"approved,omitempty"` // the operator released that notice
	// Discarded are findings that the operator wants no notice for, as long as they are listed.
	Discarded []Source `json:"discarded,omitempty"`
}

// Source tells a customer's findings apart.
type Source struct {
	Kind string `json:"kind"`
	Case uint32 `json:"case"`
}

// SourceOf returns the source of a finding.
func SourceOf(p score.Part) Source { return Source{p.Kind, p.Case} }

// State returns the type of the customer's last event, "" if there was none.
func (c *Customer) State() Type {
	if c.Last == nil {
		return ""
	}
	return c.Last.Type
}

// observe takes in the customer's entry of the list, which is zero if there is none. It reports
// whether the entry has evidence for a notice.
func (c *Customer) observe(h Host, watched time.Duration) bool {
	c.Silence += watched
	c.Waiting = h.Waiting
	c.noteActivity(score.Last(h.Findings))
	c.Discarded = slices.DeleteFunc(c.Discarded, func(s Source) bool {
		return !slices.ContainsFunc(h.Findings, func(p score.Part) bool { return SourceOf(p) == s })
	})
	evidence := slices.DeleteFunc(slices.Clone(h.Findings), func(p score.Part) bool {
		return !hasFlow(p) || slices.Contains(c.Discarded, SourceOf(p))
	})
	if len(evidence) == 0 {
		return false
	}
	slices.SortStableFunc(evidence, func(a, b score.Part) int { return b.Flow.Time.Compare(a.Flow.Time) })
	c.Score, c.Findings = h.Score, evidence
	return true
}

func (c *Customer) noteActivity(at time.Time) {
	if at.After(c.Active) {
		c.Active, c.Silence = at, 0
	}
}

func hasFlow(p score.Part) bool { return p.Flow != nil && !p.Flow.Time.IsZero() }

// cleared reports whether all that the customer was accused of has been judged harmless.
func (c *Customer) cleared(harmless map[uint32]bool) bool {
	return c.Last != nil && c.Last.Type != Retracted && allHarmless(c.Cases, harmless)
}

func allHarmless(cases []uint32, harmless map[uint32]bool) bool {
	return !slices.ContainsFunc(cases, func(n uint32) bool { return !harmless[n] })
}

// due returns the event that the customer is due, "" for none. listed is what observe returned.
func (c *Customer) due(listed bool, r Rules) Type {
	switch state := c.State(); {
	case listed && (state == "" || state == Retracted):
		return Infected
	case listed && state == Quiet && c.Findings[0].Flow.Time.After(c.Last.Flow().Time):
		return Returned
	case state.Accuses() && c.Silence >= r.QuietAfter:
		return Quiet
	case listed && state.Accuses() && c.Findings[0].Flow.Time.Sub(c.Last.Flow().Time) >= r.RemindAfter:
		return StillInfected
	}
	return ""
}

// event returns the customer's next event, without changing anything.
func (c *Customer) event(name string, t Type, now time.Time) Event {
	e := Event{Type: t, Created: now.UTC().Truncate(time.Second), Pseudonym: name, Score: c.Score, Findings: c.Findings}
	previous := ""
	if c.Last != nil {
		previous, e.Incident = c.Last.ID, c.Last.Incident
	}
	switch {
	case t == StillInfected || t == Returned:
		// Older findings were reported, and may be those of the address's previous subscriber.
		e.Findings = slices.DeleteFunc(slices.Clone(c.Findings), func(p score.Part) bool { return !p.Flow.Time.After(c.Last.Flow().Time) })
	case t == Retracted || t == Quiet && e.Flow().Time.Before(c.Last.Flow().Time):
		e.Score, e.Findings = c.Last.Score, c.Last.Findings
	}
	if e.identify(previous); t == Infected || t == Returned {
		e.Incident = e.ID
	}
	return e
}

// record makes an event the customer's last.
func (c *Customer) record(e Event) {
	if e.Incident == e.ID {
		c.Cases, c.Silence = nil, 0
	}
	for _, p := range e.Findings {
		if e.Type.Accuses() && !slices.Contains(c.Cases, p.Case) {
			c.Cases = append(c.Cases, p.Case)
		}
	}
	c.Last = &e
}

// Valid reports whether a notice that is marked as held is due. All findings must have flows.
func (c *Customer) Valid() bool { return !c.Held || len(c.Findings) > 0 && c.opens() }

// opens reports whether the customer's findings would open an incident.
func (c *Customer) opens() bool {
	t := c.due(true, Rules{})
	return t == Infected || t == Returned
}
