// Package notice decides from successive views of the infected list which events an abuse desk
// gets. It is a state machine without I/O: time is an argument, and it knows pseudonyms only.
package notice

import (
	"maps"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/score"
)

// Rules say when events are due.
type Rules struct {
	RemindAfter time.Duration // between the evidence of two notices of an incident
	QuietAfter  time.Duration // of watched time without new evidence
	ForgetAfter time.Duration // from the end of an incident
	MaxPerHour  int           // of new incidents
}

// View is what the appliance says at one time.
type View struct {
	Now time.Time
	// Watched is for how long flows are known to have arrived since the previous view.
	Watched  time.Duration
	Hosts    map[string]Host // the infected customers, by pseudonym
	Harmless map[uint32]bool // cases, by number
}

// Host is an entry of the infected list.
type Host struct {
	Score    int
	Findings []score.Part
}

// convicting returns the entry without hints, and without the findings of harmless cases: a
// verdict may be newer than the list.
func (v *View) convicting(name string) Host {
	h := v.Hosts[name]
	h.Findings = slices.DeleteFunc(slices.Clone(h.Findings), func(p score.Part) bool { return !p.Convicts() || v.Harmless[p.Case] })
	return h
}

// WithoutFlow counts the hosts that get no notice because no finding has an evidence flow.
func (v *View) WithoutFlow() (n int) {
	for name := range v.Hosts {
		if !slices.ContainsFunc(v.convicting(name).Findings, hasFlow) {
			n++
		}
	}
	return n
}

// State is all that is remembered between views. It encodes as JSON, and the zero value is that of
// a first start. It is not safe for concurrent use.
type State struct {
	Customers map[string]*Customer `json:"customers"`        // by pseudonym
	Opened    []time.Time          `json:"opened,omitempty"` // when the incidents of the last hour were
	Stopped   time.Time            `json:"stopped,omitzero"` // when the limit was exceeded, until the operator acts
}

// Step advances the state to a view, and returns the events in the order in which to deliver them.
// Events that end an incident are never held back.
func (s *State) Step(v View, r Rules) (events []Event) {
	if s.Customers == nil {
		s.Customers = map[string]*Customer{}
	}
	for name := range v.Hosts {
		if s.Customers[name] == nil {
			s.Customers[name] = new(Customer)
		}
	}
	var opening, reminders []Event
	for _, name := range slices.Sorted(maps.Keys(s.Customers)) {
		c := s.Customers[name]
		listed := c.observe(v.convicting(name), v.Watched)
		if c.cleared(v.Harmless) {
			events = s.emit(events, c.event(name, Retracted, v.Now))
		}
		switch t := c.due(listed, r); {
		case t == StillInfected:
			reminders = append(reminders, c.event(name, t, v.Now))
		case t == Quiet || t != "" && c.Approved:
			events = s.emit(events, c.event(name, t, v.Now))
		case t != "":
			opening = append(opening, c.event(name, t, v.Now))
		case !listed && c.forgettable(v.Now, r):
			delete(s.Customers, name)
		}
		c.Held, c.Approved = false, false
	}
	if s.admit(opening, v.Now, r.MaxPerHour) {
		events = s.emit(events, slices.Concat(opening, reminders)...)
	}
	return events
}

func (c *Customer) forgettable(now time.Time, r Rules) bool {
	return len(c.Discarded) == 0 && (c.Last == nil || !c.Last.Type.Accuses() && now.Sub(c.Last.Created) >= r.ForgetAfter)
}

func (s *State) emit(events []Event, more ...Event) []Event {
	for _, e := range more {
		s.Customers[e.Pseudonym].record(e)
	}
	return append(events, more...)
}

// Rename gives every pseudonym the name that newest returns for it, after a key rotation. It drops
// the customers for which that is "", and returns how many.
func (s *State) Rename(newest func(string) string) (dropped int) {
	renamed := make(map[string]*Customer, len(s.Customers))
	for name, c := range s.Customers {
		if name = newest(name); name == "" || c.Last != nil && !c.Last.Rename(newest) || !RenamePublic(c.Findings, newest) {
			dropped++
			continue
		}
		renamed[name] = c
	}
	s.Customers = renamed
	return dropped
}

// Rename is [State.Rename] for one event. It reports whether all its pseudonyms have a name.
func (e *Event) Rename(newest func(string) string) bool {
	e.Pseudonym = newest(e.Pseudonym)
	return e.Pseudonym != "" && RenamePublic(e.Findings, newest)
}

// RenamePublic is [Event.Rename] for the public NAT addresses and the servers of findings. A server
// without a name is left out: the customer can be identified without it.
func RenamePublic(findings []score.Part, newest func(string) string) bool {
	for i, p := range findings {
		if p.Server != "" {
			findings[i].Server = newest(p.Server)
		}
		if p.Flow != nil && p.Flow.Public != "" {
			if p.Flow.Public = newest(p.Flow.Public); p.Flow.Public == "" {
				return false
			}
		}
	}
	return true
}
