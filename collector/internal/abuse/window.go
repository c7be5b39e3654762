package abuse

import (
	"strings"
	"time"
)

// Some formats say only that an event lies between two times. The holder at either end may be another subscriber.

const (
	// sameMoment is how far around a row's time its address must have had no other holder.
	sameMoment = time.Minute
	// shortWindow is the longest in which an address hardly goes to another holder and back.
	shortWindow = time.Hour
	// longestWindow lies within the date of its middle, since a date stands for that day in all zones.
	longestWindow = 24 * time.Hour
	// vagueTime is no time that can be read, so its row is invalid.
	vagueTime = "vague"
)

// timeWithin returns the time of a row whose event lies somewhere from start to end. It names only a subscriber
// who had the address all that while. margin is as in [Row].
func timeWithin(start, end time.Time) (at string, margin uint16) {
	length := end.Sub(start)
	middle := start.Add(length / 2).UTC()
	switch {
	case length < 0, length > longestWindow: // so too if one bound is the zero time
		return vagueTime, 0
	case length > shortWindow:
		return middle.Format(time.DateOnly), 0
	case length > 2*sameMoment:
		margin = uint16(length / 2 / time.Second)
	}
	return middle.Format(time.RFC3339), margin
}

// widenToSighting makes a window of a time that is later than the last sighting in its record. Either that time is
// the export's, or the sighting is of something else, such as the C2 server.
func (e *Event) widenToSighting(r Record) {
	lastSeen := r.get("lastseen")
	if lastSeen == "" {
		return
	}
	at, form := parseTime(e.Time)
	seen, seenForm := parseTime(lastSeen)
	if form < wallClock || seenForm != form || at.Sub(seen) <= sameMoment {
		return
	}
	e.Time, e.margin = timeWithin(seen, at)
	if form == wallClock {
		e.Time = strings.TrimSuffix(e.Time, "Z")
	}
}

// instantOf returns the time of a text that has a time of day and a zone, and the zero time for any other.
func instantOf(text string) time.Time {
	at, form := parseTime(text)
	if form != instant {
		return time.Time{}
	}
	return at
}

// isLater reports whether two texts are instants, and the first is more than a moment after the second.
func isLater(text, than string) bool {
	other := instantOf(than)
	return !other.IsZero() && instantOf(text).Sub(other) > sameMoment
}
