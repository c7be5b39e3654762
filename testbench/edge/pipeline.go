package edge

import (
	"context"
	"log/slog"
	"net/netip"
	"slices"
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
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/exporter"
)

const (
	sliceMS  = 300_000 // the default
	addEvery = 192     // records, as in the collector's workers
)

var routerAddr = netip.AddrFrom4([4]byte{192, 0, 2, 1})

// pipeline is a router and its collector. A collector flushes by the wall clock, so this one is
// made of its steps, in the order of its worker and its flusher.
type pipeline struct {
	router  *exporter.Encoder
	packets []byte // of the router since the last flush, each followed by udp.Slack bytes
	lengths []int

	decoder   *decode.Decoder
	customers *probe.Customers
	tap       *exporters.Tap
	steps     *intake.Steps
	late      *probe.Contacts
	table     *contact.Table
	names     *pseudonym.Permuter
	publisher *publish.Publisher
	ended     chan struct{} // closed when the publisher has

	records []flow.Record
}

func startPipeline(ctx context.Context, c Config, prefixes []netip.Prefix, names *pseudonym.Permuter, log publish.Log) (*pipeline, error) {
	router, err := exporter.New(exporter.Config{Protocol: exporter.NetFlow9, Sampling: uint32(c.Sampling), BootMS: beginMS - time.Hour.Milliseconds()})
	if err != nil {
		return nil, err
	}
	sizes := contact.Config{IPv4: max(1<<14, 4*c.Subscribers), IPv6: 256, Seed: [2]uint64{c.Seed, 3}}
	filtering := filter.Config{Slice: sliceMS * time.Millisecond, Host: names.Cut, CountEgress: true}
	registry := exporters.New(new(exporters.List))
	firstCome := collector.DefaultConfig().Dedup.Table(0x243f6a8885a308d3, 0x13198a2e03707344)
	p := &pipeline{
		router: router, names: names, ended: make(chan struct{}),
		decoder:   decode.New(decode.Config{PartMS: flow.PartMS}),
		customers: probe.NewCustomers(prefixes, pseudonym.DefaultIPv6Prefix, nil),
		steps:     intake.New(intake.Config{Exporters: registry, FirstCome: firstCome, Filter: filtering, Connections: 1 << 19, Seed: [3]uint64{c.Seed, c.Seed, 3}}),
		late:      probe.NewContacts(c.Seed),
		table:     contact.New(sizes),
		publisher: publish.New(log, slog.New(slog.DiscardHandler), publish.Config{Collector: "edge", Queue: 1 << 30}),
	}
	p.tap = registry.NewTap(p.customers.Has)
	if _, err := p.publisher.Begin(ctx, "edge", beginMS); err != nil {
		return nil, err
	}
	go func() {
		defer close(p.ended)
		_ = p.publisher.Run(ctx) // only ctx ends it early, which flush reports
	}()
	return p, nil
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
		p.records = p.decoder.Decode(p.records, routerAddr, rest[:n], nowMS)
		if rest = rest[n+udp.Slack:]; len(p.records) >= addEvery || len(rest) == 0 {
			p.add(nowMS)
		}
	}
	p.packets, p.lengths = p.packets[:0], p.lengths[:0]

	f, written := p.publisher.Take(), make(chan struct{})
	f.Generation, f.AtMS, f.Records = generation, nowMS, p.table.Records()
	f.Waiting = append(f.Waiting, func(bool) { close(written) })
	keep := p.late.Begin(p.customers, func(*flow.Addr) bool { return false })
	f.Contacts = p.table.DrainSome(slices.Grow(f.Contacts, p.table.Len()), p.names, keep)
	f.Contacts = p.late.End(f.Contacts, p.names)
	p.publisher.Push(f)
	select {
	case <-written:
	case <-p.ended:
	}
	return ctx.Err()
}

// add filters the decoded records and adds them to the table.
func (p *pipeline) add(nowMS int64) {
	p.tap.See(p.records, routerAddr, nowMS)
	spans := []flow.Span{{Exporter: routerAddr, End: len(p.records)}}
	records, in := p.steps.Apply(p.customers, p.records, spans, nowMS)
	for done := 0; done < len(records); {
		if done += p.table.Add(records[done:], in[done:]); done < len(records) {
			p.table.Grow()
		}
	}
	p.records = p.records[:0]
}
