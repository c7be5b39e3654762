package detector

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/ingest"
	"github.com/flowhound/flowhound/detector/roster"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// status is what readers may know of the state that the following goroutine owns:
// a copy, as fresh as the last housekeeping.
type status struct {
	Following        bool
	Start            startPoint
	At               uint64 // the last message that took effect
	Newest           uint64 // the log's last message, when it was last asked
	Closed           flow.Slice
	Ingest           ingest.Stats
	Graph            graph.Stats
	Collectors       []api.Collector
	WrongClocks      []string                 // names of collectors
	Seeds            map[string][]wire.Seed   // by source
	Feeds            map[string][]wire.Feed   // by collector
	Reports          map[string]wire.Reported // by collector
	Told             ingest.Told              // for its decisions: the machine goes on changing its seeds and answers
	Rules            map[string]wire.Rules
	Renamed          map[wire.Name]wire.Name
	Said             uint64 // changes with the three
	Revision         uint64 // likewise, but not with a decision about single customers
	WindowIncomplete bool
	WindowLimited    bool
	WindowHeld       time.Duration
	WindowVisits     time.Duration // Deprecated: it equals WindowHeld.
	Waits            bool          // for a Close that gives it shards
	OldestThatFits   flow.Slice    // see [wire.Greeting.Oldest]
}

// lag returns how many messages of the log are known to follow.
func (s *status) lag() uint64 { return s.Newest - min(s.Newest, s.At) }

// refresh copies the state for readers.
func (d *Detector) refresh() {
	m := d.state.Log
	s := &status{
		Following: true, Start: d.start, At: m.At, Newest: d.status.Load().Newest, Closed: m.Closed,
		Ingest: m.Stats(), Graph: d.state.Graph.Stats(), WindowIncomplete: d.state.Incomplete(),
		WindowLimited: d.state.Limited(), WindowHeld: time.Duration(d.state.Held()) * d.cfg.Slice,
		WindowVisits: time.Duration(d.state.Held()) * d.cfg.Slice,
		Told:         m.Told,
		Seeds:        maps.Clone(m.Seeds),
		Feeds:        m.Feeds,
		Reports:      m.Reports,
		Rules:        m.Rules,
		Renamed:      m.Renamed.Now,
		Said:         m.Said,
		Waits:        d.state.Owned() == flow.ShardSet{},
		Collectors:   []api.Collector{},
	}
	s.OldestThatFits = d.state.OldestThatFits(d.foreignLinks())
	for _, name := range m.Names() {
		src := m.Collectors[name]
		if m.Gone(src) {
			continue
		}
		_, fits := m.Ended(src)
		s.Collectors = append(s.Collectors, api.Collector{
			Name: name, Ended: src.Commit.Ended, LeftOut: m.LeftOut(src), WrongClock: !fits,
			Incarnation: src.Commit.StartedMS, Flush: src.Commit.Flush, SilentSince: silentSince(src.Commit),
		})
		if !fits {
			s.WrongClocks = append(s.WrongClocks, name)
		}
	}
	old := d.status.Load()
	s.Revision = old.Revision
	if concernsAll(&old.Told, &s.Told) {
		s.Revision++
	}
	d.status.Store(s)
	if len(old.Rules)+len(s.Rules) > 0 && !reflect.DeepEqual(old.Rules, s.Rules) { // quick: the same map unless some came
		d.noteRules()
	}
}

func silentSince(c wire.Commit) time.Time {
	if c.SilentSinceMS == 0 {
		return time.Time{}
	}
	return time.UnixMilli(c.SilentSinceMS).UTC()
}

// noteRules tells what new rules do, and warns if they leave nothing to look at.
func (d *Detector) noteRules() {
	c, level := d.Cases(), slog.LevelInfo
	if c.CountOpen() == 0 && c.CountRuled() > 0 {
		level = slog.LevelWarn
	}
	d.deps.Logger.Log(context.Background(), level, "allowlist rules changed", "hidden", c.CountRuled(), "open", c.CountOpen())
}

// measureLag asks the log how far ahead of the detector it is, and how far it reaches back.
func (d *Detector) measureLag(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, askTimeout)
	defer cancel()
	if first, last, err := d.deps.Log.Bounds(ctx); err == nil {
		d.state.LogBegins = first
		s := *d.status.Load()
		s.Newest = last
		d.status.Store(&s)
	}
}

// Ready returns nil once the log was replayed up to where it was at the start
// and the newest closed slice has been ranked, while new results come.
func (d *Detector) Ready() error {
	s, e := d.status.Load(), d.newest.Load()
	switch {
	case !s.Following:
		return errors.New("detector: not started")
	case s.At < s.Start.at:
		return fmt.Errorf("detector: replaying the log, message %d of %d", s.At, s.Start.at)
	case s.Waits:
		return errors.New("detector: owns no shards: " + cmp.Or(d.members.why(), "it gets its shards at the end of a slice"))
	case s.Start.closing.Slice > 0 && (e == nil || e.Slice < s.Start.closing.Slice):
		return errors.New("detector: analysing the newest slice")
	case e != nil && time.Since(e.at) > max(3*d.cfg.Slice+d.cfg.Patience, time.Minute):
		return fmt.Errorf("detector: no slice was analysed for %v: %s", time.Since(e.at).Round(time.Second),
			cmp.Or(d.members.why(), "no collector is closing slices, or this node is too slow"))
	}
	return nil
}

// Notice returns what an operator should know although the detector works, "" if
// there is nothing: which collectors' clocks are wrong, that the window does not fit
// into the memory, and that the cases had to be restored.
func (d *Detector) Notice() string {
	s := d.status.Load()
	notices := []string{clockNotice(s.WrongClocks), s.windowNotice(d.cfg.Window)}
	if d.history.recoveries.Load() > 0 {
		notices = append(notices, recoveredNotice)
	}
	return strings.Join(slices.DeleteFunc(notices, func(n string) bool { return n == "" }), "; ")
}

// windowNotice says what the graph lacks of the window for want of memory, "" for nothing.
func (s *status) windowNotice(window time.Duration) string {
	const advice = "add memory, raise detector.max_links, add a detector, or shorten the window"
	switch {
	case !s.WindowLimited:
		return ""
	case s.WindowHeld < window:
		return fmt.Sprintf("the graph is full and holds %v of the window of %v: %s", s.WindowHeld, window, advice)
	}
	return fmt.Sprintf("the graph was full and refused links within the window of %v: %s", window, advice)
}

// clockNotice names the collectors whose clocks are wrong, "" for none.
func clockNotice(names []string) string {
	if len(names) == 0 {
		return ""
	}
	return "the clock of collector " + strings.Join(names, ", ") + " disagrees with the contact log, which is normal for a few minutes after a long pause: its contacts are counted in the current slice"
}

// Status returns the state of the detector, as fresh as its last housekeeping.
func (d *Detector) Status() api.Status {
	s, err := d.status.Load(), d.Ready()
	out := api.Status{
		Ready: err == nil, SliceSeconds: d.cfg.Slice.Seconds(), WindowSeconds: d.cfg.Window.Seconds(),
		Damping: d.cfg.Damping, Closed: s.Closed,
		Hosts: s.Graph.Hosts, Links: s.Graph.Links, Contacts: s.Ingest.Contacts, Late: s.Ingest.Late,
		Missing: s.Ingest.Missing, WindowIncomplete: s.WindowIncomplete,
		WindowLimited: s.WindowLimited, WindowHeldSeconds: s.WindowHeld.Seconds(), WindowVisitsSeconds: s.WindowVisits.Seconds(),
		Position: s.At, Lag: s.lag(), Collectors: s.Collectors, Seeds: s.countSeeds(),
		Gaps: s.Ingest.Missing, Positions: map[string]uint64{"log": s.At},
	}
	if err != nil {
		out.Reason = err.Error()
	}
	if e := d.newest.Load(); e != nil {
		out.Epoch = &e.recent[0]
	}
	return out
}

// Epoch implements [api.Detector].
func (d *Detector) Epoch() (*epoch.Epoch, []epoch.Summary) {
	if e := d.newest.Load(); e != nil {
		return e.Epoch, e.recent
	}
	return nil, nil
}

// Version implements [api.Detector]: an epoch, and what people said since.
func (d *Detector) Version() string { return fmt.Sprint(d.epochNumber(), ".", d.status.Load().Said) }

// epochNumber returns that of the newest epoch, 0 before the first.
func (d *Detector) epochNumber() uint64 {
	if e := d.newest.Load(); e != nil {
		return e.number
	}
	return 0
}

// Seeds implements [api.Detector].
func (d *Detector) Seeds() (all []api.Seed) {
	s := d.status.Load()
	now := time.Now()
	var names []wire.Name
	sources := withReports(s.Seeds, reportsAt(s.Reports, now))
	if e := d.newest.Load(); e != nil {
		sources = withVerdicts(sources, d.Cases().AllEntries(e.Slice, e.End))
	}
	for _, source := range slices.Sorted(maps.Keys(sources)) {
		for _, seed := range sources[source] {
			names = append(names, wire.Name{Pseudonym: seed.Host.Pseudonym, Generation: seed.Generation})
			all = append(all, api.Seed{
				Pseudonym: seed.Host.Pseudonym.Text(seed.Generation), Source: source, Host: seed.Host,
				Feed: seed.Feed, Role: seed.Role, Port: seed.Port, Family: seed.Family, Doubt: seed.At(now).Doubt,
				Until: roster.Time(seed.Until).UTC(),
			})
		}
	}
	others := ingest.OtherNames(s.Renamed, slices.Values(names))
	for i, n := range names {
		for _, other := range others[n] {
			all[i].Others = append(all[i].Others, flow.Host{Shard: all[i].Host.Shard, Pseudonym: other.Pseudonym})
		}
	}
	return all
}

// countSeeds returns the number of entries of all sources.
func (s *status) countSeeds() (n int) {
	for _, seeds := range s.Seeds {
		n += len(seeds)
	}
	return n
}
