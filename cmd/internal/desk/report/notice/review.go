package notice

import (
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/score"
)

// screen returns the evidence that may be sent, and puts the rest into the review queue.
func (c *Customer) screen(evidence []score.Part, now time.Time, r Rules) (cleared []score.Part) {
	c.Review = nil
	for _, p := range evidence {
		isAutomatic := r.NeedsReview == nil || !r.NeedsReview(p.Kind)
		switch {
		case isAutomatic || p.Reviewed || c.isReviewed(p.Kind):
			cleared = append(cleared, p)
		case c.isNews(p):
			c.Review = append(c.Review, p)
		}
	}
	switch {
	case len(c.Review) == 0:
		c.ReviewSince = time.Time{}
	case c.ReviewSince.IsZero():
		c.ReviewSince = now.UTC().Truncate(time.Second)
	}
	return cleared
}

// isReviewed reports whether a person has released a kind of finding, or an open incident has reported it.
func (c *Customer) isReviewed(kind string) bool {
	for in := range c.incidents() {
		stands := func(cl Claim) bool { return cl.Kind == kind && cl.Withdrawn == "" }
		if in.Last.Type.Accuses() && slices.ContainsFunc(in.Claims, stands) {
			return true
		}
	}
	return slices.Contains(c.Released, kind)
}

// isNews reports whether a finding can be in the customer's next notice.
func (c *Customer) isNews(p score.Part) bool {
	return c.Last == nil || c.Last.Type == Retracted || p.Flow.Time.After(c.Last.Flow().Time)
}

// hasReleased reports whether the evidence has a finding that a person has just released.
func (c *Customer) hasReleased() bool {
	return slices.ContainsFunc(c.Findings, func(p score.Part) bool { return slices.Contains(c.Released, p.Kind) && c.isNews(p) })
}

// Release takes a customer's findings of some kinds out of the review queue, and reports whether any was in
// it. The next [State.Step] sends them if they are still listed. The notice does not count towards the limit.
func (s *State) Release(name string, kinds []string) bool {
	c := s.Customers[name]
	if c == nil {
		return false
	}
	waited := false
	for _, p := range c.Review {
		if !slices.Contains(kinds, p.Kind) {
			continue
		}
		waited = true
		if !slices.Contains(c.Released, p.Kind) {
			c.Released = append(c.Released, p.Kind)
		}
	}
	return waited
}
