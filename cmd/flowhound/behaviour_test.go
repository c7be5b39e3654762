package main

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// A running appliance tells bots from the programs beside them, alone and in a ring. These situations need
// the marks that the collector sends through the log.
func TestBotsAndPrograms(t *testing.T) {
	t.Parallel()
	wantSituations(t, subscriber.View{Sampling: 1},
		"printer-search", "private-worm", "ansible", "guess-ssh", "iperf-udp", "udp-flood-27015", "ntp-reflector", "memcached-reflector",
		"stale-peers", "scan-8444", "office-mail", "slow-spam")
}

func wantSituations(t *testing.T, view subscriber.View, names ...string) {
	dir, log := t.TempDir(), peer.FreeTCP(t)
	a := startConfigured(t, dir, func(config string) string {
		return config + fmt.Sprintf("  customers: [%s]\n", subscriber.Network) +
			fmt.Sprintf("log: {listen: %q}\ndetector: {name: box1, listen: %q}\n", log, peer.FreeTCP(t))
	})
	var records []flow.Record
	router := subscriber.NewRouter(view, 1, func(r *flow.Record) { records = append(records, *r) })
	end := time.Now().Add(-time.Minute)
	for i, name := range names {
		kind, _ := subscriber.Named(name)
		kind.Play(router, subscriber.Address(i), end.Add(-subscriber.Span), end, uint64(i))
	}
	slices.SortStableFunc(records, func(a, b flow.Record) int { return int(a.EndMS - b.EndMS) })
	fresh := flow.Record{ // with only old flows, the exporter's clock would not be trusted
		Src: flow.AddrFrom(subscriber.Address(len(names))), Dst: flow.AddrFrom(netip.MustParseAddr("203.0.113.1")),
		Proto: 17, SrcPort: 50_000, DstPort: 123, Packets: 1, Bytes: 76, Sampling: 1, StartMS: end.UnixMilli(), EndMS: end.UnixMilli(),
	}
	a.deliver(slices.Insert(records, 0, fresh))
	a.awaitRanked() // an alert takes two epochs

	d := a.desk(dir)
	for i, name := range names {
		t.Run(name, func(t *testing.T) {
			kind, _ := subscriber.Named(name)
			host := subscriber.Address(i)
			if kind.IsBot() {
				d.wantInfected(t, []netip.Addr{host}, kind.Finding, "")
				return
			}
			if entry, isInfected := d.infected[host]; isInfected {
				t.Errorf("is on the infected list: %+v", entry)
			}
			advises := func(p score.Part) bool { return p.Kind == kind.Finding && strings.Contains(p.Text, "close UDP") }
			if kind.Right == subscriber.Watched && !slices.ContainsFunc(d.watch[host].Findings, advises) {
				t.Errorf("got %+v, want %s on the watch list", d.watch[host], kind.Finding)
			}
		})
	}
	t.Run("rings of one and three have the same lists", func(t *testing.T) { sameListsInRing(t, a, log) })
}

// The usual export of an ISP has no replies, and one packet in 1,000.
func TestFloodsInOutboundFlows(t *testing.T) {
	t.Parallel()
	wantSituations(t, subscriber.View{Sampling: 1000, Outbound: true},
		"udp-flood-series", "gre-flood-series", "udp-carpet", "cloud-uploads", "vpn-hops", "mesh-copies", "carpet-reflector")
}
