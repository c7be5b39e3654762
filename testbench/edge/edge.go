// Package edge measures FlowHound on a day at an Internet edge, with and without background
// scanning. The day is played in simulated time: NetFlow v9 packets go through the collector's
// steps, the log's format and the graph, and one epoch ranks the end.
package edge

import (
	"context"
	"fmt"
	"io"
	"slices"
	"time"

	"github.com/flowhound/flowhound/testbench/botnet"
	"github.com/flowhound/flowhound/testbench/report"
	"github.com/flowhound/flowhound/testbench/traffic"
)

// Setup is one way to play the day.
type Setup string

// The setups.
const (
	Quiet      Setup = "quiet"       // no scanning, with prefixes: what the others are compared with
	Prefixes   Setup = "prefixes"    // scanning, with prefixes
	Split      Setup = "split"       // the same, each direction through a collector of its own
	NoPrefixes Setup = "no-prefixes" // scanning, without prefixes
	QuietSplit Setup = "quiet-split" // no scanning, two collectors: what Split is compared with
)

// Setups lists every [Setup].
var Setups = []Setup{Quiet, Prefixes, Split, NoPrefixes, QuietSplit}

// baseline returns the same setup without scanning.
func (s Setup) baseline() Setup {
	if s == Split || s == QuietSplit {
		return QuietSplit
	}
	return Quiet
}

// scanned reports whether a setup has scanning.
func (s Setup) scanned() bool { return s != s.baseline() }

// Config describes a measurement; the defaults are those of [DefaultConfig].
type Config struct {
	Subscribers int           `json:"subscribers"` // default 4,096
	Hours       int           `json:"hours"`       // default 24
	Botnet      botnet.Family `json:"botnet"`      // default Kademlia
	Share       float64       `json:"bots"`        // share of hosts that are bots, default 0.01
	Seed        uint64        `json:"seed"`        // default 1
	traffic.Edge
	Setups   []Setup   `json:"-"` // default all
	Progress io.Writer `json:"-"` // takes a line per setup

	keepVisits bool // as collector.keep_visits
}

// DefaultConfig returns the measurement of `testbench edge`.
func DefaultConfig() Config {
	return Config{Subscribers: 4096, Hours: 24, Botnet: botnet.Kademlia, Share: .01, Seed: 1,
		Edge: traffic.DefaultEdge(), Setups: slices.Clone(Setups), Progress: io.Discard}
}

// Validate reports what cannot be measured.
func (c Config) Validate() error {
	if c.Subscribers < 50 || c.Subscribers > 800_000 {
		return fmt.Errorf("%d subscribers: want 50 to 800000", c.Subscribers)
	}
	if c.Hours < 1 || c.Hours > 24 {
		return fmt.Errorf("%d hours: want 1 to 24", c.Hours)
	}
	if !(c.Share > 0 && c.Share <= .5) {
		return fmt.Errorf("%v of the hosts as bots: want more than 0 and at most 0.5", c.Share)
	}
	for _, s := range c.Setups {
		if !slices.Contains(Setups, s) {
			return fmt.Errorf("row %q: unknown, want one of %q", s, Setups)
		}
	}
	return c.Edge.Validate()
}

// network draws the network, as its edge sees it.
func (c Config) network() (*traffic.Network, error) {
	background, err := traffic.ISP(c.Subscribers)
	if err != nil {
		return nil, err
	}
	n, err := traffic.Generate(background.Infect(c.Botnet, c.Share), c.Seed)
	if err != nil {
		return nil, err
	}
	return n.AtEdge(), nil
}

// Row is what one setup gave.
type Row struct {
	Setup Setup `json:"setup"`
	// Found of the Infected customers are in a case that is mostly bots.
	Infected int `json:"infected"`
	Found    int `json:"found"`
	// Benign customers are in cases that are not "probably harmless".
	Benign int `json:"benign"`
	// VictimCases consist of scanners and their targets.
	VictimCases int    `json:"victim_cases"`
	Records     uint64 `json:"records"`
	Hosts       uint64 `json:"hosts"`
	Pairs       uint64 `json:"pairs"`
	GraphBytes  uint64 `json:"graph_bytes"` // as the graph counts them against its memory
	LogBytes    uint64 `json:"log_bytes"`   // of the batches
	VisitBytes  uint64 `json:"visit_bytes"` // of the tables in which the collectors track visits
	// ScannerPairs are those of one scanning customer, and C2Kept says that the link to its C2
	// server is among them.
	ScannerPairs int  `json:"scanner_pairs"`
	C2Kept       bool `json:"c2_kept"`
	// CPU time of collector and graph, without generator and exporter, and of the epoch.
	IngestSeconds float64 `json:"ingest_cpu_seconds"`
	EpochSeconds  float64 `json:"epoch_cpu_seconds"`
	// EpochWallSeconds is how long the epoch took, and PeakBytes the most that the process has
	// had in memory until then, with the generator and earlier rows.
	EpochWallSeconds float64 `json:"epoch_seconds"`
	PeakBytes        uint64  `json:"peak_bytes"`
	// HoursHeld is what the graph of an appliance with 8 GB spans in the end.
	HoursHeld float64 `json:"hours_held"`
	// VisitHours equals HoursHeld.
	//
	// Deprecated: the graph forgets no visits before their slice.
	VisitHours float64 `json:"visit_hours"`
	// Fit is the number of subscribers whose day fits 8 GB, in proportion; 0 if
	// the graph has less than that.
	Fit int `json:"subscribers_in_8_gb"`
}

// Result is a measurement.
type Result struct {
	Config  Config         `json:"config"`
	Rows    []Row          `json:"rows"`
	Machine report.Machine `json:"machine"`
}

// Measure plays the same network once for each setup.
func Measure(ctx context.Context, c Config) (*Result, error) {
	if err := c.Validate(); err != nil {
		return nil, fmt.Errorf("edge: %w", err)
	}
	n, err := c.network()
	if err != nil {
		return nil, fmt.Errorf("edge: %w", err)
	}
	r := &Result{Config: c, Machine: report.ThisMachine()}
	for _, s := range c.Setups {
		begun := time.Now()
		row, err := play(ctx, c, n, s)
		if err != nil {
			return nil, fmt.Errorf("edge: %s: %w", s, err)
		}
		r.Rows = append(r.Rows, row)
		_, _ = fmt.Fprintf(c.Progress, "%s: %d records in %.0f s\n", s, row.Records, time.Since(begun).Seconds())
	}
	return r, nil
}

var titles = map[Setup]string{Quiet: "no scanning", Prefixes: "scanning, prefixes",
	Split: "scanning, prefixes, two collectors", NoPrefixes: "scanning, no prefixes", QuietSplit: "no scanning, two collectors"}

// row returns the row of a setup, the zero Row if it was not measured.
func (r *Result) row(s Setup) Row {
	if i := slices.IndexFunc(r.Rows, func(x Row) bool { return x.Setup == s }); i >= 0 {
		return r.Rows[i]
	}
	return Row{}
}

// WriteTable writes what was found and what it cost, for a person.
func (r *Result) WriteTable(w io.Writer) error {
	found := [][]string{{"traffic", "infected customers found", "benign customers in cases", "cases of scan victims", "pairs of a scanning customer", "its C2 link"}}
	cost := [][]string{{"traffic", "pairs", "graph, MB", "log, MB", "collectors' visit tables, MB", "epoch: CPU s; s", "M records per CPU s", "peak, GB", "hours held", "subscribers in 8 GB"}}
	for _, x := range r.Rows {
		quiet := r.row(x.Setup.baseline())
		size := func(bytes, base uint64) string {
			text := fmt.Sprintf("%.1f", float64(bytes)/1e6)
			if base > 0 && x.Setup.scanned() {
				text += fmt.Sprintf(" (%+.1f %%)", 100*(float64(bytes)/float64(base)-1))
			}
			return text
		}
		pairs, c2, fit := "", "", ""
		if x.Setup.scanned() && r.Config.Scanning > 0 {
			pairs, c2 = fmt.Sprint(x.ScannerPairs), map[bool]string{true: "kept", false: "lost"}[x.C2Kept]
		}
		if x.Fit > 0 {
			fit = fmt.Sprint(x.Fit)
		}
		found = append(found, []string{titles[x.Setup], fmt.Sprintf("%d of %d", x.Found, x.Infected), fmt.Sprint(x.Benign), fmt.Sprint(x.VictimCases), pairs, c2})
		cost = append(cost, []string{titles[x.Setup], fmt.Sprint(x.Pairs), size(x.GraphBytes, quiet.GraphBytes), size(x.LogBytes, quiet.LogBytes), size(x.VisitBytes, 0),
			fmt.Sprintf("%.1f; %.1f", x.EpochSeconds, x.EpochWallSeconds), fmt.Sprintf("%.2f", float64(x.Records)/x.IngestSeconds/1e6),
			fmt.Sprintf("%.1f", float64(x.PeakBytes)/1e9), fmt.Sprintf("%.1f", x.HoursHeld), fit})
	}
	if err := report.Markdown(w, found, cost); err != nil {
		return err
	}
	c := r.Config
	_, err := fmt.Fprintf(w, "\n%d subscribers, %d h, sampling 1:%d, %.0f probes per address and day, scanning customers: %d, at %.0f probes a second.\n"+
		"Growth is against the same collectors without scanning.\n"+
		"Records per CPU second count collector and graph, without sockets, disk and epochs.\n%s\n",
		c.Subscribers, c.Hours, max(1, c.Sampling), c.Probes, c.Scanning, c.ScanRate, r.Machine)
	return err
}
