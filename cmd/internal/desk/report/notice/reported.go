package notice

import (
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
)

// reportsToQuiet is how many reports must lack a reported customer before it is quiet. A sinkhole misses a bot
// on the days on which it is switched off.
const reportsToQuiet = 3

// Absence has the reports that have come since a customer's newest row. A feed may have only the last one.
type Absence struct {
	Row     time.Time   `json:"row,omitzero"`
	Reports []time.Time `json:"reports,omitempty"` // when each began, ascending
}

// isReport reports whether a third party has seen the claim's flow.
func (cl *Claim) isReport() bool { return cl.Finding.Report != nil && cl.Finding.HasFlow() }

// isLateReport reports whether a claim goes with the next reminder, although it is older than the last one. A
// report comes a day after its row, so it is never news about a bot that FlowHound sees itself.
func (in *Incident) isLateReport(cl *Claim) bool {
	return in.IsOpen() && cl.isReport() && cl.Proof >= flow.Assumed && in.isAfterCleanup(cl)
}

// awaitsReports reports whether an incident rests on a report, and too few later ones have lacked its
// customer. An inbox that has stopped therefore ends no incident.
func (in *Incident) awaitsReports() bool {
	return in.Absence != nil && !in.Absence.IsComplete()
}

// IsComplete reports whether enough reports have lacked the customer.
func (a *Absence) IsComplete() bool { return len(a.Reports) >= reportsToQuiet }

// newestReport returns that of a customer's incident. One that a cleanup covers keeps no ticket open, but it may be
// about another device, so it counts for the verification.
func (t *step) newestReport(name string, in *Incident) (_ score.Part, ok bool) {
	if p, isCovered := t.view.CoveredReports[name]; isCovered && !in.CleanedAt().IsZero() {
		return p, true
	}
	reports := newestOfEach(slices.DeleteFunc(in.evidence(), func(cl *Claim) bool { return !cl.isReport() }))
	if len(reports) == 0 {
		return score.Part{}, false
	}
	return reports[0].Finding, true
}

// countReports follows the feed of the newest report of a customer's incident.
func (t *step) countReports(name string, in *Incident) {
	newest, isReported := t.newestReport(name, in)
	if !isReported {
		if in.CleanedAt().IsZero() { // else the row has expired, which verifies nothing
			in.Absence = nil
		}
		return
	}
	issues, isSubscribed := t.view.Issues[newest.Report.Feed]
	if !isSubscribed {
		in.Absence = nil
		return
	}
	if in.Absence != nil {
		issues = slices.Concat(issues, in.Absence.Reports)
		slices.SortFunc(issues, time.Time.Compare)
	}
	// A reporter sends several files a day, which count as one.
	leastPause := t.rules.QuietAfter * 3 / 4
	last := newest.Flow.Time
	in.Absence = &Absence{Row: last}
	for _, begin := range issues {
		couldSeeBot := begin.After(t.lastInGarden(name))
		if couldSeeBot && begin.Sub(last) > leastPause && in.awaitsReports() {
			in.Absence.Reports = append(in.Absence.Reports, begin)
			last = begin
		}
	}
}
