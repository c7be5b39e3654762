package notice

import (
	"iter"
	"time"
)

// Incident is what is remembered of the events that share an [Event.Incident].
type Incident struct {
	Last   *Event  `json:"last,omitempty"`
	Claims []Claim `json:"claims,omitempty"`
	// Cases are those of all its notices; 0 stands for none. Release 0.4.0 has them in place of claims, and
	// would retract an incident without them.
	Cases []uint32 `json:"cases,omitempty"`
	// First and Latest are when its first and its newest notice before Last were made. Use [Incident.Notices].
	First  time.Time `json:"first,omitzero"`
	Latest time.Time `json:"latest,omitzero"`
}

// Notices returns when the first and the last notice were made, zero for a time that is not known.
func (in *Incident) Notices() (first, latest time.Time) {
	first, latest = in.First, in.Latest
	if in.Last == nil || !in.Last.Type.Accuses() {
		return first, latest
	}
	if in.Last.ID == in.Last.Incident {
		first = in.Last.Created
	}
	return first, in.Last.Created
}

// incidents yields the customer's incidents, to be changed in place.
func (c *Customer) incidents() iter.Seq[*Incident] {
	return func(yield func(*Incident) bool) {
		if c.Last != nil && !yield(&c.Incident) {
			return
		}
		for i := range c.Joined {
			if !yield(&c.Joined[i]) {
				return
			}
		}
	}
}

// Events yields the customer's stored events, to be changed in place.
func (c *Customer) Events() iter.Seq[*Event] {
	return func(yield func(*Event) bool) {
		for in := range c.incidents() {
			if !yield(in.Last) {
				return
			}
		}
	}
}
