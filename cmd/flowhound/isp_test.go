package main

import (
	"fmt"
	"net/netip"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// The everyday situations of an access ISP, all at once in one appliance that receives IPFIX.
func TestEverydaySituations(t *testing.T) {
	t.Parallel()
	dir, log := t.TempDir(), peer.FreeTCP(t)
	a := startConfigured(t, dir, func(config string) string {
		return config + fmt.Sprintf("  customers: [%s]\n  feeds: {feodo: {path: %q, role: c2}, honeypot: {path: %q, role: infected}}\n",
			subscriber.Network, feedFile(t, slices.Concat(listedServers, listedScanners)...), feedFile(t, plugs[0])) +
			fmt.Sprintf("log: {listen: %q}\ndetector: {name: box1, listen: %q}\n", log, peer.FreeTCP(t))
	})
	begin := time.Now().Add(-ispRounds * ispRound)
	for round := range ispRounds {
		a.deliver(situationsIn(round, begin))
	}
	d := a.desk(dir)
	t.Run("a telnet scan of 20,000 hosts", func(t *testing.T) {
		d.wantInfected(t, telnetScanner, "scan", `\b(1[5-9]|2[0-4]),\d{3} addresses on TCP 23\b`)
	})
	t.Run("spam to 1,500 mail servers", func(t *testing.T) { d.wantInfected(t, spammer, "spam", `\b1,[0-7]\d\d `) })
	t.Run("a UDP flood of 23.5 GB", func(t *testing.T) {
		number := d.wantInfected(t, flooder, "flood", `UDP`)
		if m, in := d.members[number][floodVictim]; in && m.ActsAs != finding.Victim {
			t.Errorf("the victim is a member: %+v", m)
		}
	})
	t.Run("a GRE flood", func(t *testing.T) { d.wantInfected(t, greFlooder, "flood", `GRE packets`) })
	t.Run("an HTTP flood beside a load balancer", func(t *testing.T) {
		d.wantInfected(t, httpFlooder, "flood", `opened 10,\d{3} connections to port 80`)
		d.wantInnocent(t, loadBalancer...)
	})
	t.Run("carpet bombing of a /24", func(t *testing.T) {
		d.wantInfected(t, carpetBomber, "flood", `UDP packets to 256 addresses`)
		if found := d.infected[carpetBomber[0]].Findings; len(found) != 1 {
			t.Errorf("got %+v, want the flood alone", found)
		}
	})
	t.Run("one customer and three beacon to a listed server", func(t *testing.T) {
		d.wantInfected(t, loneCaller, "c2", "feodo")
		d.wantInfected(t, threeCallers, "c2", "feodo")
	})
	t.Run("eight connect to a listed server, and eight hold one connection", func(t *testing.T) {
		d.wantInfected(t, eightCallers, "c2", "feodo")
		d.wantInfected(t, eightHolders, "c2", "feodo")
	})
	t.Run("30 bots hold a connection to an unlisted server and scan", func(t *testing.T) {
		d.wantInfected(t, slices.Concat(thirtyBots, telnetScanner), "scan", `TCP 23\b`)
	})
	t.Run("a listed outsider scans all customers once", func(t *testing.T) {
		d.wantInnocent(t, append(slices.Clone(households), listedScanners[0])...)
	})
	t.Run("a listed outsider scans them every 30 seconds", func(t *testing.T) {
		d.wantInnocent(t, append(slices.Clone(households), listedScanners[1])...)
		if i := slices.IndexFunc(households, func(h netip.Addr) bool { return d.watch[h].Score > 0 }); i >= 0 {
			t.Errorf("%s is on the watch list: %+v", households[i], d.watch[households[i]])
		}
	})
	t.Run("one household with a smart plug is listed", func(t *testing.T) {
		d.wantInnocent(t, append(slices.Clone(plugs[1:]), plugMaker)...)
		d.wantInfected(t, plugs[:1], "listed", "honeypot")
	})
	t.Run("nobody else is infected, and no outside host is listed", func(t *testing.T) {
		want := slices.Concat(telnetScanner, spammer, flooder, greFlooder, httpFlooder, carpetBomber,
			loneCaller, threeCallers, eightCallers, eightHolders, thirtyBots, plugs[:1])
		if len(d.infected) != len(want) {
			t.Errorf("%d hosts are infected, want %d: %v", len(d.infected), len(want), d.infected)
		}
		for h := range d.watch {
			if !subscriber.Network.Contains(h) {
				t.Errorf("%s is on the watch list", h)
			}
		}
	})
	t.Run("rings of one and three have the same lists", func(t *testing.T) { sameListsInRing(t, a, log) })
	t.Run("one verdict clears all hosts of a case", func(t *testing.T) { clearedByVerdict(t, a, dir) })
}

// sameListsInRing lets two detectors join the ring of an appliance that ranked alone.
func sameListsInRing(t *testing.T, first *appliance, log string) {
	alone := &appliance{t: t, http: first.http}
	alone.awaitRanked()
	want := alone.lists()
	for i, member := range joinRing(t, first, log) {
		if got := member.lists(); got != want || !strings.HasPrefix(got, "infected ") {
			t.Errorf("member %d of three has\n%swant\n%s", i+1, got, want)
		}
	}
}

// joinRing starts two more detectors, and returns all three once they rank together.
func joinRing(t *testing.T, first *appliance, log string) []*appliance {
	ring := []*appliance{{t: t, http: first.http}}
	inviter := &pair{t: t, detector: first.cmd.Args[len(first.cmd.Args)-1]}
	for _, name := range []string{"box2", "box3"} {
		dir := t.TempDir()
		inviter.invite(dir, name)
		config, address, _ := writeConfig(t, dir)
		add(t, config, fmt.Sprintf("detector: {name: %s, listen: %q}\nlog: {url: \"nats://%s\"}\n", name, peer.FreeTCP(t), log))
		ring = append(ring, startRole(t, "detector", config, appliance{http: address}))
	}
	for _, member := range ring {
		member.await("readiness", hangTimeout, member.ready)
		member.await("epoch of three members", hangTimeout, func() bool {
			var all api.Members
			var page api.Infected
			member.getJSON("/api/v1/members", &all)
			member.getJSON("/api/v1/infected?top=0", &page)
			// Not by hosts: the shard key is random, and may give a node none of a few customers.
			owners := slices.DeleteFunc(all.Members, func(m api.Member) bool { return m.Shards == 0 })
			return len(owners) == len(ring) && page.Epoch.SentBytes > 0
		})
	}
	return ring
}

// clearedByVerdict judges the case of the telnet scanners harmless.
func clearedByVerdict(t *testing.T, shared *appliance, dir string) {
	a, scanners := &appliance{t: t, http: shared.http}, slices.Concat(thirtyBots, telnetScanner)
	before := a.desk(dir)
	number := before.wantInfected(t, scanners, "scan", "")
	if status, said := invoke(t, "judge", fmt.Sprint(number), "harmless", "--reason", "measurement", "--server", a.http); status != 0 {
		t.Fatal(said)
	}
	a.await("end of the alert", hangTimeout, func() bool { return a.alarms()[number] == "" })
	after := a.desk(dir)
	for _, h := range scanners {
		if after.infected[h].Score+after.watch[h].Score > 0 {
			t.Errorf("%s: infected %+v, watch %+v, want it on no list", h, after.infected[h], after.watch[h])
		}
	}
	if got, want := len(after.infected), len(before.infected)-len(scanners); got != want {
		t.Errorf("%d hosts are infected, want the other %d", got, want)
	}
}
