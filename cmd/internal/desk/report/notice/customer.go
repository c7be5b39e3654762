package notice

import (
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/score"
)

// Customer is what is remembered of one address or subscriber. A subscriber has one open incident, unless
// release 0.5.0 left it more. An address has one for each holder that its findings tell apart.
type Customer struct {
	Incidents   []*Incident `json:"incidents"`
	ReviewSince time.Time   `json:"review_since,omitzero"` // since when any claim has waited for a person
	Garden      *Garden     `json:"garden,omitempty"`      // nil unless its line can be walled
}

// Current returns the incident that describes the customer: an open one, or else that with the newest
// event. It returns nil if there was no event.
func (c *Customer) Current() (current *Incident) {
	for _, in := range c.Incidents {
		if in.IsOpen() {
			return in
		}
		if in.Last != nil && (current == nil || in.Last.Created.After(current.Last.Created)) {
			current = in
		}
	}
	return current
}

// State returns the type of the last event of the current incident, "" if there was none.
func (c *Customer) State() Type { return c.Current().state() }

// At returns the customer's claims at some stages.
func (c *Customer) At(stages ...Stage) (claims []*Claim) {
	for _, in := range c.Incidents {
		claims = append(claims, in.At(stages...)...)
	}
	return claims
}

// Evidence returns the claims that support the open incidents.
func (c *Customer) Evidence() (claims []*Claim) {
	for _, in := range c.Incidents {
		if in.IsOpen() {
			claims = append(claims, in.evidence()...)
		}
	}
	return claims
}

// incidentFor returns the incident that a finding belongs to, which may be new. At an address, a different
// finding that begins after all others have stopped may be the next holder's, and gets an incident of its own.
func (c *Customer) incidentFor(p score.Part, isSubscriber bool, slice time.Duration) *Incident {
	continues := func(in *Incident) bool { return !isSubscriber && in.isContinuedBy(p, slice) }
	overlaps := func(in *Incident) bool { return isSubscriber || !p.Time.After(in.Active.Add(slice)) }
	preferences := []func(*Incident) bool{
		func(in *Incident) bool { return in.IsOpen() && continues(in) },
		func(in *Incident) bool { return in.IsOpen() && overlaps(in) },
		continues,
	}
	for _, fits := range preferences {
		if i := slices.IndexFunc(c.Incidents, fits); i >= 0 {
			return c.Incidents[i]
		}
	}
	var next *Incident // the one that ended with the newest flow
	for _, in := range c.Incidents {
		if !in.IsOpen() && (next == nil || in.lastFlow().After(next.lastFlow())) {
			next = in
		}
	}
	if next == nil {
		next = new(Incident)
		c.Incidents = append(c.Incidents, next)
	}
	return next
}

func (c *Customer) noteReview(now time.Time) {
	switch {
	case len(c.At(Review)) == 0:
		c.ReviewSince = time.Time{}
	case c.ReviewSince.IsZero():
		c.ReviewSince = now.UTC().Truncate(time.Second)
	}
}
