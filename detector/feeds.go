package detector

import (
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/federation/wire"
)

// Metrics of the threat feeds.
var (
	descFeedState     = desc("feed_state", "State of each threat feed: ok, empty, stale (no new entry for 7 days) or unreadable. The value is always 1.", "collector", "feed", "state")
	descFeedEntries   = desc("feed_entries", "Entries of each threat feed that are in full use, by role.", "collector", "feed", "role")
	descFeedSetAside  = desc("feed_set_aside_entries", "Entries of each threat feed that are skipped or give only hints, by reason.", "collector", "feed", "reason")
	descFeedNewest    = desc("feed_newest_entry_timestamp_seconds", "Unix time of the newest entry of each threat feed. Absent for an empty feed.", "collector", "feed")
	descFeedCustomers = desc("feed_customers", "Hosts on the infected list with a finding that rests on each threat feed.", "feed")
)

// Feeds implements [api.Detector].
func (d *Detector) Feeds() api.Feeds {
	s := d.status.Load()
	feeds := api.NewFeeds(withInboxes(s.Feeds, s.Reports), d.Scores(), time.Now())
	feeds.AddRows(s.Reports)
	return feeds
}

func collectFeeds(out emitter, feeds []api.Feed) {
	for _, f := range feeds {
		out.gauge(descFeedState, 1, f.Collector, f.Name, f.State)
		out.gauge(descFeedEntries, float64(f.Entries.C2), f.Collector, f.Name, string(wire.C2))
		out.gauge(descFeedEntries, float64(f.Entries.Infected), f.Collector, f.Name, string(wire.Infected))
		out.gauge(descFeedEntries, float64(f.Entries.Shared), f.Collector, f.Name, string(wire.Shared))
		out.gauge(descFeedEntries, float64(f.Entries.None), f.Collector, f.Name, "none")
		for reason, entries := range f.SetAside {
			out.gauge(descFeedSetAside, float64(entries), f.Collector, f.Name, reason)
		}
		if f.Rows != nil {
			collectRows(out, f)
		}
		if !f.Newest.IsZero() {
			out.gauge(descFeedNewest, float64(f.Newest.Unix()), f.Collector, f.Name)
		}
	}
	sameName := func(a, b api.Feed) bool { return a.Name == b.Name }
	for _, f := range slices.CompactFunc(feeds, sameName) {
		out.gauge(descFeedCustomers, float64(f.Customers), f.Name)
	}
}
