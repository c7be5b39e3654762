package clock

import "slices"

const (
	// usualAge is how long most exporters keep a finished flow at most. An offset that is measured without
	// export times is too low by up to that, so a smaller one is left alone.
	usualAge = 1 * minute
	// mostDelay is how far the flows of a clock can fall behind without a step. It is just below the hour
	// by which summer time ends.
	mostDelay = 55 * minute
	// longestTimeout is how long an exporter may keep an idle flow, as softflowd does.
	longestTimeout = hour + usualAge
)

// level is a set of minutes with about the same lead: one setting of a clock, or one delay.
type level struct {
	minutes []*arrivals // in order, not always adjacent
	leads   []int64     // of each
	visits  int         // runs of minutes without one of another level between them

	leadMS  int64
	isPaced bool
}

// levelsOf returns the level of each minute, and all levels.
func levelsOf(minutes []*arrivals) (of, all []*level) {
	const mostRecent = 16
	var recent []*level // the last one first
	for _, a := range minutes {
		leadMS := a.leadMS()
		l := new(level)
		i := slices.IndexFunc(recent, func(l *level) bool { return l.fits(leadMS) })
		if i < 0 {
			all = append(all, l)
		} else {
			l = recent[i]
			recent = slices.Delete(recent, i, i+1)
		}
		if i != 0 {
			l.visits++
		}
		recent = slices.Insert(recent[:min(len(recent), mostRecent)], 0, l)
		l.minutes = append(l.minutes, a)
		l.leads = append(l.leads, leadMS)
		of = append(of, l)
	}
	for _, l := range all {
		l.leadMS = upperDecile(l.leads)
		l.isPaced = l.keepsPace()
	}
	return of, all
}

// fits reports whether the age of flows explains the difference between a lead and the level.
func (l *level) fits(leadMS int64) bool {
	lowMS, highMS := min(leadMS, l.leads[0]), max(leadMS, l.leads[0])
	isOnlyOneAhead := IsAhead(highMS, 0) && lowMS <= mostLead
	return highMS-lowMS <= mostAge && !isOnlyOneAhead
}

// keepsPace reports whether the flows' times advance as their receive times do.
func (l *level) keepsPace() bool {
	first, last := l.minutes[0].first, l.minutes[len(l.minutes)-1].last
	elapsedMS := (last.second - first.second) * second
	if elapsedMS < 2*minute {
		isPaced, isDecided := Pace(elapsedMS, last.leadMS-first.leadMS)
		return isPaced && isDecided
	}
	const noiseOneIn = 20 // from the varying age of flows
	half := len(l.leads) / 2
	return within(upperDecile(l.leads[half:])-upperDecile(l.leads[:half]), elapsedMS/noiseOneIn)
}

// isFleeting reports whether the level never lasts, as when some minutes have only flows with a long timeout.
func (l *level) isFleeting() bool { return len(l.minutes)*minute < l.visits*confirmDelay }

// wasUsualIn reports whether flows with the level's lead already arrived in some minutes, at a good part of its rate.
func (l *level) wasUsualIn(earlier []*arrivals) bool {
	const partOneIn = 4
	return len(earlier) > 0 && partOneIn*l.rateIn(earlier) >= l.rateIn(l.minutes)
}

// rateIn returns how many flows with about the level's lead arrived in each of some minutes.
func (l *level) rateIn(minutes []*arrivals) float64 {
	var flows int64
	for _, a := range minutes {
		for _, b := range a.bands {
			if within(b.leadMS-l.leadMS, mostAge) {
				flows += b.flows
			}
		}
	}
	return float64(flows) / float64(len(minutes))
}

// isReplay reports whether the level is too far from its receive times to be corrected.
func (l *level) isReplay() bool {
	receivedMS := l.minutes[0].minute * minute
	return IsReplay(receivedMS+l.leadMS, receivedMS)
}

// isFastReplay reports whether the level has the flows of a longer time than it took to receive them.
func (l *level) isFastReplay() bool {
	return !l.isPaced && slices.ContainsFunc(l.minutes, func(a *arrivals) bool { return a.bands[0].leadMS-a.lowestMS > mostAge })
}

// skewMS returns the error of a clock that has the level. Most wrong clocks are right in another time zone,
// which gives the error without the age of the flows.
func (l *level) skewMS() int64 {
	if IsOnTime(l.leadMS, 0) {
		return 0
	}
	if isWrapped(l.leadMS) {
		return roundUp(l.leadMS-usualAge, wrap)
	}
	if !within(l.leadMS, mostSkew) {
		return l.leadMS
	}
	if zoneMS := roundUp(l.leadMS-mostLead, hour); zoneMS-l.leadMS <= mostAge {
		return zoneMS
	}
	if zoneMS := roundUp(l.leadMS-mostLead, hour/4); zoneMS-l.leadMS <= usualAge+tolerance {
		return zoneMS
	}
	return l.leadMS
}

func roundUp(ms, unit int64) int64 { return ms + (unit-ms%unit)%unit }

func upperDecile(values []int64) int64 {
	return slices.Sorted(slices.Values(values))[len(values)*9/10]
}
