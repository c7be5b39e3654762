package beacon

import (
	"math"
	"slices"
)

// interval is the time from one connection of a beacon to the next.
type interval struct {
	seconds float64 // on average
	jitter  float64 // the standard deviation, as a share of seconds
}

// Bounds of the jitter.
const (
	timerJitter  = .015   // of a timer, beside a second for the rounding of times
	steadyJitter = .15    // of a program that sleeps for a random time, within a quarter of the mean
	evenJitter   = 1. / 3 // of one that also retries, or of which some flows are lost
)

// schedules are the intervals that people choose, in seconds.
var schedules = []float64{10, 15, 20, 30, 60, 120, 180, 240, 300, 600, 900, 1200, 1800, 3600, 7200, 10_800, 14_400, 21_600}

// roundSeconds is how long a poller may work on a few servers before it sleeps.
const roundSeconds = 5

// drift is the share by which any poller may miss its schedule.
const drift = .03

// mostDelay is the share by which a poller may be slower than its schedule.
const mostDelay = .1

// mayBeScheduled reports whether the interval of many links may be one that a person chose. A poller that
// sleeps between its rounds, or of which some flows are lost, is slower and uneven.
func (i interval) mayBeScheduled() bool {
	return i.jitter <= evenJitter && i.isNearSchedule(mostDelay)
}

// isScheduled reports whether the interval of a few links is one that a person chose. Their round is short,
// and the jitter shows how many flows may be lost: a share x of them adds x to the mean, and about x/2 to the
// square of the jitter.
func (i interval) isScheduled() bool {
	delay := max(drift, roundSeconds/i.seconds) + 2*i.jitter*i.jitter
	return i.isNearSchedule(min(delay, mostDelay))
}

// isTimer reports whether the interval is a schedule that is kept exactly.
func (i interval) isTimer() bool {
	return i.jitter <= timerJitter+1/i.seconds && i.isScheduled()
}

// isNearSchedule reports whether the interval is a usual one or up to a share longer, or exactly some
// whole minutes.
func (i interval) isNearSchedule(delay float64) bool {
	isWholeMinutes := math.Abs(math.Remainder(i.seconds, 60)) <= 1
	return isWholeMinutes || isSchedule(i.seconds, drift, delay)
}

// doubt returns the share by which the interval may be wrong after some rounds: three standard errors, and a
// hundredth for the rounds that other work has delayed.
func (i interval) doubt(rounds int) float64 {
	const remembered = 50 // by a [chain.Period]
	return .01 + 3*i.jitter/math.Sqrt(float64(min(rounds, remembered)))
}

// isSchedule reports whether some seconds are a usual interval, or shorter or longer by up to a share of it.
func isSchedule(seconds, early, late float64) bool {
	isNear := func(usual float64) bool { return seconds >= (1-early)*usual && seconds <= (1+late)*usual }
	return slices.ContainsFunc(schedules, isNear)
}
