package clock

// Fault says why the time of a flow record cannot be trusted. The list is fixed, so that a metric
// may be labelled with it.
type Fault uint8

// The faults.
const (
	None      Fault = iota
	NoTimes         // the record has no time
	Queued          // a queue may have delayed the message, so the exporter's clock is not known
	Stepped         // the exporter's clock jumped, or the message was delayed or replayed
	TooFar          // the exporter's clock is wrong by more than a day
	FlowTimes       // the flow times do not fit the export time
	OwnClock        // the collector's clock may be wrong

	// Faults is the number of values.
	Faults
)

// String returns the fault as metrics and the API print it, "" for None.
func (f Fault) String() string {
	return [Faults]string{"", "no_times", "queued", "router_step", "too_far", "flow_times", "own_clock"}[f]
}

// Status is what is known about the clocks of one exporter.
type Status struct {
	// Untrusted counts the flow records whose time was not trusted, by fault.
	Untrusted [Faults]uint64
	// Fault is the last fault while many recent records have one, else None.
	Fault Fault

	faulty   share // of the chunks
	faultyMS int64 // steady time of the last fault
	measured bool
	offsetMS int64 // from the steady clock, if measured
}

// AddCounts adds the counts that another decoder has of the same exporter.
func (s *Status) AddCounts(other *Status) {
	for fault, n := range other.Untrusted {
		s.Untrusted[fault] += n
	}
}

// count takes a chunk into account, of which some records have a fault.
func (s *Status) count(fault Fault, untrusted int, steadyMS int64) {
	// An exporter with few flows would need long to bring the share down.
	const forgetAfter = 10 * second
	if untrusted > 0 {
		s.Untrusted[fault] += uint64(untrusted)
		s.Fault = fault
		s.faultyMS = steadyMS
	}
	s.faulty.add(untrusted > 0)
	if s.faulty == 0 || steadyMS-s.faultyMS > forgetAfter {
		s.Fault = None
		s.faulty = 0
	}
}

// share rises while more than a fifth of the recent events are hits, and falls to 0 otherwise.
type share uint8

const hitWeight, mostShare = 4, 32

func (s *share) add(hit bool) {
	switch {
	case hit:
		*s = min(*s+hitWeight, mostShare)
	case *s > 0:
		*s--
	}
}

// isHigh reports whether the hits are more than a stray one.
func (s share) isHigh() bool { return s > hitWeight }
