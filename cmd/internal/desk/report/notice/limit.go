package notice

import (
	"maps"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/score"
)

// admit reports whether notices may go out. If the new incidents exceed the limit, it holds all of
// them: those of a bad feed come at once, and the first hundred are as wrong as the rest.
//
// A held notice is only a mark. Each view decides anew whether it is due, so it disappears when
// its case is judged harmless.
func (s *State) admit(opening []Event, now time.Time, limit int) bool {
	s.Opened = slices.DeleteFunc(s.Opened, func(t time.Time) bool { return now.Sub(t) >= time.Hour })
	if s.Stopped.IsZero() && len(opening) > 0 && len(s.Opened)+len(opening) > limit {
		s.Stopped = now
	}
	for _, e := range opening {
		if s.Stopped.IsZero() {
			s.Opened = append(s.Opened, now)
		} else {
			s.Customers[e.Pseudonym].Held = true
		}
	}
	return s.Stopped.IsZero()
}

// Held returns the notices that the limit holds back, ordered by pseudonym.
func (s *State) Held() (held []Event) {
	for _, name := range slices.Sorted(maps.Keys(s.Customers)) {
		switch c := s.Customers[name]; {
		case c.Held && c.State() == Quiet:
			held = append(held, c.event(name, Returned, s.Stopped))
		case c.Held:
			held = append(held, c.event(name, Infected, s.Stopped))
		}
	}
	return held
}

// Resume ends a stop, and begins a new hour. The next [State.Step] emits the notices that are held
// now and still due then; they do not count towards the limit. It returns how many are held.
func (s *State) Resume() (approved int) {
	for _, c := range s.Customers {
		if c.Held {
			c.Held, c.Approved = false, true
			approved++
		}
	}
	s.Stopped, s.Opened = time.Time{}, nil
	return approved
}

// Discard drops the findings of a case from the held notices, all findings for case 0, and returns
// how many notices had any. They cause no other notice while they stay on the list. The stop lasts.
func (s *State) Discard(number uint32) (n int) {
	for _, c := range s.Customers {
		if !c.Held {
			continue
		}
		var kept []score.Part
		for _, p := range c.Findings {
			if number == 0 || p.Case == number {
				c.Discarded = append(c.Discarded, SourceOf(p))
			} else {
				kept = append(kept, p)
			}
		}
		if len(kept) < len(c.Findings) {
			n++
		}
		if c.Held = len(kept) > 0; c.Held {
			c.Findings = kept
			c.Held = c.opens()
		}
	}
	return n
}
