package notice

import (
	"iter"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/score"
)

// Incident is an open incident that a subscriber has beside the one of [Customer.Last]. It began as
// that of an address. It gets no reminders, and ends when the subscriber is quiet or its cases are harmless.
type Incident struct {
	Last  *Event   `json:"last"`
	Cases []uint32 `json:"cases"` // as in [Customer]
}

// Move hands what is remembered of an address to its subscriber. It causes no event.
type Move struct {
	From, To string // pseudonyms
	// Findings and Reported replace those of the customer and of its last event. They are the subscriber's,
	// have the newest first, and their flows name their addresses. Each has at least one, but Reported
	// is nil if there was no event.
	Findings, Reported []score.Part
}

// move applies m. No incident ends by it.
func (s *State) move(m Move) {
	c := s.Customers[m.From]
	delete(s.Customers, m.From)
	if s.Moved == nil {
		s.Moved = map[string]time.Time{}
	}
	s.Moved[m.From] = m.Findings[0].Flow.Time
	c.Findings = m.Findings
	if c.Last != nil {
		last := *c.Last
		last.Pseudonym = m.To
		last.Findings = m.Reported
		c.Last = &last
	}
	if there := s.Customers[m.To]; there != nil {
		there.absorb(c)
		return
	}
	s.Customers[m.To] = c
}

// absorb makes one customer of two.
func (c *Customer) absorb(other *Customer) {
	if len(c.Findings) == 0 || other.Findings[0].Flow.Time.After(c.Findings[0].Flow.Time) {
		c.Score, c.Findings = other.Score, other.Findings
	}
	if other.Active.After(c.Active) {
		c.Active, c.Silence = other.Active, other.Silence
	}
	c.Approved = c.Approved || other.Approved
	c.Discarded = append(c.Discarded, other.Discarded...)

	isOpen, otherIsOpen := c.State().Accuses(), other.State().Accuses()
	switch {
	case other.Last == nil:
	case isOpen && otherIsOpen:
		c.Joined = append(c.Joined, Incident{other.Last, other.Cases})
	case isOpen:
	case otherIsOpen || c.Last == nil || other.Last.Flow().Time.After(c.Last.Flow().Time):
		c.Last, c.Cases = other.Last, other.Cases
	}
}

// withoutMoved returns the entry of an address without the findings that moved with its incident: those
// whose holder is not known stay on the list, and must not open another.
func (s *State) withoutMoved(name string, h Host) Host {
	until, moved := s.Moved[name]
	if moved {
		h.Findings = slices.DeleteFunc(h.Findings, func(p score.Part) bool { return hasFlow(p) && !p.Flow.Time.After(until) })
	}
	return h
}

// ending returns the event that ends a joined incident.
func (c *Customer) ending(name string, in Incident, t Type, now time.Time) Event {
	alone := Customer{Score: c.Score, Findings: c.Findings, Last: in.Last}
	return alone.event(name, t, now)
}

// retract returns the events that end the customer's incidents whose cases are all harmless. If a joined
// incident is left, it takes the place of the first.
func (c *Customer) retract(name string, v *View) (events []Event) {
	var open []Incident
	for _, in := range c.Joined {
		if allHarmless(in.Cases, v.Harmless) {
			events = append(events, v.sealed(c.ending(name, in, Retracted, v.Now), c.Last))
		} else {
			open = append(open, in)
		}
	}
	c.Joined = open
	if !c.cleared(v.Harmless) {
		return events
	}
	e := v.sealed(c.event(name, Retracted, v.Now), c.Last)
	c.record(e)
	if len(open) > 0 {
		c.Last, c.Cases, c.Joined = open[0].Last, open[0].Cases, open[1:]
	}
	return append(events, e)
}

// quietJoined ends the joined incidents of a customer who is quiet.
func (c *Customer) quietJoined(name string, v *View) (events []Event) {
	for _, in := range c.Joined {
		events = append(events, v.sealed(c.ending(name, in, Quiet, v.Now), c.Last))
	}
	c.Joined = nil
	return events
}

// Events yields the customer's stored events, to be changed in place.
func (c *Customer) Events() iter.Seq[*Event] {
	return func(yield func(*Event) bool) {
		if c.Last != nil && !yield(c.Last) {
			return
		}
		for _, in := range c.Joined {
			if !yield(in.Last) {
				return
			}
		}
	}
}
