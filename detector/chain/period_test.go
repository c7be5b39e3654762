package chain

import (
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"unsafe"
)

// caller is a pair with its period.
type caller struct {
	State
	period Period
}

// Sizes of calls, see [Call.Size].
const requestSize, replySize, transferSize = 78, 90, 150

func (p *caller) call(pause float64, c Call, exchange uint8) {
	c.At = max(p.last, 1e9) + uint32(math.Round(pause))
	p.period.Add(p.State, c, exchange)
	p.Add(c)
}

// ask makes the usual request after each pause.
func (p *caller) ask(pauses ...float64) {
	for _, pause := range pauses {
		p.call(pause, Call{Size: requestSize, Answered: true}, replySize)
	}
}

func (p *caller) upload(pause float64) {
	p.call(pause, Call{Size: transferSize, Answered: true}, transferSize)
}

// A beacon keeps its pause and its sizes if three rounds in ten have other work.
func TestPeriodSurvivesStrays(t *testing.T) {
	const pause = 201
	f := func(what string, round func(p *caller, at float64)) {
		t.Helper()
		for seed := range uint64(20) {
			r := rand.New(rand.NewPCG(seed, 0))
			var p caller
			for range 100 {
				if r.Float64() < .3 {
					round(&p, 10+180*r.Float64())
				} else {
					p.ask(pause)
				}
			}
			usual := p.WithoutStrays(p.period)
			if b := usual.Beat(0); !p.period.IsClear() || math.Abs(b.Pause/pause-1) > .02 || b.Jitter > .05 {
				t.Errorf("%s, seed %d: got %+v of %+v, want a clear period of %d s", what, seed, b, p.period, pause)
			}
			if usual.size != requestSize || p.period.ExchangeBytes() > 2*bytesOf(replySize) || !usual.possible() {
				t.Errorf("%s, seed %d: got %+v of %+v, want the usual sizes", what, seed, usual, p.period)
			}
		}
	}
	f("another request", func(p *caller, at float64) { p.ask(at, pause-at) })
	f("work elsewhere delays the round", func(p *caller, at float64) { p.ask(pause + at) })
	f("an upload instead", func(p *caller, _ float64) { p.upload(pause) })
	f("a download instead", func(p *caller, _ float64) { p.call(pause, Call{Size: requestSize, Answered: true}, transferSize) })
	f("an upload delays the round", func(p *caller, at float64) {
		p.upload(at)
		p.ask(pause)
	})
	f("the server is down", func(p *caller, _ float64) {
		for range 100 {
			p.call(35, Call{}, 0)
		}
	})
}

func TestNoPeriod(t *testing.T) {
	f := func(what string, pauses []float64) {
		t.Helper()
		var p caller
		if p.ask(pauses...); p.period.IsClear() {
			t.Errorf("%s: got the clear period %+v", what, p.period)
		}
	}
	r := rand.New(rand.NewPCG(1, 0))
	for range 200 {
		f("random calls", draw(300, func() float64 { return 200 * r.ExpFloat64() }))
	}
	f("pauses that fill the tolerance", draw(300, func() float64 { return 160 + 90*r.Float64() }))
	f("two devices on one schedule", slices.Repeat([]float64{110, 190}, 100))
	f("few rounds", slices.Repeat([]float64{200}, clearMatches))
	f("a period that is ending", append(slices.Repeat([]float64{200}, 300), slices.Repeat([]float64{30}, 60)...))
}

func TestPeriodBinary(t *testing.T) {
	if n := unsafe.Sizeof(Period{}); n != PeriodSize {
		t.Errorf("a period takes %d bytes, want %d", n, PeriodSize)
	}
	r := rand.New(rand.NewPCG(1, 0))
	var read Period
	for _, usual := range []float64{6, 200, 5 * day, 30 * day} {
		var p caller
		for range 600 {
			p.ask(usual * (1 + .4*r.Float64()))
			saved, _ := p.period.AppendBinary(nil)
			if err := read.UnmarshalBinary(saved); err != nil || read != p.period {
				t.Fatalf("%+v: read as %+v, error %v", p.period, read, err)
			}
		}
	}
	for _, bad := range [][]byte{{1}, {3: 255, 7: 0}, {6: 255, 7: 0}, {7: mostLead + 1}} {
		if read.UnmarshalBinary(bad) == nil {
			t.Errorf("%x: got no error", bad)
		}
	}
}

// The exchange is that of the usual calls, also if the first ones are downloads or a reply is missing.
func TestPeriodExchange(t *testing.T) {
	var p caller
	for _, size := range []uint8{0, 0, transferSize, replySize, 0, replySize, 0, 0} {
		p.call(200, Call{Size: requestSize, Answered: true}, size)
	}
	if got, want := p.period.ExchangeBytes(), bytesOf(replySize); got != want {
		t.Errorf("got %d bytes, want %d", got, want)
	}
}
