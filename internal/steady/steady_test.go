package steady

import (
	"testing"
	"time"
)

const day = 24 * time.Hour

var begin = time.Date(2026, 3, 2, 0, 0, 0, 0, time.UTC)

// run is a clock whose true date is begin plus its uptime.
type run struct {
	Clock
	up time.Duration
}

func settled() *run { return &run{Clock: Clock{State: State{Trusted: begin, IsSettled: true}}} }

// show reads a clock that is off by some time, once a minute, and returns the last reading.
func (r *run) show(off time.Duration, minutes int) (d Date) {
	for range minutes {
		d = r.Read(begin.Add(r.up+off), r.up)
		r.up += time.Minute
	}
	return d
}

func TestNewDateMustHold(t *testing.T) {
	r := settled()
	r.show(0, 100)
	for _, off := range []time.Duration{40 * day, 80 * day, -40 * day, 40 * day} {
		d := r.show(off, 59)
		right := d.Now.Add(-off)
		if d.Expiry.After(right) || d.Latest.Before(right) || !d.WrongSince.IsZero() {
			t.Errorf("off by %v: got %+v, want %v between expiry and latest", off, d, right)
		}
	}
	if d := r.show(40*day, 2); !d.Expiry.Equal(d.Now) {
		t.Errorf("after an hour: got %+v, want the new date trusted", d)
	}
	if d := r.show(0, 120); !d.WrongSince.IsZero() || !d.Latest.Equal(d.Now) {
		t.Errorf("after a second date has held: got %+v, want it trusted, and nothing refuted", d)
	}
}

func TestReturnRefutes(t *testing.T) {
	r := settled()
	r.show(0, 11)
	r.show(40*day, 5)
	r.show(80*day, 5)
	if d, want := r.show(0, 1), begin.Add(10*time.Minute); !d.WrongSince.Equal(want) {
		t.Errorf("got %+v, want it wrong since %v", d, want)
	}
	if d := r.show(0, 1); !d.WrongSince.IsZero() {
		t.Errorf("got %+v, want it refuted only once", d)
	}
}

func TestFirstStart(t *testing.T) {
	r := new(run)
	if d := r.show(40*day, 5); d.Expiry.Unix() != 0 {
		t.Errorf("got %+v, want nothing to expire", d)
	}
	if d := r.show(0, 60); !d.Latest.Equal(d.Now) || !d.WrongSince.IsZero() {
		t.Errorf("got %+v, want the first date neither trusted nor refuted", d)
	}
	if d := r.show(0, 1); !d.Expiry.Equal(d.Now) || d.WrongSince.IsZero() || d.WrongSince.After(begin) {
		t.Errorf("got %+v, want the first date refuted", d)
	}
}
