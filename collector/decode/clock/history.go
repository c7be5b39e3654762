package clock

import (
	"cmp"
	"maps"
	"math"
	"slices"
	"sort"

	"github.com/flowhound/flowhound/internal/flow"
)

// History is what a [Survey] shows of an exporter's clock.
type History struct {
	// Settings are in the order of time. There is none if the flows never kept pace with their receipt.
	Settings []Setting
	Doubts   []Doubt
	// IsFastReplay says that the receive times tell nothing about the flows.
	IsFastReplay bool
}

// Setting is the error of a clock from one step to the next.
type Setting struct {
	SinceMS int64 // receive time; the first setting holds before it too
	SkewMS  int64 // to subtract from flow times
}

// History judges the flows so far.
func (s *Survey) History() History {
	minutes := slices.SortedFunc(maps.Values(s.minutes), func(a, b *arrivals) int { return cmp.Compare(a.minute, b.minute) })
	of, levels := levelsOf(minutes)
	highestMS := int64(math.MinInt64)
	for _, l := range levels {
		const commonOneIn = 4 // a few misdated flows can be the newest of a quiet minute
		isCommon := commonOneIn*len(l.minutes) >= len(minutes)
		if l.isPaced && !l.isReplay() && isCommon {
			highestMS = max(highestMS, l.leadMS)
		}
	}
	var h History
	var set *level    // of the last setting
	var wentBack bool // the flow times have, since the last minute of set
	for i, l := range of {
		wentBack = wentBack || l.goesBack(minutes[:i+1])
		if l.isSetting(highestMS) && l.replaces(set, wentBack) {
			set = l
			wentBack = false
			h.set(minutes[i].minute*minute, l.skewMS())
		}
	}
	anyPaced := slices.ContainsFunc(levels, func(l *level) bool { return l.isPaced })
	h.IsFastReplay = !anyPaced && slices.ContainsFunc(levels, (*level).isFastReplay)
	if h.IsFastReplay {
		return h
	}
	for _, l := range levels {
		h.doubt(l)
	}
	return h
}

// goesBack reports whether the flow times go back to the level in the last of some minutes. If such old flows
// arrived before too, they have a long timeout, and only the prompt ones have ended.
func (l *level) goesBack(minutes []*arrivals) bool {
	const compared = 30 // minutes, without the one that may have the step
	now := len(minutes) - 1
	if now == 0 || minutes[now].newestMS() >= minutes[now-1].newestMS()-mostAge {
		return false
	}
	return !l.wasUsualIn(minutes[max(0, now-1-compared) : now-1])
}

// newestMS returns about when the newest flows ended, by their own clock.
func (a *arrivals) newestMS() int64 { return a.last.second*second + a.leadMS() }

// isSetting reports whether a level can be that of a clock. highestMS is the highest lead of all that can.
func (l *level) isSetting(highestMS int64) bool {
	switch {
	case !l.isPaced, l.isReplay():
		return false
	case IsOnTime(l.leadMS, 0), !within(l.leadMS, mostSkew): // no timeout gives these
		return true
	}
	return l.leadMS == highestMS || !l.isFleeting()
}

// replaces reports whether a level that follows a setting, which may be nil, is a step and no delay.
func (l *level) replaces(set *level, wentBack bool) bool {
	if set == nil || l.leadMS >= set.leadMS || IsOnTime(l.leadMS, 0) {
		return true
	}
	// A queue keeps the order of flows, however long it gets.
	return wentBack && set.skewMS()-l.leadMS >= mostDelay
}

func (h *History) set(sinceMS, skewMS int64) {
	if n := len(h.Settings); n == 0 || h.Settings[n-1].SkewMS != skewMS {
		h.Settings = append(h.Settings, Setting{SinceMS: sinceMS, SkewMS: skewMS})
	}
}

// at returns the index of the setting at a receive time.
func (h *History) at(receivedMS int64) int {
	next := sort.Search(len(h.Settings), func(i int) bool { return h.Settings[i].SinceMS > receivedMS })
	return max(next-1, 0)
}

// Correct moves a stored flow to the collector's clock, and sets [flow.Marks.Untimed] if its time cannot be
// trusted, as [Clock.Correct] does. It returns what it has subtracted.
func (h *History) Correct(r *flow.Record, receivedMS int64) (skewMS int64) {
	if len(h.Settings) == 0 || IsReplay(r.EndMS, receivedMS) {
		return 0
	}
	skewMS, isSure := h.skewOf(r.EndMS, receivedMS)
	r.StartMS -= skewMS
	r.EndMS -= skewMS
	isTooFar := !within(skewMS, mostSkew) && skewMS%wrap != 0
	if !isSure || isTooFar {
		r.Untimed = true
	}
	return skewMS
}

// skewOf returns the error of the clock that has dated a flow.
func (h *History) skewOf(endMS, receivedMS int64) (skewMS int64, isSure bool) {
	// Around a step, flows of both clocks arrive. After a small one, a flow can fit both.
	fitting := 0
	for _, s := range h.Settings[h.at(receivedMS-mostAge) : h.at(receivedMS+minute)+1] {
		if !IsOnTime(endMS-s.SkewMS, receivedMS) {
			continue
		}
		if fitting == 0 || s.SkewMS < skewMS { // most flows are young
			skewMS = s.SkewMS
		}
		fitting++
	}
	if fitting > 0 {
		return skewMS, fitting == 1
	}
	if IsOnTime(endMS, receivedMS) { // several clocks can share an exporter's address
		return 0, true
	}
	now := h.at(receivedMS)
	skewMS = h.Settings[now].SkewMS
	mayPrecedeStep := h.at(receivedMS-mostDelay) != now
	return skewMS, !mayPrecedeStep && !IsAhead(endMS-skewMS, receivedMS)
}
