package testbench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"iter"
	"net/netip"
	"time"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/sampled"
)

// Rates 1:N of a sampled demonstration. Below the least one it would send for minutes. Beyond the
// highest it takes a week of traffic, and a collector accepts no flow that is older than a day.
const leastSampling, mostSampling = 100, 1024

// SampledDemoConfig describes a demonstration at an edge whose routers sample.
type SampledDemoConfig struct {
	Customers int
	Share     float64 // of the customers that each botnet has
	Sampling  int     // one packet of so many
	Outbound  bool    // only what customers send is exported
	Known     int     // customers of each botnet that a feed lists as infected
	Seed      uint64
	Progress  io.Writer
}

// DefaultSampledDemoConfig returns what `flowhound demo --sampling 1000` shows.
func DefaultSampledDemoConfig() SampledDemoConfig {
	return SampledDemoConfig{Customers: 50_000, Share: .002, Sampling: 1000, Seed: 1, Progress: io.Discard}
}

func (c SampledDemoConfig) network() (*sampled.Network, error) {
	if c.Sampling < leastSampling || c.Sampling > mostSampling {
		return nil, fmt.Errorf("sampling rate %d: want %d to %d; beyond that it takes a week, which testbench sampled replays", c.Sampling, leastSampling, mostSampling)
	}
	bots := c.Share * float64(c.Customers)
	if most := 1 / float64(len(sampled.Botnets)); !(bots >= 1 && c.Share <= most) {
		return nil, fmt.Errorf("%v of %d customers in each botnet: want at least one customer, and at most %v", c.Share, c.Customers, most)
	}
	cell := sampled.Cell{Bots: int(bots), Sampling: c.Sampling, Days: 1, Outbound: c.Outbound}
	return sampled.New(sampled.Config{Cell: cell, Customers: c.Customers, Known: c.Known, Seed: c.Seed})
}

// SampledDemoResult is what a sampled demonstration found.
type SampledDemoResult struct {
	*sampled.Result
	Delivery
	Seconds float64 `json:"seconds"`
	// Found says that 85 % of the customers of each busy botnet are in its cases, which are 95 % pure
	// and not called harmless, and that no benign customer is on the infected list.
	Found bool `json:"found"`
}

// SampledDemo is a sampled demonstration that has its result. Its appliance goes on until it is stopped.
type SampledDemo struct {
	SampledDemoResult
	Appliance *Appliance
}

// RunSampledDemo is [RunDemo] for the edge of package sampled.
func RunSampledDemo(ctx context.Context, c SampledDemoConfig) (*SampledDemo, error) {
	begun := time.Now()
	n, err := c.network()
	if err != nil {
		return nil, fmt.Errorf("demo: %w", err)
	}
	var feed []byte
	for _, host := range n.Feed() {
		feed = fmt.Appendln(feed, host.NetIP())
	}
	settings := ApplianceConfig{Customers: []netip.Prefix{sampled.Prefix}, Infected: feed}
	for i := range n.Truth {
		settings.Named = append(settings.Named, sampled.Address(i).NetIP())
	}
	a, err := startDemoAppliance(ctx, c.Progress, settings)
	if err != nil {
		return nil, fmt.Errorf("demo: %w", err)
	}
	d := &SampledDemo{Appliance: a}
	if d.Delivery, err = deliver(ctx, a, lastDay(n, begun), uint32(c.Sampling), c.Progress); err != nil {
		return nil, fmt.Errorf("demo: %w", errors.Join(err, a.Stop()))
	}
	d.judge(n, a)
	d.Seconds = time.Since(begun).Seconds()
	return d, nil
}

// lastDay returns the network's records as if they were of the last 23 hours. A collector takes older
// times for a wrong clock. Sent as flows of this minute, a day of calls would be floods.
func lastDay(n *sampled.Network, now time.Time) iter.Seq[flow.Record] {
	const hours = 23
	beginMS := now.Add(-hours*time.Hour - time.Minute).UnixMilli()
	return func(yield func(flow.Record) bool) {
		for r := range n.Records(time.UnixMilli(0)) {
			tookMS := r.EndMS - r.StartMS
			r.StartMS = beginMS + r.StartMS*hours/24
			if r.EndMS = r.StartMS + tookMS; !yield(*r) {
				return
			}
		}
	}
}

func (r *SampledDemoResult) judge(n *sampled.Network, a *Appliance) {
	truth := make(map[flow.Host]*sampled.Customer, len(n.Truth))
	for i := range n.Truth {
		truth[a.permuter.Host(a.hostAt(sampled.Address(i)))] = &n.Truth[i]
	}
	e, _ := a.Detector().Epoch()
	r.Result = n.JudgeAs(e, a.Detector().Scores(), func(h flow.Host) *sampled.Customer { return truth[h] })
	r.Found = r.Benign.Infected == 0
	for _, b := range r.Botnets[:sampled.Busy] {
		r.Found = r.Found && b.Level != finding.Harmless && 100*b.Found >= 85*b.Customers && 100*b.Found >= 95*(b.Found+b.Others)
	}
}
