// Package pages measures the figures of README.md, docs/accuracy.md and docs/performance.md, and
// writes them into these pages. The other packages of the testbench do the measuring. This one
// chooses the sizes, and formats the results.
package pages

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/internal/metric"
	"github.com/flowhound/flowhound/testbench/report"
)

// The pages that have tables, as a user names them.
const (
	Accuracy    = "accuracy"
	Performance = "performance"
)

const readme = "README.md"

// Table is one measurement, and its place in the pages.
type Table struct {
	Name string // of its markers
	Page string // Accuracy or Performance

	hasHeadline bool // README.md has markers of this name too
	isLong      bool // it is measured only if it is named
	measure     func(context.Context, Setup) (result, error)
}

// Tables lists all tables, in the order of their pages.
var Tables = []Table{
	{Name: "campaigns", Page: Accuracy, measure: measureCampaigns},
	{Name: "proxies", Page: Accuracy, measure: measureProxies},
	{Name: "week", Page: Accuracy, hasHeadline: true, measure: measureWeek},
	{Name: "moves", Page: Accuracy, measure: measureMoves},
	{Name: "hosts", Page: Accuracy, hasHeadline: true, measure: measureHosts},
	{Name: "networks", Page: Accuracy, measure: measureNetworks},
	{Name: "exports", Page: Accuracy, measure: measureExports},
	{Name: "situations", Page: Accuracy, measure: measureSituations},
	{Name: "bots", Page: Accuracy, measure: measureBots},
	{Name: "floods", Page: Accuracy, measure: measureFloods},
	{Name: "sampled", Page: Accuracy, measure: measureSampled},
	{Name: "unsampled", Page: Accuracy, measure: measureUnsampled},
	{Name: "botcloud", Page: Accuracy, measure: measureBotCloud},
	{Name: "beacons", Page: Accuracy, measure: measureBeacons},
	{Name: "families", Page: Accuracy, measure: measureFamilies},

	{Name: "collector", Page: Performance, hasHeadline: true, measure: measureCollector},
	{Name: "appliance", Page: Performance, measure: measureAppliance},
	{Name: "edge", Page: Performance, hasHeadline: true, measure: measureEdge},
	{Name: "regional", Page: Performance, isLong: true, measure: measureRegional},
	{Name: "million", Page: Performance, isLong: true, measure: measureMillion},
	{Name: "ring", Page: Performance, measure: measureRing},
	{Name: "detect", Page: Performance, measure: measureDetect},
	{Name: "trial", Page: Performance, isLong: true, measure: measureTrial},
}

// Setup says where the pages and the inputs are.
type Setup struct {
	Root     string   // of the checkout
	Data     string   // the folder of the test data
	Program  string   // path of flowhound
	Receiver []string // the command line of a collector, as load.Config.Self
}

// result is what a measurement writes, in Markdown.
type result struct {
	blocks   []string // tables and paragraphs
	headline string   // one cell of the table in README.md
}

// Select returns the tables that have one of the names or are on a page of that name. No names select all.
// A table that takes very long must be named itself.
func Select(names []string) ([]Table, error) {
	known := []string{Accuracy, Performance}
	var chosen []Table
	for _, t := range Tables {
		known = append(known, t.Name)
		isOnNamedPage := slices.Contains(names, t.Page) || len(names) == 0
		if slices.Contains(names, t.Name) || isOnNamedPage && !t.isLong {
			chosen = append(chosen, t)
		}
	}
	for _, name := range names {
		if !slices.Contains(known, name) {
			return nil, fmt.Errorf("table or page %q: want one of %s", name, strings.Join(known, ", "))
		}
	}
	return chosen, nil
}

// Update measures the table and writes it into its page, and its headline into README.md. If a marker
// is missing or the measurement fails, no page changes. A process should update only one table,
// because its peak memory is among the figures.
func (t Table) Update(ctx context.Context, s Setup) error {
	for _, file := range t.files() {
		if _, _, err := readAround(filepath.Join(s.Root, file), t.Name); err != nil {
			return err
		}
	}
	r, err := t.measure(ctx, s)
	if err != nil {
		return err
	}
	text := "\n\n" + strings.Join(append(r.blocks, t.origin()), "\n\n") + "\n\n"
	if err := writeBetween(filepath.Join(s.Root, t.file()), t.Name, text); err != nil {
		return err
	}
	if !t.hasHeadline {
		return nil
	}
	return writeBetween(filepath.Join(s.Root, readme), t.Name, r.headline)
}

func (t Table) file() string { return "docs/" + t.Page + ".md" }

// files returns all files that have markers of the table.
func (t Table) files() []string {
	if t.hasHeadline {
		return []string{t.file(), readme}
	}
	return []string{t.file()}
}

// origin says what was measured, and where if that matters. Each table has its own, because it can
// be updated alone.
func (t Table) origin() string {
	version := metric.BuildInfo().Version // make adds the commit
	if t.Page == Performance {
		return fmt.Sprintf("*Table `%s`, version %s, on %s.*", t.Name, version, report.ThisMachine())
	}
	return fmt.Sprintf("*Table `%s`, version %s.*", t.Name, version)
}

// capture returns the path of a file or folder of real traffic.
func (s Setup) capture(name string) (string, error) {
	path := filepath.Join(s.Data, "data", name)
	if _, err := os.Stat(path); err != nil {
		return "", fmt.Errorf("no real captures (FLOWHOUND_DATA names their folder): %w", err)
	}
	return path, nil
}

// noProgress is for measurements that report their steps.
func noProgress(int) {}
