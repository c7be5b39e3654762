package ring

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"regexp"
	"runtime/debug"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/botnet"
	"github.com/flowhound/flowhound/testbench/edge"
	"github.com/flowhound/flowhound/testbench/report"
)

// CapacityConfig describes a measurement of what rings need for the traffic of an edge. The defaults
// are those of [DefaultCapacityConfig].
type CapacityConfig struct {
	Nodes       []int         `json:"nodes"`       // numbers of detectors, default 1, 3 and 6
	Subscribers int           `json:"subscribers"` // no default
	Hours       int           `json:"hours"`       // of traffic before the measurement, default 6
	Slices      int           `json:"slices"`      // that are measured, default 12
	Sampling    int           `json:"sampling"`    // one packet of so many, default 1
	Botnet      botnet.Family `json:"botnet"`      // of unsampled traffic, default Kademlia
	Seed        uint64        `json:"seed"`        // default 1
	// Accounting gives each subscriber a RADIUS session.
	Accounting bool `json:"accounting,omitempty"`
	// LogApart runs the log's server in this process instead of the first detector's.
	LogApart bool `json:"log_apart"`
	// Memory is the GOMEMLIMIT of each detector; "" leaves it the machine's memory.
	Memory string `json:"memory,omitempty"`
	// Idle is for how long idle detectors are measured, default 5 s.
	Idle time.Duration `json:"-"`
	// Detector is the command that runs a detector; the path of its configuration follows.
	Detector []string  `json:"-"`
	Progress io.Writer `json:"-"` // takes a line per step
}

// DefaultCapacityConfig returns the defaults of `testbench ring --subscribers`.
func DefaultCapacityConfig() CapacityConfig {
	return CapacityConfig{
		Nodes: []int{1, 3, 6}, Hours: 6, Slices: 12, Sampling: 1, Botnet: botnet.Kademlia, Seed: 1,
		Idle: 5 * time.Second, Progress: io.Discard,
	}
}

// memoryLimit is the form of GOMEMLIMIT.
var memoryLimit = regexp.MustCompile(`^[1-9][0-9]*([KMGT]iB|B)?$`)

// Validate reports what cannot be measured.
func (c CapacityConfig) Validate() error {
	switch {
	case len(c.Nodes) == 0:
		return errors.New("no number of nodes")
	case c.Subscribers < 50 || c.Subscribers > 4_000_000:
		return fmt.Errorf("%d subscribers: want 50 to 4000000", c.Subscribers)
	case c.Hours < 1 || c.Hours > 24:
		return fmt.Errorf("%d hours: want 1 to 24", c.Hours)
	case c.Slices < 1 || c.Slices > 288:
		return fmt.Errorf("%d slices: want 1 to 288", c.Slices)
	case c.Sampling < 1 || c.Sampling > 1_000_000:
		return fmt.Errorf("sampling rate %d: want 1 to 1000000", c.Sampling)
	case c.Memory != "" && !memoryLimit.MatchString(c.Memory):
		return fmt.Errorf("memory %q: want a size such as 512MiB or 8GiB", c.Memory)
	}
	return Config{Nodes: c.Nodes}.Validate()
}

// filling returns the number of slices before the measurement.
func (c CapacityConfig) filling() flow.Slice {
	return flow.Slice(time.Duration(c.Hours) * time.Hour / edge.SliceLength)
}

// length returns the number of all slices.
func (c CapacityConfig) length() flow.Slice { return c.filling() + flow.Slice(c.Slices) }

func (c CapacityConfig) scenario() (*edge.Scenario, error) {
	traffic := edge.DefaultConfig()
	traffic.Subscribers = c.Subscribers
	traffic.Sampling = c.Sampling
	traffic.Botnet = c.Botnet
	traffic.Seed = c.Seed
	scenario, err := edge.NewScenario(traffic, c.length())
	if err != nil {
		return nil, err
	}
	if c.Accounting {
		scenario.StartSessions()
	}
	return scenario, nil
}

func (c CapacityConfig) tell(format string, args ...any) {
	_, _ = fmt.Fprintf(c.Progress, format+"\n", args...) // who does not listen stops nothing
}

// Capacity is what rings of several sizes needed for the same traffic.
type Capacity struct {
	Config        CapacityConfig `json:"config"`
	Records       uint64         `json:"records"`             // of all slices
	BytesPerSlice uint64         `json:"log_bytes_per_slice"` // of the measured ones
	Sizes         []Size         `json:"rings"`
	Machine       report.Machine `json:"machine"`
}

// Size is what a ring of one size needed, and what it found.
type Size struct {
	Nodes []Node `json:"nodes"`
	// Log is the cost of the log's server and of writing to it. It is nil if the first node has the log.
	Log *Cost `json:"log,omitempty"`
	// ResultSeconds has for each slice the time from the commit that ends it, which a detector answers
	// with the Close, until all nodes have published its result.
	ResultSeconds []float64   `json:"result_seconds"`
	Answers       Answers     `json:"answers"`
	Listed        edge.Listed `json:"listed"`
	// Incomplete says that a node's graph was full, or that its log had dropped contacts.
	Incomplete bool `json:"window_incomplete"`
}

// Node is what one detector needed.
type Node struct {
	Name string `json:"name"`
	Cost
	PeakBytes uint64 `json:"peak_rss_bytes"` // since it started from its snapshot
	Links     uint64 `json:"links"`
}

// Cost is the mean CPU time of a slice.
type Cost struct {
	CPUSeconds float64 `json:"cpu_seconds"` // when slices follow each other without a pause
	// IdleCPUSeconds is what the rest of the five minutes adds, at the rate of an idle process.
	IdleCPUSeconds float64 `json:"idle_cpu_seconds"`
}

// Answers has the SHA-256 of what a ring says after the last slice.
type Answers struct {
	Scores   string `json:"scores"`
	Cases    string `json:"cases"`
	Infected string `json:"infected"`
}

// MeasureCapacity generates the traffic once, and gives it to a ring of each size. It needs twice the
// size of the log in the temporary directory, and room for snapshots and checkpoints.
func MeasureCapacity(ctx context.Context, c CapacityConfig) (_ *Capacity, err error) {
	if err := c.Validate(); err != nil {
		return nil, fmt.Errorf("ring: %w", err)
	}
	dir, err := os.MkdirTemp("", "flowhound-ring-")
	if err != nil {
		return nil, fmt.Errorf("ring: %w", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	scenario, err := c.scenario()
	if err != nil {
		return nil, fmt.Errorf("ring: %w", err)
	}
	rec, err := c.record(ctx, scenario, dir)
	if err != nil {
		return nil, fmt.Errorf("ring: %w", err)
	}
	debug.FreeOSMemory() // the generator's, for the detectors
	result := &Capacity{Config: c, Records: rec.records, BytesPerSlice: rec.steadyBytes / uint64(c.Slices), Machine: report.ThisMachine()}
	for _, nodes := range c.Nodes {
		size, err := c.measureRing(ctx, scenario, rec, filepath.Join(dir, "ring"), nodes)
		if err != nil {
			return nil, fmt.Errorf("ring of %d: %w", nodes, err)
		}
		result.Sizes = append(result.Sizes, size)
	}
	return result, nil
}
