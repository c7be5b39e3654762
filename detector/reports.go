package detector

import (
	"maps"
	"slices"
	"strconv"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/roster"
	"github.com/flowhound/flowhound/federation/wire"
)

// Metrics of the outside reports.
var (
	descFeedRows       = desc("feed_rows", "Rows of each feed with the role infected, by what became of them. Skipped rows also have their type.", "collector", "feed", "outcome", "type")
	descFeedBadFiles   = desc("feed_bad_files", "Files of each inbox that cannot be read, or are not understood.", "collector", "feed")
	descFeedBadFile    = desc("feed_bad_file_info", "The newest of these files, and why it is not read. The value is always 1.", "collector", "feed", "file", "problem")
	descScoreboard     = desc("scoreboard_customers", "Infected customers of the last 7 and 30 days, by family and by who knew of them: reported_only, found_only or both.", "days", "family", "known")
	descScoreboardLead = desc("scoreboard_lead_seconds", "Median time by which FlowHound found a customer before its first reported row. Negative if it was later.", "days", "family")
)

// reportsAt returns the reports of all collectors that accuse at a time. A collector drops the others within
// an hour, unless it is gone.
func reportsAt(collectors map[string]wire.Reported, now time.Time) (reports []wire.Report) {
	oldest := now.Add(-wire.ReportLasts - time.Hour).Unix()
	for _, name := range slices.Sorted(maps.Keys(collectors)) {
		for _, r := range collectors[name].Hosts {
			if int64(r.Time) >= oldest {
				reports = append(reports, r)
			}
		}
	}
	return reports
}

// witnessesOf returns the destinations of some reports. Those that were renamed are there by their former names too.
func witnessesOf(reports []wire.Report, renamed map[wire.Name]wire.Name) finding.Witnesses {
	all := finding.WitnessesOf(reports)
	for former, now := range renamed {
		if part, isWitness := all[now.Pseudonym]; isWitness {
			all[former.Pseudonym] = part
		}
	}
	return all
}

// issuesOf returns the [wire.Rows.Issues] of each feed, over all collectors.
func issuesOf(collectors map[string]wire.Reported) map[string][]time.Time {
	issues := map[string][]time.Time{}
	for _, c := range collectors {
		for _, rows := range c.Feeds {
			times := append([]time.Time{}, issues[rows.Feed]...)
			for _, at := range rows.Issues {
				times = append(times, roster.Time(at).UTC())
			}
			slices.SortFunc(times, time.Time.Compare)
			issues[rows.Feed] = slices.Compact(times)
		}
	}
	return issues
}

// withInboxes returns the states of each collector's feeds, with those of its inboxes from its reports.
func withInboxes(feeds map[string][]wire.Feed, reports map[string]wire.Reported) map[string][]wire.Feed {
	all := make(map[string][]wire.Feed, len(feeds))
	for collector, states := range feeds {
		states = slices.Clone(states)
		for _, inbox := range reports[collector].Inboxes {
			if i := slices.IndexFunc(states, func(f wire.Feed) bool { return f.Name == inbox.Name }); i >= 0 {
				states[i] = inbox
			}
		}
		all[collector] = states
	}
	return all
}

// reportsSource is the source of the seeds that reports make. No collector can have this name.
const reportsSource = "abuse reports"

// withReports returns the seeds of all sources, with the reported customers as one more source.
func withReports(sources map[string][]wire.Seed, reports []wire.Report) map[string][]wire.Seed {
	all := make(map[string][]wire.Seed, len(sources)+1)
	maps.Copy(all, sources)
	for _, r := range reports {
		all[reportsSource] = append(all[reportsSource], r.Seed())
	}
	return all
}

func collectRows(out emitter, f api.Feed) {
	out.gauge(descFeedBadFiles, float64(f.Rows.BadFiles), f.Collector, f.Name)
	if unread := f.Rows.Unread; len(unread) > 0 {
		out.gauge(descFeedBadFile, 1, f.Collector, f.Name, unread[0].File, unread[0].Problem)
	}
	for _, o := range api.Outcomes(*f.Rows) {
		out.gauge(descFeedRows, float64(o.Rows), f.Collector, f.Name, o.Name, o.Type)
	}
}

func collectScoreboard(out emitter, history *roster.Roster) {
	for _, t := range history.Board.Tallies(history.At) {
		days := strconv.Itoa(t.Days)
		out.gauge(descScoreboard, float64(t.ReportedOnly), days, t.Family, "reported_only")
		out.gauge(descScoreboard, float64(t.FoundOnly), days, t.Family, "found_only")
		out.gauge(descScoreboard, float64(t.Both), days, t.Family, "both")
		if t.HoursEarlier != nil {
			out.gauge(descScoreboardLead, *t.HoursEarlier*time.Hour.Seconds(), days, t.Family)
		}
	}
}
