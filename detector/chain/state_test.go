package chain

import (
	"bytes"
	"encoding/hex"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"unsafe"

	"github.com/flowhound/flowhound/internal/flow"
)

// after returns the state of a pair that paused so many seconds between its calls.
func after(pauses ...float64) (s State) {
	at := 1.76e9
	s.Add(Call{At: uint32(at), Size: 80, Answered: true})
	for _, pause := range pauses {
		at += pause
		s.Add(Call{At: uint32(at), Size: 80, Answered: true})
	}
	return s
}

// draw returns n pauses that next draws.
func draw(n int, next func() float64) []float64 {
	pauses := make([]float64, n)
	for i := range pauses {
		pauses[i] = math.Round(next())
	}
	return pauses
}

func TestSize(t *testing.T) {
	if n := unsafe.Sizeof(State{}); n != Size {
		t.Errorf("a state takes %d bytes, want %d", n, Size)
	}
}

// The state of a pair agrees with what all its calls say, kept in a list.
func TestPlain(t *testing.T) {
	for seed := range uint64(300) {
		r := rand.New(rand.NewPCG(seed, 0))
		usual := math.Exp(2 + 8*r.Float64())
		pauses := draw(5+r.IntN(200), func() float64 { return max(usual*(1+r.NormFloat64()/4), 1) })
		var kept []float64
		sum, logs, late := 0.0, 0.0, 0.0
		for _, pause := range pauses {
			if late += pause; pause <= 5 {
				late = 0 // the same beat, which now is so much later
				continue
			}
			late = 0
			kept, sum, logs = append(kept, pause), sum+pause, logs+math.Log(pause-5)
		}
		s, n := after(pauses...), float64(len(kept))
		if int(s.pauses) != len(kept) || s.gaps != 0 || float64(s.sum) != sum || math.Abs(float64(s.logs)/logStep-logs) > n/logStep {
			t.Errorf("seed %d: got %+v, want %v pauses with sum %v and logarithms %v", seed, s, n, sum, logs)
		}
		if got, want := s.Beat(0).Pause, sum/n; n >= 3 && got != want {
			t.Errorf("seed %d: got a pause of %v s, want %v", seed, got, want)
		}
	}
}

// The last bit of a logarithm, which processors may round differently, does not matter.
func TestLogarithmsAreSafe(t *testing.T) {
	for pause := together + 1; pause < 7*day; pause++ {
		x := logStep * math.Log(float64(pause))
		if math.Abs(x-math.Floor(x)-.5) < 1e-7 {
			t.Errorf("the logarithm of %d is too close to a half", pause)
		}
	}
}

// A pair that is off at night, or whose calls fade, keeps its pace. One that takes another
// pace is soon known by that.
func TestPaceLasts(t *testing.T) {
	f := func(what string, want float64, pauses []float64) {
		t.Helper()
		if got := after(pauses...).Beat(0).Pause; math.Abs(got/want-1) > .03 {
			t.Errorf("%s: got %v s, want %v", what, got, want)
		}
	}
	every := func(n int, pause float64) []float64 { return draw(n, func() float64 { return pause }) }
	f("always", 600, every(1000, 600))
	f("ten hours a day", 600, slices.Repeat(append(every(60, 600), 14*3600), 30))
	f("every second second", 8, slices.Repeat([]float64{2, 2, 8}, 300)) // the pause after the last one
	f("after a burst", 1800, append(every(4, 10), every(20, 1800)...))
	f("a month apart", 30*day, every(20, 30*day))
}

// The hours are those of the last day in which the pair called.
func TestHours(t *testing.T) {
	f := func(want Hours, pauses ...float64) {
		t.Helper()
		first := uint32(1.76e9) / hour % 24
		if got := after(pauses...).Hours(); got != (want<<first|want>>(24-first))&(1<<24-1) {
			t.Errorf("%v: got %024b, want %024b, turned by %d", pauses, got, want, first)
		}
	}
	f(0b1)
	f(0b101, 2*hour)
	f(0b110, 2*hour, 23*hour)
	f(0b10, 25*hour)
	f(0b1, 240*hour)
}

// A beat has the size that most have. Whether it is answered does not matter for the clock;
// a quarter is enough for the pair to count as answered.
func TestSizeAndAnswers(t *testing.T) {
	f := func(answered bool, calls ...Call) {
		t.Helper()
		var s State
		for i := range 40 {
			c := calls[i%len(calls)]
			c.At = 1e9 + uint32(i*600)
			s.Add(c)
		}
		if s.Beat(0).Score < Clear || s.Answered() != answered {
			t.Errorf("%v: got %+v of %+v, want a clear beat, answered: %t", calls, s.Beat(0), s, answered)
		}
	}
	f(true, Call{Size: 80, Answered: true})
	f(true, Call{Size: 80, Answered: true}, Call{Size: 81, Answered: true}, Call{Size: 80})
	f(true, Call{Size: 80, Answered: true}, Call{Size: 80}, Call{Size: 80})
	f(false, Call{Size: 80})
	f(false, Call{Size: 80, Answered: true}, Call{Size: 80}, Call{Size: 80}, Call{Size: 80}, Call{Size: 80})
}

// Who has no answer tries again, and the pause to the next beat begins at the first try.
func TestRetries(t *testing.T) {
	f := func(what string, want float64, answered bool, pauses ...float64) {
		t.Helper()
		var s State
		at := 1.76e9
		for range 50 {
			for _, pause := range pauses {
				s.Add(Call{At: uint32(at), Size: 80, Answered: answered})
				at += pause
			}
		}
		if b := s.Beat(0); math.Abs(b.Pause-want) > .2 || b.Jitter > .05 {
			t.Errorf("%s: got every %v s ± %v, want %v", what, b.Pause, b.Jitter, want)
		}
	}
	f("a dead server", 80, false, 7, 17, 48, 8)
	f("two tries", 600, false, 21, 579)
	f("the same with answers", 300, true, 300)
	f("in vain, without retries", 30, false, 30)
}

// What ec259b1 saved is read as it was, and goes on with the same clock.
func TestSavedBefore(t *testing.T) {
	f := func(saved string) (s State) {
		t.Helper()
		b, err := hex.DecodeString(saved)
		if err == nil {
			err = s.UnmarshalBinary(b)
		}
		if again, _ := s.AppendBinary(nil); err != nil || !bytes.Equal(again, b) {
			t.Errorf("%s: read as %+v, error %v", saved, s, err)
		}
		return s
	}
	s := f("589ce76855240000dc45e90000090000924f060000500707") // after pauses of 60, 60, 60, 3, 9000, 60 and 61 s
	s.Add(Call{At: s.last + 300, Size: 80, Answered: true})
	if want := f("849de76881250000c9c4160100090000924f070000500808"); s != want {
		t.Errorf("got %+v after one more call, want %+v", s, want)
	}
}

// Both ends of a contact tell the same call. ICMP and parts of long connections are none.
func TestCallOf(t *testing.T) {
	f := func(want bool, change func(*flow.Contact)) {
		t.Helper()
		c := flow.Contact{FirstMS: 1e12, LastMS: 1e12 + 40e3, Proto: 6, Flags: 2, Bits: flow.BitOut | flow.BitAnswered, Out: flow.Counters{Bytes: 1024}, In: flow.Counters{Bytes: 3000}}
		change(&c)
		call, ok := CallOf(&c)
		flipped := c.Flip()
		if other, _ := CallOf(&flipped); ok != want || other != call || ok && call != (Call{1e9, 80, true}) {
			t.Errorf("%+v: got %+v %t, from the other end %+v", c, call, ok, other)
		}
	}
	f(true, func(*flow.Contact) {})
	f(true, func(c *flow.Contact) { c.Bits, c.Flags = flow.BitOut, flow.TCPSyn|flow.TCPAck })
	f(true, func(c *flow.Contact) { c.Out.Bytes, c.In.Bytes = 0, 1024 }) // only the reply is exported
	f(true, func(c *flow.Contact) { c.Proto, c.Out.Bytes, c.In.Bytes = 17, 24, 1000 })
	f(false, func(c *flow.Contact) { c.Proto = 1 })
	f(false, func(c *flow.Contact) { c.Flags = 0x10 })
	f(true, func(c *flow.Contact) { c.Flags, c.LastMS = 0x10, c.FirstMS+29_999 })
	f(false, func(c *flow.Contact) { c.Bits |= flow.BitContinues })
	f(false, func(c *flow.Contact) { c.Flags = flow.TCPRst }) // a refusal, of a call that was not seen
}

// Whatever calls come, in whatever order, a state can be saved and read again. Whatever
// is read either fails or takes more calls and has finite figures.
func FuzzState(f *testing.F) {
	b, _ := after(60, 60, 60, 3, 9000, 60).AppendBinary(nil)
	f.Add(b, uint64(1))
	f.Add(make([]byte, Size), uint64(2))
	f.Fuzz(func(t *testing.T, b []byte, seed uint64) {
		var s State
		if s.UnmarshalBinary(b) != nil {
			s = State{}
		}
		r := rand.New(rand.NewPCG(seed, 0))
		most := 8 * float64(1+r.IntN(4))
		for range r.IntN(600) {
			s.Add(Call{At: s.last + uint32(math.Exp2(most*r.Float64())), Size: uint8(r.IntN(4)), Answered: r.IntN(3) > 0})
			saved, _ := s.AppendBinary(nil)
			var read State
			if err := read.UnmarshalBinary(saved); err != nil || read != s {
				t.Fatalf("%+v: read as %+v, error %v", s, read, err)
			}
			beat := s.Beat(0)
			for _, x := range []float64{beat.Pause, beat.Jitter, beat.Evenness, beat.Evidence, beat.Score} {
				if math.IsNaN(x) || math.IsInf(x, 0) {
					t.Fatalf("%+v: got %+v", s, beat)
				}
			}
		}
	})
}

func TestCallBytes(t *testing.T) {
	for _, bytes := range []uint64{0, 40, 700, 1023, 1024, 50_000, 3_000_000_000} {
		var s State
		s.Add(Call{At: 1, Size: sizeOf(bytes), Answered: true})
		if got := s.CallBytes(); got > max(bytes, 1) || got < bytes-bytes/8 {
			t.Errorf("%d bytes: got %d, want at most an eighth less", bytes, got)
		}
	}
}

func TestSameSize(t *testing.T) {
	of := func(sizes ...uint8) (s State) {
		for i, size := range sizes {
			s.Add(Call{At: uint32(1000 + 100*i), Size: size, Answered: true})
		}
		return s
	}
	f := func(what string, a, b State, want bool) {
		t.Helper()
		if a.SameSize(b) != want || b.SameSize(a) != want {
			t.Errorf("%s: got %v and %v, want %v", what, a.SameSize(b), b.SameSize(a), want)
		}
	}
	f("a step apart, with one download", of(80, 80, 80, 80), of(81, 81, 120, 81), true)
	f("as the requests of Trickbot vary", of(78, 76, 79, 78), of(76, 78, 77, 76), true)
	f("three steps apart", of(80, 80, 80, 80), of(83, 83, 83, 83), false)
	f("no usual size", of(80, 80, 80, 80), of(60, 100, 80, 90), false)
}
