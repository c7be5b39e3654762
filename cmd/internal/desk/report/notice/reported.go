package notice

import (
	"slices"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

// reportsToQuiet is how many reports must lack a reported customer before it is quiet. A sinkhole misses a bot
// on the days on which it is switched off.
const reportsToQuiet = 3

// Absence has the reports that have come since a customer's newest row. A feed may have only the last one.
type Absence struct {
	Reports []time.Time `json:"reports,omitempty"` // when each began, ascending
}

// isReport reports whether a third party has seen the claim's flow.
func (cl *Claim) isReport() bool { return cl.Finding.Report != nil && cl.Finding.HasFlow() }

// isLateReport reports whether a claim goes with the next reminder, although it is older than the last one. A
// report comes a day after its row, so it is never news about a bot that FlowHound sees itself.
func (in *Incident) isLateReport(cl *Claim) bool {
	return in.IsOpen() && cl.isReport() && cl.Proof >= flow.Assumed && cl.flowTime().After(in.Cleaned)
}

// awaitsReports reports whether an incident rests on a report, and too few later ones have lacked its
// customer. An inbox that has stopped therefore ends no incident.
func (in *Incident) awaitsReports() bool {
	return in.Absence != nil && len(in.Absence.Reports) < reportsToQuiet
}

// countReports follows the feed of the incident's newest report.
func (in *Incident) countReports(v *View, r Rules) {
	reports := newestOfEach(slices.DeleteFunc(in.evidence(), func(cl *Claim) bool { return !cl.isReport() }))
	if len(reports) == 0 {
		in.Absence = nil
		return
	}
	newest := reports[0]
	issues, isSubscribed := v.Issues[newest.Finding.Report.Feed]
	if !isSubscribed {
		in.Absence = nil
		return
	}
	if in.Absence != nil {
		issues = slices.Concat(issues, in.Absence.Reports)
		slices.SortFunc(issues, time.Time.Compare)
	}
	// A reporter sends several files a day, which count as one.
	leastPause := r.QuietAfter * 3 / 4
	in.Absence = new(Absence)
	last := newest.flowTime()
	for _, begin := range issues {
		if begin.Sub(last) > leastPause && in.awaitsReports() {
			in.Absence.Reports = append(in.Absence.Reports, begin)
			last = begin
		}
	}
}
