package detector

import (
	"net/http"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

// absent is a subscriber without traffic in infectedLog.
const absent = 900_000

// joinSome tells that the first scanner and the first bot of infectedLog are addresses of the second ones,
// and that the third scanner is one of a subscriber without traffic.
func joinSome(l *memLog) {
	tenures := wire.Tenures{Collector: "pop"}
	for _, pair := range [][2]uint32{{firstScanner, firstScanner + 1}, {firstBot, firstBot + 1}, {firstScanner + 2, absent}} {
		q := wire.Question{Host: wire.Name{Pseudonym: host(pair[0]).Pseudonym}, At: uint32(firstSlice)}
		tenures.Held = append(tenures.Held, wire.Tenure{Question: q, Subscriber: wire.Host{Host: host(pair[1])}, From: 1, Until: q.At})
	}
	l.append(tenures, 0)
}

// A join makes nobody new, and an address still answers for what it did.
func TestJoins(t *testing.T) {
	l, dir, cfg := infectedLog(), t.TempDir(), testConfig()
	cfg.SnapshotSlices = 1
	d := boot(t, l, dir, cfg)
	settled(t, d)
	address, subscriber := nameOf(firstScanner+2), nameOf(absent)
	before := explained(t, d, address)
	mustAsk(t, d, http.StatusOK, "botnet", http.MethodPost, "/api/v1/cases/1/verdict", `{"is": "botnet"}`)
	mustAsk(t, d, http.StatusOK, "botnet", http.MethodPost, "/api/v1/cases/2/verdict", `{"is": "botnet"}`)
	closeAndRank(t, l, d, firstSlice+1)
	known := d.Cases()

	joinSome(l)
	closeAndRank(t, l, d, firstSlice+2)
	wantInfected(t, d, "after the joins", allInfected-2)
	e, _ := d.Epoch()
	if events := happened(e, known, d.Cases()); len(events) > 0 {
		t.Errorf("got the events %+v, want none", events)
	}
	if got := len(d.Cases().Roster.Records); got != allInfected-2 {
		t.Errorf("got %d records in the roster, want %d", got, allInfected-2)
	}
	byAddress, bySubscriber := explained(t, d, address), explained(t, d, subscriber)
	if byAddress.ListedAs != subscriber || !reflect.DeepEqual(byAddress.Findings, bySubscriber.Findings) || bySubscriber.Findings[0].Flow.Public != address {
		t.Errorf("got %+v and %+v, want the same findings", byAddress, bySubscriber)
	}
	for _, h := range []api.Host{byAddress, bySubscriber} {
		if h.Standing != before.Standing || h.Case != before.Case {
			t.Errorf("got %+v in case %d, want %+v in case %d", h.Standing, h.Case, before.Standing, before.Case)
		}
	}

	// The tenures are in the snapshot.
	stop(t, d)
	l.Drop(uint64(len(l.Entries())))
	d = boot(t, l, dir, cfg)
	settled(t, d)
	wantInfected(t, d, "after a restart", allInfected-2)

	dismiss(t, d, nameOf(firstScanner), "scan")
	wantInfected(t, d, "after the dismissal of an address", allInfected-3)
	want := []api.Withdrawal{{Pseudonym: nameOf(firstScanner + 1), Kind: "scan", By: api.ByDismissal}}
	if got := getJSON[api.Withdrawals](t, d, "/api/v1/withdrawn").Withdrawn; !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
	if h := explained(t, d, nameOf(firstScanner)); h.List != "" || len(h.Dismissals) != 1 || len(h.Withdrawn) != 1 {
		t.Errorf("got %+v, want a dismissed scan", h)
	}
	mustAsk(t, d, http.StatusOK, `{"dismissals":[]}`, http.MethodDelete, "/api/v1/dismissals/"+nameOf(firstScanner)+"/scan", "")
	wantInfected(t, d, "after the undo", allInfected-2)

	cleanAt(t, d, address, time.Now())
	wantInfected(t, d, "after the cleanup of an address", allInfected-3)
	undoCleanup(t, d, address)
	wantInfected(t, d, "after its undo", allInfected-2)
}

func TestRingJoinsAsOneNode(t *testing.T) {
	peer.Slow(t, "runs several detectors")
	full := infectedLog()
	joinSome(full)
	full.close(firstSlice + 1)
	l := newMemLog()
	ring := []*Detector{bootMember(t, l, "a", frozen), bootMember(t, l, "b", frozen)}
	owners := make([]byte, flow.Shards)
	for s := range owners {
		owners[s] = byte(s % len(ring))
	}
	at := replayFor(t, l, full.Entries(), []wire.Member{ring[0].members.self, ring[1].members.self}, owners)
	single := newMemLog()
	alone := boot(t, single, t.TempDir(), testConfig())
	replay(t, single, full.Entries())
	for _, d := range append(ring, alone) {
		wait(t, "the epoch", func() bool { e := d.newest.Load(); return e != nil && e.Close == at })
	}
	wantInfected(t, alone, "alone", allInfected-2)
	for _, d := range ring {
		if got, want := d.Scores().Infected, alone.Scores().Infected; !reflect.DeepEqual(got, want) {
			t.Errorf("%s: got %+v, want %+v", d.members.self.Name, got, want)
		}
		if got, want := d.Cases().Save(), alone.Cases().Save(); !slices.Equal(got, want) {
			t.Errorf("%s: got the cases %s, want %s", d.members.self.Name, got, want)
		}
	}
}
