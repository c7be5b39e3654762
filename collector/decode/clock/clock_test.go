package clock

import (
	"fmt"
	"math/rand/v2"
	"testing"

	"github.com/flowhound/flowhound/internal/flow"
)

// link is a router and a collector. The test knows the true time, and neither of them does.
type link struct {
	t      *testing.T
	clock  Clock
	own    Own
	status Status

	trueMS   int64
	headerMS int64 // error of the router's export times
	flowsMS  int64 // error of its flow times
	ownMS    int64 // error of the collector's clock, by steps since its start
	ageMS    int64 // from a flow's end to its export
	delayMS  int64 // from the export until the collector reads the message
	waitedMS int64 // the collector's bound on the wait in its own queue
}

func newLink(t *testing.T, errorMS int64) *link {
	return &link{t: t, trueMS: 1_800_000_000_000, headerMS: errorMS, flowsMS: errorMS, ageMS: 500}
}

func (l *link) stepRouter(byMS int64) {
	l.headerMS += byMS
	l.flowsMS += byMS
}

// send exports one flow, and returns whether it is trusted. A trusted flow must have the true time,
// also after it is cut to the second.
func (l *link) send() bool {
	l.t.Helper()
	endMS := l.trueMS - l.ageMS
	flows := []flow.Record{{StartMS: endMS + l.flowsMS - 100, EndMS: endMS + l.flowsMS}}
	exportMS := (l.trueMS + l.headerMS) / second * second
	readMS := l.trueMS + l.delayMS + l.ownMS
	var reading Reading
	l.clock.Read(&reading, exportMS, readMS, l.own.Receipt(readMS, l.ownMS, l.waitedMS))
	l.clock.Correct(flows, &reading, &l.status)
	l.own.Compare([]Status{l.status})
	got := flows[0]
	if got.EndMS-got.StartMS != 100 {
		l.t.Fatalf("the flow lasts %d ms, want 100", got.EndMS-got.StartMS)
	}
	if errorMS := got.EndMS/second*second - endMS; !got.Untimed && !within(errorMS, 3*second) {
		l.t.Fatalf("a trusted time is wrong by %d ms: %+v", errorMS, *l)
	}
	return !got.Untimed
}

// run sends a flow every 700 ms, and returns how many are not trusted.
func (l *link) run(forMS int64) (untrusted int) {
	l.t.Helper()
	for endMS := l.trueMS + forMS; l.trueMS < endMS; l.trueMS += 700 {
		if !l.send() {
			untrusted++
		}
	}
	return untrusted
}

// want runs for a time in which every flow has the same fault.
func (l *link) want(fault Fault, forMS int64) {
	l.t.Helper()
	before := l.status.Untrusted[fault]
	untrusted := l.run(forMS)
	all := int(forMS+699) / 700
	if fault == None && untrusted != 0 {
		l.t.Fatalf("%d of %d flows are not trusted, want none: %+v", untrusted, all, l.status)
	}
	if fault != None && (int(l.status.Untrusted[fault]-before) != all || l.status.Fault != fault) {
		l.t.Fatalf("want %d flows with the fault %q: %+v", all, fault, l.status)
	}
}

func TestWrongClockIsCorrected(t *testing.T) {
	for seed := range uint64(300) {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			rnd := rand.New(rand.NewPCG(seed, 0))
			mostMS := []int64{5 * second, 10 * minute, 24 * hour}[seed%3]
			l := newLink(t, rnd.Int64N(2*mostMS)-mostMS)
			for range 200 {
				l.trueMS += rnd.Int64N(5 * second)
				l.ageMS = rnd.Int64N(minute)
				l.delayMS = rnd.Int64N(mostWait)
				l.want(None, 1)
			}
		})
	}
}

func TestRightClockIsLeftAlone(t *testing.T) {
	var c Clock
	flows := []flow.Record{{StartMS: 1_800_000_000_100, EndMS: 1_800_000_000_200}}
	want := flows[0]
	var reading Reading
	c.Read(&reading, 1_800_000_000_000, 1_800_000_001_900, Receipt{})
	if c.Correct(flows, &reading, &Status{}); flows[0] != want {
		t.Errorf("got %+v, want %+v", flows[0], want)
	}
}

func TestDriftIsFollowed(t *testing.T) {
	for _, perMinuteMS := range []int64{-20, 20} {
		l := newLink(t, 0)
		for range 24 * 60 {
			l.stepRouter(perMinuteMS)
			l.want(None, minute)
		}
	}
}

func TestRouterSteps(t *testing.T) {
	for _, step := range [][2]int64{{0, hour}, {0, -hour}, {-2 * hour, 0}, {2 * hour, 0}, {0, 20 * second}, {0, -20 * second}, {-30 * hour, 0}} {
		t.Run(fmt.Sprint(step), func(t *testing.T) {
			l := newLink(t, step[0])
			l.run(minute)
			l.stepRouter(step[1] - step[0])
			// The cache still has flows with times of the old clock.
			for sinceMS := int64(700); sinceMS < minute; sinceMS += 700 {
				l.flowsMS, l.ageMS = step[0], sinceMS+second
				l.send()
				l.flowsMS, l.ageMS = step[1], 0
				l.run(1)
			}
			l.run(30 * second)
			l.want(None, 10*minute)
			if l.status.Fault != None {
				t.Errorf("the status still has the fault %q", l.status.Fault)
			}
		})
	}
}

func TestDelayIsNoStep(t *testing.T) {
	l := newLink(t, -hour)
	l.want(None, minute)
	l.delayMS = 20 * second
	l.want(Stepped, 2*minute)
	l.delayMS = 0
	l.want(None, minute)
}

func TestStrayMessageMovesNoOthers(t *testing.T) {
	l := newLink(t, -hour)
	for range 20 {
		l.want(None, second)
		l.stepRouter(3 * hour)
		l.want(Stepped, 1)
		l.stepRouter(-3 * hour)
	}
}

func TestBacklog(t *testing.T) {
	backlog := func(l *link, waitedMS int64, fault Fault) {
		l.t.Helper()
		l.waitedMS = waitedMS
		for l.delayMS = minute; l.delayMS > 3*second; l.delayMS -= 700 {
			l.want(fault, 1)
		}
		l.waitedMS, l.delayMS = 0, 0
		l.want(None, minute)
	}
	for _, errorMS := range []int64{0, -2 * hour, 2 * hour} {
		t.Run(fmt.Sprint("stall ", errorMS), func(t *testing.T) {
			l := newLink(t, errorMS)
			l.want(None, minute)
			backlog(l, minute, None)
		})
		t.Run(fmt.Sprint("restart ", errorMS), func(t *testing.T) { backlog(newLink(t, errorMS), 1000*hour, Queued) })
	}
}

func TestSessions(t *testing.T) {
	f := func(name string, errorMS int64, test func(*link)) {
		t.Run(name, func(t *testing.T) {
			l := newLink(t, errorMS)
			l.waitedMS = Unbounded
			test(l)
		})
	}
	f("behind", -hour, func(l *link) { l.want(Queued, hour) })
	f("ahead", minute, func(l *link) { l.want(Queued, hour) })
	f("slow start", 0, func(l *link) {
		l.delayMS = 8 * second
		l.want(None, minute)
		l.run(coast)
		l.want(Queued, minute)
	})
	f("queue", 0, func(l *link) {
		l.want(None, minute)
		l.delayMS = hour
		l.want(None, 5*minute)
	})
	f("step back", 0, func(l *link) {
		l.want(None, minute)
		l.stepRouter(-minute)
		l.want(Queued, hour)
	})
}

func TestReplay(t *testing.T) {
	t.Run("old", func(t *testing.T) { newLink(t, -30*24*hour).want(TooFar, hour) })
	t.Run("fast", func(t *testing.T) {
		l := newLink(t, -3*hour)
		l.run(1)
		l.stepRouter(3 * second)
		for range 1000 {
			l.stepRouter(second)
			l.want(Stepped, 1)
		}
	})
}

func TestFlowTimesOnAnotherClock(t *testing.T) {
	f := func(name string, headerMS, flowsMS int64, want Fault) {
		t.Run(name, func(t *testing.T) {
			l := newLink(t, 0)
			l.headerMS, l.flowsMS = headerMS, flowsMS
			l.want(want, 10*minute)
		})
	}
	f("flows behind", 0, -10*minute, FlowTimes)
	f("flows ahead", 0, 10*second, FlowTimes)
	f("both wrong", hour, -hour, FlowTimes)
	f("header a little behind", -minute, 0, FlowTimes)
	f("header far behind", -hour, 0, None)
	f("header far ahead", 50*hour, 0, None)

	t.Run("an old flow among recent ones", func(t *testing.T) {
		l := newLink(t, hour)
		l.want(None, second)
		l.ageMS = hour
		l.want(None, second)
	})
}

func TestOwnClockSteps(t *testing.T) {
	for _, stepMS := range []int64{-2 * hour, 48 * hour, 10 * second} {
		t.Run(fmt.Sprint("to a wrong time ", stepMS), func(t *testing.T) {
			l := newLink(t, 0)
			l.want(None, minute)
			l.ownMS = stepMS
			l.want(OwnClock, hour)
			l.ownMS = 0
			l.want(None, minute)
		})
	}
	t.Run("with a wrong router", func(t *testing.T) {
		l := newLink(t, hour)
		l.want(None, minute)
		l.ownMS = -2 * hour
		l.want(OwnClock, 9*minute)
		l.ownMS = 0
		l.want(None, minute)
	})
	t.Run("to the router's time", func(t *testing.T) {
		const nowMS = 1_800_000_000_000
		var c Clock
		var own Own
		var r Reading
		c.Read(&r, nowMS, nowMS-hour, own.Receipt(nowMS-hour, 0, 0))
		if c.Read(&r, nowMS, nowMS, own.Receipt(nowMS, hour, 0)); r.fault != None || r.skewMS != 0 {
			t.Errorf("got %+v, want no fault and no skew", r)
		}
	})
}

func TestReceiveTimeAsFlowTime(t *testing.T) {
	for receipt, want := range map[Receipt]Fault{{}: None, {WaitedMS: minute}: Queued, {Doubted: true}: OwnClock} {
		var r Reading
		if new(Clock).Read(&r, 0, 1_800_000_000_000, receipt); r.fault != want {
			t.Errorf("%+v: got %q, want %q", receipt, r.fault, want)
		}
	}
}

func TestExportersOutvoteTheCollector(t *testing.T) {
	f := func(name string, want bool, offsets ...int64) {
		t.Run(name, func(t *testing.T) {
			exporters := []Status{{}} // one that was never measured has no vote
			for _, ms := range offsets {
				exporters = append(exporters, Status{measured: true, offsetMS: ms})
			}
			var own Own
			own.Compare(exporters)
			if got := own.Receipt(1_800_000_000_000, 0, 0).Doubted; got != want {
				t.Errorf("got %t, want %t", got, want)
			}
		})
	}
	f("one", false, hour)
	f("two that differ", false, hour, -hour)
	f("two that agree", true, hour, hour+second)
	f("two against one", false, -hour, -hour, 0)
}
