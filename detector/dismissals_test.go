package detector

import (
	"fmt"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/federation/memlog"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

const allInfected = p2pBots - 1 + scanners // of infectedLog

func nameOf(i uint32) string { return host(i).Pseudonym.Text(0) }

func mustAsk(t *testing.T, d *Detector, want int, says, method, path, body string) {
	t.Helper()
	if code, answer := ask(d, method, path, body); code != want || !strings.Contains(answer, says) {
		t.Fatalf("%s %s %s: got %d %s, want %d and %q", method, path, body, code, answer, want, says)
	}
}

func dismiss(t *testing.T, d *Detector, pseudonym, kind string) {
	t.Helper()
	body := fmt.Sprintf(`{"pseudonym": %q, "kind": %q, "reason": "an audit", "days": 1, "by": "anna"}`, pseudonym, kind)
	mustAsk(t, d, http.StatusOK, "an audit", http.MethodPost, "/api/v1/dismissals", body)
}

func wantInfected(t *testing.T, d *Detector, when string, want int) {
	t.Helper()
	if got := getJSON[api.Infected](t, d, "/api/v1/infected").Total; got != want {
		t.Fatalf("%s: got %d infected, want %d", when, got, want)
	}
}

// closeAndRank ends a slice, and waits for its epoch.
func closeAndRank(t *testing.T, l *memLog, d *Detector, s flow.Slice) {
	t.Helper()
	l.close(s)
	wait(t, "the epoch", func() bool { return d.rankedSlice() == s })
}

// A dismissal and its undo act without another epoch, on every answer.
func TestDismissAndUndo(t *testing.T) {
	d := boot(t, infectedLog(), t.TempDir(), testConfig())
	settled(t, d)
	scanner := nameOf(firstScanner)
	before := explained(t, d, scanner)
	dismiss(t, d, scanner, "scan")
	dismiss(t, d, nameOf(firstBot), "overlay")
	wantInfected(t, d, "after two dismissals", allInfected-2)

	h := explained(t, d, scanner)
	withdrawn := []api.WithdrawnFinding{{Part: before.Findings[0], By: api.ByDismissal, Dismissal: "scan"}}
	if h.BotScore != 0 || h.State != "" || !reflect.DeepEqual(h.Withdrawn, withdrawn) {
		t.Errorf("got score %d, state %q and %+v, want only %+v", h.BotScore, h.State, h.Withdrawn, withdrawn)
	}
	end := d.cfg.end(firstSlice)
	want := api.Dismissal{Pseudonym: scanner, Kind: "scan", Reason: "an audit", By: "anna", Since: end, Until: end.Add(24 * time.Hour)}
	if all := getJSON[api.Dismissals](t, d, "/api/v1/dismissals").Dismissals; len(all) != 2 || all[1] != want || !slices.Equal(h.Dismissals, all[1:]) {
		t.Errorf("got %+v, and %+v of the host, want %+v last", all, h.Dismissals, want)
	}
	c := getJSON[api.CaseDetails](t, d, fmt.Sprint("/api/v1/cases/", h.Case))
	for _, m := range c.Members {
		if m.Dismissed != (m.Pseudonym == scanner) {
			t.Errorf("got the member %+v", m)
		}
	}
	if c.Dismissed != 1 || c.State != cases.Open {
		t.Errorf("got %d dismissed in a case that is %s, want 1 in an open one", c.Dismissed, c.State)
	}
	mustAsk(t, d, http.StatusOK, `{"dismissals":[]}`, http.MethodDelete, "/api/v1/dismissals/"+scanner+"/scan", "")
	if got := explained(t, d, scanner); !reflect.DeepEqual(got, before) {
		t.Errorf("after the undo: got %+v, want %+v", got, before)
	}
}

func TestRefusedDismissals(t *testing.T) {
	l := infectedLog()
	d := boot(t, l, t.TempDir(), testConfig())
	settled(t, d)
	scanner, messages := nameOf(firstScanner), len(l.Entries())
	f := func(want int, says, pseudonym, fields string) {
		t.Helper()
		mustAsk(t, d, want, says, http.MethodPost, "/api/v1/dismissals", fmt.Sprintf(`{"pseudonym": %q, %s}`, pseudonym, fields))
	}
	f(http.StatusNotFound, "it has scan", scanner, `"kind": "spam", "reason": "relay"`)
	f(http.StatusNotFound, "no finding of any kind", nameOf(999_999), `"kind": "spam", "reason": "relay"`)
	f(http.StatusBadRequest, "kind of that group", scanner, `"kind": "rank", "reason": "relay"`)
	f(http.StatusBadRequest, "kind: want", scanner, `"reason": "relay"`)
	f(http.StatusBadRequest, "say why", scanner, `"kind": "scan", "reason": " "`)
	f(http.StatusBadRequest, "looks like an address", scanner, `"kind": "scan", "reason": "it is 192.0.2.1"`)
	f(http.StatusBadRequest, "by: word 1", scanner, `"kind": "scan", "reason": "audit", "by": "192.0.2.1"`)
	f(http.StatusBadRequest, "1 to 365, got 0", scanner, `"kind": "scan", "reason": "audit", "days": 0`)
	f(http.StatusBadRequest, "1 to 365, got 366", scanner, `"kind": "scan", "reason": "audit", "days": 366`)
	f(http.StatusBadRequest, "unknown field", scanner, `"kind": "scan", "reason": "audit", "undo": true`)
	f(http.StatusBadRequest, `"pseudonym: want one such as`, "192.0.2.1", `"kind": "scan", "reason": "audit"`)
	mustAsk(t, d, http.StatusNotFound, "no dismissal", http.MethodDelete, "/api/v1/dismissals/"+scanner+"/scan", "")
	if got := len(l.Entries()); got != messages {
		t.Fatalf("got %d messages in the log, want %d as before", got, messages)
	}

	dismiss(t, d, scanner, "scan")
	last := uint64(len(l.Entries()))
	for i := range uint32(cases.MaxDismissals - 1) {
		last = l.append(wire.Dismissal{Host: wire.Name{Pseudonym: host(100_000 + i).Pseudonym}, Kind: "spam", Days: 1, Reason: "relay"}, last)
	}
	wait(t, "the dismissals", func() bool { return d.Status().Position == last })
	f(http.StatusConflict, "10000 dismissals are in force", nameOf(firstScanner+1), `"kind": "scan", "reason": "audit"`)
	f(http.StatusOK, "longer", scanner, `"kind": "scan", "reason": "longer"`)
}

// A case whose customers are all dismissed needs no verdict and raises no alert, whatever outside hosts it has.
func TestDismissedCase(t *testing.T) {
	l := infectedLog()
	d := boot(t, l, t.TempDir(), testConfig())
	settled(t, d)
	closeAndRank(t, l, d, firstSlice+1) // a search's group raises its alert in the second epoch
	number := explained(t, d, nameOf(firstBot)).Case
	f := func(state string, alerted float64) {
		t.Helper()
		known := d.Cases()
		var got float64
		for series, hosts := range scrape(t, "case_alarm_hosts", collectAlarms, known) {
			if strings.HasPrefix(series, fmt.Sprint(number, " ")) {
				got += hosts
			}
		}
		if x := known.Find(number); x.State() != state || got != alerted {
			t.Errorf("got a case that is %s with %v hosts in its alert, want %s with %v", x.State(), got, state, alerted)
		}
	}
	f(cases.Open, p2pBots)
	for i := range uint32(p2pBots - 2) {
		dismiss(t, d, nameOf(firstBot+1+i), "overlay")
	}
	f(cases.Open, 2)
	dismiss(t, d, nameOf(firstBot), "overlay")
	f(cases.Dismissed, 0)
	mustAsk(t, d, http.StatusOK, "", http.MethodDelete, "/api/v1/dismissals/"+nameOf(firstBot)+"/overlay", "")
	f(cases.Open, 2)
}

// A dismissal survives a kill before the checkpoint of the cases, and after that the loss of the disk and
// of its message. It follows a rotation of the keys, keeps its customer from being quiet, and expires.
func TestDismissalLasts(t *testing.T) {
	peer.Slow(t, "restarts a detector again and again")
	l, dir, cfg := infectedLog(), t.TempDir(), testConfig()
	cfg.SnapshotSlices = 1
	d := boot(t, l, dir, cfg)
	settled(t, d)
	for s := firstSlice + 1; s <= firstSlice+5; s++ { // until the customers are idle
		closeAndRank(t, l, d, s)
	}
	dismiss(t, d, nameOf(firstScanner), "scan")
	want := getJSON[api.Dismissals](t, d, "/api/v1/dismissals").Dismissals
	check := func(when string) {
		t.Helper()
		if got := getJSON[api.Dismissals](t, d, "/api/v1/dismissals").Dismissals; !slices.Equal(got, want) {
			t.Fatalf("%s: got %+v, want %+v", when, got, want)
		}
	}
	l.SetFault(func(call int) memlog.Fault {
		if call > 2 { // after the two that append the Close
			return memlog.Refuses
		}
		return memlog.Works
	})
	closeAndRank(t, l, d, firstSlice+6)
	stop(t, d)
	l.SetFault(nil)
	d = boot(t, l, dir, cfg)
	settled(t, d)
	check("only in the snapshot")
	wantInfected(t, d, "after a restart", allInfected-1)

	closeAndRank(t, l, d, firstSlice+10)
	if quiet := getJSON[api.Overview](t, d, "/api/v1/overview").Quiet; quiet != allInfected-1 {
		t.Errorf("got %d quiet customers, want %d", quiet, allInfected-1)
	}
	renamed := wire.Name{Pseudonym: flow.Pseudonym{7}, Generation: 1}
	l.append(wire.Names{Now: map[wire.Name]wire.Name{{Pseudonym: host(firstScanner).Pseudonym}: renamed}}, 0)
	want[0].Pseudonym = renamed.Pseudonym.Text(1)
	closeAndRank(t, l, d, firstSlice+11)
	check("after a rotation")

	stop(t, d)
	l.Drop(uint64(len(l.Entries())) - 1)
	d = boot(t, l, t.TempDir(), cfg)
	settled(t, d)
	closeAndRank(t, l, d, firstSlice+4+cfg.day())
	check("only in the checkpoint")
	if h := explained(t, d, want[0].Pseudonym); !slices.Equal(h.Dismissals, want) || h.State != "" {
		t.Errorf("got the host %+v, want it on no list, with %+v", h, want)
	}
	closeAndRank(t, l, d, firstSlice+5+cfg.day())
	want = nil
	check("a day later")
}

// Each member of a ring shows the dismissal that another one took.
func TestDismissalInRing(t *testing.T) {
	l, owners := newMemLog(), make([]byte, flow.Shards)
	all := []*Detector{bootMember(t, l, "a", frozen), bootMember(t, l, "b", frozen)}
	for s := range owners {
		owners[s] = byte(s % 2)
	}
	at := replayFor(t, l, infectedLog().Entries(), []wire.Member{all[0].members.self, all[1].members.self}, owners)
	for i, d := range all {
		wait(t, "the epoch", func() bool { e := d.newest.Load(); return e != nil && e.Close == at })
		dismiss(t, d, nameOf(firstScanner+uint32(i)), "scan")
	}
	for _, d := range all {
		wait(t, "both dismissals", func() bool { return len(d.Cases().Dismissals) == 2 })
	}
	for _, d := range all {
		wantInfected(t, d, d.members.self.Name, allInfected-2)
		if h := explained(t, d, nameOf(firstScanner)); len(h.Dismissals) != 1 || h.BotScore != 0 {
			t.Errorf("%s: got %+v", d.members.self.Name, h)
		}
	}
}

func TestWithdrawn(t *testing.T) {
	l := infectedLog()
	d := boot(t, l, t.TempDir(), testConfig())
	settled(t, d)
	mustAsk(t, d, http.StatusOK, `{"withdrawn":[]}`, http.MethodGet, "/api/v1/withdrawn", "")
	var want []api.Withdrawal
	botnet := explained(t, d, nameOf(firstBot)).Case
	for i := range uint32(p2pBots - 1) {
		want = append(want, api.Withdrawal{Pseudonym: nameOf(firstBot + i), Kind: "overlay", By: api.ByVerdict, Case: botnet})
	}
	const absent = 999_999
	l.append(wire.Rules{Collector: "pop", Exempt: map[string][]wire.Host{"c2": {{Host: host(absent)}}}}, 0)
	want = append(want,
		api.Withdrawal{Pseudonym: nameOf(absent), Kind: "c2", By: api.ByExemption},
		api.Withdrawal{Pseudonym: nameOf(absent), Kind: "popular-server", By: api.ByExemption},
		api.Withdrawal{Pseudonym: nameOf(firstScanner), Kind: "scan", By: api.ByDismissal})
	mustAsk(t, d, http.StatusOK, "", http.MethodPost, fmt.Sprintf("/api/v1/cases/%d/verdict", botnet), `{"is": "harmless", "reason": "application"}`)
	dismiss(t, d, nameOf(firstScanner), "scan")
	slices.SortStableFunc(want, func(a, b api.Withdrawal) int { return strings.Compare(a.Pseudonym, b.Pseudonym) })
	if got := getJSON[api.Withdrawals](t, d, "/api/v1/withdrawn").Withdrawn; !slices.Equal(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
	for name, by := range map[string]string{nameOf(firstBot): api.ByVerdict, nameOf(absent): api.ByExemption} {
		if h := explained(t, d, name); len(h.Withdrawn) == 0 || h.Withdrawn[0].By != by || h.List != "" {
			t.Errorf("got %+v, want a host on no list, cleared by %s", h, by)
		}
	}
}
