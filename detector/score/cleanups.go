package score

import (
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/result"
	"github.com/flowhound/flowhound/detector/roster"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// BeforeCleanup returns the parts of a host that do not count, because nothing proves them newer than its
// cleanup. It takes the host's newest name.
func (l *Lists) BeforeCleanup(p flow.Pseudonym) []Part { return l.beforeCleanup[p] }

// applyCleanups takes the earlier parts out of the evidence of each customer who has cleaned up.
func (s *scorer) applyCleanups(l *Lists) {
	l.beforeCleanup = map[flow.Pseudonym][]Part{}
	if len(s.known.Cleanups) == 0 {
		return
	}
	for name, ev := range s.hosts {
		ev.parts = slices.DeleteFunc(ev.parts, func(p sourced) bool {
			earliest := s.earliest(ev, p.Part)
			if s.isCleanedSince(name, earliest) {
				l.beforeCleanup[name] = append(l.beforeCleanup[name], p.Part)
				return true
			}
			return s.isCleanedSince(p.presumed, earliest)
		})
	}
}

// isCleanedSince reports whether a host has cleaned up at a time, or later.
func (s *scorer) isCleanedSince(host flow.Pseudonym, at time.Time) bool {
	c, isCleaned := s.known.CleanupOf(host)
	return isCleaned && !at.After(roster.Time(c.Time).UTC())
}

// presumedBy returns [sourced.presumed]. The join may be nil.
func presumedBy(j *result.Join) flow.Pseudonym {
	if j == nil {
		return flow.Pseudonym{}
	}
	return j.Presumed.Host.Pseudonym
}

// earliest returns the earliest time that the newest evidence of a part can have, zero if nothing bounds it.
func (s *scorer) earliest(ev *evidence, p Part) time.Time {
	switch {
	case p.Report != nil:
		return earliestOfRow(ev.reports[0])
	case p.HasFlow():
		return p.Flow.Time
	case p.Time.IsZero() || s.EndOf == nil:
		return time.Time{}
	}
	return p.Time.Add(-s.sliceLength()) // it is the end of a slice
}

func (s *scorer) sliceLength() time.Duration { return s.EndOf(s.At + 1).Sub(s.EndOf(s.At)) }

func earliestOfRow(r wire.Report) time.Time {
	const easternmostZone = 14 * time.Hour
	switch at := roster.Time(r.Time).UTC(); r.Precision {
	case wire.ToTheSecond:
		return at
	case wire.ToTheDay:
		return at.Add(-easternmostZone)
	}
	return time.Time{} // a new file may repeat an old list
}
