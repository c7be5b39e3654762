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
	// NeedsReview reports whether the findings of a kind wait for a person. Without it none does.
	NeedsReview func(kind string) bool
}

// View is what the appliance says at one time.
type View struct {
	Now time.Time
	// Watched is for how long flows are known to have arrived since the previous view.
	Watched time.Duration
	// Outage is when a router fell silent that still is, zero for none. It may be the router of every
	// customer without later activity, so that these are not watched.
	Outage   time.Time
	Hosts    map[string]Host // the infected customers, by pseudonym
	Harmless map[uint32]bool // cases, by number

	// These tell why a reported finding no longer convicts.
	Withdrawn   map[Subject]Reason
	Hints       map[string][]score.Part // by pseudonym
	Cases       map[uint32]Case
	Servers     map[Socket]bool // whose clients a feed convicts; nil if that is not known
	WindowStart time.Time

	// Moves are applied first. Active has the newest activity of addresses whose findings wait as a subscriber's.
	Moves  []Move
	Active map[string]time.Time
	// Seal returns the [Event.Account] of a new event. last is the customer's previous event, or nil.
	// Without it no event has an account.
	Seal func(e, last *Event) Sealed
}

func (v *View) sealed(e Event, last *Event) Event {
	if v.Seal != nil {
		e.Account = v.Seal(&e, last)
	}
	return e
}

// Host is an entry of the infected list.
type Host struct {
	Score    int
	Findings []score.Part
	// Waiting are findings whose flows are not yet known to be this subscriber's. They are only remembered.
	Waiting []score.Part
}

// convicting returns the entry without hints, and without the findings that are withdrawn: a
// verdict, a dismissal or an exemption may be newer than the list.
func (v *View) convicting(name string) Host {
	h := v.Hosts[name]
	h.Findings = slices.DeleteFunc(slices.Clone(h.Findings), func(p score.Part) bool {
		why := v.Withdrawn[Subject{name, p.Kind}]
		return !p.Convicts() || v.Harmless[p.Case] || why == ByDismissal || why == ByExemption
	})
	return h
}

// WithoutFlow counts the hosts that get no notice because no finding has an evidence flow: those with
// none at all, and those whose flows are waiting.
func (v *View) WithoutFlow() (none, waiting int) {
	for name, h := range v.Hosts {
		switch {
		case slices.ContainsFunc(v.convicting(name).Findings, score.Part.HasFlow):
		case len(h.Waiting) > 0:
			waiting++
		default:
			none++
		}
	}
	return none, waiting
}

// State is all that is remembered between views. It encodes as JSON, and the zero value is that of
// a first start. It is not safe for concurrent use.
type State struct {
	Customers map[string]*Customer `json:"customers"`        // by pseudonym
	Opened    []time.Time          `json:"opened,omitempty"` // when the incidents of the last hour were
	Stopped   time.Time            `json:"stopped,omitzero"` // when the limit was exceeded, until the operator acts
	// Moved has the time of the newest evidence that a [Move] took from an address, by pseudonym.
	Moved map[string]time.Time `json:"moved,omitempty"`
}

// Step advances the state to a view, and returns the events in the order in which to deliver them.
// Events that end an incident are never held back.
func (s *State) Step(v View, r Rules) (events []Event) {
	if s.Customers == nil {
		s.Customers = map[string]*Customer{}
	}
	maps.DeleteFunc(s.Moved, func(name string, at time.Time) bool {
		_, listed := v.Hosts[name]
		return !listed && v.Now.Sub(at) >= r.ForgetAfter
	})
	for _, m := range v.Moves {
		s.move(m)
	}
	for name := range v.Hosts {
		if s.Customers[name] == nil {
			s.Customers[name] = new(Customer)
		}
	}
	var opening, reminders []Event
	for _, name := range slices.Sorted(maps.Keys(s.Customers)) {
		c := s.Customers[name]
		listed := c.observe(name, s.withoutMoved(name, v.convicting(name)), &v, r)
		events = append(events, c.retract(name, &v)...)
		switch t := c.due(listed, r); {
		case t.Accuses() && c.hasReleased():
			events = s.emit(&v, events, c.event(name, t, v.Now))
		case t == StillInfected:
			reminders = append(reminders, c.event(name, t, v.Now))
		case t == Quiet:
			events = s.emit(&v, events, c.event(name, t, v.Now))
			events = append(events, c.quietJoined(name, &v)...)
		case t != "" && c.Approved:
			events = s.emit(&v, events, c.event(name, t, v.Now))
		case t != "":
			opening = append(opening, c.event(name, t, v.Now))
		case !listed && c.forgettable(v.Now, r):
			delete(s.Customers, name)
		}
		c.Held, c.Approved, c.Released = false, false, nil
	}
	if s.admit(opening, v.Now, r.MaxPerHour) {
		events = s.emit(&v, events, slices.Concat(opening, reminders)...)
	}
	return events
}

func (c *Customer) forgettable(now time.Time, r Rules) bool {
	return len(c.Discarded)+len(c.Waiting)+len(c.Review) == 0 && (c.Last == nil || !c.Last.Type.Accuses() && now.Sub(c.Last.Created) >= r.ForgetAfter)
}

func (s *State) emit(v *View, events []Event, more ...Event) []Event {
	for _, e := range more {
		c := s.Customers[e.Pseudonym]
		e = v.sealed(e, c.Last)
		c.record(e, v)
		events = append(events, e)
	}
	return events
}

// Rename gives every pseudonym the name that newest returns for it, after a key rotation. It drops
// the customers for which that is "", and returns how many.
func (s *State) Rename(newest func(string) string) (dropped int) {
	renamed := make(map[string]*Customer, len(s.Customers))
	for name, c := range s.Customers {
		if name = newest(name); name == "" || !c.rename(newest) {
			dropped++
			continue
		}
		renamed[name] = c
	}
	s.Customers = renamed
	moved := make(map[string]time.Time, len(s.Moved))
	for name, at := range s.Moved {
		moved[newest(name)] = at
	}
	delete(moved, "")
	s.Moved = moved
	return dropped
}

func (c *Customer) rename(newest func(string) string) bool {
	for in := range c.incidents() {
		if !in.Last.Rename(newest) {
			return false
		}
		renameClaims(in.Claims, newest)
	}
	return RenamePublic(c.Findings, newest) && RenamePublic(c.Waiting, newest) && RenamePublic(c.Review, newest)
}

// Rename is [State.Rename] for one event. It reports whether all its pseudonyms have a name.
func (e *Event) Rename(newest func(string) string) bool {
	e.Pseudonym = newest(e.Pseudonym)
	return e.Pseudonym != "" && RenamePublic(e.Findings, newest)
}

// RenamePublic is [Event.Rename] for the addresses of flows and the servers of findings. A server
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
