// Package ring measures detectors that share the host graph: real processes on
// loopback, which read the same log and must come to the same answers, however many
// they are.
package ring

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"time"

	"github.com/flowhound/flowhound/testbench/botnet"
	"github.com/flowhound/flowhound/testbench/report"
	"github.com/flowhound/flowhound/testbench/traffic"
)

// Config says what is measured.
type Config struct {
	Nodes    []int         // numbers of detectors, one ring after the other
	Hosts    int           // of the ISP's network
	Botnet   botnet.Family // hidden in it, on a hundredth of the hosts
	Seed     uint64        // of the network
	Patience time.Duration // after which a silent detector is left out
	Longest  time.Duration // that a fault lasts
	Boxes    bool          // the disturbed three hold the log together, not the first alone
	// Self is the command that runs a detector; the path of its configuration
	// follows.
	Self     []string
	Progress io.Writer
}

// DefaultConfig returns a measurement of some minutes.
func DefaultConfig() Config {
	return Config{Nodes: []int{1, 2, 3, 5, 8}, Hosts: 100_000, Botnet: botnet.Kademlia, Seed: 1, Patience: 3 * time.Second, Longest: 8 * time.Second, Progress: io.Discard}
}

// Line is what a ring came to. Both hashes are those of every member.
type Line struct {
	Nodes          int     `json:"nodes"`
	Scores         string  `json:"scores"` // SHA-256 of /api/v1/scores
	Cases          string  `json:"cases"`  // SHA-256 of all cases with their members
	Found          int     `json:"found"`  // bots that are suspects
	Accused        int     `json:"accused"`
	SuperstepBytes int     `json:"superstep_bytes"` // that all members sent, on average
	CPUSeconds     float64 `json:"cpu_seconds"`     // of all processes, from the contacts to the result
	Seconds        float64 `json:"seconds"`
}

// Lines are those of rings of several sizes.
type Lines []Line

// WriteTable writes the lines, of each hash the beginning.
func (lines Lines) WriteTable(w io.Writer) error {
	table := [][]string{{"nodes", "scores", "cases", "found", "accused", "superstep bytes", "cpu seconds"}}
	for _, l := range lines {
		table = append(table, []string{fmt.Sprint(l.Nodes), l.Scores[:16], l.Cases[:16], fmt.Sprint(l.Found), fmt.Sprint(l.Accused), fmt.Sprint(l.SuperstepBytes), fmt.Sprintf("%.1f", l.CPUSeconds)})
	}
	return report.Markdown(w, table)
}

// Validate reports what no ring can be measured with.
func (c Config) Validate() error {
	for _, n := range c.Nodes {
		if n < 1 || n > 64 {
			return fmt.Errorf("%d nodes: want 1 to 64", n)
		}
	}
	return nil
}

// draw returns the network whose contacts are ranked.
func (c Config) draw() (*traffic.Network, error) {
	cfg, err := traffic.Background("isp", c.Hosts)
	if err != nil {
		return nil, err
	}
	return traffic.Generate(cfg.Infect(c.Botnet, 0.01), c.Seed)
}

// Run measures a ring of each size and calls each with its line.
func Run(ctx context.Context, c Config, each func(Line) error) error {
	n, err := c.draw()
	if err != nil {
		return fmt.Errorf("ring: %w", err)
	}
	for _, nodes := range c.Nodes {
		line, err := c.measure(ctx, n, nodes)
		if err == nil {
			err = each(line)
		}
		if err != nil {
			return fmt.Errorf("ring of %d: %w", nodes, err)
		}
	}
	return nil
}

// measure lets a ring rank the network's contacts.
func (c Config) measure(ctx context.Context, n *traffic.Network, nodes int) (line Line, err error) {
	dir, err := os.MkdirTemp("", "flowhound-ring-")
	if err != nil {
		return line, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	r, err := start(ctx, c, dir, nodes, nil)
	if err != nil {
		return line, err
	}
	defer r.stop()
	begun, before := time.Now(), r.cpu()
	if err := r.feed(ctx, n, fedSlice); err != nil {
		return line, err
	}
	if err := r.await(ctx, fedSlice); err != nil {
		return line, err
	}
	line = Line{Nodes: nodes, Seconds: time.Since(begun).Seconds(), CPUSeconds: r.cpu() - before}
	return line, r.answers(ctx, n, &line)
}
