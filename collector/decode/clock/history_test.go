package clock

import (
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"

	"github.com/flowhound/flowhound/internal/flow"
)

// stored is a flow as a collector has stored it, and when it really ended.
type stored struct {
	flow.Record
	receivedMS, trueMS int64
}

func (s *stored) skew(ms int64) {
	s.StartMS += ms
	s.EndMS += ms
}

const storedSince = 1_797_501_600 * second

// storedHours returns 8 hours of flows, which wait 2 to 40 seconds for their export. change gets each with its
// time since the first.
func storedHours(everyMS int64, change func(s *stored, ms int64)) (all []stored) {
	rng := rand.New(rand.NewPCG(1, 2))
	for ms := int64(0); ms < 8*hour; ms += everyMS {
		s := stored{trueMS: storedSince + ms}
		s.skew(s.trueMS)
		s.receivedMS = s.trueMS + 2*second + rng.Int64N(38*second)
		change(&s, ms)
		all = append(all, s)
	}
	return all
}

func historyOf(flows []stored) History {
	var survey Survey
	for _, s := range flows {
		survey.Add(&s.Record, s.receivedMS)
	}
	return survey.History()
}

func TestStoredFlowsGetTheirTrueTimes(t *testing.T) {
	type want struct {
		errorMS int64 // at most
		untimed bool
		doubt   Cause // the highest
		ifQuiet Cause // the same, if some minutes have no prompt flow
	}
	f := func(name string, w want, change func(s *stored, ms int64)) {
		t.Run(name, func(t *testing.T) {
			for _, everyMS := range []int64{4 * second, 97 * second} {
				flows := storedHours(everyMS, change)
				h := historyOf(flows)
				for _, s := range flows {
					h.Correct(&s.Record, s.receivedMS)
					if !within(s.EndMS-s.trueMS, w.errorMS) || s.Untimed != w.untimed {
						t.Fatalf("a flow per %d ms, at %d: off by %d, untimed %v, want %+v; %+v", everyMS, s.trueMS-storedSince, s.EndMS-s.trueMS, s.Untimed, w, h.Settings)
					}
				}
				var doubt Cause
				for _, d := range h.Doubts {
					doubt = max(doubt, d.Cause)
				}
				wantDoubt := w.doubt
				if everyMS > minute {
					wantDoubt = max(w.doubt, w.ifQuiet)
				}
				if doubt != wantDoubt {
					t.Errorf("a flow per %d ms: got the doubt %d, want %d", everyMS, doubt, wantDoubt)
				}
				slices.Reverse(flows)
				if reversed := historyOf(flows); !reflect.DeepEqual(reversed, h) {
					t.Errorf("in reverse: got %+v, want %+v", reversed, h)
				}
			}
		})
	}
	off := func(skewMS int64) func(*stored, int64) { return func(s *stored, _ int64) { s.skew(skewMS) } }
	late := func(ms int64) func(*stored, int64) { return func(s *stored, _ int64) { s.receivedMS += ms } }
	step := func(beforeMS, afterMS int64) func(*stored, int64) {
		return func(s *stored, ms int64) {
			if ms < 4*hour+17*second {
				s.skew(beforeMS)
			} else {
				s.skew(afterMS)
			}
		}
	}
	faster := func(times int64) func(*stored, int64) {
		return func(s *stored, ms int64) { s.receivedMS = storedSince + 10*hour + ms/times }
	}
	roughly := want{errorMS: 10 * second}
	f("right", want{}, off(0))
	f("ahead", want{}, off(2*hour))
	f("behind", want{}, off(-hour))
	f("Nepal", want{}, off(5*hour+45*minute))
	f("minutes ahead", roughly, off(4*minute))
	f("no zone", roughly, off(-3*hour-22*minute))
	f("never set", want{errorMS: 10 * second, untimed: true}, off(hour-storedSince))
	f("wrapped uptime", want{}, off(-2*wrap))
	f("steps ahead", want{}, step(0, 2*hour))
	f("steps back", want{}, step(0, -hour))
	f("summer time ends", want{}, step(2*hour, hour))
	f("is set right", want{}, step(-2*hour, 0))
	f("timeout of 5 minutes", want{doubt: Late}, late(5*minute))
	f("minutes behind", roughly, off(-11*minute))
	f("ahead, with a timeout", want{doubt: Late}, func(s *stored, _ int64) {
		s.skew(2 * hour)
		s.receivedMS += 5 * minute
	})
	f("some time out after an hour", want{ifQuiet: Late}, func(s *stored, ms int64) {
		if ms < 6*hour && ms/second%3 == 1 {
			s.receivedMS += hour
		}
	})
	f("backlog", want{doubt: Late}, func(s *stored, ms int64) { s.receivedMS += min(max(ms-hour, 0), 2*hour) })
	f("sums of flows", want{}, func(s *stored, _ int64) {
		s.EndMS += 3 * minute
		s.trueMS = s.EndMS
	})
	f("replayed at once", want{}, faster(100_000))
	f("replayed in 8 minutes", want{}, faster(60))
	f("replayed at twice the pace", want{doubt: Replayed}, faster(2))
	f("replayed after 3 days", want{doubt: Replayed}, late(72*hour))
}

func TestFlowsAroundASmallStepAreUntimed(t *testing.T) {
	flows := storedHours(second, func(s *stored, ms int64) {
		if ms < hour {
			s.skew(4 * minute)
		}
	})
	h := historyOf(flows)
	for _, s := range flows {
		h.Correct(&s.Record, s.receivedMS)
		afterMS := s.trueMS - storedSince - hour
		fitsBoth := afterMS >= 0 && afterMS < 5*minute
		isFar := !within(afterMS, 8*minute)
		if !within(s.EndMS-s.trueMS, 10*second) || fitsBoth && !s.Untimed || isFar && s.Untimed {
			t.Fatalf("%d ms after the step: off by %d, untimed %v", afterMS, s.EndMS-s.trueMS, s.Untimed)
		}
	}
}

func TestStoredFlowsThatShowNoStep(t *testing.T) {
	f := func(name string, everyMS int64, change func(s *stored, ms int64)) {
		if h := historyOf(storedHours(everyMS, change)); len(h.Settings) != 1 || h.Settings[0].SkewMS != 0 {
			t.Errorf("%s: got %+v, want one right clock", name, h.Settings)
		}
	}
	f("strays of a quiet router", 10*second, func(s *stored, ms int64) {
		if ms%(15*minute) == 5*minute {
			s.skew(2 * hour)
		}
	})
	f("in the last hour, only those with a timeout arrive", 4*second, func(s *stored, ms int64) {
		if ms/second%3 == 1 {
			s.receivedMS += hour
		}
	})
}

func TestStraysMoveNoStoredFlow(t *testing.T) {
	flows := storedHours(second, func(s *stored, ms int64) {
		if ms%minute == 0 {
			s.skew(3 * minute)
		}
	})
	h := historyOf(flows)
	for _, s := range flows {
		isStray := s.EndMS != s.trueMS
		if skewMS := h.Correct(&s.Record, s.receivedMS); skewMS != 0 || s.Untimed != isStray {
			t.Fatalf("at %d: moved by %d, untimed %v; want 0, %v", s.trueMS-storedSince, skewMS, s.Untimed, isStray)
		}
	}
}
