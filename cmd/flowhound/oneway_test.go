package main

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

var (
	edgeBots    = subscribers(300, 60)
	televisions = subscribers(400, 30)
	peerList    = exchange{17, [2]uint8{}, [2]uint64{1, 1}, [2]uint64{44, 600}, 0}
)

// peersAndTelevisions returns both directions of a round: households browse, televisions beacon to their
// maker and fetch from 20 more servers, and bots send to 5 of 600 peers outside.
func peersAndTelevisions(round int, begin time.Time) []flow.Record {
	s := &situations{rng: rand.New(rand.NewPCG(31, uint64(round))), round: round, begin: begin.Add(time.Duration(round) * ispRound)}
	for _, h := range households {
		s.sometime(h, outsider(23, s.rng.IntN(1+s.rng.IntN(400))), 443, request)
	}
	s.beacon(televisions, plugMaker, 443)
	for _, h := range televisions {
		for range 20 {
			s.sometime(h, outsider(25, s.rng.IntN(50_000)), 443, request)
		}
	}
	for _, h := range edgeBots {
		for range 5 {
			s.sometime(h, outsider(26, s.rng.IntN(600)), 16464, peerList)
		}
	}
	return s.records
}

// wantOneCase wants all of some hosts in one case that raises an alert, and no other alert.
func (d *desk) wantOneCase(t *testing.T, hosts []netip.Addr) {
	t.Helper()
	for number := range d.alarms {
		in := func(h netip.Addr) bool { _, ok := d.members[number][h]; return ok }
		if len(d.alarms) == 1 && *d.cases[number].Customers == len(hosts) && !slices.ContainsFunc(hosts, func(h netip.Addr) bool { return !in(h) }) {
			return
		}
	}
	for number, c := range d.cases {
		t.Log(number, c.Says, c.Breakdown())
	}
	t.Errorf("got the alerts %v, want one, of %d customers", d.alarms, len(hosts))
}

// Routers that export one direction, or some of the replies. What customers send is enough.
func TestOneDirection(t *testing.T) {
	t.Parallel()
	outbound := func(r *flow.Record) bool { return subscriber.Network.Contains(r.Src.NetIP()) }
	f := func(name string, found bool, seen func(*flow.Record) bool) {
		t.Run(name, func(t *testing.T) {
			dir := t.TempDir()
			a := startConfigured(t, dir, func(config string) string { return config + fmt.Sprintf("  customers: [%s]\n", subscriber.Network) })
			begin := time.Now().Add(-ispRounds * ispRound)
			var records []flow.Record
			for round := range ispRounds {
				records = append(records, slices.DeleteFunc(peersAndTelevisions(round, begin), func(r flow.Record) bool { return !seen(&r) })...)
			}
			a.deliver(records)
			a.awaitRanked() // an alert takes two epochs
			d := a.desk(dir)
			d.wantInnocent(t, slices.Concat(televisions, households)...)
			if found {
				d.wantOneCase(t, edgeBots)
			}
		})
	}
	f("outbound only", true, outbound)
	f("inbound only", false, func(r *flow.Record) bool { return !outbound(r) })
	f("half of the return paths", true, func(r *flow.Record) bool { return outbound(r) || r.Src[15]%2 == 0 })
}

// A day at 1:1000, outbound only: a scanner, a spammer and a P2P botnet of which a feed lists five. A ring
// of three has the same lists.
func TestSampledDay(t *testing.T) {
	t.Parallel()
	dir, log := t.TempDir(), peer.FreeTCP(t)
	a := startConfigured(t, dir, func(config string) string {
		return config + fmt.Sprintf("  customers: [%s]\n  feeds: {honeypot: {path: %q, role: infected}}\n", subscriber.Network, feedFile(t, edgeBots[:5]...)) +
			fmt.Sprintf("log: {listen: %q}\ndetector: {name: box1, listen: %q}\n", log, peer.FreeTCP(t))
	})
	a.sampling = 1000
	end := time.Now()
	s := &situations{rng: rand.New(rand.NewPCG(31, 0)), begin: end.Add(-23 * time.Hour)}
	for i := range 20 * len(edgeBots) { // 20,000 packets a day each, to peers with ports of their own
		to := s.rng.IntN(600)
		s.flow(edgeBots[i/20], outsider(26, to), s.ephemeral(), uint16(10_000+to), time.Duration(s.rng.Int64N(int64(23*time.Hour))),
			exchange{proto: 17, packets: [2]uint64{1000}, bytes: [2]uint64{70_000}})
		s.records[i].Sampling = a.sampling
	}
	router := subscriber.NewRouter(subscriber.View{Sampling: a.sampling, Outbound: true}, 1, func(r *flow.Record) { s.records = append(s.records, *r) })
	for name, hosts := range map[string][]netip.Addr{"household": households[:20], "scanner": telnetScanner, "spammer": spammer} {
		kind, _ := subscriber.Named(name)
		for n, h := range hosts {
			kind.Play(router, h, s.begin, end, uint64(n))
		}
	}
	for _, h := range households {
		s.sometime(h, outsider(23, s.rng.IntN(400)), 443, exchange{6, [2]uint8{flow.TCPAck}, [2]uint64{1000}, [2]uint64{52_000}, 0})
		s.records[len(s.records)-1].Sampling = a.sampling
	}
	a.deliver(s.records)
	a.awaitRanked()
	a.awaitRanked()
	d := a.desk(dir)
	d.wantInfected(t, telnetScanner, "scan", "sampled")
	d.wantInfected(t, spammer, "spam", "")
	d.wantInfected(t, edgeBots, "shared-peers", "one of 60 customers")
	d.wantInnocent(t, households...)
	sameListsInRing(t, a, log)
}
