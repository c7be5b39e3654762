package detector

import (
	"bytes"
	"encoding/json"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Events tell everything that happens to a case, once, over a restart too.
func TestEvents(t *testing.T) {
	full, dir := scenario(12), t.TempDir()
	log := full.prefix(0)
	for part := range slices.Chunk(full.Entries(), len(full.Entries())/4+1) {
		replay(t, log, part)
		d := boot(t, log, dir, testConfig())
		settled(t, d)
		if x := d.Cases().Find(1); x != nil && x.Open() {
			if code, body := ask(d, "POST", "/api/v1/cases/1/verdict", `{"is": "botnet"}`); code != 200 {
				t.Fatal(body)
			}
		}
		stop(t, d)
	}
	b, err := os.ReadFile(filepath.Join(dir, "events.jsonl"))
	if err != nil {
		t.Fatal(err)
	}
	got := ""
	for line := range bytes.Lines(b) {
		var e struct { // the schema's own names, for Elasticsearch and others know no other
			Time  time.Time `json:"@timestamp"`
			Event struct{ Kind, Action string }
			Own   struct {
				Case struct{ Number, Hosts int }
			} `json:"flowhound"`
		}
		if err := json.Unmarshal(line, &e); err != nil || e.Time.IsZero() || e.Own.Case.Number != 1 || e.Own.Case.Hosts == 0 {
			t.Fatalf("line %s: %v", line, err)
		}
		got += e.Event.Kind + " " + e.Event.Action + ", "
	}
	if !bytes.Contains(b, []byte(`"threat":{"enrichments":[{"indicator":{"provider":"api"}}]}`)) {
		t.Errorf("no event names who lists the known bots of case 1:\n%s", b)
	}
	if got != "alert appeared, event botnet, " {
		t.Errorf("got %s want that case 1 appeared and was judged:\n%s", got, b)
	}
}

// What happens to a case is told by its history, and by the way that it fares.
func TestHappened(t *testing.T) {
	none, one, two := cases.New(24), cases.New(24), cases.New(24)
	members := func(n int) cases.Group {
		g := cases.Group{}
		g.Kind, g.Gain, g.Hosts = "overlay", 1, n
		for i := range n {
			g.Members = append(g.Members, cases.Member{Host: flow.Host{Shard: flow.Shard(i)}})
		}
		return g
	}
	one.Step(100, []cases.Group{members(10)}, nil)
	if err := two.Restore(one.Save()); err != nil {
		t.Fatal(err)
	}
	two.Step(102, []cases.Group{members(20)}, nil)
	e := &epoch.Epoch{Window: epoch.Window{End: func(flow.Slice) time.Time { return time.Time{} }}}
	f := func(before, after *cases.Cases, want ...string) {
		t.Helper()
		var got []string
		for _, h := range happened(e, before, after) {
			got = append(got, h.What)
		}
		if !slices.Equal(got, want) {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	f(none, one, "appeared")
	f(one, one)
	f(one, two, "growing")
	f(none, two, "appeared")

	unjudged := two.Copy()
	if err := two.Judge(1, wire.Verdict{Case: 1, Is: cases.Botnet}); err != nil {
		t.Fatal(err)
	}
	three := two.Copy()
	three.Step(103, []cases.Group{members(21)}, nil)
	f(two, three, "new hosts")
	f(three, three)
	f(unjudged, three, "botnet", "new hosts") // an epoch takes the verdict, then its groups
	f(one, two, "botnet", "growing")          // who was there at the verdict is not new
}

// hostsFrom returns an overlay of n hosts with consecutive names.
func hostsFrom(first, n int) (g cases.Group) {
	g.Kind, g.Gain, g.Hosts = "overlay", 100, n
	for i := first; i < first+n; i++ {
		g.Members = append(g.Members, cases.Member{Host: flow.Host{Pseudonym: flow.Pseudonym{1, byte(i >> 8), byte(i)}}})
	}
	return g
}

// A swarm that takes in a confirmed botnet is an alert, though it still looks harmless.
func TestMergeIsAlert(t *testing.T) {
	before, swarm, both := cases.New(24), hostsFrom(0, 100), hostsFrom(0, 130)
	swarm.Bulk, both.Bulk = .9, .9
	before.Step(1, []cases.Group{swarm, hostsFrom(100, 30)}, nil)
	if err := before.Judge(1, wire.Verdict{Case: 2, Is: cases.Botnet}); err != nil {
		t.Fatal(err)
	}
	after := before.Copy()
	after.Step(2, []cases.Group{both}, nil)
	e := &epoch.Epoch{Window: epoch.Window{End: func(flow.Slice) time.Time { return time.Time{} }}}
	events := happened(e, before, after)
	if !slices.ContainsFunc(events, func(h event) bool { return h.Number == 1 && newRecord(h).Event.Kind == "alert" }) {
		t.Errorf("got no alert for case 1 in %+v", events)
	}
}

// The events file and four before it have the newest events, in order and in whole lines.
func TestEventsRotate(t *testing.T) {
	f := func(limit uint64, want map[string]string) {
		t.Helper()
		d := &Detector{cfg: DefaultConfig(), deps: Deps{Dir: t.TempDir()}}
		d.cfg.EventsMaxBytes = limit
		for n := range uint32(7) {
			var e event
			e.Number = n + 1
			if err := d.writeEvents([]event{e}); err != nil {
				t.Fatal(err)
			}
		}
		got := map[string]string{}
		files, _ := filepath.Glob(filepath.Join(d.deps.Dir, "*"))
		for _, file := range files {
			text, _ := os.ReadFile(file)
			for line := range strings.Lines(string(text)) {
				_, number, _ := strings.Cut(line, `"number":`)
				got[strings.TrimPrefix(filepath.Base(file), "events.jsonl")] += number[:1]
			}
		}
		if !maps.Equal(got, want) {
			t.Errorf("limit %d: got %v, want %v", limit, got, want)
		}
	}
	f(1, map[string]string{"": "7", ".1": "6", ".2": "5", ".3": "4", ".4": "3"})
	f(1<<20, map[string]string{"": "1234567"})
	f(0, map[string]string{"": "1234567"})
}
