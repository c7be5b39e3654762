package notice

import "iter"

// Incident is what is remembered of the events that share an [Event.Incident].
type Incident struct {
	Last   *Event  `json:"last,omitempty"`
	Claims []Claim `json:"claims,omitempty"`
	// Cases are those of all its notices; 0 stands for none. Release 0.4.0 has them in place of claims, and
	// would retract an incident without them.
	Cases []uint32 `json:"cases,omitempty"`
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
