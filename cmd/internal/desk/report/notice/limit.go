package notice

import (
	"maps"
	"slices"
	"time"
)

// admit reports whether notices may go out. If the new incidents exceed the limit, it holds all of
// them: those of a bad feed come at once, and the first hundred are as wrong as the rest.
//
// A held notice is only a mark. Each view decides anew whether it is due, so it disappears when
// its case is judged harmless.
func (s *State) admit(opening []draft, now time.Time, limit int) bool {
	s.Opened = slices.DeleteFunc(s.Opened, func(t time.Time) bool { return now.Sub(t) >= time.Hour })
	if s.Stopped.IsZero() && len(opening) > 0 && len(s.Opened)+len(opening) > limit {
		s.Stopped = now
	}
	for _, d := range opening {
		if s.Stopped.IsZero() {
			s.Opened = append(s.Opened, now)
			continue
		}
		for _, cl := range d.claims {
			cl.Stage = Held
		}
	}
	return s.Stopped.IsZero()
}

// held returns the notices that the limit holds back, ordered by pseudonym.
func (s *State) held() (held []draft) {
	for _, name := range slices.Sorted(maps.Keys(s.Customers)) {
		for _, in := range s.Customers[name].Incidents {
			if d := in.notice(name, Held); len(d.claims) > 0 {
				held = append(held, d)
			}
		}
	}
	return held
}

// Held returns the notices that the limit holds back, ordered by pseudonym.
func (s *State) Held() (events []Event) {
	for _, d := range s.held() {
		events = append(events, d.event(s.Stopped))
	}
	return events
}

// Resume ends a stop, and begins a new hour. The next [State.Step] emits the notices that are held
// now and still due then; they do not count towards the limit. It returns how many are held.
func (s *State) Resume() (approved int) {
	held := s.held()
	for _, d := range held {
		for _, cl := range d.claims {
			cl.Stage = Approved
		}
	}
	s.Stopped, s.Opened = time.Time{}, nil
	return len(held)
}

// Discard drops the findings of a case from the held notices, all findings for case 0, and returns
// how many notices had any. They cause no other notice while they stay on the list. The stop lasts.
func (s *State) Discard(number uint32) (n int) {
	for _, d := range s.held() {
		hadAny := false
		for _, cl := range d.claims {
			if number == 0 || cl.Finding.Case == number {
				cl.Stage = Discarded
				hadAny = true
			}
		}
		if hadAny {
			n++
		}
	}
	return n
}
