package load

import (
	"context"
	"errors"
	"log/slog"
	"net/netip"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/flowhound/flowhound/collector"
	"github.com/flowhound/flowhound/collector/publish"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/again"
	"github.com/flowhound/flowhound/internal/config"
)

// stopTime is how long a collector may take to write what it holds.
const stopTime = 30 * time.Second

// nowhere is a log that keeps nothing.
type nowhere struct{ seq atomic.Uint64 }

func (n *nowhere) Append(context.Context, uint64, ...wire.Message) (uint64, error) {
	return n.seq.Add(1), nil
}
func (*nowhere) Last(context.Context, string) (wire.Entry, error) { return wire.Entry{}, nil }

// counted is a log that counts the flow records that commits cover.
type counted struct {
	publish.Log
	records, contacts atomic.Uint64
}

// Append implements [publish.Log].
func (c *counted) Append(ctx context.Context, last uint64, messages ...wire.Message) (uint64, error) {
	seq, err := c.Log.Append(ctx, last, messages...)
	if err != nil {
		return seq, err
	}
	if m, err := wire.ReadControl(messages[len(messages)-1]); err == nil {
		if commit, ok := m.(wire.Commit); ok {
			c.contacts.Add(commit.Contacts / 2)
			c.records.Add(commit.Records)
		}
	}
	return seq, nil
}

// customers holds the generated subscribers, wherever [packets.renew] moves them.
var customers = netip.MustParsePrefix("100.0.0.0/8")

// startCollector starts a collector with default settings, the subscribers as its customers, and
// its files in a directory.
func startCollector(ctx context.Context, dir string, log publish.Log, input collector.Input, metrics prometheus.Registerer) (*collector.Collector, error) {
	cfg := collector.DefaultConfig()
	cfg.Keys.File, cfg.Templates.File = filepath.Join(dir, "keys"), filepath.Join(dir, "templates")
	cfg.Customers = []config.Prefix{{Prefix: customers}}
	c, err := collector.New(cfg, collector.Deps{Log: log, Input: input,
		Registerer: metrics, Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		return nil, err
	}
	if err := c.Start(ctx); err != nil {
		return nil, errors.Join(err, stop(c))
	}
	return c, nil
}

func stop(c *collector.Collector) error {
	ctx, cancel := context.WithTimeout(context.Background(), stopTime)
	defer cancel()
	return c.Stop(ctx)
}

// measurePipeline fills the figures of receive + decode + contacts: the CPU
// time of the receiving thread, whose work that is. Pseudonyms, batches and
// the log are the work of others.
func (r *run) measurePipeline() error {
	for _, n := range perPackets {
		apart, err := r.pipeline(r.pipe[n], false)
		if err != nil {
			return err
		}
		joined, err := r.pipeline(r.pipe[n], true)
		if err != nil {
			return err
		}
		r.result.Pipeline[key(n)], r.result.Joined[key(n)] = apart, joined
	}
	return nil
}

// pipeline returns millions of flows per second of the receiving thread.
func (r *run) pipeline(p *packets, joined bool) (rate float64, err error) {
	dir, err := os.MkdirTemp(r.dir, "pipeline-")
	if err != nil {
		return 0, err
	}
	g, err := openGate()
	if err != nil {
		return 0, err
	}
	c, err := startCollector(r.ctx, dir, &nowhere{}, g, prometheus.NewRegistry())
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, stop(c)) }()
	f, err := newFiller(g.address(), p, joined)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, f.close()) }()
	var rates []float64
	for i := range r.cfg.Repetitions + 1 {
		packets, took, err := r.repetition(g, f)
		if err != nil {
			return 0, err
		}
		if i > 0 { // the first one faults the tables' memory in
			rates = append(rates, mega(uint64(packets*p.perPacket), took))
		}
	}
	return middle(rates), nil
}

// repetition drains Config.Packets, in as many rounds as the queue demands.
func (r *run) repetition(g *gate, f *filler) (packets int, took time.Duration, err error) {
	for packets < r.cfg.Packets {
		sent, waiting, err := g.fill(r.ctx, f, min(round, r.cfg.Packets-packets))
		if err != nil {
			return 0, 0, err
		}
		t, err := g.drain(r.ctx, waiting)
		if err != nil {
			return 0, 0, err
		}
		packets, took = packets+sent, took+t
	}
	return packets, took, nil
}

// mega returns millions per second.
func mega(n uint64, took time.Duration) float64 { return float64(n) / took.Seconds() / 1e6 }

// await polls until done, for a time.
func await(ctx context.Context, limit time.Duration, done func() bool) error {
	ctx, cancel := context.WithTimeout(ctx, limit)
	defer cancel()
	return again.Until(ctx, 10*time.Millisecond, 10*time.Millisecond, done)
}
