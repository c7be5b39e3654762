package report

import (
	"slices"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/notice"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/score"
)

// endings returns what the detector says of the findings that have ended, by the newest pseudonyms.
func (k *keyring) endings(list []api.Ending) map[notice.Subject]notice.Ending {
	ended := make(map[notice.Subject]notice.Ending, len(list))
	for _, e := range list {
		if name := k.newestIfKnown(e.Pseudonym); name != "" && e.By != score.Expired {
			ended[notice.Subject{Pseudonym: name, Kind: e.Kind}] = notice.Ending{By: notice.Reason(e.By), Seen: e.Seen, Holder: k.newestIfKnown(e.Holder)}
		}
	}
	return ended
}

// cleanups returns the time of each customer's latest cleanup, by the newest pseudonyms.
// A cleanup is recorded under each name of its customer, and an undo under one of them is for all.
func (k *keyring) cleanups(list []api.Cleanup, undone map[string][]time.Time) map[string]time.Time {
	times := make(map[string]time.Time, len(list))
	for _, c := range list {
		name := k.newestIfKnown(c.Pseudonym)
		if slices.ContainsFunc(undone[name], c.Time.Equal) {
			continue
		}
		if name != "" && c.Time.After(times[name]) {
			times[name] = c.Time
		}
	}
	return times
}

// coveredReports returns [notice.View.CoveredReports], by the newest pseudonyms.
func (k *keyring) coveredReports(list []api.Cleanup) map[string]score.Part {
	reports := map[string]score.Part{}
	for _, c := range list {
		if p := c.Report; p != nil && p.Report != nil && p.HasFlow() {
			reports[k.newestIfKnown(c.Pseudonym)] = *p
		}
	}
	return reports
}

// undone returns [notice.View.Undone], by the newest pseudonyms.
func (k *keyring) undone(list []api.Cleanup) map[string][]time.Time {
	times := make(map[string][]time.Time, len(list))
	for _, c := range list {
		name := k.newestIfKnown(c.Pseudonym)
		times[name] = append(times[name], c.Time)
	}
	return times
}

// traffic returns [notice.View.Traffic], by the newest pseudonyms.
func (k *keyring) traffic(list []api.LaterTraffic) map[notice.Subject]time.Time {
	times := make(map[notice.Subject]time.Time, len(list))
	for _, t := range list {
		subject := notice.Subject{Pseudonym: k.newestIfKnown(t.Pseudonym), Kind: t.Kind}
		if t.Time.After(times[subject]) {
			times[subject] = t.Time
		}
	}
	return times
}
