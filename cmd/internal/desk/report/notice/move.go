package notice

import (
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/score"
)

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
		c.Joined = append(c.Joined, other.Incident)
	case isOpen:
	case otherIsOpen || c.Last == nil || other.Last.Flow().Time.After(c.Last.Flow().Time):
		c.Incident = other.Incident
	}
}

// withoutMoved returns the entry of an address without the findings that moved with its incident: those
// whose holder is not known stay on the list, and must not open another.
func (s *State) withoutMoved(name string, h Host) Host {
	until, moved := s.Moved[name]
	if moved {
		h.Findings = slices.DeleteFunc(h.Findings, func(p score.Part) bool { return p.HasFlow() && !p.Flow.Time.After(until) })
	}
	return h
}

// ending returns the event that ends a joined incident.
func (c *Customer) ending(name string, in Incident, t Type, now time.Time) Event {
	alone := Customer{Score: c.Score, Findings: c.Findings, Incident: in}
	return alone.event(name, t, now)
}

// quietJoined ends the joined incidents of a customer who is quiet.
func (c *Customer) quietJoined(name string, v *View) (events []Event) {
	for _, in := range c.Joined {
		events = append(events, v.sealed(c.ending(name, in, Quiet, v.Now), c.Last))
	}
	c.Joined = nil
	return events
}
