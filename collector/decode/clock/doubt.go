package clock

import (
	"math"
	"slices"
)

// Doubt says that the flows which end between two corrected times may have been OffMS later.
type Doubt struct {
	FromMS, ToMS, OffMS int64
	Cause               Cause
}

// Cause is the reason for a [Doubt].
type Cause uint8

// The causes.
const (
	Imprecise Cause = iota // the skew is known only up to the age of the flows
	Late                   // a clock that fell behind, or long timeouts or a backlog
	Replayed               // a wrong clock, or a replay
	Outvoted               // the collector's clock may be the wrong one
)

// doubt notes what the settings leave open about the flows of a level.
func (h *History) doubt(l *level) {
	fromMS := l.minutes[0].minute * minute
	toMS := (l.minutes[len(l.minutes)-1].minute + 2) * minute // newer flows hide its last ones in the next minute
	isCorrected := len(h.Settings) > 0 && !l.isReplay()
	var skewMS int64
	if isCorrected {
		skewMS = h.Settings[h.at(fromMS)].SkewMS
	}
	restMS := l.leadMS - skewMS
	mayBeOff := func(ms int64, cause Cause) {
		h.Doubts = append(h.Doubts, Doubt{FromMS: fromMS + restMS - mostAge, ToMS: toMS + restMS, OffMS: ms, Cause: cause})
	}
	// Some flows of nearly any router are prompt, so a slow clock is likelier than a timeout for all.
	if mayBeTimeout := skewMS < 0 && skewMS >= -longestTimeout; mayBeTimeout {
		mayBeOff(skewMS, Imprecise)
	}
	// A delay can make up for a clock that is ahead. Such flows seem to be on time, and are not corrected.
	if mayHideSkew := skewMS > 0 && restMS < -mostAge; mayHideSkew {
		h.Doubts = append(h.Doubts, Doubt{FromMS: fromMS - mostAge, ToMS: toMS, OffMS: -skewMS})
	}
	// A level also takes in the minutes after a small step of the clock.
	if lowestMS := slices.Min(l.leads) - skewMS; lowestMS < min(restMS, 0)-usualAge {
		mayBeOff(-lowestMS, Imprecise)
	}
	if highestMS := slices.Max(l.leads) - skewMS; highestMS > max(restMS, mostLead) {
		mayBeOff(-highestMS-mostAge, Imprecise)
	}
	switch {
	case skewMS == 0 && within(restMS, mostLead):
	case restMS >= 0 && restMS <= 2*usualAge: // a clock that is ahead hides how long the flows have waited
		mayBeOff(-restMS-mostAge, Imprecise)
	case within(restMS, 2*usualAge): // any router's timeouts explain that
		mayBeOff(-restMS, Imprecise)
	case restMS < 0 && (isCorrected || IsOnTime(restMS, 0)):
		mayBeOff(-restMS, Late)
	default:
		mayBeOff(-restMS, Replayed)
	}
}

// DoubtCollector compares the clocks of all exporters of some files, as [Own.Compare] does. While they outvote the
// collector, it adds the doubt that their own times were right.
func DoubtCollector(all []*History) {
	for _, h := range all {
		for i, s := range h.Settings {
			// The exporters show a step of the collector's clock with their next flows, not all at once.
			if !isOutvoted(skewsAt(all, s.SinceMS+mostAge), 0, usualAge) {
				continue
			}
			d := Doubt{FromMS: s.SinceMS - mostDelay, ToMS: math.MaxInt64, OffMS: s.SkewMS, Cause: Outvoted}
			if i+1 < len(h.Settings) {
				d.ToMS = h.Settings[i+1].SinceMS
			}
			h.Doubts = append(h.Doubts, d)
		}
	}
}

// skewsAt returns the errors of the clocks that were measured, at a receive time.
func skewsAt(all []*History, receivedMS int64) (skews []int64) {
	for _, h := range all {
		if len(h.Settings) > 0 {
			skews = append(skews, h.Settings[h.at(receivedMS)].SkewMS)
		}
	}
	return skews
}
