package decode

import (
	"cmp"
	"math"

	"github.com/flowhound/flowhound/collector/template"
	"github.com/flowhound/flowhound/internal/flow"
)

// unixOfNTP is 1970 in seconds since 1900.
const unixOfNTP = 2208988800

// setTimes turns the raw time fields of a chunk into Unix milliseconds, and
// fills the missing ones.
func (s *dataSet) setTimes(flows []flow.Record) {
	start, end := s.template.StartClock, s.template.EndClock
	switch {
	case start != template.DeltaMicros && untimed(flows):
		for i := range flows {
			s.setMissingTime(&flows[i], i, template.NoClock, template.NoClock)
		}
	case start == template.UnixMillis && end == template.UnixMillis:
	case s.version == template.IPFIX && (start == template.Uptime || end == template.Uptime):
		s.setTimesSinceInit(flows)
	case start == template.Uptime && end == template.Uptime:
		for i := range flows {
			flows[i].StartMS = s.fromUptime(flows[i].StartMS)
			flows[i].EndMS = s.fromUptime(flows[i].EndMS)
		}
	default:
		for i := range flows {
			r := &flows[i]
			r.StartMS, r.EndMS = s.unixMS(start, r.StartMS), s.unixMS(end, r.EndMS)
			s.setMissingTime(r, i, start, end)
		}
	}
	if s.cfg.PartMS > 0 && (s.template.Has(template.EndReason) || s.exporter.activeMS != 0) {
		s.extendParts(flows)
	}
}

// untimed reports whether the time fields of a chunk are missing or have nothing in them.
func untimed(flows []flow.Record) bool {
	for i := range flows {
		if flows[i].StartMS|flows[i].EndMS != 0 {
			return false
		}
	}
	return true
}

// extendParts gives the flows of a chunk that go on after their record the least duration
// of such: those whose exporter says so, or which lasted about as long as its active
// timeout.
func (s *dataSet) extendParts(flows []flow.Record) {
	const activeTimeout = 2 // flowEndReason
	for i := range flows {
		r := &flows[i]
		reason, took := s.value(template.EndReason, i), r.EndMS-r.StartMS
		if reason == activeTimeout || reason == 0 && s.exporter.activeMS != 0 && took >= s.exporter.activeMS*3/4 {
			r.StartMS = min(r.StartMS, r.EndMS-s.cfg.PartMS)
		}
	}
}

// setMissingTime fills the times that a record does not tell, whose clocks are NoClock: by
// the duration, else by the other time, else by the export time.
func (s *dataSet) setMissingTime(r *flow.Record, i int, start, end template.Clock) {
	if start != template.NoClock && end != template.NoClock {
		return
	}
	duration := int64(s.value(template.Duration, i) & math.MaxUint32)
	switch {
	case start != template.NoClock:
		r.EndMS = r.StartMS + duration
	case end == template.NoClock:
		r.EndMS, r.Untimed = s.exportMS, true
	}
	switch {
	case s.template.Has(template.Duration):
	case s.template.HasPortBlocks(), s.endsUncountedSession(i): // neither becomes a flow record
	case !s.begins(i):
		s.exporter.Untimed++
		duration = s.cfg.PartMS
	case start == template.NoClock && end == template.NoClock:
		s.exporter.Untimed++
	}
	r.StartMS = r.EndMS - duration
}

// setTimesSinceInit handles flowStartSysUpTime and flowEndSysUpTime in IPFIX.
// They count from systemInitTimeMilliseconds, for which IPFIX has no header
// field. Where the exporter does not tell it, the flow is taken to end at the
// export time.
func (s *dataSet) setTimesSinceInit(flows []flow.Record) {
	for i := range flows {
		r := &flows[i]
		first, last := uint32(r.StartMS), uint32(r.EndMS)
		if s.template.StartClock != template.Uptime {
			first = last
		}
		if s.template.EndClock != template.Uptime {
			last = first
		}
		initMS := cmp.Or(s.domain.initMS, s.exporter.initMS)
		if s.template.Has(template.InitTime) {
			initMS = int64(s.value(template.InitTime, i))
		}
		if initMS == 0 {
			r.StartMS, r.EndMS, r.Untimed = s.exportMS-int64(int32(last-first)), s.exportMS, true
			continue
		}
		// Times of 32 bits wrap after 49.7 days: as in v9, they are near the export time.
		uptime := uint32(s.exportMS - initMS)
		r.StartMS, r.EndMS = s.exportMS-int64(int32(uptime-first)), s.exportMS-int64(int32(uptime-last))
	}
}

// fromUptime returns the Unix milliseconds of a moment in the exporter's
// uptime. The difference is taken in 32 bits and signed: it survives the wrap
// of the uptime after 49.7 days, and exporters that stamp a flow a moment
// after they stamped the header.
func (h *header) fromUptime(ms int64) int64 {
	return h.exportMS - int64(int32(h.uptime-uint32(ms)))
}

// unixMS turns a raw time into Unix milliseconds. Absurd values wrap; the
// collector clamps them.
func (h *header) unixMS(clock template.Clock, raw int64) int64 {
	switch clock {
	case template.Uptime:
		return h.fromUptime(raw)
	case template.UnixSeconds:
		return raw * 1000
	case template.NTP:
		seconds := int64(uint64(raw) >> 32)
		if seconds < 1<<31 {
			seconds += 1 << 32 // the second era, from 2036
		}
		return (seconds-unixOfNTP)*1000 + (raw&math.MaxUint32)*1000>>32
	case template.DeltaMicros:
		return h.exportMS - int64(uint64(raw)/1000)
	}
	return raw
}
