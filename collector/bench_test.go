package collector

import (
	"context"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net/netip"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/flowhound/flowhound/collector/input/udp"
	"github.com/flowhound/flowhound/collector/publish"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/config"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/exporter"
)

// discard is a Log that keeps nothing.
type discard struct{ seq uint64 }

func (d *discard) Append(context.Context, uint64, ...wire.Message) (uint64, error) {
	d.seq++
	return d.seq, nil
}
func (*discard) Last(context.Context, string) (wire.Entry, error) { return wire.Entry{}, nil }

// benchContacts is the number of contacts per flush, 12 records each: issue
// 3's mix, at a quarter of a million records per 100 ms of one core.
const benchContacts = 200_000

// benchCustomer returns the address of the nth customer.
func benchCustomer(n uint32) netip.Addr {
	return netip.AddrFrom4([4]byte{10, byte(n >> 8), byte(n), byte(1 + n>>16)})
}

// benchPackets encodes every record of a flush, in random order.
func benchPackets(b *testing.B, p exporter.Protocol, perPacket int, customers uint32, nowMS int64) (packets []udp.Packet, records int) {
	b.Helper()
	rng := rand.New(rand.NewPCG(1, 2))
	order := make([]uint32, 12*benchContacts)
	for i := range order {
		order[i] = uint32(i % benchContacts)
	}
	rng.Shuffle(len(order), func(i, j int) { order[i], order[j] = order[j], order[i] })
	all := make([]flow.Record, len(order))
	for i, o := range order {
		r := flow.Record{
			Src:     flow.AddrFrom(benchCustomer(o % customers)),
			Dst:     flow.AddrFrom(netip.AddrFrom4([4]byte{100, byte(o >> 16), byte(o >> 8), byte(o)})),
			Packets: 10, Bytes: 5000, StartMS: nowMS - 5000, EndMS: nowMS - int64(rng.IntN(5000)),
			SrcPort: 40000, DstPort: 443, Proto: 6, TCPFlags: 0x1b, Sampling: 1, Version: 9,
		}
		if rng.IntN(2) == 0 {
			r.Src, r.Dst, r.SrcPort, r.DstPort = r.Dst, r.Src, r.DstPort, r.SrcPort
		}
		all[i] = r
	}
	cfg := exporter.Config{Protocol: p, PerPacket: perPacket, MTU: 1500, BootMS: nowMS - 1e8, TemplateEvery: 1 << 30}
	for _, data := range encode(b, cfg, all, nowMS) {
		packets = append(packets, udp.Packet{From: netip.MustParseAddrPort("192.0.2.1:9999"), Data: data})
	}
	return packets, len(order)
}

// cpu returns the process's CPU time.
func cpu(b *testing.B) time.Duration {
	b.Helper()
	var u syscall.Rusage
	if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
		b.Fatal(err)
	}
	return time.Duration(u.Utime.Nano() + u.Stime.Nano())
}

// BenchmarkToLog is everything after the socket: decode, contacts, pseudonyms
// and encoded batches, on one core's CPU time.
func BenchmarkToLog(b *testing.B) {
	customers, sessions := uint32(7919), uint32(0)
	var listed []config.Prefix
	f := func(name string, protocol exporter.Protocol, perPacket int, toLog bool) {
		b.Run(name, func(b *testing.B) {
			now := time.Now().Truncate(time.Hour).Add(time.Minute) // all records are of one slice
			packets, records := benchPackets(b, protocol, perPacket, customers, now.UnixMilli())
			cfg := DefaultConfig()
			cfg.Keys.File = filepath.Join(b.TempDir(), "keys")
			cfg.Customers, cfg.KeepVisits = listed, true
			cfg.NewContacts = 1 << 30 // the clock stands
			c, err := New(cfg, Deps{Log: &discard{}, Registerer: prometheus.NewRegistry(), Logger: slog.New(slog.DiscardHandler),
				Now: func() time.Time { return now }, Input: fakeInput{{make(chan []udp.Packet), nil}}})
			if err != nil {
				b.Fatal(err)
			}
			if err := c.Start(b.Context()); err != nil {
				b.Fatal(err)
			}
			if err := c.Stop(b.Context()); err != nil { // its goroutines; the parts go on
				b.Fatal(err)
			}
			for n := range sessions {
				prefixes := []netip.Prefix{netip.PrefixFrom(benchCustomer(n), 32)}
				c.holders.Apply(subscribers.Update{Name: fmt.Sprint("line", n), Session: "1", Prefixes: prefixes, Time: now.Add(-time.Hour)})
			}
			p, written := publish.New(&discard{}, slog.Default(), publish.Config{Collector: cfg.Name, Queue: cfg.Queue}), make(chan struct{})
			c.flusher.publisher = p
			go func() { _ = p.Run(b.Context()) }()
			b.ReportAllocs()
			b.ResetTimer()
			begin := cpu(b)
			for range b.N {
				for at := 0; at < len(packets); at += udp.BatchSize {
					c.flusher.workers[0].datagrams(packets[at:min(at+udp.BatchSize, len(packets))])
				}
				w := c.flusher.collect(0, now.UnixMilli())
				if w.Records != uint64(records) || len(w.Contacts) != benchContacts {
					b.Fatalf("flush of %d records in %d contacts, want %d in %d", w.Records, len(w.Contacts), records, benchContacts)
				}
				if !toLog {
					p.Release(w)
					continue
				}
				w.Waiting = append(w.Waiting, func(bool) { written <- struct{}{} })
				p.Push(w)
				<-written
			}
			took := cpu(b) - begin
			n := float64(b.N) * float64(records)
			b.ReportMetric(n/took.Seconds()/1e6, "Mrecords/cpu-s")
			b.ReportMetric(float64(took.Nanoseconds())/n, "cpu-ns/record")
		})
	}
	f("v9/24-per-packet", exporter.NetFlow9, 24, true)
	f("v9/24-per-packet/no-publish", exporter.NetFlow9, 24, false)
	f("ipfix/24-per-packet", exporter.IPFIX, 24, true)
	f("v5/24-per-packet", exporter.NetFlow5, 24, true)
	f("v9/5-per-packet", exporter.NetFlow9, 5, true)
	// Nearly each contact of a flush has another customer, so that no cache helps the table.
	customers = 130_003
	listed = []config.Prefix{{Prefix: netip.MustParsePrefix("10.0.0.0/8")}}
	f("subscribers/none", exporter.NetFlow9, 24, true)
	sessions = 1_000_000
	f("subscribers/million", exporter.NetFlow9, 24, true)
}
