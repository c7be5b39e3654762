package files

import (
	"errors"
	"fmt"
	"net/netip"
	"time"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/cmd/flowhound/replay"
	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/cmd/internal/words"
	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/finding/c2"
	"github.com/flowhound/flowhound/detector/roster"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/federation/wire"
)

// scoreboard compares what flow files show with outside reports.
type scoreboard struct {
	wire.Reports
	harmless seeds.Harmless
	board    roster.Board
	end      roster.Time // of the newest flow or row
	err      error       // of an epoch
	// byAddress says that no subscribers are known.
	byAddress bool

	recording *replay.Recording // nil if no row names a host
	isUndated bool              // the replay has not told when hosts were first found
}

// detectedScoreboard is a scoreboard in the JSON of detect.
type detectedScoreboard struct {
	api.Scoreboard
	Feeds []wire.Rows `json:"feeds"`
	// Warning says that the counts are of addresses, "" if they are of subscribers.
	Warning string `json:"warning,omitempty"`
}

// countsAddresses is the warning of a scoreboard without subscribers.
const countsAddresses = "Without --subscribers, the scoreboard counts addresses, not customers. A bot that changed its address, " +
	"or is behind a CGNAT, can count twice: as reported only, and as found only."

// readReports adds the files and folders of --reports to lists.
func (f *graphFlags) readReports(cmd *cobra.Command, lists seeds.Lists) error {
	for _, path := range f.reports {
		if path == "" {
			return errors.New("--reports: want a file or a folder")
		}
		if _, err := f.readFeed(cmd, lists, seeds.Feed{Path: path, Role: wire.Infected}); err != nil {
			return err
		}
	}
	return nil
}

// newScoreboard names the rows of the feeds that were read. It returns nil if none has the role infected.
// table may be nil.
func (f *graphFlags) newScoreboard(table *subscribers.Table) *scoreboard {
	network := seeds.Network{Customers: f.customers, Exempt: plainPrefixes(f.exempt.Prefixes(c2.Listed.Name)), Table: table}
	network.Ignored = plainPrefixes(f.collector().Ignore)
	if len(network.Customers) == 0 { // a report is about one's own network
		network.Customers = []netip.Prefix{netip.MustParsePrefix("0.0.0.0/0"), netip.MustParsePrefix("::/0")}
	}
	reports := seeds.NewReports(network, f.loaded...)
	_ = reports.Name(time.Now()) // this table has no files
	s := &scoreboard{Reports: reports.Reported(replay.Host, 0).Reports, harmless: f.collector().Harmless}
	s.byAddress = table == nil
	if len(s.Feeds) == 0 {
		return nil
	}
	for _, r := range s.Hosts {
		s.end = max(s.end, roster.Time(r.Time))
	}
	return s
}

// longestDay is the length of files that count as one window: a day with the hour that summer time gives back, and
// one for the flows that routers export late.
const longestDay = 26 * time.Hour

// manyFlows is the number of records from which 24 analyses take more than a few seconds. Tests change it.
var manyFlows int64 = 100_000

// run is [replay.RunExports] for a scoreboard, which may be nil. The caller closes the scoreboard.
//
// An appliance counts whoever it has found in any epoch, so the network is analysed as the files go on. Many flows
// within one window get only the last epoch, which still has all their evidence.
func (s *scoreboard) run(cfg replay.Config, source replay.Exports) (r replay.Result, err error) {
	if s == nil || len(s.Hosts) == 0 {
		return replay.RunExports(cfg, source)
	}
	cfg.Reports = s.Hosts
	if s.recording, err = replay.Record(cfg, source); err != nil {
		return r, err
	}
	s.isUndated = s.recording.Len() >= manyFlows && s.recording.Duration() <= longestDay
	if s.isUndated {
		return s.recording.Replay(nil)
	}
	return s.recording.Replay(s.eachInterim(func(e *epoch.Epoch, known *cases.Cases) { s.step(s.newsOf(e, known)) }))
}

// close removes the recording. s may be nil.
func (s *scoreboard) close() {
	if s != nil && s.recording != nil {
		_ = s.recording.Close() // nothing more is read from it
	}
}

// eachInterim returns a [replay.Config.Interim] that computes an epoch, and passes it on with its cases.
func (s *scoreboard) eachInterim(take func(*epoch.Epoch, *cases.Cases)) func(*replay.Result) {
	var epochs interims
	return func(r *replay.Result) {
		e, err := epochs.compute(r.Window)
		if err != nil {
			s.err = err
			return
		}
		take(e, allowlisted(e, s.harmless, &r.Holders))
	}
}

// newsOf returns the end of an epoch, and who is found or reported then. known is nil without allowlist rules.
func (s *scoreboard) newsOf(e *epoch.Epoch, known *cases.Cases) (roster.Time, []roster.News) {
	r := e.Result
	r.Reports = s.Hosts
	return roster.At(r.EndOf(r.At)), score.Compute(&r, known).News()
}

func (s *scoreboard) step(now roster.Time, news []roster.News) {
	s.end = max(s.end, now)
	s.board = s.board.Step(now, news)
}

// finish takes the epoch of all flows. s may be nil.
func (s *scoreboard) finish(e *epoch.Epoch, known *cases.Cases, holders *replay.Holders) error {
	if s == nil {
		return nil
	}
	s.step(s.newsOf(e, known))
	if s.isUndated {
		if err := s.date(e, holders); err != nil {
			return err
		}
	}
	return s.err
}

// detected returns nil if s is nil.
func (s *scoreboard) detected() *detectedScoreboard {
	if s == nil {
		return nil
	}
	d := &detectedScoreboard{Scoreboard: api.NewScoreboard(s.board, s.end), Feeds: s.Feeds}
	if s.byAddress {
		d.Warning = countsAddresses
	}
	return d
}

func (d *detectedScoreboard) String() string {
	text := "\n"
	for _, rows := range d.Feeds {
		text += fmt.Sprintf("%s: %s\n", rows.Feed, api.SayRows(rows))
	}
	text += words.Scoreboard(d.Scoreboard)
	if d.Warning != "" {
		text += fmt.Sprintln("\n" + cli.Wrap(d.Warning, 0, 0))
	}
	return text
}
