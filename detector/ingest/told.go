package ingest

import (
	"encoding/json"
	"maps"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Told is what the log tells of hosts beside their contacts.
type Told struct {
	Seeds    map[string][]wire.Seed // by source
	Feeds    map[string][]wire.Feed `json:",omitempty"` // by collector; never changed, only replaced
	Verdicts []Verdict              // the newest ones, oldest first
	Rules    map[string]wire.Rules  // by collector
	Renamed  Renamed                // hosts, since the keys rotated
	League   League                 `json:",omitzero"`
	Said     uint64                 // the last message with a decision, rules or new names

	Dismissals   []wire.LoggedDismissal          `json:",omitempty"` // the newest ones, oldest first
	Cleanups     []wire.LoggedCleanup            `json:",omitempty"` // likewise
	CleanupUndos []wire.Logged[wire.CleanupUndo] `json:",omitempty"` // likewise
	Gardens      []wire.Logged[wire.Garden]      `json:",omitempty"` // likewise

	Answers map[string]Answers       `json:",omitempty"` // by collector
	Reports map[string]wire.Reported `json:",omitempty"` // by collector; never changed, only replaced
}

// Verdict is a person's verdict and its place in the log.
type Verdict struct {
	At uint64
	wire.Verdict
}

// savedVerdict is a Verdict in a snapshot. The number of the case needs a field of its own, for a
// message has it in its key. It is 0 in snapshots of releases until fcf0ef1.
type savedVerdict struct {
	At   uint64
	Case uint32
	wire.Verdict
}

// MarshalJSON implements [json.Marshaler].
func (v Verdict) MarshalJSON() ([]byte, error) {
	return json.Marshal(savedVerdict{v.At, v.Case, v.Verdict})
}

// UnmarshalJSON reads what MarshalJSON writes.
func (v *Verdict) UnmarshalJSON(b []byte) error {
	var s savedVerdict
	err := json.Unmarshal(b, &s)
	s.Verdict.Case = s.Case
	*v = Verdict{s.At, s.Verdict}
	return err
}

// League are the groups that operators found together in their newest round, and the
// slice in which it ended.
type League struct {
	wire.League
	Since flow.Slice
}

// hear takes what a message says, while a slice is open.
func (t *Told) hear(at uint64, c wire.Control, open flow.Slice) {
	switch c := c.(type) {
	case wire.Seeds:
		if t.Seeds[c.Source] = c.Hosts; len(c.Hosts) == 0 {
			delete(t.Seeds, c.Source)
		}
		t.hearFeeds(c)
		return
	case wire.Tenures:
		t.hearTenures(c, open)
		return
	case wire.Reports:
		t.hearReports(c.Collector, wire.Reported{Feeds: c.Feeds, Hosts: c.Hosts, Inboxes: c.Inboxes})
		return
	case wire.ReportChanges:
		t.hearReports(c.Collector, t.Reports[c.Collector].With(c))
		return
	case wire.League:
		t.League = League{c, open}
		return
	case wire.Rules:
		t.Rules = maps.Clone(t.Rules) // readers may have the old ones
		if t.Rules[c.Collector] = c; c.Empty() {
			delete(t.Rules, c.Collector)
		}
	case wire.Names:
		t.Renamed.add(c, open)
	case wire.Verdict, wire.Dismissal, wire.Cleanup, wire.CleanupUndo, wire.Garden:
		t.hearDecision(at, c, max(open, 1)-1)
	default: // of a later release
		return
	}
	t.Said = at
}

// hearFeeds takes the states of a collector's feeds.
func (t *Told) hearFeeds(c wire.Seeds) {
	feeds := map[string][]wire.Feed{c.Source: c.Feeds}
	for source, states := range t.Feeds {
		if source != c.Source {
			feeds[source] = states
		}
	}
	maps.DeleteFunc(feeds, func(_ string, states []wire.Feed) bool { return len(states) == 0 })
	t.Feeds = nil
	if len(feeds) > 0 {
		t.Feeds = feeds
	}
}

// forget forgets, at the end of a slice, what no host in the window has to do with.
func (t *Told) forget(closed, window flow.Slice) {
	if closed > shift(t.Renamed.Former, int64(window)) {
		t.Renamed = Renamed{}
	}
	if closed > shift(t.League.Since, 2*int64(window)) { // a round is due in each
		t.League = League{}
	}
	maps.DeleteFunc(t.Answers, func(_ string, a Answers) bool { return closed > shift(a.Since, int64(window)) })
}
