package notice

import (
	"cmp"
	"time"

	"github.com/flowhound/flowhound/internal/steady"
)

// UseDate makes the next steps forget by a date that has held. If the clock was ahead, it takes back the
// times that would keep an incident, or count against the limit, until that date comes.
func (s *State) UseDate(d steady.Date) {
	s.expiry = d.Expiry
	if d.WrongSince.IsZero() {
		return
	}
	now := d.Now.UTC().Truncate(time.Second)
	takeBack := func(t time.Time) time.Time {
		if t.After(d.Now) {
			return now
		}
		return t
	}
	for i, at := range s.Opened {
		s.Opened[i] = takeBack(at)
	}
	for name, at := range s.Moved {
		s.Moved[name] = takeBack(at)
	}
	for _, c := range s.Customers {
		if c.Garden != nil {
			c.Garden.takeBack(takeBack)
		}
		for _, in := range c.Incidents {
			in.Settled = takeBack(in.Settled)
			in.First = takeBack(in.First)
			in.Latest = takeBack(in.Latest)
			in.Active = takeBack(in.Active)
			in.Cleaned = takeBack(in.Cleaned)
			for _, p := range in.Paces {
				p.First = takeBack(p.First)
				p.Last = takeBack(p.Last)
			}
			for i := range in.History {
				in.History[i].Time = takeBack(in.History[i].Time)
			}
			if in.Last != nil {
				in.Last.Created = takeBack(in.Last.Created)
			}
		}
	}
}

// expiryAt returns the date by which a step forgets. Without [State.UseDate] it is that of the view.
func (s *State) expiryAt(v *View) time.Time { return cmp.Or(s.expiry, v.Now) }

func (g *Garden) takeBack(corrected func(time.Time) time.Time) {
	g.Since = corrected(g.Since)
	g.Claimed = corrected(g.Claimed)
	g.CheckDue = corrected(g.CheckDue)
	g.ProbationEnd = corrected(g.ProbationEnd)
	for _, w := range g.Warnings {
		w.Delivered = corrected(w.Delivered)
		w.First = corrected(w.First)
		w.Last = corrected(w.Last)
	}
}

func later(a, b time.Time) time.Time {
	if b.After(a) {
		return b
	}
	return a
}

func earlier(a, b time.Time) time.Time {
	if b.Before(a) {
		return b
	}
	return a
}
