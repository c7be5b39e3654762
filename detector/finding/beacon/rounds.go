package beacon

import (
	"cmp"
	"math"
	"math/bits"
	"slices"

	"github.com/flowhound/flowhound/detector/chain"
)

// This file tells how a client works through some links with one interval: when, and in which order.

const (
	// workSeconds is how long a poller may wait for one server.
	workSeconds = 2
	// minuteSlack is by how many seconds a schedule of any whole minutes may be missed. With more, few intervals would be odd.
	minuteSlack = 3
)

// followSchedule reports whether a schedule that a person chose may explain the interval of two or more links.
func followSchedule(links []beacon) bool {
	round := median(links)
	perRound := 1.0 // requests
	if areConcurrent(links) {
		perRound = float64(min(len(links), mostServers)) // more are asked in parallel
	}
	work := perRound * workSeconds // which a poller adds to its sleep
	early := round.doubt(round.Pauses())
	late := early + min(work/round.seconds, mostDelay)
	switch {
	case isSchedule(round.seconds, early, max(late, drift, roundSeconds/round.seconds)):
		return true
	case math.Abs(math.Remainder(round.seconds, 60)) <= minuteSlack:
		return true
	case isSchedule(2*round.seconds, early, late): // two devices behind one address
		return true
	}
	// A poller may get the next of a service's few addresses from DNS each time.
	mayRotate := len(links) <= mostServers && areSpread(links)
	return mayRotate && isSchedule(round.seconds/perRound, early, late)
}

// steadiest returns the interval with the least jitter among some links, which lost the fewest flows.
func steadiest(links []beacon) interval {
	return slices.MinFunc(links, func(a, b beacon) int { return cmp.Compare(a.jitter, b.jitter) }).interval
}

// activeHours returns in how many hours of a day some links were used.
func activeHours(links []beacon) int {
	var hours chain.Hours
	for _, b := range links {
		hours |= b.Hours()
	}
	return bits.OnesCount32(uint32(hours))
}

// areConcurrent reports whether most of some links were used in the last two rounds.
func areConcurrent(links []beacon) bool {
	newest := slices.MaxFunc(links, func(a, b beacon) int { return cmp.Compare(a.last, b.last) })
	recent := selected(links, func(b beacon) bool { return float64(newest.last-b.last) <= 2*newest.seconds })
	return 2*len(recent) > len(links)
}

// takeTurns reports whether a client uses one server at a time, of two or more: it stays with each for a while,
// or sleeps for the same time before it asks the next. A dashboard asks its services at once, or each by its own timer.
func takeTurns(links []beacon) bool {
	if !areConcurrent(links) {
		return areSpread(links)
	}
	const slack = .2
	gaps := gapsOf(links)
	sleep := gaps[len(gaps)/2]
	uneven := func(gap float64) bool { return math.Abs(gap-sleep) > slack*sleep }
	sleeps := len(slices.DeleteFunc(gaps, uneven))
	return areSpread(links) && 2*sleeps >= len(links)
}

// areSpread reports whether the newest connections of two or more links fill half a round, by their median gap.
func areSpread(links []beacon) bool {
	gaps := gapsOf(links)
	gap := gaps[(len(gaps)-1)/2]
	return gap*float64(len(links)) >= median(links).seconds/2
}

// gapsOf returns the seconds from the newest connection of each link to that of the next, the shortest first.
func gapsOf(links []beacon) (gaps []float64) {
	inOrder := slices.SortedFunc(slices.Values(links), func(a, b beacon) int { return cmp.Compare(a.last, b.last) })
	for i, b := range inOrder[1:] {
		gaps = append(gaps, float64(b.last-inOrder[i].last))
	}
	slices.Sort(gaps)
	return gaps
}

// median returns the link with the median interval.
func median(links []beacon) beacon {
	bySeconds := func(a, b beacon) int { return cmp.Compare(a.seconds, b.seconds) }
	return slices.SortedStableFunc(slices.Values(links), bySeconds)[len(links)/2]
}
