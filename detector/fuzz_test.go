package detector

import (
	"encoding/json"
	"fmt"
	"math"
	"math/rand/v2"
	"net/http"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/fill"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

// rig is a detector with a botnet as case 1, in a bubble of testing/synctest.
type rig struct {
	*Detector
	t    *testing.T
	log  *memLog
	dir  string
	bots cases.Members
}

func newRig(t *testing.T) *rig {
	r := &rig{t: t, log: newMemLog(), dir: t.TempDir()}
	rng := rand.New(rand.NewPCG(7, 7))
	newFakeCollector(r.log, "pop-a").flush(firstSlice, append(backgroundLinks(rng, 300), botLinks(rng, choose(rng, 300, 24))...), firstSlice)
	r.log.close(firstSlice)
	r.restart()
	r.bots = r.Cases().Find(1).Members
	return r
}

// restart starts a new detector on the same log and snapshots.
func (r *rig) restart() {
	r.t.Helper()
	if r.Detector != nil {
		stop(r.t, r.Detector)
	}
	cfg := testConfig()
	cfg.SnapshotSlices = 1
	r.Detector = boot(r.t, r.log, r.dir, cfg)
	r.settle()
}

// settle returns when the detector has done all that it can.
func (r *rig) settle() {
	time.Sleep(housekeeping) // of the bubble's clock, which goes on when all are idle
	synctest.Wait()
}

// next ends a slice.
func (r *rig) next() {
	r.log.close(r.Status().Closed + 1)
	r.settle()
}

// answers checks that the detector has read all of the log, and that readers get answers.
func (r *rig) answers() {
	r.t.Helper()
	if at, want := r.Status().Position, uint64(len(r.log.Entries())); at != want {
		r.t.Fatalf("the detector is at message %d of %d", at, want)
	}
	for _, path := range []string{"status", "cases", "cases/1", "cases/1/links", "cases/2", "suspects", "seeds", "names", "dismissals", "withdrawn", "hosts/" + r.bots[0].Host.Pseudonym.Text(0)} {
		if code, body := ask(r.Detector, http.MethodGet, "/api/v1/"+path, ""); code == http.StatusInternalServerError || !json.Valid([]byte(body)) {
			r.t.Fatalf("GET %s: %d %q", path, code, body)
		}
	}
}

// control returns a message about a few hosts of the botnet, so that messages meet each other.
func (r *rig) control(rng *rand.Rand) wire.Control {
	name := func(g int) wire.Name {
		return wire.Name{Pseudonym: r.bots[rng.IntN(5)].Host.Pseudonym, Generation: flow.Generation(g)}
	}
	hosts := make([]wire.Host, 1+rng.IntN(6))
	for i := range hosts {
		hosts[i].Host = r.bots[rng.IntN(8)].Host
	}
	g := rng.IntN(3)
	switch rng.IntN(10) {
	case 0:
		return corrupted(rng, wire.Names{Now: map[wire.Name]wire.Name{name(g): name(g + 1), name(0): name(3)}})
	case 1:
		v := []wire.Verdict{{Is: "botnet", Family: "pushdo"}, {Is: "later", Days: 1}, {Is: "harmless", Reason: "mistake"}, {Is: "open"}, {Is: "revealed"}}[rng.IntN(5)]
		v.Case = uint32(1 + g)
		return corrupted(rng, v)
	case 2:
		return corrupted(rng, wire.Seeds{Source: "api", Hosts: []wire.Seed{{Host: hosts[0].Host}}})
	case 3:
		group := wire.LeagueGroup{Hosts: hosts, Customers: 1, Operators: 2, All: 9, Links: g, Expected: []float64{3, 3, 1e308}[rng.IntN(3)], Gain: 70}
		return corrupted(rng, wire.League{AtMS: 1, Groups: []wire.LeagueGroup{group}})
	case 4:
		return corrupted(rng, wire.Rules{Collector: "pop-a", Infrastructure: hosts})
	case 5:
		return corrupted(rng, wire.Commit{Collector: "pop-b", Ended: r.Status().Closed})
	case 6:
		switch rng.IntN(5) {
		case 0:
			return corrupted(rng, wire.Cleanup{Host: name(g), Time: math.MaxUint32})
		case 1:
			return corrupted(rng, wire.CleanupUndo{Host: name(g), Time: math.MaxUint32})
		case 2:
			return corrupted(rng, wire.Garden{Walled: []wire.Name{name(g), name(0)}, Released: []wire.Name{name(g)}})
		}
		return corrupted(rng, wire.Dismissal{Host: name(g), Kind: "overlay", Undo: rng.IntN(3) == 0, Days: 1, Reason: "a game"})
	case 7:
		held := wire.Tenure{Question: wire.Question{Host: name(0)}, Subscriber: hosts[0], Until: math.MaxUint32}
		return corrupted(rng, wire.Tenures{Collector: "pop-a", Held: []wire.Tenure{held}})
	case 8:
		row := wire.Report{Label: wire.Label{Feed: "cert"}, Sighting: wire.Sighting{Host: hosts[0].Host, Time: math.MaxUint32}}
		return corrupted(rng, wire.Reports{Collector: "pop-a", Feeds: []wire.Rows{{Feed: "cert"}}, Hosts: wire.ReportList{row}})
	}
	return corrupted(rng, wire.Close{Slice: r.Status().Closed + flow.Slice(g)})
}

// corrupted returns every second message with an edge case in it, if JSON can hold that.
func corrupted[T wire.Control](rng *rand.Rand, c T) wire.Control {
	var other T
	if rng.IntN(2) == 0 || json.Unmarshal(c.Message().Payload, &other) != nil {
		return c
	}
	fill.Corrupt(rng, &other)
	b, err := json.Marshal(other)
	if err != nil {
		return c
	}
	return raw{c.Message().Key, b}
}

// raw is a message as it is.
type raw wire.Message

func (m raw) Message() wire.Message { return wire.Message(m) }

// request sends a message to the API, if that has a route for it. The log gets what was
// acknowledged, readably, and nothing else.
func (r *rig) request(rng *rand.Rand, m wire.Message) {
	r.t.Helper()
	method, path, body := http.MethodPost, m.Key, string(m.Payload)
	switch kind, number, _ := strings.Cut(m.Key, "."); kind {
	case "verdict":
		path = "cases/" + number + "/verdict"
	case "seeds":
		method, path = []string{http.MethodPost, http.MethodDelete}[rng.IntN(2)], kind
		body = fmt.Sprintf(`{"hosts": [%q]}`, r.bots[rng.IntN(3)].Host.Pseudonym.Text(0))
	}
	before := len(r.log.Entries())
	code, answer := ask(r.Detector, method, "/api/v1/"+path, body)
	if code == http.StatusInternalServerError {
		r.t.Fatalf("%s %s %s: %d %s", method, path, body, code, answer)
	}
	for _, e := range r.log.Entries()[before:] {
		if _, err := wire.ReadControl(e.Message); err != nil || code != http.StatusOK {
			r.t.Fatalf("%s %s %s: answer %d, and the log got %s: %v", method, path, body, code, e.Payload, err)
		}
	}
}

// No sequence of requests, of messages that others put into the log, and of restarts hangs or
// crashes a detector, or keeps it from starting.
func FuzzControlMessages(f *testing.F) {
	for seed := range peer.Size[uint64](5, 1) {
		f.Add(seed)
	}
	f.Fuzz(func(t *testing.T, seed uint64) {
		synctest.Test(t, func(t *testing.T) {
			rng, r := rand.New(rand.NewPCG(seed, 0)), newRig(t)
			for range 30 {
				switch m := r.control(rng).Message(); rng.IntN(10) {
				case 0:
					r.restart()
				case 1, 2:
					r.next()
				case 3, 4, 5:
					t.Logf("the log gets %s %s", m.Key, m.Payload)
					r.log.put(t, m)
				default:
					t.Logf("the API gets %s %s", m.Key, m.Payload)
					r.request(rng, m)
				}
				r.settle()
				r.answers()
			}
			r.next()
			r.restart()
			r.answers()
		})
	})
}

// New names that go round are refused. A log that has them already opens, with its verdicts.
func TestNamesGoRound(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t)
		names := func(from, to int) wire.Message {
			return wire.Names{Now: map[wire.Name]wire.Name{{Pseudonym: r.bots[from].Host.Pseudonym, Generation: 1}: {Pseudonym: r.bots[to].Host.Pseudonym, Generation: 2}}}.Message()
		}
		if code, body := ask(r.Detector, http.MethodPost, "/api/v1/names", string(names(0, 0).Payload)); code != http.StatusBadRequest {
			t.Errorf("one pseudonym in two generations: got %d %s, want 400", code, body)
		}
		for _, m := range []wire.Message{wire.Verdict{Case: 1, Is: cases.Botnet}.Message(), names(0, 0), names(1, 2), names(2, 1)} {
			r.log.put(t, m)
		}
		for _, step := range []func(){r.next, r.restart} {
			step()
			r.answers()
			same := func(a, b cases.Member) bool { return a.Host == b.Host }
			if x := r.Cases().Find(1); r.Ready() != nil || x.Verdict.Is != cases.Botnet || !slices.EqualFunc(x.Members, r.bots, same) {
				t.Errorf("ready: %v; case 1 is %s with %d of %d hosts", r.Ready(), x.Verdict.Is, len(x.Members), len(r.bots))
			}
		}
	})
}

// A Close that cannot be read keeps no detector from starting, ranking and closing slices.
func TestUnreadableClose(t *testing.T) {
	l := scenario(4)
	l.put(t, wire.Message{Key: wire.CloseKey, Payload: []byte(`{"slice": 1004, "owners": "AA=="}`)})
	d := bootClosing(t, l, t.TempDir(), testConfig())
	settled(t, d)
	if got := d.rankedSlice(); got != firstSlice+3 {
		t.Errorf("ranked slice %d, want %d", got, firstSlice+3)
	}
	newFakeCollector(l, "pop-c").end(firstSlice + 4)
	wait(t, "the next slice", func() bool { return d.rankedSlice() == firstSlice+4 })
}

// Seeds that the log has dropped for their age stay when more are set.
func TestSeedsOlderThanTheLog(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t)
		for i := range 2 {
			if code, body := ask(r.Detector, http.MethodPost, "/api/v1/seeds", fmt.Sprintf(`{"hosts": [%q]}`, r.bots[i].Host.Pseudonym.Text(0))); code != http.StatusOK {
				t.Fatal(code, body)
			}
			r.log.Drop(r.Status().Position + 1)
		}
		if got := r.Seeds(); len(got) != 2 {
			t.Errorf("got %v, want both seeds", got)
		}
	})
}

// A Close of slice 0 ends nothing, also if it is the newest one at the start.
func TestCloseOfNoSlice(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t)
		r.log.close(0)
		r.restart()
		r.next()
		if got := r.rankedSlice(); got != firstSlice+1 {
			t.Errorf("ranked slice %d, want %d", got, firstSlice+1)
		}
	})
}
