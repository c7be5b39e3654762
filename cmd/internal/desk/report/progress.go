package report

import (
	"math"
	"slices"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/finding/c2"
	"github.com/flowhound/flowhound/detector/finding/flood"
)

// activitiesOf returns what flows and reports have shown of an incident, and what they show since.
func activitiesOf(in *notice.Incident) (all []api.Activity) {
	if in.Last.Type == notice.Retracted {
		return nil
	}
	for _, p := range in.Paces {
		a := api.Activity{Kind: p.Kind, Last: p.Last, PerDay: p.PerDay(), Seconds: p.Silence.Seconds(), Needed: p.Needed.Seconds()}
		a.State = stateOf(p, in.CleanedAt())
		all = append(all, a)
	}
	if a, isReported := reportedActivity(in); isReported {
		all = append(all, a)
	}
	return all
}

// reportedActivity returns what reports have shown of an incident. Only later reports can show its end.
func reportedActivity(in *notice.Incident) (a api.Activity, ok bool) {
	a = api.Activity{Kind: c2.Listed.Name, State: api.ActivityUnknown}
	if in.Absence != nil && !in.Absence.Row.IsZero() {
		a.Last = in.Absence.Row
		if in.Absence.IsComplete() {
			a.State = api.ActivityStopped
		}
		return a, true
	}
	for _, p := range notice.Findings(in.At(notice.Sent, notice.Ready)) {
		if p.Kind == c2.Listed.Name {
			a.Last = p.Time
			return a, true
		}
	}
	return a, false
}

// stateOf returns that of an [api.Activity]. cleaned is zero unless the customer has cleaned up.
func stateOf(p *notice.Pace, cleaned time.Time) string {
	isAfterCleanup := !cleaned.IsZero() && p.Last.After(cleaned)
	isLongEnough := p.Needed > 0 && p.Silence >= p.Needed
	switch {
	case isLongEnough && p.Online >= p.Needed:
		return api.ActivityStopped
	case isLongEnough:
		return api.ActivitySilent
	case isAfterCleanup || cleaned.IsZero() && p.Silence == 0 && p.Kind != flood.Rule.Name:
		return api.ActivityGoesOn
	}
	return api.ActivityUnknown
}

// course is an incident from its first notice to its end.
type course struct {
	opened, ended time.Time // ended is zero unless it has become quiet, and after a false claim
	since         time.Time // the first notice of its infection, which false claims do not end
	isReturn      bool
	isCleaned     bool
}

// coursesOf returns those of a customer's history. One that was retracted or merged has no outcome, and is left out.
func coursesOf(history []api.TicketEvent) (all []course) {
	var ids []string
	var lastEnded *course
	courses := map[string]*course{}
	for _, e := range history {
		typ, c := notice.Type(e.Type), courses[e.Incident]
		switch {
		case typ == notice.Infected || typ == notice.Returned:
			ids = append(ids, e.Incident)
			courses[e.Incident] = &course{opened: e.Time, since: e.Time, isReturn: typ == notice.Returned}
			wasNoCleanup := e.Reason == string(notice.NotCleaned) || e.Reason == string(notice.Undone)
			if wasNoCleanup && lastEnded != nil && !isRetracted(history, e.Incident) {
				lastEnded.ended = time.Time{}
				courses[e.Incident].since = lastEnded.since
			}
		case typ == notice.Retracted:
			delete(courses, e.Incident)
		case typ == notice.Quiet && c != nil:
			c.ended = e.Time
			c.isCleaned = e.Reason == api.Cleaned
			lastEnded = c
		}
	}
	for _, id := range ids {
		if c := courses[id]; c != nil {
			all = append(all, *c)
		}
	}
	return all
}

func isRetracted(history []api.TicketEvent, incident string) bool {
	return slices.ContainsFunc(history, func(e api.TicketEvent) bool {
		return e.Incident == incident && notice.Type(e.Type) == notice.Retracted
	})
}

// outcomesOf counts what became of the incidents in some days before now.
func outcomesOf(courses []course, days int, now time.Time) api.TicketOutcomes {
	o := api.TicketOutcomes{Days: days}
	begin := now.AddDate(0, 0, -days)
	var hours []float64
	for _, c := range courses {
		if c.opened.After(begin) {
			o.Opened++
		}
		if c.opened.After(begin) && c.isReturn {
			o.Returned++
		}
		if !c.ended.After(begin) {
			continue
		}
		hours = append(hours, c.ended.Sub(c.since).Hours())
		if c.isCleaned {
			o.Cleaned++
		} else {
			o.Quiet++
		}
	}
	if n := len(hours); n > 0 {
		slices.Sort(hours)
		median := (hours[(n-1)/2] + hours[n/2]) / 2
		o.HoursToEnd = new(math.Round(10*median) / 10)
	}
	return o
}
