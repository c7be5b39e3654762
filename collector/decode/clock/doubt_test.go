package clock

import (
	"slices"
	"testing"
)

// isDoubted reports whether the doubts about a corrected flow reach about as far as its true time.
func isDoubted(h *History, s stored) bool {
	const ageMS = 40 * second // of the flows of storedHours
	errorMS := s.trueMS - s.EndMS
	return slices.ContainsFunc(h.Doubts, func(d Doubt) bool {
		isSameWay := (d.OffMS > 0) == (errorMS > 0)
		return s.EndMS >= d.FromMS && s.EndMS <= d.ToMS && isSameWay && within(errorMS, max(d.OffMS, -d.OffMS)+ageMS)
	})
}

// Whatever is left of a clock's error must be among the doubts, or the next holder is confirmed.
func TestWrongTimesAreDoubted(t *testing.T) {
	f := func(name string, change func(s *stored, ms int64)) {
		t.Run(name, func(t *testing.T) {
			flows := storedHours(second, change)
			h := historyOf(flows)
			wrong := 0
			for _, s := range flows {
				h.Correct(&s.Record, s.receivedMS)
				if s.Untimed || s.EndMS == s.trueMS {
					continue
				}
				wrong++
				if !isDoubted(&h, s) {
					t.Fatalf("at %d: off by %d, with the doubts %+v", s.trueMS-storedSince, s.EndMS-s.trueMS, h.Doubts)
				}
			}
			if wrong == 0 {
				t.Error("no time is wrong: the case tests nothing")
			}
		})
	}
	f("seconds ahead", func(s *stored, _ int64) { s.skew(45 * second) })
	f("seconds behind", func(s *stored, _ int64) { s.skew(-45 * second) })
	f("a few minutes behind", func(s *stored, _ int64) { s.skew(-4 * minute) })
	during := func(lastingMS, skewMS int64) func(*stored, int64) {
		return func(s *stored, ms int64) {
			if ms >= 4*hour && ms < 4*hour+lastingMS {
				s.skew(skewMS)
			}
		}
	}
	f("hours behind for four minutes", during(4*minute, -2*hour))
	f("minutes behind from noon on", during(4*hour, -4*minute))
	f("seconds ahead for half an hour", during(30*minute, 45*second))
	f("ahead, while a backlog drains", func(s *stored, ms int64) {
		s.skew(hour)
		if ms >= hour {
			s.receivedMS = max(s.receivedMS, storedSince+130*minute+(ms-hour)/10)
		}
	})
}

func TestRoutersOutvoteTheCollector(t *testing.T) {
	f := func(want bool, skewsMS ...int64) {
		t.Helper()
		var all []*History
		for _, ms := range skewsMS {
			all = append(all, new(historyOf(storedHours(minute, func(s *stored, _ int64) { s.skew(ms) }))))
		}
		DoubtCollector(all)
		got := slices.ContainsFunc(all[0].Doubts, func(d Doubt) bool { return d.Cause == Outvoted && d.OffMS == skewsMS[0] })
		if got != want {
			t.Errorf("clocks that are ahead by %v ms: outvoted %v, want %v", skewsMS, got, want)
		}
	}
	f(true, hour, hour)
	f(true, -3*hour, hour, hour)
	f(false, hour)
	f(false, hour, 2*hour)
	f(false, hour, hour, 0)
	f(false, 0, 0)
}
