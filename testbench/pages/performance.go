package pages

import (
	"context"
	"fmt"
	"os/exec"
	"regexp"
	"slices"
	"syscall"
	"time"

	"github.com/flowhound/flowhound/cmd/flowhound/app"
	"github.com/flowhound/flowhound/testbench"
	"github.com/flowhound/flowhound/testbench/edge"
	"github.com/flowhound/flowhound/testbench/internal/truth"
	"github.com/flowhound/flowhound/testbench/load"
)

// program returns the path of flowhound.
func (s Setup) program() (string, error) {
	path, err := exec.LookPath(s.Program)
	if err != nil {
		return "", fmt.Errorf("no flowhound (make build builds it): %w", err)
	}
	return path, nil
}

var versionNumber = regexp.MustCompile(`\d+\.\d+\.\d+`)

// nfcapdName returns the installed nfcapd's name with its version.
func nfcapdName(ctx context.Context) (string, error) {
	said, err := exec.CommandContext(ctx, "nfcapd", "-V").CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("no nfcapd (it is in the package nfdump): %w", err)
	}
	return "nfcapd " + string(versionNumber.Find(said)), nil
}

func measureCollector(ctx context.Context, s Setup) (result, error) {
	nfcapd, err := nfcapdName(ctx)
	if err != nil {
		return result{}, err
	}
	c := load.DefaultConfig()
	c.Brief = true
	c.Repetitions = 3
	c.Self = s.Receiver
	measured, err := load.Run(ctx, c)
	if err != nil {
		return result{}, err
	}
	table := grid{{"traffic", "flows per contact", "FlowHound", nfcapd, "ratio"}}
	var rates, ratios []float64
	for _, row := range []struct {
		traffic   string
		receivers map[string]load.Receiver
	}{{"Internet edge, with background scanning", measured.Edge}, {"ordinary, without scanning", measured.Ordinary}} {
		own := row.receivers["flowhound"]
		peer := row.receivers["nfcapd"]
		perContact := float64(own.Taken) / float64(own.Contacts)
		table.add(row.traffic, fmt.Sprintf("%.1f", perContact), millions(1e6*own.MFlows), millions(1e6*peer.MFlows), fmt.Sprintf("%.2f", peer.Ratio))
		rates = append(rates, own.MFlows)
		ratios = append(ratios, peer.Ratio)
	}
	headline := fmt.Sprintf("%.1f to %.1f million flows per CPU-second, %.1f to %.1f times the rate of nfcapd.",
		slices.Min(rates), slices.Max(rates), slices.Min(ratios), slices.Max(ratios))
	return result{blocks: []string{table.String()}, headline: headline}, nil
}

func measureAppliance(ctx context.Context, s Setup) (result, error) {
	program, err := s.program()
	if err != nil {
		return result{}, err
	}
	c := testbench.DefaultCostConfig()
	c.Program = program
	c.Subscribers = 30_000
	c.Played = 30 * time.Minute
	c.Speed = 50
	cost, err := testbench.MeasureCost(ctx, c)
	if err != nil {
		return result{}, err
	}
	table := grid{{"flows sent", "received", "epochs", "CPU time", "flows per CPU-second"}}
	rate := float64(cost.Received) / cost.CPUSeconds
	table.add(number(int(cost.Sent)), number(int(cost.Received)), number(int(cost.Epochs)), seconds(cost.CPUSeconds), millions(rate))
	return result{blocks: []string{table.String()}}, nil
}

func measureEdge(ctx context.Context, _ Setup) (result, error) {
	app.SaveMemory(app.DetectorOnly)
	c := edge.DefaultConfig()
	c.Subscribers = 30_000
	c.Setups = []edge.Setup{edge.Prefixes}
	measured, err := edge.Measure(ctx, c)
	if err != nil {
		return result{}, err
	}
	day := measured.Rows[0]
	table := grid{{"figure", fmt.Sprintf("%s subscribers, %d hours", number(c.Subscribers), c.Hours)}}
	table.add("flows", millions(float64(day.Records)))
	table.add("flows per CPU-second, collector and graph", millions(float64(day.Records)/day.IngestSeconds))
	table.add("hosts; links", millions(float64(day.Hosts))+"; "+millions(float64(day.Pairs)))
	table.add("CPU time of an epoch that searches for groups", seconds(day.EpochSeconds))
	table.add("graph", megabytes(day.GraphBytes))
	table.add("collector's tables of web visits", megabytes(day.VisitBytes))
	table.add("peak memory, with the traffic generator", megabytes(day.PeakBytes))
	table.add("contact log", megabytes(day.LogBytes))
	table.add("P2P bots in a case of bots", outOf(day.Found, day.Infected))
	table.add("benign customers in cases not rated `probably harmless`", number(day.Benign))
	headline := fmt.Sprintf("%s subscribers need %s of memory, %s of disk for the contact log, and %s of CPU time per analysis.",
		number(c.Subscribers), megabytes(day.PeakBytes), megabytes(day.LogBytes), seconds(day.EpochSeconds))
	return result{blocks: []string{table.String()}, headline: headline}, nil
}

func measureDetect(ctx context.Context, s Setup) (result, error) {
	const runs = 3
	path, err := s.capture(truth.ISP.File)
	if err != nil {
		return result{}, err
	}
	program, err := s.program()
	if err != nil {
		return result{}, err
	}
	var times []float64
	var peaks []uint64
	for range runs {
		cmd := exec.CommandContext(ctx, program, "detect", path, "--customers", truth.ISP.Customers[0].String())
		if said, err := cmd.CombinedOutput(); err != nil {
			return result{}, fmt.Errorf("flowhound detect: %w: %s", err, said)
		}
		used := cmd.ProcessState
		times = append(times, (used.UserTime() + used.SystemTime()).Seconds())
		peaks = append(peaks, uint64(used.SysUsage().(*syscall.Rusage).Maxrss)<<10) // Linux counts in KiB
	}
	slices.Sort(times)
	slices.Sort(peaks)
	table := grid{{"CPU time", "peak memory"}}
	table.add(seconds(times[runs/2]), megabytes(peaks[runs/2]))
	return result{blocks: []string{table.String()}}, nil
}

func measureTrial(ctx context.Context, s Setup) (result, error) {
	c := edge.DefaultTrialConfig()
	c.Program = s.Program
	trial, err := edge.MeasureTrial(ctx, c)
	if err != nil {
		return result{}, err
	}
	flows := millions(float64(trial.Flows))
	table := grid{{"command", "flows", "subscribers", "CPU time", "elapsed", "peak memory"}}
	add := func(command string, run edge.TrialRun) {
		table.add("`"+command+"`", flows, number(trial.Subscribers), seconds(run.CPUSeconds), seconds(run.Seconds), megabytes(run.PeakBytes))
	}
	add("flowhound detect", trial.Ways[0])
	add(trial.Aggregation.Way, trial.Aggregation)
	return result{blocks: []string{table.String()}}, nil
}
