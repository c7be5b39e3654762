package edge

import (
	"context"
	"log/slog"
	"math"
	"net/netip"
	"time"

	"github.com/flowhound/flowhound/collector"
	"github.com/flowhound/flowhound/collector/contact"
	"github.com/flowhound/flowhound/collector/decode"
	"github.com/flowhound/flowhound/collector/exporters"
	"github.com/flowhound/flowhound/collector/filter"
	"github.com/flowhound/flowhound/collector/input/udp"
	"github.com/flowhound/flowhound/collector/intake"
	"github.com/flowhound/flowhound/collector/probe"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/publish"
	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/collector/visit"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/exporter"
)

const sliceMS = 300_000 // the default

var routerAddr = netip.AddrFrom4([4]byte{192, 0, 2, 1})

// pipeline is a router and its collector. The collector has no sockets and no timer, and its hashes
// have fixed seeds, so that a day always gives the same log.
type pipeline struct {
	router  *exporter.Encoder
	packets []byte // of the router since the last flush, each followed by udp.Slack bytes
	lengths []int

	decoder   *decode.Decoder
	exporters *exporters.Registry
	intake    *intake.Pipeline
	lane      *intake.Lane
	tables    *contact.Tables
	known     *seeds.Known
	names     *pseudonym.Permuter
	publisher *publish.Publisher
	ended     chan struct{} // closed when the publisher has
	over      flow.Slice    // the newest slice that the next flush ends, 0 for none
	// While merging is set, a flush is not written but kept in merged, and the next one adds to it.
	merging bool
	merged  *publish.Flush
}

func startPipeline(ctx context.Context, c Config, prefixes []netip.Prefix, names *pseudonym.Permuter, log publish.Log) (*pipeline, error) {
	router, err := exporter.New(exporter.Config{Protocol: exporter.NetFlow9, Sampling: uint32(c.Sampling), BootMS: beginMS - time.Hour.Milliseconds()})
	if err != nil {
		return nil, err
	}
	sizes := contact.Config{IPv4: max(1<<14, 4*c.Subscribers), IPv6: 256, Most: math.MaxInt, Seed: [2]uint64{c.Seed, 3}}
	unlimited := contact.Limits{Every: collector.DefaultConfig().Flush, Configured: func(netip.Addr) (int, bool) { return 0, true }}
	filtering := filter.Config{Slice: sliceMS * time.Millisecond, Host: names.Cut, CountEgress: true}
	firstCome := collector.DefaultConfig().Dedup.Table(0x243f6a8885a308d3, 0x13198a2e03707344)
	p := &pipeline{
		router: router, names: names, ended: make(chan struct{}),
		decoder:   decode.New(decode.Config{PartMS: flow.PartMS}),
		exporters: exporters.New(new(exporters.List)),
		intake:    intake.NewPipeline(c.Seed, visit.Config{KeepAll: c.keepVisits}),
		tables:    contact.NewTables(sizes, unlimited, 0, func() {}),
		known:     seeds.NewKnown(log, "edge"),
		publisher: publish.New(log, slog.New(slog.DiscardHandler), publish.Config{Collector: "edge", Queue: 1 << 30}),
	}
	p.intake.Customers.Store(probe.NewCustomers(prefixes, pseudonym.DefaultIPv6Prefix, nil))
	p.lane = p.intake.NewLane(intake.Config{
		Exporters: p.exporters, FirstCome: firstCome, Orient: p.known.Orient,
		Filter: filtering, Connections: 1 << 19, Seed: [3]uint64{c.Seed, c.Seed, 3},
	}, p.tables)
	if err := p.known.UseFeeds(ctx, c2Feed(), names); err != nil {
		return nil, err
	}
	if _, err := p.publisher.Begin(ctx, "edge", beginMS); err != nil {
		return nil, err
	}
	go func() {
		defer close(p.ended)
		_ = p.publisher.Run(ctx) // only ctx ends it early, which flush reports
	}()
	return p, nil
}

// c2Feed returns a feed of 10,240 C2 servers with a port, and 2,048 networks. The entries have no
// traffic, so they cost their look-ups and change no result.
func c2Feed() seeds.Loaded {
	var entries []seeds.Entry
	for i := range 12_288 {
		a := netip.AddrFrom4([4]byte{198, byte(20 + i>>8), byte(i), 0})
		e := seeds.Entry{Prefix: netip.PrefixFrom(a, 32), Role: wire.C2, Port: uint16(1024 + 5*i)}
		if i%6 == 0 {
			e = seeds.Entry{Prefix: netip.PrefixFrom(a, 24), Role: wire.C2}
		}
		entries = append(entries, e)
	}
	return seeds.Loaded{Lists: seeds.Lists{"c2": entries}}
}

func (p *pipeline) stop() {
	p.publisher.End()
	<-p.ended
}

// receive keeps a packet of the router until the next flush.
func (p *pipeline) receive(packet []byte) error {
	p.packets = append(append(p.packets, packet...), make([]byte, udp.Slack)...)
	p.lengths = append(p.lengths, len(packet))
	return nil
}

// flush takes the router's packets through the collector and waits until they are in the log.
func (p *pipeline) flush(ctx context.Context, nowMS int64) error {
	if err := p.router.Flush(nowMS, p.receive); err != nil {
		return err
	}
	rest := p.packets
	for _, n := range p.lengths {
		records := p.decoder.Decode(p.lane.Pending, routerAddr, rest[:n], nowMS)
		p.lane.Collect(records, flow.Span{Exporter: routerAddr}, nowMS)
		rest = rest[n+udp.Slack:]
	}
	p.lane.Finish(nowMS)
	p.packets, p.lengths = p.packets[:0], p.lengths[:0]

	hosts, done := p.known.Watch(p.names)
	defer done()
	table, _, _ := p.tables.Swap(p.over)
	defer p.tables.GiveBack(table)
	if p.merged == nil {
		p.merged = p.publisher.Take()
	}
	f := p.merged
	f.Generation = generation
	f.Ended = p.over
	f.AtMS = nowMS
	f.Records += table.Records()
	f.Grow(table.Len())
	f.Contacts = p.intake.Drain(f.Contacts, hosts, p.exporters.Split(nowMS), table)
	if p.merging {
		return ctx.Err()
	}
	p.merged = nil
	written := make(chan struct{})
	f.Waiting = append(f.Waiting, func(bool) { close(written) })
	p.publisher.Push(f)
	select {
	case <-written:
	case <-p.ended:
	}
	return ctx.Err()
}
