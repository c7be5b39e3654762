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
//	         │  └─ withdrawn ─► retracted ◄──────┘ withdrawn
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

	Incident // the last one; zero before the first event
	// Joined are further open incidents of a subscriber, which began as those of addresses. They get no
	// reminders. It is empty unless the last event accuses.
	Joined []Incident `json:"joined,omitempty"`

	Held     bool `json:"held,omitempty"`     // a notice is due, and the limit holds it back
	Approved bool `json:"approved,omitempty"` // the operator released that notice
	// Discarded are findings that the operator wants no notice for, as long as they are listed.
	Discarded []Source `json:"discarded,omitempty"`

	// Review are the findings that wait for a person, the newest first, and ReviewSince is since when any has.
	// Released are the kinds among them that the next step sends.
	Review      []score.Part `json:"review,omitempty"`
	ReviewSince time.Time    `json:"review_since,omitzero"`
	Released    []string     `json:"released,omitempty"`
	// WaitingScore is the bot score while findings are in Review or Waiting, for the person who decides.
	WaitingScore int `json:"waiting_score,omitempty"`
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
func (c *Customer) observe(name string, h Host, v *View, r Rules) bool {
	mayBeUnseen := !v.Outage.IsZero() && !c.Active.After(v.Outage)
	if !mayBeUnseen {
		c.Silence += v.Watched
	}
	c.Waiting = h.Waiting
	c.noteActivity(score.Last(h.Findings))
	c.noteActivity(v.Active[name])
	c.recheck(name, h.Findings, v, r)
	c.Discarded = slices.DeleteFunc(c.Discarded, func(s Source) bool {
		return !slices.ContainsFunc(h.Findings, func(p score.Part) bool { return SourceOf(p) == s })
	})
	evidence := slices.DeleteFunc(slices.Clone(h.Findings), func(p score.Part) bool {
		return !p.HasFlow() || slices.Contains(c.Discarded, SourceOf(p))
	})
	slices.SortStableFunc(evidence, func(a, b score.Part) int { return b.Flow.Time.Compare(a.Flow.Time) })
	evidence = c.screen(evidence, v.Now, r)
	c.WaitingScore = 0
	if len(c.Review)+len(c.Waiting) > 0 {
		c.WaitingScore = h.Score
	}
	if len(evidence) == 0 {
		return false
	}
	c.Score, c.Findings = h.Score, evidence
	return true
}

func (c *Customer) noteActivity(at time.Time) {
	if at.After(c.Active) {
		c.Active, c.Silence = at, 0
	}
}

// due returns the event that the customer is due, "" for none. listed is what observe returned.
func (c *Customer) due(listed bool, r Rules) Type {
	switch state := c.State(); {
	case listed && (state == "" || state == Retracted):
		return Infected
	case listed && state == Quiet && c.Findings[0].Flow.Time.After(c.Last.Flow().Time):
		return Returned
	case listed && state.Accuses() && c.hasReleased():
		return StillInfected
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
	case t == Retracted:
		e.Score, e.Findings = c.Last.Score, c.Last.Findings
		e.Reason = retraction(c.Claims)
	case t == Quiet:
		e.Score, e.Findings = c.lastEvidence()
	}
	if e.identify(previous); t == Infected || t == Returned {
		e.Incident = e.ID
	}
	return e
}

// lastEvidence returns the score and the findings for the event quiet: the newest that are not withdrawn.
func (c *Customer) lastEvidence() (int, []score.Part) {
	listed := standing(c.Findings, c.Claims)
	reported := standing(c.Last.Findings, c.Claims)
	switch {
	case len(listed) > 0 && (len(reported) == 0 || !listed[0].Flow.Time.Before(reported[0].Flow.Time)):
		return c.Score, listed
	case len(reported) > 0:
		return c.Last.Score, reported
	}
	return c.Last.Score, c.Last.Findings
}

// record makes an event the customer's last.
func (c *Customer) record(e Event, v *View) {
	if e.Incident == e.ID {
		c.Incident, c.Silence = Incident{}, 0
	}
	if e.Type.Accuses() {
		c.Claims = withClaims(c.Claims, e.Findings, v)
	}
	for _, p := range e.Findings {
		if e.Type.Accuses() && !slices.Contains(c.Cases, p.Case) {
			c.Cases = append(c.Cases, p.Case)
		}
	}
	c.First, c.Latest = c.Notices() // the last event may be all that remembers them
	c.Last = &e
}

// Valid reports whether a notice that is marked as held is due. All findings must have flows.
func (c *Customer) Valid() bool { return !c.Held || len(c.Findings) > 0 && c.opens() }

// opens reports whether the customer's findings would open an incident.
func (c *Customer) opens() bool {
	t := c.due(true, Rules{})
	return t == Infected || t == Returned
}
