package api

import (
	"cmp"
	"maps"
	"net/http"
	"slices"
	"strings"
	"time"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/federation/wire"
)

// Feeds is the answer of /api/v1/feeds.
type Feeds struct {
	Feeds []Feed `json:"feeds"` // ordered by name, then by collector
	// Warning says that no living C2 feed is loaded, "" if one is.
	Warning string `json:"warning,omitempty"`
}

// Feed is a threat feed of one collector.
type Feed struct {
	wire.Feed
	Collector string `json:"collector"`
	State     string `json:"state"` // see [wire.Feed.State]
	// Customers counts the hosts on the infected list with a finding that rests on a feed of this name.
	Customers int `json:"customers"`
	// Rows is nil unless the feed has the role infected, and an appliance has read it.
	Rows *wire.Rows `json:"rows,omitempty"`
}

// NewFeeds returns the state at a time of the feeds of some collectors, by their names.
func NewFeeds(collectors map[string][]wire.Feed, lists *score.Lists, now time.Time) Feeds {
	answer := Feeds{Feeds: []Feed{}}
	for collector, feeds := range collectors {
		for _, f := range feeds {
			answer.Feeds = append(answer.Feeds, Feed{Feed: f, Collector: collector, State: f.State(now), Customers: lists.Convicted(f.Name)})
		}
	}
	slices.SortFunc(answer.Feeds, func(a, b Feed) int {
		return cmp.Or(cmp.Compare(a.Name, b.Name), cmp.Compare(a.Collector, b.Collector))
	})
	answer.Warning = feedWarning(answer.Feeds, now)
	return answer
}

func feedWarning(feeds []Feed, now time.Time) string {
	const effect = ". Bots that only contact their C2 server can still be found through other bots of that server, or abuse reports. Otherwise they are missed."
	switch {
	case slices.ContainsFunc(feeds, func(f Feed) bool { return f.FindsC2(now) }):
		return ""
	case slices.ContainsFunc(feeds, func(f Feed) bool { return f.Entries.C2 > 0 }):
		return "No living C2 feed is loaded: none has had a new entry for a week" + effect
	case slices.ContainsFunc(feeds, func(f Feed) bool { return f.Role == wire.C2 }):
		return "No living C2 feed is loaded: none has a usable entry" + effect
	}
	return "No C2 feed is loaded" + effect
}

// InUse says how many entries of a feed are in full use for each role: "120 c2, 3 infected".
func InUse(f wire.Feed) string {
	var parts []string
	add := func(entries int, role string) {
		if entries > 0 {
			parts = append(parts, finding.English.Sprintf("%d %s", entries, role))
		}
	}
	add(f.Entries.C2, string(wire.C2))
	add(f.Entries.Infected, string(wire.Infected))
	add(f.Entries.Shared, string(wire.Shared))
	add(f.Entries.None, "without a role")
	return strings.Join(parts, ", ")
}

// Age says how old the newest entry of a feed is: "3 days ago". It is "" for an empty feed.
func Age(f wire.Feed, now time.Time) string {
	switch hours := int(now.Sub(f.Newest).Hours()); {
	case f.Newest.IsZero():
		return ""
	case hours < 1:
		return "this hour"
	case hours < 48:
		return finding.Plural(hours, "hour") + " ago"
	default:
		return finding.Plural(hours/24, "day") + " ago"
	}
}

// SetAside says how many entries of a feed are set aside for each reason: "3 offline, 1 shared-server".
func SetAside(f wire.Feed) string {
	var parts []string
	for _, reason := range slices.Sorted(maps.Keys(f.SetAside)) {
		parts = append(parts, finding.English.Sprintf("%d %s", f.SetAside[reason], reason))
	}
	return strings.Join(parts, ", ")
}

func (a *API) getFeeds(w http.ResponseWriter, _ *http.Request) error {
	return writeJSON(w, a.detector.Feeds())
}
