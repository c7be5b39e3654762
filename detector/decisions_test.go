package detector

import (
	"bytes"
	"encoding/json"
	"fmt"
	"net/http"
	"reflect"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/shared"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

func putGarden(t *testing.T, d *Detector, status int, says string, walled ...string) {
	t.Helper()
	body, err := json.Marshal(api.Garden{Walled: walled})
	if err != nil {
		t.Fatal(err)
	}
	if code, answer := ask(d, http.MethodPut, "/api/v1/garden", string(body)); code != status || !strings.Contains(answer, says) {
		t.Fatalf("a garden of %d: got %d %s, want %d and %q", len(walled), code, answer, status, says)
	}
}

// The log gets only the changes to a garden.
func TestGarden(t *testing.T) {
	l := infectedLog()
	d := boot(t, l, t.TempDir(), testConfig())
	settled(t, d)
	walled := make([]string, 20_000)
	for i := range walled {
		walled[i] = nameOf(100_000 + uint32(i))
	}
	before := len(l.Entries())
	putGarden(t, d, http.StatusOK, `{"changed":20000}`, append(walled, walled[0])...)
	putGarden(t, d, http.StatusOK, `{"changed":0}`, walled...)
	putGarden(t, d, http.StatusOK, `{"changed":1}`, walled[1:]...)
	putGarden(t, d, http.StatusBadRequest, `"pseudonym: want one such as`, "alice")
	putGarden(t, d, http.StatusBadRequest, "at most 65536", make([]string, wire.MaxWalled+1)...)
	if got := len(l.Entries()) - before; got != 2 {
		t.Errorf("got %d new messages, want 2", got)
	}
	if !slices.Contains(getJSON[api.Names](t, d, "/api/v1/names").Hosts, walled[0]) {
		t.Error("a released customer would get no new name")
	}
}

// A decision about one customer neither scores all of them, nor replays the earlier decisions.
func TestDecisionCostsOneCustomer(t *testing.T) {
	l := infectedLog()
	d := boot(t, l, t.TempDir(), testConfig())
	settled(t, d)
	scanner, lists := nameOf(firstScanner), d.Scores()
	dismiss(t, d, nameOf(firstBot), "overlay")
	earlier := d.Cases().Dismissals
	cleanAt(t, d, scanner, time.Now())
	undoCleanup(t, d, scanner)
	putGarden(t, d, http.StatusOK, "", scanner)
	if &d.Cases().Dismissals[0] != &earlier[0] {
		t.Error("an earlier decision was replayed")
	}
	dismiss(t, d, scanner, "scan")
	mustAsk(t, d, http.StatusOK, "", http.MethodDelete, "/api/v1/dismissals/"+scanner+"/scan", "")
	if d.recentScores() != lists {
		t.Error("all customers were scored again")
	}
	wantInfected(t, d, "for the next reader", allInfected-1)

	for _, aboutAll := range []wire.Control{
		wire.Verdict{Case: 1, Is: "botnet"},
		wire.Rules{Collector: "pop", FileSharing: true},
		wire.Names{Now: map[wire.Name]wire.Name{{}: {Pseudonym: flow.Pseudonym{7}, Generation: 1}}},
	} {
		lists = d.recentScores()
		at := l.append(aboutAll, 0)
		wait(t, "the message", func() bool { return d.Status().Position == at })
		if d.recentScores() == lists {
			t.Errorf("the next decision would use the lists from before %+v", aboutAll)
		}
	}
}

// A verdict in the slice of a key rotation names its server as the console shows it.
func TestVerdictAfterNewNames(t *testing.T) {
	bot, server := flow.Host{Pseudonym: flow.Pseudonym{1}}, flow.Host{Pseudonym: flow.Pseudonym{2}}
	g := cases.Group{Members: cases.Members{{Host: bot}, {Host: server}}}
	g.Kind, g.Hosts = shared.Servers, len(g.Members)
	g.Campaign = &group.Campaign{Servers: []group.Server{{Host: server, Proto: finding.TCP, Port: 443}}}
	known := cases.New(288)
	known.Step(1, []cases.Group{g}, nil)

	renamed := wire.Name{Pseudonym: flow.Pseudonym{3}, Generation: 1}
	told := decisions{
		logged:  []wire.Decision{{At: 1, What: wire.Verdict{Case: 1, Is: cases.Botnet, Servers: &wire.Choice{renamed}}}},
		renamed: map[wire.Name]wire.Name{{Pseudonym: server.Pseudonym}: renamed},
	}
	if x := told.appliedTo(known, nil).Find(1); !x.ListsServers() {
		t.Errorf("got the endpoints %+v, want a confirmed one", x.Endpoints)
	}
}

// mixedDecisions returns decisions of all types about two scanners of infectedLog, whose order matters. They leave the
// first one infected and walled, and the second one cleaned and released under a new name.
func mixedDecisions(first uint32) []wire.Control {
	a, b := wire.Name{Pseudonym: host(first).Pseudonym}, wire.Name{Pseudonym: host(first + 1).Pseudonym}
	renamed := wire.Name{Pseudonym: host(900_000 + first).Pseudonym, Generation: 1}
	const at = uint32(firstSlice) + 60
	return []wire.Control{
		wire.Garden{Walled: []wire.Name{a, b}},
		wire.Cleanup{Host: a, Time: at},
		wire.Verdict{Case: 1, Is: "harmless", Reason: "mistake"},
		wire.Cleanup{Host: b, Time: at},
		wire.Dismissal{Host: a, Kind: "scan", Days: 1, Reason: "an audit"},
		wire.CleanupUndo{Host: b, Time: at},
		wire.Names{Now: map[wire.Name]wire.Name{b: renamed}},
		wire.Verdict{Case: 1, Is: "open", Note: "the wrong case"},
		wire.CleanupUndo{Host: a, Time: at},
		wire.Cleanup{Host: renamed, Time: at},
		wire.Dismissal{Host: a, Kind: "scan", Undo: true},
		wire.Garden{Released: []wire.Name{renamed}},
		wire.Verdict{Case: 1, Is: "botnet"},
	}
}

// A ring of three and a single detector, each with a log of its own, show the same after each decision. So does the
// single one after a restart, and after it has lost its disk and the log has dropped the decisions.
func TestDecisionsAgree(t *testing.T) {
	single, dir := infectedLog(), t.TempDir()
	cfg := testConfig()
	cfg.SnapshotSlices = 1
	alone := boot(t, single, dir, cfg)

	common, owners := newMemLog(), make([]byte, flow.Shards)
	var ring []*Detector
	var members []wire.Member
	for _, name := range []string{"a", "b", "c"} {
		d := bootMember(t, common, name, frozen)
		ring = append(ring, d)
		members = append(members, d.members.self)
	}
	for s := range owners {
		owners[s] = byte(s % len(ring))
	}
	at := replayFor(t, common, single.Entries(), members, owners)
	slice := flow.Slice(firstSlice)
	compare := func(when string) {
		t.Helper()
		for _, d := range append([]*Detector{alone}, ring...) {
			wait(t, when, func() bool { return d.Status().Position == at && d.rankedSlice() == slice })
			if got, want := d.Cases().Save(), alone.Cases().Save(); !bytes.Equal(got, want) {
				t.Fatalf("%s: %s has the cases\n%s\nwant\n%s", when, d.cfg.Name, got, want)
			}
			if got, want := d.Scores().Infected, alone.Scores().Infected; !reflect.DeepEqual(got, want) {
				t.Fatalf("%s: %s has the list\n%+v\nwant\n%+v", when, d.cfg.Name, got, want)
			}
		}
	}
	tell := func(c wire.Control) {
		t.Helper()
		single.put(t, c.Message())
		at = replayFor(t, common, []wire.Entry{{Message: c.Message()}}, members, owners)
		compare(fmt.Sprintf("message %d, a %T", at, c))
	}
	compare("the first epoch")
	for round := range 2 {
		for _, decision := range mixedDecisions(firstScanner + 2*uint32(round)) {
			tell(decision)
		}
		stop(t, alone)
		alone = boot(t, single, dir, cfg)
		compare("a restart")
		slice++
		tell(wire.Close{Slice: slice})
		wantInfected(t, alone, "in the next epoch", allInfected-1-round)
	}

	stop(t, alone)
	single.Drop(at - 1)
	alone = boot(t, single, t.TempDir(), cfg)
	settled(t, alone)
	if got, want := alone.Cases(), ring[0].Cases(); !bytes.Equal(got.Save(), want.Save()) || len(got.Stays) != 4 {
		t.Errorf("from the checkpoint alone: got\n%s\nwant four stays in\n%s", got.Save(), want.Save())
	}
}
