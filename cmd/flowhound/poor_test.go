package main

import (
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/exporters"
	"github.com/flowhound/flowhound/collector/quality"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/degrade"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// poorTraffic returns some minutes of four bots and of their look-alikes, as a perfect meter reports them.
func poorTraffic() (records []flow.Record, bots map[netip.Addr]string) {
	router := subscriber.NewRouter(subscriber.View{Sampling: 1, Roles: true}, 1, func(r *flow.Record) { records = append(records, *r) })
	begin, next := time.Now().Add(-8*time.Minute), 0
	play := func(name string, took time.Duration) netip.Addr {
		kind, _ := subscriber.Named(name)
		next++
		kind.Play(router, subscriber.Address(next), begin, begin.Add(took), uint64(next))
		return subscriber.Address(next)
	}
	for range 15 {
		for _, name := range []string{"household", "household", "upload", "download", "scanned"} {
			play(name, 5*time.Minute)
		}
	}
	bots = map[netip.Addr]string{
		play("scanner", 7*time.Minute): "scan", play("spammer", 5*time.Minute): "spam",
		play("syn-flood", 4*time.Second): "flood", play("udp-flood", 2*time.Minute): "flood",
	}
	return records, bots
}

// An appliance with the default settings lists the bots and nobody else, and says what its router lacks.
func TestPoorExports(t *testing.T) {
	t.Parallel()
	f := func(name string, export degrade.Export, weakness string) {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			a := startConfigured(t, dir, func(config string) string { return config + fmt.Sprintf("  customers: [%s]\n", subscriber.Network) })
			perfect, bots := poorTraffic()
			var records []flow.Record
			_ = export.Of(perfect, subscriber.Network.Contains, 1)(func(_ netip.Addr, some []flow.Record) error {
				records = append(records, some...)
				return nil
			})
			a.deliver(records)
			a.awaitRanked() // an alert takes two epochs

			d := a.desk(dir)
			for bot, kind := range bots {
				d.wantInfected(t, []netip.Addr{bot}, kind, "")
			}
			if len(d.infected) != len(bots) {
				t.Errorf("infected: %v, want only %v", slices.Collect(maps.Keys(d.infected)), bots)
			}
			var routers []exporters.Status
			a.getJSON("/api/v1/exporters", &routers)
			kinds := ""
			for _, w := range routers[0].Weaknesses {
				kinds += w.Kind
			}
			if kinds != weakness {
				t.Errorf("got the weaknesses %q, want %q", kinds, weakness)
			}
		})
	}
	f("MikroTik", degrade.Export{Flags: quality.FirstFlags}, "first_packet_tcp_flags")
	f("softflowd", degrade.Export{Paths: degrade.Egress}, "")
	f("no flags", degrade.Export{Flags: quality.NoFlags}, "no_tcp_flags")
}
