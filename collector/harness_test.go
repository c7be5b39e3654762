package collector

import (
	"context"
	"encoding/binary"
	"log/slog"
	"net/netip"
	"path/filepath"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	dto "github.com/prometheus/client_model/go"

	"github.com/flowhound/flowhound/collector/contact"
	"github.com/flowhound/flowhound/collector/decode"
	"github.com/flowhound/flowhound/collector/input/udp"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/exporter"
)

// fakeSource is a Source that tests feed.
type fakeSource struct {
	batches chan []udp.Packet
	last    chan []udp.Packet // handled after Receive was asked to end, as what waits in a socket is
}

func (s fakeSource) Receive(ctx context.Context, handle func([]udp.Packet)) error {
	for {
		select {
		case b := <-s.batches:
			handle(b)
			s.batches <- nil
		case <-ctx.Done():
			time.Sleep(time.Second)
			select {
			case b := <-s.last:
				handle(b)
			default:
			}
			return nil
		}
	}
}

// feed returns once the packets are handled.
func (s fakeSource) feed(packets ...udp.Packet) {
	s.batches <- packets
	<-s.batches
}

type fakeInput []fakeSource

func (f fakeInput) Workers() int             { return len(f) }
func (f fakeInput) Source(i int) Source      { return f[i] }
func (f fakeInput) Stats() []udp.SocketStats { return nil }
func (f fakeInput) Refused() error           { return nil }
func (f fakeInput) Close() error             { return nil }

// rig is a collector with its surroundings.
type rig struct {
	*Collector
	t        *testing.T
	log      *memLog
	registry *prometheus.Registry
	logs     *peer.Said
	sources  fakeInput
	clock    *atomic.Int64 // nanoseconds added to the bubble's clock
}

// setup is what tests change before the start.
type setup struct {
	workers int
	log     *memLog
	keys    string // path of the key file
	config  func(*Config)
}

func newRig(t *testing.T, s setup) *rig {
	t.Helper()
	r := &rig{t: t, log: s.log, registry: prometheus.NewRegistry(), logs: new(peer.Said), clock: new(atomic.Int64)}
	if r.log == nil {
		r.log = newMemLog()
	}
	for range max(s.workers, 1) {
		r.sources = append(r.sources, fakeSource{make(chan []udp.Packet), make(chan []udp.Packet, 1)})
	}
	cfg := DefaultConfig()
	cfg.Name, cfg.Contacts, cfg.ContactsIPv6 = "pop-1", 1024, 256
	if cfg.Keys.File = s.keys; s.keys == "" {
		cfg.Keys.File = filepath.Join(t.TempDir(), "keys")
	}
	if s.config != nil {
		s.config(&cfg)
	}
	var err error
	r.Collector, err = New(cfg, Deps{Log: r.log, Registerer: r.registry, Input: r.sources,
		Logger: slog.New(slog.NewTextHandler(r.logs, nil)),
		Now:    func() time.Time { return time.Now().Add(time.Duration(r.clock.Load())) }})
	if err != nil {
		t.Fatal(err)
	}
	return r
}

func startRig(t *testing.T, s setup) *rig {
	t.Helper()
	r := newRig(t, s)
	if err := r.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	return r
}

// stop stops the collector and fails on errors.
func (r *rig) stop() {
	r.t.Helper()
	if err := r.Stop(context.Background()); err != nil {
		r.t.Fatal(err)
	}
}

// kill ends the collector's goroutines as kill -9 would: nothing more is
// written.
func (r *rig) kill() {
	r.log.SetFault(refuses)
	r.publishing.end()
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	_ = r.Stop(ctx)
}

func (r *rig) nowMS() int64 { return r.deps.Now().UnixMilli() }

// collected returns how many records are in contacts. They are counted as decoded a moment earlier.
func (r *rig) collected() (n uint64) {
	for _, w := range r.flusher.workers {
		n += w.tables.Counts().Records
	}
	return n
}

// metric returns the sum of a metric over all its labels.
func (r *rig) metric(name string, label ...string) float64 {
	r.t.Helper()
	sum, found := r.findMetric(name, label...)
	if !found {
		r.t.Fatalf("no metric %s%v", name, label)
	}
	return sum
}

// findMetric is metric for a series that may not exist.
func (r *rig) findMetric(name string, label ...string) (sum float64, found bool) {
	r.t.Helper()
	families, err := r.registry.Gather()
	if err != nil {
		r.t.Fatal(err)
	}
	for _, f := range families {
		if f.GetName() != "flowhound_collector_"+name {
			continue
		}
		for _, m := range f.GetMetric() {
			if len(label) == 0 || hasLabel(m, label[0]) {
				found = true
				sum += m.GetCounter().GetValue() + m.GetGauge().GetValue()
			}
		}
	}
	return sum, found
}

func hasLabel(m *dto.Metric, value string) bool {
	for _, l := range m.GetLabel() {
		if l.GetValue() == value {
			return true
		}
	}
	return false
}

// conserved checks that whatever came is in exactly one place, once everything is
// at rest.
func (r *rig) conserved() {
	r.t.Helper()
	n := r.read()
	f := func(what string, all float64, parts ...float64) {
		r.t.Helper()
		total := 0.0
		for _, p := range parts {
			total += p
		}
		if all != total {
			r.t.Errorf("%s: %v is not the sum %v of %v", what, all, total, parts)
		}
	}
	f("datagrams", r.metric("datagrams_total"),
		sum(n.decoders, func(d *decode.Stats) uint64 { return d.Accepted }), r.metric("datagrams_dropped_total"))
	added := sum(n.tables, func(t *contact.Counts) uint64 { return t.Records })
	filtered := r.metric("records_filtered_total") - float64(n.ambiguous) // those are in contacts
	f("records", r.metric("records_total"), filtered, added,
		r.metric("probes_dropped_total")-r.metric("probes_dropped_total", "unsolicited")-r.metric("probes_dropped_total", "thinned")) // those are in contacts
	f("records in contacts", added, float64(n.publish.Records), float64(n.publish.DroppedRecords),
		sum(n.tables, func(t *contact.Counts) uint64 { return t.Waiting }))
	f("contacts, for either host", 2*r.metric("contacts_total"), r.metric("committed_contacts_total"),
		2*r.metric("dropped_contacts_total"), 2*r.metric("queue_contacts"))
	for i, w := range r.flusher.workers {
		s := w.decoder.Stats()
		if s.DataSets != s.DecodedSets+s.Drops[decode.NoTemplate]+s.HeldSets ||
			s.DataRecords+s.FlowSamples+s.Reversed != s.Records+s.NATEvents+s.Empty+s.Drops[decode.NoAddress] {
			r.t.Errorf("worker %d: sets or records of the decoder do not add up: %+v", i, s)
		}
	}
}

// encode returns the messages in which an exporter sends records, each with room for udp.Slack.
func encode(t testing.TB, cfg exporter.Config, records []flow.Record, nowMS int64) (messages [][]byte) {
	t.Helper()
	e, err := exporter.New(cfg)
	if err != nil {
		t.Fatal(err)
	}
	emit := func(message []byte) error {
		messages = append(messages, slices.Concat(message, make([]byte, udp.Slack))[:len(message)])
		return nil
	}
	for i := range records {
		if err := e.Add(&records[i], nowMS, emit); err != nil {
			t.Fatal(err)
		}
	}
	if err := e.Flush(nowMS, emit); err != nil {
		t.Fatal(err)
	}
	return messages
}

// record is a flow record for v5.
type record struct {
	src, dst     string
	sport, dport uint16
	start, end   time.Duration // relative to now
	packets      uint32
	bytes        uint32
	flags        uint8
}

// v5 encodes records as one NetFlow v5 datagram (Cisco's format document:
// header 24 bytes, record 48).
func (r *rig) v5(from string, records ...record) udp.Packet {
	r.t.Helper()
	const uptime = 40 * 24 * time.Hour
	now := r.deps.Now()
	b := binary.BigEndian.AppendUint16(nil, 5)
	b = binary.BigEndian.AppendUint16(b, uint16(len(records)))
	b = binary.BigEndian.AppendUint32(b, uint32(uptime.Milliseconds()))
	b = binary.BigEndian.AppendUint32(b, uint32(now.Unix()))
	b = binary.BigEndian.AppendUint32(b, uint32(now.Nanosecond()))
	b = append(b, make([]byte, 8)...) // sequence, engine, sampling
	for _, x := range records {
		src, dst := netip.MustParseAddr(x.src).As4(), netip.MustParseAddr(x.dst).As4()
		b = append(append(b, src[:]...), dst[:]...)
		b = append(b, make([]byte, 8)...) // next hop, interfaces
		b = binary.BigEndian.AppendUint32(b, max(x.packets, 1))
		b = binary.BigEndian.AppendUint32(b, max(x.bytes, 1))
		b = binary.BigEndian.AppendUint32(b, uint32((uptime + x.start).Milliseconds()))
		b = binary.BigEndian.AppendUint32(b, uint32((uptime + x.end).Milliseconds()))
		b = binary.BigEndian.AppendUint16(b, x.sport)
		b = binary.BigEndian.AppendUint16(b, x.dport)
		b = append(b, 0, x.flags, 6)
		b = append(b, make([]byte, 9)...)
	}
	return udp.Packet{From: netip.AddrPortFrom(netip.MustParseAddr(from), 9999), Data: slices.Grow(b, udp.Slack)}
}

// permuterOf returns the permuter that the collector uses.
func (r *rig) permuterOf() *pseudonym.Permuter {
	r.t.Helper()
	k, err := pseudonym.ReadKeyFile(r.cfg.Keys.File)
	if err != nil {
		r.t.Fatal(err)
	}
	p, err := k.Permuter(k.Newest())
	if err != nil {
		r.t.Fatal(err)
	}
	return p
}

// host returns the host of an address.
func (r *rig) host(addr string) flow.Host {
	return r.permuterOf().Host(flow.AddrFrom(netip.MustParseAddr(addr)))
}

// flows sums the flows of pairs.
func flows(pairs []flow.Contact) (n uint64) {
	for _, c := range pairs {
		n += uint64(c.Out.Flows) + uint64(c.In.Flows)
	}
	return n
}

func flowAddr(a, b, c, d byte) string { return netip.AddrFrom4([4]byte{a, b, c, d}).String() }
