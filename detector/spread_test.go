package detector

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

// The hosts of edgeLog. Those below firstOutside are customers.
const (
	edgeCustomers = 90
	firstOutside  = 1000
	popularServer = 1000 // all customers call it
	beaconServer  = 1001 // customers 0 to 11 call it on a clock
	outsideCaller = 1002 // calls customers 20 to 25 on a clock, at different hours
	listedServer  = 1003 // a feed lists it, and customers 30 to 35 call it
	outsideBot    = 1100 // 12 outside hosts form an overlay with customers 40 to 63
	firstLeaf     = 2000 // customer i alone calls firstLeaf+i
	edgeSlice     = 12 * time.Hour
)

// edgeLog writes three slices of the traffic at an ISP's edge.
func edgeLog() *memLog {
	l := newMemLog()
	rng := rand.New(rand.NewPCG(5, 5))
	c := newFakeCollector(l, "pop-a")
	s := firstSlice
	byShard := map[flow.Shard][]flow.Contact{}
	call := func(from, to uint32, port uint16, second int) {
		ms := int64(s)*edgeSlice.Milliseconds() + int64(second)*1000
		k := flow.Contact{
			Local: host(from), Remote: host(to), Slice: s, FirstMS: ms, LastMS: ms, Proto: 17, Port: port, Opened: true,
			Out: flow.Counters{Flows: 1, Packets: 3, Bytes: 300}, Bits: flow.BitOut | flow.BitAnswered,
		}
		if isMutual := (from+to)%5 > 0; isMutual {
			k.In = k.Out
			k.Bits |= flow.BitIn
		}
		if from < firstOutside {
			k.Bits |= flow.BitCustomer
		}
		if to < firstOutside {
			k.Bits |= flow.BitRemoteCustomer
		}
		for _, half := range []flow.Contact{k, k.Flip()} {
			byShard[half.Local.Shard] = append(byShard[half.Local.Shard], half)
		}
	}
	beacon := func(from, to uint32, hours int) {
		for second := 0; second < hours*3600; second += 580 + rng.IntN(40) {
			call(from, to, 8080, second)
		}
	}
	var bots []uint32
	for i := range uint32(12) {
		bots = append(bots, 40+i, 52+i, outsideBot+i)
	}
	overlay := botLinks(rng, bots)
	l.append(wire.Seeds{Source: "feed", Hosts: []wire.Seed{{Host: host(listedServer), Role: wire.C2}, {Host: host(outsideBot)}, {Host: host(40)}}}, 0)
	for ; s < firstSlice+3; s++ {
		for i := range uint32(edgeCustomers) {
			if s == firstSlice || i%2 == 0 {
				call(i, popularServer, uint16(7000+i%11), 0)
				call(i, firstLeaf+i, 9000, 0)
			}
			for range 4 {
				call(i, 3000+rng.Uint32N(400), 9001, 0)
			}
		}
		for i := range uint32(12) {
			beacon(i, beaconServer, 12)
		}
		for i := range uint32(6) {
			beacon(outsideCaller, 20+i, 12-int(i))
			call(30+i, listedServer, uint16(14000+i), 0)
			call(70+i, 80+i, 5000, 0)
		}
		for i, link := range overlay {
			if s == firstSlice || i%3 == 0 {
				call(link[0], link[1], uint16(20000+link[0]+link[1]), 0)
			}
		}
		for shard, contacts := range byShard {
			c.batches = append(c.batches, wire.Message{Key: wire.BatchKey(shard), Payload: wire.AppendBatch(nil, shard, contacts)})
		}
		clear(byShard)
		c.end(s)
		l.close(s)
	}
	return l
}

// bootEdge returns a detector alone and a ring of three, which have all ranked edgeLog. Member i owns the
// shards that leave i when divided by three.
func bootEdge(t *testing.T) (alone *Detector, ring []*Detector) {
	t.Helper()
	cfg := testConfig()
	cfg.Slice, cfg.Window = edgeSlice, 4*edgeSlice
	ownLog, l := newMemLog(), newMemLog()
	alone = boot(t, ownLog, t.TempDir(), cfg)
	var members []wire.Member
	for _, name := range []string{"a", "b", "c"} {
		cfg.Name, cfg.Listen, cfg.Patience = name, "127.0.0.1:0", time.Minute
		d, err := tryBoot(t, l, t.TempDir(), cfg, frozen)
		if err != nil {
			t.Fatal(err)
		}
		ring = append(ring, d)
		members = append(members, d.members.self)
	}
	owners := make([]byte, flow.Shards)
	for s := range owners {
		owners[s] = byte(s % 3)
	}
	awaitClose := func(d *Detector, at uint64) {
		wait(t, "the epoch", func() bool { e := d.newest.Load(); return e != nil && e.Close == at })
	}
	// A slice at a time: a detector that skips an epoch numbers and dates its cases differently.
	var slice []wire.Entry
	for _, entry := range edgeLog().Entries() {
		slice = append(slice, entry)
		if entry.Key != wire.CloseKey {
			continue
		}
		awaitClose(alone, replayFor(t, ownLog, slice, nil, nil))
		at := replayFor(t, l, slice, members, owners)
		for _, d := range ring {
			awaitClose(d, at)
		}
		slice = nil
	}
	return alone, ring
}

func hostPath(i uint32) string { return "/api/v1/hosts/" + host(i).Pseudonym.Text(0) }

// wantSame checks that some detectors answer a request as one does that is alone.
func wantSame(t *testing.T, alone *Detector, ring []*Detector, path string) {
	t.Helper()
	code, want := ask(alone, http.MethodGet, path, "")
	if code != http.StatusOK {
		t.Fatalf("%s alone: got %d %s", path, code, want)
	}
	for _, d := range ring {
		_, got := ask(d, http.MethodGet, path, "")
		if got == want {
			continue
		}
		same := 0
		for same < min(len(got), len(want)) && got[same] == want[same] {
			same++
		}
		from := max(0, same-100)
		t.Errorf("%s on %s, from byte %d: got\n%.300s\nwant\n%.300s", path, d.members.self.Name, from, got[from:], want[from:])
	}
}

// caseMembers returns the members of a case, by pseudonym.
func caseMembers(t *testing.T, d *Detector, number uint32) map[string]api.CaseMember {
	t.Helper()
	c := getJSON[api.CaseDetails](t, d, fmt.Sprintf("/api/v1/cases/%d", number))
	members := map[string]api.CaseMember{}
	for _, m := range c.Members {
		members[m.Pseudonym] = m
	}
	return members
}

// The links of an outside host are on the nodes of its customers. Yet every node answers as a detector alone.
func TestSpreadHosts(t *testing.T) {
	peer.Slow(t, "runs several detectors")
	alone, ring := bootEdge(t)
	of := func(i uint32) api.Host { return explained(t, alone, host(i).Pseudonym.Text(0)) }
	overlay, star := of(outsideBot).Case, of(listedServer).Case
	if overlay == 0 || star == 0 || len(of(beaconServer).Beats) != 10 || len(of(outsideCaller).Beats) < 3 {
		t.Fatalf("alone: got cases %d and %d, beats %+v and %+v, want two cases and beats of both hosts",
			overlay, star, of(beaconServer).Beats, of(outsideCaller).Beats)
	}

	t.Run("streams", func(t *testing.T) {
		wantSame(t, alone, ring, "/api/v1/scores")
		wantSame(t, alone, ring, "/api/v1/links")
	})
	t.Run("hosts", func(t *testing.T) {
		hosts := []uint32{popularServer, beaconServer, outsideCaller, listedServer}
		for i := range uint32(6) {
			hosts = append(hosts, i, 20+i, 40+i, 70+i, 80+i, outsideBot+i, firstLeaf+i)
		}
		for _, i := range hosts {
			for _, query := range []string{"", "?peers=0", "?peers=3", "?peers=10000"} {
				wantSame(t, alone, ring, hostPath(i)+query)
			}
		}
	})
	t.Run("cases", func(t *testing.T) {
		for _, number := range []uint32{overlay, star} {
			wantSame(t, alone, ring, fmt.Sprintf("/api/v1/cases/%d", number))
			wantSame(t, alone, ring, fmt.Sprintf("/api/v1/cases/%d?top=2&offset=1", number))
			wantSame(t, alone, ring, fmt.Sprintf("/api/v1/cases/%d/links", number))
		}
	})
	t.Run("seeds", func(t *testing.T) {
		leaf := fmt.Sprintf(`{"hosts": [%q, %q]}`, host(firstLeaf).Pseudonym.Text(0), host(9999).Pseudonym.Text(0))
		for _, d := range []*Detector{alone, ring[0]} {
			if code, body := ask(d, http.MethodPost, "/api/v1/seeds", leaf); code != http.StatusOK {
				t.Fatalf("new seeds: got %d %s", code, body)
			}
		}
		for _, d := range append(ring, alone) {
			wait(t, "the new seeds", func() bool { return len(d.Seeds()) == 5 })
		}
		wantSame(t, alone, ring, "/api/v1/seeds")
	})
}

// Without one member, the others never give a part of a host for the whole.
func TestSpreadHostsWithoutMember(t *testing.T) {
	peer.Slow(t, "runs several detectors")
	alone, ring := bootEdge(t)
	stop(t, ring[2])
	ring = ring[:2]
	isLost := func(customer uint32) bool { return host(customer).Shard%3 == 2 }
	wantUnavailable := func(i uint32) {
		t.Helper()
		for _, d := range ring {
			code, body := ask(d, http.MethodGet, hostPath(i), "")
			if code != http.StatusServiceUnavailable || !strings.Contains(body, "detector c does not answer") {
				t.Errorf("host %d on %s: got %d %.200s, want 503 that names c", i, d.members.self.Name, code, body)
			}
		}
	}
	for _, i := range []uint32{popularServer, beaconServer, outsideCaller, listedServer} {
		wantUnavailable(i)
	}
	for i := uint32(30); i < 36; i++ {
		if isLost(i) { // the others know its case, but not its links
			wantUnavailable(i)
		}
	}
	for i := uint32(70); i < 80; i++ {
		if isLost(i) {
			wantUnavailable(i)
			wantUnavailable(firstLeaf + i)
			continue
		}
		wantSame(t, alone, ring, hostPath(i))
		wantSame(t, alone, ring, hostPath(firstLeaf+i))
	}
	server := host(listedServer).Pseudonym.Text(0)
	star := explained(t, alone, server).Case
	whole := caseMembers(t, alone, star)
	for _, d := range ring {
		for _, path := range []string{"/api/v1/scores", "/api/v1/links"} {
			if got := streamed(t, d, path); !strings.HasSuffix(got, "}\n{\"missing\":[\"c\"]}\n") {
				t.Errorf("%s on %s: ends with %q, want c missing", path, d.members.self.Name, got[max(0, len(got)-100):])
			}
		}
		members := caseMembers(t, d, star)
		if got := members[server].Partners; got != 0 || whole[server].Partners != 6 {
			t.Errorf("the server on %s: got %d of %d partners, want none of 6", d.members.self.Name, got, whole[server].Partners)
		}
		for i := uint32(30); i < 36; i++ {
			if got := members[host(i).Pseudonym.Text(0)].Partners; !isLost(i) && got != 1 {
				t.Errorf("customer %d on %s: got %d partners, want 1", i, d.members.self.Name, got)
			}
		}
	}
}
