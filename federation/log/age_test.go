package log

import (
	"errors"
	"testing"
	"time"
)

// Messages go when they were in the log for long enough, by the time that passed
// and not by the clock, which the embedded server would go by.
func TestAge(t *testing.T) {
	c := testConfig(t.TempDir())
	c.MaxAge = 24 * time.Hour
	l := open(t, c)
	if got := l.stream.CachedInfo().Config.MaxAge; got != 0 {
		t.Errorf("the server drops what is older than %v by its clock", got)
	}
	a, start := ager{log: l}, time.Now()
	f := func(after time.Duration, wantFirst uint64) {
		t.Helper()
		_, last, _ := l.Bounds(limit(t))
		add(t, l, last, "close x")
		if err := a.look(limit(t), start.Add(after)); err != nil {
			t.Fatal(err)
		}
		if first, _, err := l.Bounds(limit(t)); first != wantFirst || err != nil {
			t.Errorf("after %v: the first message is %d (%v), want %d", after, first, err, wantFirst)
		}
	}
	f(0, 1)
	f(time.Hour, 1)
	f(23*time.Hour, 1)
	f(24*time.Hour, 2)
	f(26*time.Hour, 3)
}

// The time that messages were in the log adds up over restarts. The time in between does not
// count, for the window does not move then.
func TestAgeOverRestarts(t *testing.T) {
	c, now := testConfig(t.TempDir()), time.Now()
	for run, wantFirst := range []uint64{1, 1, 2, 2, 3} { // of ten hours each
		l := open(t, c)
		a := ager{log: &Log{cfg: c, stream: l.stream}}
		a.log.cfg.MaxAge = 24 * time.Hour
		a.load(now)
		add(t, l, uint64(run), "close x")
		later := now.Add(10 * time.Hour)
		if err := errors.Join(a.look(limit(t), now), a.look(limit(t), later), a.save(later)); err != nil {
			t.Fatal(err)
		}
		if first, _, err := l.Bounds(limit(t)); first != wantFirst || err != nil {
			t.Errorf("run %d: the first message is %d (%v), want %d", run+1, first, err, wantFirst)
		}
		l.Close()
		now = later.Add(100 * time.Hour)
	}
	c.MaxAge = 24 * time.Hour
	a := ager{log: &Log{cfg: c}, marks: []ageMark{{now.Add(-c.MaxAge), 4}}}
	if err := a.save(now); err != nil {
		t.Fatal(err)
	}
	l := open(t, c)
	eventually(t, "a start drops what is old", func() bool { first, _, _ := l.Bounds(limit(t)); return first == 5 })
}
