package main

import (
	"math/rand/v2"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/flowhound/replay"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// peerTraffic returns the records of peerBots among households. In the end each bot sends to a host that is
// no peer. A router that samples sees one packet of each flow, and only what leaves the network.
func peerTraffic(port uint16, sampling uint32) []flow.Record {
	s := &situations{rng: rand.New(rand.NewPCG(32, 4)), begin: time.Unix(1_790_000_000, 0)}
	for _, h := range slices.Concat(households, peerBots) {
		s.sometime(h, outsider(23, s.rng.IntN(1+s.rng.IntN(100))), 443, request)
		s.sometime(h, outsider(28, s.rng.IntN(5000)), s.ephemeral(), gossip)
	}
	for _, h := range peerBots {
		for range 40 {
			s.sometime(h, outsider(47, s.rng.IntN(120)), port, gossip)
		}
	}
	for i, h := range peerBots {
		s.flow(h, outsider(29, i), 50_000, 27_015, 2*ispRound, gossip)
	}
	if sampling == 1 {
		return s.records
	}
	outbound := slices.DeleteFunc(s.records, func(r flow.Record) bool { return !subscriber.Network.Contains(r.Src.NetIP()) })
	for i := range outbound {
		r := &outbound[i]
		r.StartMS, r.Sampling, r.Packets, r.Bytes = r.EndMS, sampling, uint64(sampling), uint64(sampling)*r.Bytes/r.Packets
	}
	return outbound
}

// Each customer in a P2P case has the newest flow that it sent to another member: without one it gets no
// report. That includes a case that looks harmless and that a person has confirmed.
func TestEvidenceOfPeers(t *testing.T) {
	f := func(kind string, port uint16, sampling uint32, confirmed bool) {
		t.Helper()
		records := peerTraffic(port, sampling)
		r, err := replay.Run(replay.Config{Customers: []netip.Prefix{subscriber.Network}}, func(add func([]flow.Record) error) error { return add(records) })
		if err != nil {
			t.Fatal(err)
		}
		if confirmed {
			r.Verdicts.Bots = []flow.Host{replay.Host(flow.AddrFrom(peerBots[0]))}
		}
		e, err := epoch.Compute(r.Window, epoch.DefaultConfig(), time.Now)
		if err != nil {
			t.Fatal(err)
		}
		groups := e.Groups
		if len(groups) != 1 || groups[0].Kind != kind || confirmed != (all.Judge(e.Groups[0].Facts).Level == finding.Harmless) {
			t.Fatalf("port %d, 1:%d: got %+v, want one group of kind %s", port, sampling, groups, kind)
		}
		got, want := map[flow.Host]flow.OwnFlow{}, map[flow.Host]flow.OwnFlow{}
		for _, m := range groups[0].Members {
			got[m.Host] = m.Flow
		}
		for _, x := range records {
			if _, in := got[replay.Host(x.Dst)]; in {
				sent := flow.LastFlow{Second: uint32(x.EndMS / 1000), SrcPort: x.SrcPort, DstPort: x.DstPort, Proto: x.Proto}
				want[replay.Host(x.Src)] = want[replay.Host(x.Src)].Newer(flow.OwnFlow{LastFlow: sent})
			}
		}
		for _, bot := range peerBots {
			if h := replay.Host(flow.AddrFrom(bot)); !got[h].Known() || got[h] != want[h] {
				t.Errorf("port %d, 1:%d, %s: got %+v, want %+v", port, sampling, bot, got[h].LastFlow, want[h].LastFlow)
			}
		}
	}
	const bitTorrent = 6881
	f("overlay", peerPort, 1, false)
	f("shared-peers", peerPort, 1000, false)
	f("shared-peers", bitTorrent, 1000, true)
}
