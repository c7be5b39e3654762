package ingest

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// wall is a machine's clock: from a minute on it is off by so much.
type wall []struct {
	minute int
	off    time.Duration
}

// slice returns the slice that the clock is in.
func (w wall) slice(now time.Time) flow.Slice {
	off := time.Duration(0)
	for _, set := range w {
		if now.Sub(simStart) >= time.Duration(set.minute)*time.Minute {
			off = set.off
		}
	}
	return flow.SliceOf(now.Add(off).UnixMilli(), 300_000)
}

var simStart = time.Date(2026, 12, 17, 8, 2, 0, 0, time.UTC)

// simulateClocks runs collectors, that flush every half a minute, and a detector
// for six hours, and returns when it closed which slice. The collectors are dead
// during the minutes of silence.
func simulateClocks(detector wall, silence [2]int, collectors ...wall) (closes []wire.Close, at []time.Time) {
	m, c := New(flow.AllShards(), Config{Ahead: 288, Slack: 0}, &recorded{}), NewCloser(time.Minute, 5*time.Minute)
	commits := make([]wire.Commit, len(collectors))
	seq := uint64(0)
	for now := simStart; now.Before(simStart.Add(6 * time.Hour)); now = now.Add(30 * time.Second) {
		if minute := int(now.Sub(simStart).Minutes()); minute < silence[0] || minute >= silence[1] {
			for i, w := range collectors {
				if ended := max(w.slice(now), 1) - 1; ended != commits[i].Ended || commits[i].Flush == 0 {
					commits[i] = wire.Commit{Collector: fmt.Sprint("pop-", i), Flush: commits[i].Flush + 1, Ended: ended}
					seq++
					_ = m.Step(wire.Entry{Seq: seq, Message: commits[i].Message()})
				}
			}
		}
		if closing, ok := c.Decide(m, detector.slice(now), now); ok {
			seq++
			_ = m.Step(wire.Entry{Seq: seq, Message: closing.Message()})
			closes, at = append(closes, closing), append(at, now)
		}
	}
	return closes, at
}

// Whatever clocks do, at most two lengths of a slice pass until the next is
// closed, the window never moves faster than time passes, and a collector whose
// clock is right is waited for.
func TestClocksStep(t *testing.T) {
	const hour, month = time.Hour, 30 * 24 * time.Hour
	f := func(what string, detector wall, collectors ...wall) {
		t.Helper()
		closes, at := simulateClocks(detector, [2]int{}, collectors...)
		last := simStart.Add(5 * time.Minute)
		for i, c := range closes {
			if gap := at[i].Sub(last); gap > 10*time.Minute {
				t.Errorf("%s: no slice closed for %v until %v", what, gap, at[i].Sub(simStart))
			}
			if slices, passed := int(c.Slice-closes[0].Slice), int(at[i].Sub(at[0])/(5*time.Minute)); slices > passed+2 {
				t.Errorf("%s: the window moved by %d slices in the time of %d", what, slices, passed)
			}
			if len(collectors) > 1 && slices.Contains(c.Without, "pop-0") {
				t.Errorf("%s: slice %d was closed without the collector whose clock is right", what, c.Slice)
			}
			last = at[i]
		}
		if gap := simStart.Add(6 * time.Hour).Sub(last); gap > 10*time.Minute {
			t.Errorf("%s: no slice closed in the last %v", what, gap)
		}
	}
	right := wall{}
	f("all clocks right", right, right, right)
	for _, by := range []time.Duration{month, hour, 7 * time.Minute, -4 * time.Minute, -hour, -month, -50 * 365 * 24 * hour} {
		for name, w := range map[string]wall{
			"always":              {{0, by}},
			"in the first minute": {{0, by}, {1, 0}},
			"in the first hour":   {{0, by}, {61, 0}},
			"from an hour on":     {{61, by}},
			"for a minute":        {{61, by}, {62, 0}},
			"for two hours":       {{61, by}, {181, 0}},
			"again and again":     {{61, by}, {63, 0}, {66, by}, {90, -by}, {93, by}, {150, 0}},
		} {
			f(fmt.Sprintf("one box is off by %v %s", by, name), w, w)
			f(fmt.Sprintf("a detector is off by %v %s", by, name), w, right)
			f(fmt.Sprintf("one of two collectors is off by %v %s", by, name), right, right, w)
		}
	}
}
