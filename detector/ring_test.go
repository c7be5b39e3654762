package detector

import (
	"encoding/json"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/federation/ring"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

// bootMember starts a detector of a ring on loopback.
func bootMember(t *testing.T, l Log, name string, now func() time.Time) *Detector {
	t.Helper()
	cfg := testConfig()
	cfg.Name, cfg.Listen, cfg.Patience = name, "127.0.0.1:0", 6*time.Second // greetings may be late here
	cfg.SnapshotSlices = 1
	d, err := tryBoot(t, l, t.TempDir(), cfg, now)
	if err != nil {
		t.Fatal(err)
	}
	return d
}

// replayFor replays a log, with the given members and owners in every Close.
func replayFor(t *testing.T, l *memLog, full []wire.Entry, members []wire.Member, owners []byte) (at uint64) {
	t.Helper()
	for _, e := range full {
		last, err := l.Last(t.Context(), e.Key)
		if err != nil {
			t.Fatal(err)
		}
		if e.Key == wire.CloseKey {
			c, err := wire.ReadControl(e.Message)
			if err != nil {
				t.Fatal(err)
			}
			closing := c.(wire.Close)
			closing.Members, closing.Owners = members, owners
			e.Message = closing.Message()
		}
		if at, err = l.Append(t.Context(), last.Seq, e.Message); err != nil {
			t.Fatal(err)
		}
	}
	return at
}

// Three detectors that share the hosts answer for all of them, each with the bits of
// one that is alone.
func TestThreeMembers(t *testing.T) {
	peer.Slow(t, "runs several detectors")
	full := scenario(12)
	entries := full.Entries()
	last := len(entries) - 1
	for entries[last].Key != wire.CloseKey {
		last--
	}
	// Links tell what is known now, so nobody may read on.
	alone := boot(t, &memLog{Log: full.Prefix(entries[last].Seq)}, t.TempDir(), testConfig())
	settled(t, alone)
	l := newMemLog()
	var all []*Detector
	var ring []wire.Member
	for _, name := range []string{"a", "b", "c"} {
		d := bootMember(t, l, name, frozen)
		all, ring = append(all, d), append(ring, d.members.self)
	}
	owners := make([]byte, 256)
	for s := range owners {
		owners[s] = byte(s % 3)
	}
	at := replayFor(t, l, entries[:last+1], ring, owners)
	for _, d := range all {
		wait(t, "the epoch of "+d.members.self.Name, func() bool { e := d.newest.Load(); return e != nil && e.Close == at })
	}
	for _, path := range []string{"/api/v1/scores", "/api/v1/links"} {
		want := streamed(t, alone, path)
		for _, d := range all {
			if got := streamed(t, d, path); got != want {
				t.Errorf("%s: %s has\n%.300s\nwant\n%.300s", d.members.self.Name, path, got, want)
			}
		}
	}

	// One of them goes on alone, with what the others left beside the log.
	for _, d := range all {
		stop(t, d)
	}
	l.Drop(at)
	left := boot(t, l, all[0].deps.Dir, testConfig())
	settled(t, left)
	if got, want := scores(t, left), scores(t, alone); got != want || left.Status().WindowIncomplete {
		t.Errorf("the last one has\n%.300s\nwant\n%.300s", got, want)
	}
}

// contacts returns the last contacts of the members of case 1 that have any.
func contacts(t *testing.T, d *Detector) map[string]api.Contact {
	t.Helper()
	_, body := ask(d, "GET", "/api/v1/cases/1?top=1000", "")
	var c api.CaseDetails
	if err := json.Unmarshal([]byte(body), &c); err != nil {
		t.Fatal(err)
	}
	found := map[string]api.Contact{}
	for _, m := range c.Members {
		if !m.LastContact.IsZero() {
			m.FirstContact = time.Time{} // depends on when the case began, as Since does
			found[m.Pseudonym] = m.Contact
		}
	}
	return found
}

// A detector that comes takes shards over from the next Close on, and one that goes
// leaves them to the others, also when the log has dropped what they know: the scores
// of every slice are those of a detector that reads the whole log alone.
func TestMembersComeAndGo(t *testing.T) {
	peer.Slow(t, "runs a ring through faults")
	full := scenario(12).Entries()
	l, whole := newMemLog(), newMemLog()
	next := 0
	// slice writes what collectors wrote up to the end of the next slice. The members
	// close it.
	slice := func() flow.Slice {
		t.Helper()
		for ; full[next].Key != wire.CloseKey; next++ {
			l.put(t, full[next].Message)
		}
		c, err := wire.ReadControl(full[next].Message)
		if err != nil {
			t.Fatal(err)
		}
		next++
		return c.(wire.Close).Slice
	}
	check := func(members ...*Detector) {
		t.Helper()
		s := slice()
		for _, d := range members {
			wait(t, "the epoch", func() bool {
				e := d.newest.Load()
				return e != nil && e.Slice == s && len(e.Ring.Members) == len(members)
			})
		}
		_, had, _ := whole.Bounds(t.Context())
		for _, e := range l.Entries() {
			if e.Seq > had {
				whole.put(t, e.Message)
			}
		}
		alone := boot(t, &memLog{Log: whole.Prefix(members[0].newest.Load().Close)}, t.TempDir(), testConfig())
		settled(t, alone)
		want := scores(t, alone)
		some := alone.newest.Load()
		for _, d := range members {
			for x := range graph.Vertex(9) {
				x *= 20
				if a, b := explained(t, alone, some.Pseudonym(x)), explained(t, d, some.Pseudonym(x)); a.ClientRank != b.ClientRank || a.PeersTotal != b.PeersTotal || a.Score != b.Score {
					t.Errorf("%s explains a host with %+v, want %+v", d.members.self.Name, b, a)
				}
			}
			if got, want := contacts(t, d), contacts(t, alone); !maps.Equal(got, want) || len(want) == 0 {
				t.Errorf("slice %d, %d members: %s has other contacts in case 1\n%+v\nwant\n%+v", s, len(members), d.members.self.Name, got, want)
			}
			if got := scores(t, d); got != want {
				t.Errorf("slice %d, %d members: %s has other scores\n%.300s\nwant\n%.300s", s, len(members), d.members.self.Name, got, want)
			}
		}
		stop(t, alone)
	}
	greeted := func(n int, members ...*Detector) {
		t.Helper()
		for _, d := range members {
			wait(t, "greetings", func() bool {
				all := d.Members()
				return len(all) == n && !slices.ContainsFunc(all, func(m api.Member) bool { return !m.Heard.IsZero() && len(m.Reaches) != n })
			})
		}
	}
	a := bootMember(t, l, "a", farFuture)
	check(a)
	b := bootMember(t, l, "b", farFuture)
	greeted(2, a, b)
	check(a, b)
	for path, want := range map[string]int{"c": 404, "b": 200} {
		if code, body := ask(b, "POST", "/api/v1/members/"+path+"/drain", "{}"); code != want {
			t.Fatalf("drain %s: got %d %s", path, code, body)
		}
	}
	wait(t, "b to leave", func() bool { r := a.members.ready(); return len(r.Members) == 1 && !r.Again })
	check(a)
	for _, d := range []*Detector{a, b} {
		wait(t, "b to own nothing", func() bool {
			all := d.Members()
			return len(all) == 2 && all[0].Shards == 256 && all[1].Shards == 0
		})
	}
	stop(t, b)
	wait(t, "b to be silent", func() bool { return len(a.members.ready().Greeted) == 1 })
	if code, body := ask(a, "POST", "/api/v1/members/a/drain", "{}"); code != 409 {
		t.Errorf("drain the only one: got %d %s", code, body)
	}
	b = bootMember(t, l, "b", farFuture)
	greeted(2, a, b)
	check(a, b)
	lost := b.newest.Load()
	stop(t, b)
	if got := scores(t, a); !strings.HasSuffix(got, "{\"missing\":[\"b\"]}\n") || strings.Count(got, "\n") < 100 {
		t.Errorf("without b: got scores that end with %.100s", got[max(0, len(got)-100):])
	}
	for x := range lost.View.OwnedVertices() {
		if code, body := ask(a, "GET", "/api/v1/hosts/"+lost.Pseudonym(x), ""); code != 503 || !strings.Contains(body, "detector b does not answer") {
			t.Errorf("host of b: got %d %s", code, body)
		}
		break
	}
	wait(t, "b to be missed", func() bool { return len(a.members.ready().Members) == 1 })
	l.Drop(lost.Close)
	check(a)
	if all := a.Members(); len(all) != 2 || all[1].Name != "b" || all[1].Missed.IsZero() || !strings.HasPrefix(all[1].Why, "no heartbeat:") || !all[0].Missed.IsZero() {
		t.Errorf("b died, and a ranks without it: got members %+v", all)
	}
}

// A detector that others do not reach says so while it owns nothing.
func TestCutOff(t *testing.T) {
	peer.Slow(t, "runs a ring through faults")
	l := newMemLog()
	a, c := bootMember(t, l, "a", farFuture), bootMember(t, l, "c", farFuture)
	wait(t, "greetings", func() bool { return len(a.members.ready().Members) == 2 })
	_ = c.members.listener.Close() // whoever listens there now does not answer
	wait(t, "c to be left out", func() bool { return len(a.members.ready().Members) == 1 })
	for _, m := range scenario(2).Entries() {
		if m.Key == wire.CloseKey {
			break // that is the members' to say
		}
		l.put(t, m.Message)
	}
	wait(t, "c to know why it owns nothing", func() bool {
		err := c.Ready()
		return err != nil && strings.Contains(err.Error(), "c has been missing since") && strings.Contains(err.Error(), "no connection with a: open the port")
	})
}

// Detectors that cannot be in a ring are counted, each is logged once however often they
// greet in turn, and the ring stays as it is.
func TestStrangeGreetings(t *testing.T) {
	l, said := newMemLog(), make(chan string, 1000)
	cfg := testConfig()
	cfg.Name, cfg.Listen, cfg.Patience = "a", "127.0.0.1:0", time.Minute
	d, err := New(cfg, Deps{Log: l, Registerer: prometheus.NewRegistry(), Logger: slog.New(slog.NewTextHandler(lineWriter(said), nil)), Dir: t.TempDir(), Now: frozen})
	if err != nil {
		t.Fatal(err)
	}
	if err := d.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	defer stop(t, d)
	wait(t, "its own greeting", func() bool { return len(d.members.ready().Greeted) == 1 })

	const rounds = 3
	good := wire.Greeting{Weight: 1, Release: ring.Release, Shards: flow.Shards, AtMS: time.Now().UnixMilli()}
	for range rounds {
		for name, spoil := range map[string]func(*wire.Greeting){
			"a": func(*wire.Greeting) {},
			"b": func(g *wire.Greeting) { g.Shards *= 2 },
			"c": func(g *wire.Greeting) { g.Release += 2 },
		} {
			g := good
			g.Member = wire.Member{Name: name, Address: "10.0.0.9:1"}
			spoil(&g)
			if err := l.Greet(g); err != nil {
				t.Fatal(err)
			}
		}
	}
	wait(t, "all to be refused", func() bool {
		return d.members.strange.Load() == 3*rounds
	})
	if next := d.members.ready().Members; slices.ContainsFunc(next, func(m wire.Member) bool { return m != d.members.self }) {
		t.Errorf("the next Close would take %v in", next)
	}
	stop(t, d)
	lines := ""
	for len(said) > 0 {
		lines += <-said
	}
	for _, want := range []string{`the name \"a\" is in use by the detector at 127.0.0.1`, "they cannot share a ring", "upgrade a ring one release at a time"} {
		if n := strings.Count(lines, want); n != 1 {
			t.Errorf("%d lines with %q, want 1:\n%s", n, want, lines)
		}
	}
}

// lineWriter passes on what a logger writes, a line at a time.
type lineWriter chan<- string

func (w lineWriter) Write(b []byte) (int, error) {
	w <- string(b)
	return len(b), nil
}

// A detector of a ring needs an address and a name that others can use.
func TestListen(t *testing.T) {
	f := func(listen, name, want string) {
		t.Helper()
		cfg := testConfig()
		cfg.Listen, cfg.Name, cfg.Patience = listen, name, 3*time.Second
		if err := cfg.Validate(); (err == nil) != (want == "") || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%q as %q: got %v, want %q", listen, name, err, want)
		}
	}
	f("", "", "")
	f("127.0.0.1:8471", "box1", "")
	f("[::1]:8471", "box1", "")
	f("localhost:8471", "box1", "")
	f("10.0.0.1:8471", "box1", "")
	f("box1:8471", "", "")
	f(":8471", "box1", "want the host:port")
	f("0.0.0.0:8471", "box1", "want the host:port")
	f("127.0.0.1:8471", "Box 1", "name")
}
