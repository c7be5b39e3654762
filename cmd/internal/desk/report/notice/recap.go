package notice

import (
	"cmp"
	"maps"
	"slices"
	"time"
)

// Opens reports whether the type is that of the first event that an output gets of an incident.
func (t Type) Opens() bool { return t == Infected || t == Returned || t == Walled }

// Ends reports whether the type closes a ticket or frees a line.
func (t Type) Ends() bool { return t == Quiet || t == Retracted || t == Freed }

// Recaps returns the events that tell an output what it lacks of open incidents, their ends, and walled lines.
func (s *State) Recaps(lacks func(Event) bool, h Holders, now time.Time) (events []Event) {
	for _, name := range slices.Sorted(maps.Keys(s.Customers)) {
		c := s.Customers[name]
		if c.Garden.IsWalled() && lacks(*c.Garden.Last) {
			events = append(events, *c.Garden.Last)
		}
		for _, in := range c.Incidents {
			if in.Last == nil {
				continue
			}
			if e := in.recap(name, now); lacks(e) {
				e.Account = in.accountOf(&e, h)
				events = append(events, e)
			}
		}
	}
	return events
}

// recap returns the notice that opens a customer's incident as it stands. It has only findings that were sent, so
// none that waits for a review or the limit. It has the ID of the incident's first event, which it replaces.
// For a closed incident, it returns the end.
func (in *Incident) recap(customer string, now time.Time) Event {
	e := *in.Last
	e.IsRecap = true
	if !in.IsOpen() {
		return e
	}
	e.ID = e.Incident
	e.Type = Infected
	e.Reason = ""
	e.Created = now.UTC().Truncate(time.Second)
	e.Kinds = Kinds{After: in.Kinds}
	claims := in.standing()
	awaitsName := e.Pseudonym != customer // its claims are the subscriber's already
	if len(claims) > 0 && !awaitsName {
		e.Findings = Findings(claims)
		e.Others = in.othersOf(&e, claims)
	}
	return e
}

// accountOf keeps that of the last event for the same flows, since the table and the reports forget.
func (in *Incident) accountOf(recap *Event, h Holders) Sealed {
	isSameFlow := recap.Flow().Time.Equal(in.lastFlow()) && recap.Flow().Public == in.Last.Flow().Public
	if isSameFlow && slices.Equal(kindsOf(recap.Findings), kindsOf(in.Last.Findings)) {
		return in.Last.Account
	}
	return h.Seal(recap, in.Last)
}

// WarnAgain restarts the warning time of a customer whose notice goes to a new destination: the earlier ones may have
// been a trial, and have told nobody. A walled line stays walled.
func (s *State) WarnAgain(customer string, now time.Time) {
	if c := s.Customers[customer]; c != nil && c.Garden != nil {
		c.Garden.Recap = Recap{Time: now.UTC().Truncate(time.Second), IsPending: true}
	}
}

// WarnClosedAgain is [State.WarnAgain] for the lines whose ticket a claim has closed, and that get no recap. The
// notice of their return begins a new warning time.
func (s *State) WarnClosedAgain(now time.Time) {
	for name, c := range s.Customers {
		switch {
		case c.Current().IsOpen():
		case c.Garden.IsWalled():
			s.WarnAgain(name, now)
		default:
			c.Garden = nil
		}
	}
}

// Recap is the last notice of a line that went to a new destination.
type Recap struct {
	Time      time.Time `json:"time"` // of its delivery, or the present while it is pending
	IsPending bool      `json:"pending,omitempty"`
}

func (l line) awaitRecap() {
	if l.Recap.IsPending {
		l.Recap = Recap{Time: l.view.Now.UTC().Truncate(time.Second), IsPending: l.view.AwaitsNotice[l.name]}
	}
}

// warnedAt returns when the time of a delivered warning begins.
func (l line) warnedAt(w *Warning) time.Time {
	if l.IsWalled() {
		return w.Delivered
	}
	return later(w.Delivered, l.Recap.Time)
}

// Move prepares a walled line for a new garden, and reports whether that may wall it. It may not while the warning
// time of a recap runs. The next step then frees the line.
func (g *Garden) Move(warning time.Duration, now time.Time) (mayWall bool) {
	if g.Recap.IsPending || now.Sub(g.Recap.Time) < warning {
		for _, w := range g.Warnings {
			w.forgetActivity()
		}
		return false
	}
	// The login's other lines are walled again at their next flow.
	g.Addresses = []string{cmp.Or(g.Last.Flow().Public, g.Last.Pseudonym)}
	return true
}
