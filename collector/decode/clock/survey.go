package clock

import (
	"slices"

	"github.com/flowhound/flowhound/internal/flow"
)

const (
	// bandBits sets the width of a band of leads: 16 seconds.
	bandBits = 14
	// mostBands bounds the memory of a minute. The highest bands stay.
	mostBands = 32
	// One flow in strayOneIn may end later than its exporter's clock allows.
	strayOneIn = 20
)

// Survey measures the clock of one exporter by flows that another collector has stored. They have lost
// their export time, so the end of the newest flows stands in for it. A flow's lead is its end minus its
// receive time: the offset of the clock, less the time in the exporter's cache and on the way.
//
// The order of the flows does not matter. The zero value is empty. It is not safe for concurrent use.
type Survey struct {
	minutes map[int64]*arrivals // by the Unix minute of receipt
	current *arrivals           // of the last flow
}

// arrivals are the flows that were received in one minute.
type arrivals struct {
	minute      int64
	flows       int64
	bands       []band // the highest first
	lowestMS    int64  // of the leads
	first, last moment
}

// band counts flows with about the same lead, and has the highest.
type band struct{ leadMS, flows int64 }

// moment is a Unix second of receipt, and the highest lead in it.
type moment struct{ second, leadMS int64 }

// Add takes a flow into account. receivedMS is in Unix milliseconds. Each new minute takes 200 to 700 bytes.
func (s *Survey) Add(r *flow.Record, receivedMS int64) (isNewMinute bool) {
	// A sum of flows, as from nfdump -b, has the receive time of the first and the end of the last.
	mayBeSum := r.StartMS <= receivedMS+mostLead && r.EndMS > receivedMS+mostLead
	if mayBeSum {
		return false
	}
	now := moment{second: receivedMS / second, leadMS: r.EndMS - receivedMS}
	if at := receivedMS / minute; s.current == nil || s.current.minute != at {
		s.open(at, now)
	}
	s.current.add(now)
	return s.current.flows == 1
}

// open makes a minute the current one.
func (s *Survey) open(at int64, now moment) {
	if s.current = s.minutes[at]; s.current != nil {
		return
	}
	if s.minutes == nil {
		s.minutes = make(map[int64]*arrivals)
	}
	s.current = &arrivals{minute: at, lowestMS: now.leadMS, first: now, last: now}
	s.minutes[at] = s.current
}

func (a *arrivals) add(now moment) {
	a.flows++
	a.lowestMS = min(a.lowestMS, now.leadMS)
	if now.second < a.first.second || now.tops(a.first) {
		a.first = now
	}
	if now.second > a.last.second || now.tops(a.last) {
		a.last = now
	}
	i := 0
	for i < len(a.bands) && a.bands[i].leadMS>>bandBits > now.leadMS>>bandBits {
		i++
	}
	switch {
	case i == mostBands:
	case i < len(a.bands) && a.bands[i].leadMS>>bandBits == now.leadMS>>bandBits:
		a.bands[i].flows++
		a.bands[i].leadMS = max(a.bands[i].leadMS, now.leadMS)
	default:
		kept := a.bands[:min(len(a.bands), mostBands-1)]
		a.bands = slices.Insert(kept, i, band{leadMS: now.leadMS, flows: 1})
	}
}

// tops reports whether m has a higher lead in the same second.
func (m moment) tops(other moment) bool { return m.second == other.second && m.leadMS > other.leadMS }

// leadMS returns the highest lead that is no stray. One flow that is on time vouches for all older ones.
func (a *arrivals) leadMS() int64 {
	var flows int64
	for _, b := range a.bands {
		flows += b.flows
		if flows*strayOneIn > a.flows || isFresh(b.leadMS, 0) {
			return b.leadMS
		}
	}
	return a.bands[len(a.bands)-1].leadMS
}
