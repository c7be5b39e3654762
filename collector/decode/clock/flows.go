package clock

import (
	"slices"

	"github.com/flowhound/flowhound/internal/flow"
)

const (
	// mostAge is how long before their export an exporter's newest flows may have ended. The longest
	// default for finished connections is softflowd's: 5 minutes, checked once a minute.
	mostAge = 6 * minute
	// mostLead is how long after its export time a flow may end: a second is lost in the header, and
	// some exporters stamp the header first.
	mostLead = 3 * second
	// freshFor is how long one recent flow vouches for the older flows of its exporter.
	freshFor = 1 * minute
)

// flowClock checks that an exporter dates its flows by the same clock as its headers.
type flowClock struct {
	freshMS int64 // export time of the last message with a flow that had ended recently
	ahead   share // of the chunks with flows that end after their export
}

// fits takes a chunk of records into account, and reports whether their times are on the header's
// clock. It looks at two records of the usual chunk.
func (f *flowClock) fits(flows []flow.Record, exportMS int64) bool {
	newestMS := newestOfTwo(flows)
	isAhead := newestMS > exportMS+mostLead
	f.ahead.add(isAhead)
	if isAhead || f.ahead.isHigh() {
		return false
	}
	if isFresh(newestMS, exportMS) {
		f.freshMS = exportMS
		return true
	}
	if within(exportMS-f.freshMS, freshFor) {
		return true
	}
	if slices.ContainsFunc(flows, func(r flow.Record) bool { return isFresh(r.EndMS, exportMS) }) {
		f.freshMS = exportMS
		return true
	}
	return false
}

// newestOfTwo returns the later end of the first and the last record.
func newestOfTwo(flows []flow.Record) int64 { return max(flows[0].EndMS, flows[len(flows)-1].EndMS) }

// isFresh reports whether a flow ended shortly before a time.
func isFresh(endMS, atMS int64) bool { return endMS >= atMS-mostAge && endMS <= atMS+mostLead }

// Correct moves a chunk of records to the collector's clock, and sets [flow.Marks.Untimed] of those
// whose time cannot be trusted. The records have one template, and r is the reading of their message.
// Correct counts the result in status.
func (c *Clock) Correct(flows []flow.Record, r *Reading, status *Status) {
	if len(flows) == 0 {
		return
	}
	status.measured = c.offset.known
	status.offsetMS = c.offset.ms
	skewMS, fault := c.judge(flows, r)
	untrusted := 0
	switch {
	case fault != None:
		untrusted = len(flows)
		for i := range flows {
			flows[i].Untimed = true
		}
	case c.offset.step.isRecent(r.exportMS):
		fault = Stepped
		untrusted = c.markOldClock(flows, r.exportMS)
	}
	status.count(fault, untrusted, r.steadyMS())
	if skewMS == 0 {
		return
	}
	for i := range flows {
		flows[i].StartMS -= skewMS
		flows[i].EndMS -= skewMS
	}
}

// judge returns what to subtract from the times of a chunk, and why they cannot be trusted.
func (c *Clock) judge(flows []flow.Record, r *Reading) (skewMS int64, fault Fault) {
	switch {
	case flows[0].Untimed:
		return r.skewMS, NoTimes
	case r.receipt.Recorded && r.skewMS == 0:
		return 0, r.fault
	case c.flows.fits(flows, r.exportMS):
		return r.skewMS, r.fault
	}
	// If the header is far off and the flows are not, only the header is wrong.
	isHeaderOff := !within(r.apparentSkewMS(), 2*mostAge)
	if isHeaderOff && isFresh(newestOfTwo(flows), r.receivedMS) {
		return 0, faultOfReceiveTime(r.receipt)
	}
	if r.fault != None {
		return r.skewMS, r.fault
	}
	return r.skewMS, FlowTimes
}

// markOldClock marks the records that may have times from before the exporter's last step, and
// returns their number.
func (c *Clock) markOldClock(flows []flow.Record, exportMS int64) (marked int) {
	for i := range flows {
		r := &flows[i]
		if c.offset.step.mayPrecede(r.EndMS) || r.EndMS > exportMS+mostLead {
			r.Untimed = true
			marked++
		}
	}
	return marked
}
