package edge

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/report"
)

// The trial's traffic is sampled 1:trialSampling, so that 50 million flows are a regional ISP's day. The
// other numbers are the flows of that day, as counted.
const (
	trialSampling      = 100
	flowsPerSubscriber = 600
	flowsOfBots        = 440_000 // in a network of any size
)

// TrialConfig describes a measurement of the README's trial: flowhound detect on a day of nfcapd's files,
// with accounting and a report.
type TrialConfig struct {
	Flows    int       // about so many, default 50 million; the number of subscribers follows from it
	Runs     int       // of each program, default 1
	Program  string    // path of the flowhound that reads the files
	Piped    string    // path of a flowhound that reads nfdump's JSON in turn with it, "" for none
	Keep     string    // a directory that keeps the files, "" for a temporary one
	Progress io.Writer // takes a line per step
}

// DefaultTrialConfig returns the measurement of `testbench trial`.
func DefaultTrialConfig() TrialConfig {
	return TrialConfig{Flows: 50_000_000, Runs: 1, Program: "bin/flowhound", Progress: io.Discard}
}

// Trial is what the README's trial took.
type Trial struct {
	Subscribers int        `json:"subscribers"`
	Sampling    int        `json:"sampling"`
	Flows       uint64     `json:"flows"`
	Ways        []TrialRun `json:"ways"`        // of each, the run with the median CPU time
	Aggregation TrialRun   `json:"aggregation"` // by nfdump, of the same files; it has no scoreboard
}

// TrialRun is one run from the files to the scoreboard. Its figures include nfdump, if that takes part.
type TrialRun struct {
	Way        string  `json:"way"`
	CPUSeconds float64 `json:"cpu_seconds"`
	Seconds    float64 `json:"seconds"`
	PeakBytes  uint64  `json:"peak_bytes"`
	Scoreboard string  `json:"scoreboard"` // reported only, found only, both
}

// way is a command line for the trial. "$0" is flowhound, and "$@" its options.
type way struct{ name, program, script string }

// MeasureTrial lets nfcapd write the files, and runs the programs on them in turn.
func MeasureTrial(ctx context.Context, c TrialConfig) (*Trial, error) {
	if c.Runs < 1 {
		return nil, fmt.Errorf("%d runs: want at least 1", c.Runs)
	}
	ways, err := c.ways()
	if err != nil {
		return nil, err
	}
	dir := c.Keep
	if dir == "" {
		if dir, err = os.MkdirTemp("", "flowhound-trial-"); err != nil {
			return nil, err
		}
		defer os.RemoveAll(dir)
	}
	t, err := c.writeDay(ctx, dir)
	if err != nil {
		return nil, err
	}
	runs := make([][]TrialRun, len(ways))
	var aggregations []TrialRun
	for range c.Runs {
		for i, w := range ways {
			run, err := w.run(ctx, dir, t.Flows)
			if err != nil {
				return nil, fmt.Errorf("%s: %w", w.name, err)
			}
			fmt.Fprintf(c.Progress, "%s: %.1f CPU-seconds\n", w.name, run.CPUSeconds)
			runs[i] = append(runs[i], run)
		}
		run, err := aggregate(ctx, dir, t.Flows)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", aggregationWay, err)
		}
		aggregations = append(aggregations, run)
	}
	for _, all := range runs {
		t.Ways = append(t.Ways, medianRun(all))
	}
	t.Aggregation = medianRun(aggregations)
	return t, nil
}

// medianRun sorts runs by their CPU time, and returns the middle one.
func medianRun(runs []TrialRun) TrialRun {
	slices.SortFunc(runs, func(a, b TrialRun) int { return cmp.Compare(a.CPUSeconds, b.CPUSeconds) })
	return runs[len(runs)/2]
}

func (c TrialConfig) ways() ([]way, error) {
	ways := []way{{"nfcapd's files", c.Program, `exec "$0" detect ` + flowsFolder + ` "$@"`}}
	if c.Piped != "" {
		script := fmt.Sprintf(`nfdump -R %s -o json | "$0" detect - --timezone Local --sampling %d "$@"`, flowsFolder, trialSampling)
		ways = append(ways, way{"nfdump's JSON", c.Piped, script})
	}
	for i := range ways {
		path, err := exec.LookPath(ways[i].program)
		if err != nil {
			return nil, fmt.Errorf("no flowhound (make build builds it): %w", err)
		}
		if ways[i].program, err = filepath.Abs(path); err != nil {
			return nil, err
		}
	}
	return ways, nil
}

// writeDay writes the files into dir, and returns the size of the trial.
func (c TrialConfig) writeDay(ctx context.Context, dir string) (*Trial, error) {
	const day = flow.Slice(24 * time.Hour / SliceLength)
	network := DefaultConfig()
	network.Subscribers = max(0, c.Flows-flowsOfBots) / flowsPerSubscriber
	network.Sampling = trialSampling
	if err := network.Validate(); err != nil {
		return nil, fmt.Errorf("%d flows: %w", c.Flows, err)
	}
	fmt.Fprintf(c.Progress, "writing a day of %d subscribers\n", network.Subscribers)
	scenario, err := NewScenario(network, day)
	if err != nil {
		return nil, err
	}
	flows, err := scenario.writeFiles(ctx, dir)
	return &Trial{Subscribers: network.Subscribers, Sampling: trialSampling, Flows: flows}, err
}

// run runs the trial once, and checks that it has read all flows.
func (w way) run(ctx context.Context, dir string, flows uint64) (TrialRun, error) {
	cmd := exec.CommandContext(ctx, "sh", "-c", w.script, w.program,
		"--customers", customersFile, "--subscribers", accountingFile, "--reports", reportFile)
	run, output, err := timeRun(w.name, cmd, dir)
	if err != nil {
		return run, err
	}
	if !strings.Contains(output, fmt.Sprintf(", %d flow records", flows)) {
		return run, fmt.Errorf("it has not read the %d flow records that were sent", flows)
	}
	run.Scoreboard, err = scoreboardIn(output)
	return run, err
}

// timeRun runs a command in a directory, and returns what it took and what it printed.
func timeRun(name string, cmd *exec.Cmd, dir string) (TrialRun, string, error) {
	var out, said bytes.Buffer
	cmd.Dir = dir
	cmd.Stdout = &out
	cmd.Stderr = &said
	begun := time.Now()
	if err := cmd.Run(); err != nil {
		return TrialRun{}, "", fmt.Errorf("%w: %s", err, &said)
	}
	took := time.Since(begun)
	used := cmd.ProcessState
	return TrialRun{
		Way:        name,
		CPUSeconds: (used.UserTime() + used.SystemTime()).Seconds(),
		Seconds:    took.Seconds(),
		PeakBytes:  uint64(used.SysUsage().(*syscall.Rusage).Maxrss) << 10, // Linux counts in KiB
	}, out.String(), nil
}

// scoreboardIn returns the counts in the first row of the scoreboard that detect has printed.
func scoreboardIn(output string) (string, error) {
	_, board, _ := strings.Cut(output, "REPORTED_ONLY")
	words := strings.Fields(board)
	at := slices.Index(words, "all")
	if at < 0 || len(words) < at+4 {
		return "", errors.New("it has printed no scoreboard")
	}
	return strings.Join(words[at+1:at+4], ", "), nil
}

// WriteTable writes the figures in Markdown.
func (t *Trial) WriteTable(w io.Writer) error {
	table := [][]string{{"input", "flows", "CPU time", "elapsed", "peak memory", "reported only, found only, both"}}
	for _, run := range append(slices.Clone(t.Ways), t.Aggregation) {
		table = append(table, []string{
			run.Way,
			strconv.FormatUint(t.Flows, 10),
			fmt.Sprintf("%.1f s", run.CPUSeconds),
			fmt.Sprintf("%.1f s", run.Seconds),
			fmt.Sprintf("%d MB", run.PeakBytes/1e6),
			run.Scoreboard,
		})
	}
	return report.Markdown(w, table)
}
