package flowfile

import (
	"regexp"
	"strings"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

// SetZone says how to learn the zone of the times that state none, which is UTC by default. ask is called
// at the first such time, before its flow is emitted, and does not return nil.
//
// Where clocks were changed, a local time has two readings, of which the earlier one is taken. A flow is
// skipped if the two give it different hosts by [File.SetSender].
func (f *File) SetZone(ask func() *time.Location) { f.dates.zone = zone{ask: ask} }

// zone converts the local times of a file.
type zone struct {
	ask      func() *time.Location // may be nil
	location *time.Location        // its answer

	// The offsets from UTC in one local minute, which differ if it has two readings.
	minute          int64
	mostMS, leastMS int64
}

// instant returns the Unix milliseconds of a clock's reading, which is given as if it were in UTC. stated is
// what follows the time in the file.
func (d *dates) instant(clockMS int64, stated string) int64 {
	if offsetMS, ok := offsetOf(stated); ok {
		return clockMS - offsetMS
	}
	d.anyLocal = true
	z := &d.zone
	if z.ask == nil || clockMS < earliest { // a clock that nobody has set has no zone
		return clockMS
	}
	if z.location == nil {
		z.location = z.ask()
	}
	if minute := clockMS / 60_000; minute != z.minute {
		z.minute = minute
		z.mostMS, z.leastMS = offsetsAt(z.location, clockMS)
	}
	d.repeatMS = z.mostMS - z.leastMS
	return clockMS - z.mostMS
}

// offsetsAt returns the offsets from UTC that a clock's reading can have. They differ in the hour that is
// repeated, and in the one that is left out, which only a clock that was not changed shows.
func offsetsAt(location *time.Location, clockMS int64) (mostMS, leastMS int64) {
	offsetAt := func(ms int64) int64 {
		_, seconds := time.UnixMilli(ms).In(location).Zone()
		return 1000 * int64(seconds)
	}
	before, after := offsetAt(clockMS-dayMS), offsetAt(clockMS+dayMS)
	fitsBefore, fitsAfter := offsetAt(clockMS-before) == before, offsetAt(clockMS-after) == after
	switch {
	case fitsBefore == fitsAfter:
		return max(before, after), min(before, after)
	case fitsBefore:
		return before, before
	}
	return after, after
}

// offsetOf returns how far a zone such as +01:00 or Z is ahead of UTC. An abbreviation does not tell: IST is
// India's, Ireland's and Israel's.
func offsetOf(stated string) (ms int64, ok bool) {
	stated, _, _ = strings.Cut(strings.TrimSpace(stated), " ") // +0100 CET
	switch stated {
	case "":
		return 0, false
	case "Z", "z", "UTC", "GMT":
		return 0, true
	}
	for _, form := range []string{"-07:00", "-0700", "-07"} {
		if len(stated) != len(form) {
			continue
		}
		if t, err := time.Parse(form, stated); err == nil {
			_, seconds := t.Zone()
			return 1000 * int64(seconds), true
		}
	}
	return 0, false
}

var zoneSuffix = regexp.MustCompile(` ?(Z|UTC|GMT|[+-]\d\d(:?\d\d)?)$`)

// cutZone separates a time of day from the zone behind it, which may be missing.
func cutZone(s string) (clock, stated string) {
	if !strings.ContainsAny(s, "ZT+-") {
		return s, ""
	}
	stated = zoneSuffix.FindString(s)
	return strings.TrimSuffix(s, stated), stated
}

// chooseTimes settles a record whose start or end may also be later by some milliseconds. It takes the
// shortest flow that ends after it begins, and returns how much later the whole flow may still be.
func chooseTimes(r *flow.Record, startRepeatMS, endRepeatMS int64) (repeatMS int64) {
	switch {
	case r.EndMS < r.StartMS: // the clocks went back during the flow
		r.EndMS += endRepeatMS
	case endRepeatMS > 0:
		return startRepeatMS
	case r.StartMS+startRepeatMS <= r.EndMS:
		r.StartMS += startRepeatMS
	}
	return 0
}

// hasSameHosts reports whether a record is between the same hosts if it is some milliseconds later.
func (f *File) hasSameHosts(r flow.Record, laterMS int64) bool {
	for range 2 {
		later := r
		later.StartMS += laterMS
		later.EndMS += laterMS
		if f.senderOf(r) != f.senderOf(later) {
			return false
		}
		r.Src, r.Dst, r.SrcPort, r.DstPort = r.Dst, r.Src, r.DstPort, r.SrcPort
	}
	return true
}
