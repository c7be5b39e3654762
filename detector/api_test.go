package detector

import (
	"encoding/json"
	"flag"
	"fmt"
	"math"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

var update = flag.Bool("update", false, "rewrite the golden files")

func golden(t *testing.T, name, got string) {
	t.Helper()
	path := filepath.Join("testdata", name)
	if *update {
		if err := os.MkdirAll("testdata", 0o755); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(path, []byte(got), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if got != string(want) {
		t.Errorf("%s differs; read the difference and run with -update if it is meant:\n%s", path, got)
	}
}

// Before the first epoch, the routes of results are unavailable. The other routes have empty lists,
// which are not null.
func TestAPIBeforeFirstEpoch(t *testing.T) {
	d := boot(t, newMemLog(), t.TempDir(), testConfig())
	wait(t, "the start", func() bool { return d.Ready() == nil })
	f := func(route string, wantCode int, wantTexts ...string) {
		t.Run(route, func(t *testing.T) {
			code, body := ask(d, http.MethodGet, "/api/v1/"+route, "")
			for _, want := range wantTexts {
				if code != wantCode || !strings.Contains(body, want) {
					t.Errorf("got %d %s, want %d with %s", code, body, wantCode, want)
				}
			}
		})
	}
	f("status", http.StatusOK, `"collectors":[]`, `"epoch":null`)
	f("epochs", http.StatusOK, `"epochs":[]`)
	f("seeds", http.StatusOK, `"seeds":[]`)
	for _, route := range []string{"cases", "cases/1", "cases/1/links", "overview", "infected", "suspects", "scores", "links"} {
		f(route, http.StatusServiceUnavailable, `"error":"`)
	}
}

// Errors have the right status code and say what is wrong, as JSON.
func TestAPIErrors(t *testing.T) {
	d := boot(t, scenario(6), t.TempDir(), testConfig())
	settled(t, d)
	unknown := flow.Pseudonym{0xff, 15: 1}.Text(0)
	f := func(method, path, body string, code int, want string) {
		t.Helper()
		got, text := ask(d, method, path, body)
		var answer map[string]string
		if err := json.Unmarshal([]byte(text), &answer); err != nil || got != code || !strings.Contains(answer["error"], want) {
			t.Errorf("%s %s: got %d %s (%v), want %d with %q", method, path, got, text, err, code, want)
		}
	}
	f("GET", "/api/v1/suspects?top=-1", "", 400, "top")
	f("GET", "/api/v1/suspects?top=many", "", 400, "top")
	f("GET", "/api/v1/suspects?top=99999999", "", 400, "top")
	f("GET", "/api/v1/infected?watch=maybe", "", 400, "want true or false")
	f("GET", "/api/v1/infected?kind=worm", "", 400, "want one of overlay")
	f("GET", "/api/v1/infected?offset=-1", "", 400, "offset")
	f("GET", "/api/v1/infected?state=clean", "", 400, "want one of active")
	f("GET", "/api/v1/infected?state=idle&watch=true", "", 400, "omit either state or watch")
	f("GET", "/api/v1/infected?sort=size", "", 400, "want one of score")
	f("GET", "/api/v1/infected?search="+strings.Repeat("x", 201), "", 400, "at most 200")
	f("POST", "/api/v1/infected", "", 405, "method")
	f("GET", "/api/v1/hosts/192.0.2.1", "", 400, "p1.")
	f("GET", "/api/v1/hosts/"+unknown, "", 404, "not in the window")
	f("GET", "/api/v1/hosts/"+unknown+"?peers=x", "", 400, "peers")
	f("GET", "/api/v1/nothing", "", 404, "no such")
	f("GET", "/api/v1/cases/99", "", 404, "there is no case 99")
	f("GET", "/api/v1/cases/first", "", 400, "want a number")
	f("GET", "/api/v1/cases?top=x", "", 400, "top")
	f("POST", "/api/v1/cases", "", 405, "method")
	f("GET", "/api/v1/cases/1/verdict", "", 405, "method")
	f("POST", "/api/v1/cases/1/verdict", `{"says": "harmless"}`, 400, "says")
	f("POST", "/api/v1/cases/1/verdict", `{"is": "harmless"}`, 400, "needs a reason")
	f("POST", "/api/v1/cases/99/verdict", `{"is": "botnet"}`, 400, "case 99")
	f("POST", "/api/v1/names", `{"now": {"p1.1.aaaaaaaaaaaaaaaaaaaaaaaaaa": "192.0.2.1"}}`, 400, "p1.")
	f("POST", "/api/v1/league", `{"groups": [{"hosts": []}]}`, 400, "out of bounds")
	f("GET", "/api/v1/league?least=1", "", 400, "least")
	f("POST", "/api/v1/status", "", 405, "method")
	f("PUT", "/api/v1/seeds", "", 405, "method")
	f("POST", "/api/v1/seeds", "", 400, "body")
	f("POST", "/api/v1/seeds", `{"hosts": []}`, 400, "at least one")
	f("POST", "/api/v1/seeds", `{"bots": ["x"]}`, 400, "bots")
	f("POST", "/api/v1/seeds", `{"hosts": ["192.0.2.1"]}`, 400, "p1.")
	f("DELETE", "/api/v1/seeds", `{"hosts": ["`+unknown+`"]}`, 404, "not set by the API")
	f("POST", "/api/v1/seeds", `{"hosts": ["`+strings.Repeat("x", 4<<20)+`"]}`, 413, "too large")
	many := make([]string, wire.MaxSeeds+1)
	for i := range many {
		many[i] = flow.Pseudonym{byte(i), byte(i >> 8), byte(i >> 16)}.Text(0)
	}
	body, err := json.Marshal(map[string]any{"hosts": many})
	if err != nil {
		t.Fatal(err)
	}
	f("POST", "/api/v1/seeds", string(body), 413, "at most")
}

// Seeds set over the API are in the log, in the list, in the next epoch, and
// survive a restart and a rotation of the keys; deleting them undoes that.
func TestAPISeeds(t *testing.T) { synctest.Test(t, testAPISeeds) }

func testAPISeeds(t *testing.T) {
	l := scenario(6)
	dir := t.TempDir()
	d := bootClosing(t, l, dir, testConfig())
	settled(t, d)
	list := func(body string) (out []api.Seed) {
		t.Helper()
		var v struct{ Seeds []api.Seed }
		if err := json.Unmarshal([]byte(body), &v); err != nil {
			t.Fatalf("%s: %v", body, err)
		}
		return v.Seeds
	}
	_, body := ask(d, "GET", "/api/v1/seeds", "")
	if got := list(body); len(got) != 2 || got[0].Source != "api" || !got[0].InGraph {
		t.Fatalf("got %+v, want the scenario's two", got)
	}
	was, old := body, list(body)[0].Pseudonym
	fresh, absent := host(5).Pseudonym.Text(0), flow.Pseudonym{0xfe}.Text(3)
	code, body := ask(d, "POST", "/api/v1/seeds", fmt.Sprintf(`{"hosts": [%q, %q, %q, %q]}`, fresh, absent, fresh, old))
	if got := list(body); code != 200 || len(got) != 4 || !got[2].InGraph || got[3].InGraph || got[3].Pseudonym != absent {
		t.Fatalf("after the post: %d %+v", code, got)
	}
	code, body = ask(d, "DELETE", "/api/v1/seeds", fmt.Sprintf(`{"hosts": [%q]}`, old))
	if got := list(body); code != 200 || len(got) != 3 {
		t.Fatalf("after the delete: %d %+v", code, got)
	}
	// The hosts are in the graph by their former names still.
	renamed, anew, listed := flow.Pseudonym{0xfd}.Text(4), flow.Pseudonym{0xfc}.Text(4), flow.Pseudonym{0xfb}.Text(4)
	code, body = ask(d, "POST", "/api/v1/names", fmt.Sprintf(`{"now": {%q: %q, %q: %q, %q: %q}}`, absent, renamed, fresh, anew, list(was)[1].Pseudonym, listed))
	if got := d.Seeds(); code != 200 || len(got) != 3 || got[2].Pseudonym != renamed {
		t.Fatalf("after a rotation of the keys: %d %s, seeds %+v", code, body, got)
	}
	_, body = ask(d, "GET", "/api/v1/seeds", "")
	for _, s := range list(body) {
		if s.InGraph != (s.Pseudonym != renamed) {
			t.Errorf("after a rotation of the keys: %+v", s)
		}
	}
	c := newFakeCollector(l, "pop-c")
	c.flush(firstSlice+6, [][2]uint32{{5, 6}}, firstSlice+6)
	epochHas := func(d *Detector) func() bool {
		return func() bool {
			e := d.newest.Load()
			return e != nil && e.Slice >= firstSlice+6 && len(e.Seeds) == 2
		}
	}
	wait(t, "an epoch with the seeds", epochHas(d))
	stop(t, d)
	d = boot(t, l, dir, testConfig())
	wait(t, "an epoch with the seeds after the restart", epochHas(d))
	if h := explained(t, d, fresh); !h.Seed || h.Suspect == nil || h.SeededClientRank == nil || *h.SeededClientRank <= 1 {
		t.Errorf("the seed explained: %+v", h)
	}
}

// The list of suspects, the explanations and the streamed scores tell the same
// story, and scores come with every digit.
func TestAPIAgrees(t *testing.T) {
	d := boot(t, scenario(6), t.TempDir(), testConfig())
	settled(t, d)
	_, body := ask(d, "GET", "/api/v1/suspects?top=1000", "")
	var listed api.Suspects
	if err := json.Unmarshal([]byte(body), &listed); err != nil {
		t.Fatal(err)
	}
	if len(listed.Suspects) < 20 || listed.Total != len(listed.Suspects) {
		t.Fatalf("%d suspects of %d listed", len(listed.Suspects), listed.Total)
	}
	type line struct {
		Pseudonym  string
		ClientRank float64 `json:"client_rank"`
		ServerRank float64 `json:"server_rank"`
		Score      float64
	}
	streamed := map[string]line{}
	_, text, _ := strings.Cut(scores(t, d), "\n")
	sum := 0.0
	for l := range strings.Lines(text) {
		var s line
		if err := json.Unmarshal([]byte(l), &s); err != nil {
			t.Fatalf("%s: %v", l, err)
		}
		if !strings.Contains(l, strconv.FormatFloat(s.ClientRank, 'g', -1, 64)) {
			t.Fatalf("%s: client rank is cut", l)
		}
		streamed[s.Pseudonym] = s
		sum += s.ClientRank
	}
	if n := float64(len(streamed)); math.Abs(sum/n-1) > 1e-5 { // ranks are exact to five digits
		t.Errorf("client ranks average %v, want 1", sum/n)
	}
	for i, s := range listed.Suspects {
		if got := streamed[s.Pseudonym]; got.Score != s.Score || got.ClientRank != s.ClientRank || got.ServerRank != s.ServerRank {
			t.Errorf("%s: listed %+v, streamed %+v", s.Pseudonym, s, got)
		}
		h := explained(t, d, s.Pseudonym+"?peers=5")
		if h.Score != s.Score || h.Suspect == nil || h.Suspect.Place != i+1 || len(h.Suspect.Evidence) < 3 || len(h.Peers) != min(5, h.PeersTotal) {
			t.Errorf("%s explained: %+v", s.Pseudonym, h)
		}
		for _, p := range h.Peers {
			if !p.Out && !p.In || p.Flows == 0 || p.Port != 4672 || p.LastSeen.IsZero() {
				t.Errorf("%s: peer %+v", s.Pseudonym, p)
			}
		}
	}
}

// A case names its members, and knows since when they are. Each host tells its case:
// also one beyond the most suspects, and one that has left the window.
func TestAPICases(t *testing.T) {
	cfg := testConfig()
	cfg.MaxSuspects = 5
	l := scenario(8)
	d := boot(t, l, t.TempDir(), cfg)
	settled(t, d)
	_, body := ask(d, "GET", "/api/v1/cases", "")
	var list api.Cases
	if err := json.Unmarshal([]byte(body), &list); err != nil || len(list.Cases) != 1 || list.Open != 1 {
		t.Fatalf("got %s (%v), want the botnet", body, err)
	}
	_, body = ask(d, "GET", "/api/v1/cases/1?top=1000", "")
	var c api.CaseDetails
	if err := json.Unmarshal([]byte(body), &c); err != nil {
		t.Fatal(err)
	}
	e := d.newest.Load()
	if c.Hosts != len(e.Groups[0].Members) || len(c.Members) != c.Hosts || len(c.Ports) != 1 || c.Ports[0].Port != 4672 || !c.Seen.Equal(e.End(e.Slice)) {
		t.Errorf("got %s", body)
	}
	var part api.CaseLinks
	_, body = ask(d, "GET", "/api/v1/cases/1/links", "")
	if err := json.Unmarshal([]byte(body), &part); err != nil || len(part.Hosts) != c.Hosts || len(part.Links) != c.Links {
		t.Errorf("got %s (%v), want %d hosts and %d links", body, err, c.Hosts, c.Links)
	}
	_, body = ask(d, "POST", "/api/v1/cases/1/verdict", `{"is": "later", "days": 2}`)
	c = api.CaseDetails{}
	if err := json.Unmarshal([]byte(body), &c); err != nil || !c.Until.Equal(c.Seen.AddDate(0, 0, 2)) {
		t.Errorf("put off for two days: got %s (%v)", body, err)
	}
	suspects := 0
	for _, m := range c.Members {
		h := explained(t, d, m.Pseudonym)
		if h.Case != 1 {
			t.Errorf("a member explained: %+v", h)
		}
		if h.Suspect != nil {
			suspects++
		}
	}
	if suspects != cfg.MaxSuspects {
		t.Errorf("%d members are suspects, want %d", suspects, cfg.MaxSuspects)
	}
	newFakeCollector(l, "pop-c").flush(firstSlice+50, [][2]uint32{{1000, 1001}}, firstSlice+50)
	l.close(firstSlice + 50)
	wait(t, "the epoch", func() bool { return d.newest.Load().Slice == firstSlice+50 })
	if h := explained(t, d, c.Members[0].Pseudonym); h.Case != 1 || h.Suspect != nil || h.Out+h.In != 0 {
		t.Errorf("a member that has left the window explained: %+v", h)
	}
	if h := explained(t, d, host(1000).Pseudonym.Text(0)); h.Case != 0 || h.Out != 1 {
		t.Errorf("another host explained: %+v", h)
	}
}

// A verdict acts at once, also while a ranking is under way, and once: a restart
// finds it in the log or with the cases.
func TestAPIVerdict(t *testing.T) {
	l, dir := scenario(6), t.TempDir()
	d := boot(t, l, dir, testConfig())
	settled(t, d)
	check := func(when string) {
		t.Helper()
		wait(t, when+": the log", func() bool { return d.Status().Lag == 0 && d.Ready() == nil })
		x := d.Cases().Find(1)
		if x.Open() || len(x.History) != 2 || x.History[1].What != "harmless" || x.History[1].Reason != "mistake" {
			t.Errorf("%s: got %s, history %v", when, x.State(), x.History)
		}
	}
	l.hold() // an epoch waits for the store
	c := newFakeCollector(l, "pop-c")
	c.flush(firstSlice+6, [][2]uint32{{5, 6}}, firstSlice+6)
	l.close(firstSlice + 6)
	<-l.held
	if code, body := ask(d, "POST", "/api/v1/cases/1/verdict", `{"is": "harmless", "reason": "mistake"}`); code != 200 || !strings.Contains(body, `"state":"harmless"`) {
		t.Fatalf("got %d %s", code, body)
	}
	check("judged")
	if e := d.newest.Load(); e.Slice != firstSlice+5 {
		t.Errorf("judged in the epoch of slice %d, want the one before it ended", e.Slice)
	}
	l.letGo()
	wait(t, "the epoch", func() bool { return d.newest.Load().Slice == firstSlice+6 })
	check("after the epoch")
	stop(t, d)
	for _, dir := range []string{dir, t.TempDir()} {
		d = boot(t, l, dir, testConfig())
		check("after a restart")
		stop(t, d)
	}
}

// stuck is a reader that takes nothing until it is let go.
type stuck struct {
	*httptest.ResponseRecorder
	waits chan struct{} // gets a value when it is written to
	ends  chan struct{}
}

func (s stuck) Write(b []byte) (int, error) {
	s.waits <- struct{}{}
	<-s.ends
	return s.ResponseRecorder.Write(b)
}

// A few slow readers of all scores and links hold those of their epochs; more are sent
// away, counted, and are welcome when one has ended.
func TestSlowReadersAreFew(t *testing.T) {
	d := boot(t, scenario(6), t.TempDir(), testConfig())
	settled(t, d)
	slow := stuck{httptest.NewRecorder(), make(chan struct{}), make(chan struct{})}
	var reading sync.WaitGroup
	for _, path := range []string{"/api/v1/scores", "/api/v1/links"} {
		reading.Go(func() {
			w := slow
			w.ResponseRecorder = httptest.NewRecorder()
			d.Handler().ServeHTTP(w, httptest.NewRequest("GET", path, nil))
		})
		<-slow.waits
	}
	w := httptest.NewRecorder()
	d.Handler().ServeHTTP(w, httptest.NewRequest("GET", "/api/v1/scores", nil))
	if w.Code != http.StatusServiceUnavailable || w.Header().Get("Retry-After") == "" || d.api.Refused() != 1 {
		t.Errorf("one reader too many: status %d, header %v, %d refused", w.Code, w.Header(), d.api.Refused())
	}
	if code, _ := ask(d, "GET", "/api/v1/suspects", ""); code != http.StatusOK {
		t.Errorf("another question meanwhile: status %d", code)
	}
	go func() {
		for range slow.waits {
		}
	}()
	close(slow.ends)
	reading.Wait()
	close(slow.waits)
	if code, _ := ask(d, "GET", "/api/v1/scores", ""); code != http.StatusOK {
		t.Errorf("after the slow readers: status %d", code)
	}
}

// All metrics are there from the start, with bounded labels, and the values
// follow the epoch.
func TestMetrics(t *testing.T) {
	registry := prometheus.NewPedanticRegistry()
	cfg := testConfig()
	cfg.TopK = 5
	var back atomic.Int64 // by how much the clock was set back
	d, err := New(cfg, Deps{Log: scenario(6), Registerer: registry, Dir: t.TempDir(),
		Now: func() time.Time { return farFuture().Add(-time.Duration(back.Load())) }})
	if err != nil {
		t.Fatal(err)
	}
	gather := func() (names string, values map[string]float64) {
		t.Helper()
		families, err := registry.Gather()
		if err != nil {
			t.Fatal(err)
		}
		values = map[string]float64{}
		var b strings.Builder
		for _, f := range families {
			for _, m := range f.Metric {
				labels := ""
				for _, l := range m.Label {
					if l.GetName() != "host" {
						labels += fmt.Sprintf("{%s=%q}", l.GetName(), l.GetValue())
					}
				}
				if f.GetName() == "flowhound_detector_finding_hosts" && !strings.Contains(labels, "overlay") {
					continue // a new detection adds a kind, and must not change the golden file
				}
				if name := f.GetName() + labels; values[name] == 0 {
					values[name] = m.GetGauge().GetValue() + m.GetCounter().GetValue()
					fmt.Fprintln(&b, f.GetType(), name)
				}
			}
		}
		return b.String(), values
	}
	before, _ := gather()
	if err := d.Start(t.Context()); err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { stop(t, d) })
	settled(t, d)
	after, v := gather()
	golden(t, "metrics.golden", after)
	for line := range strings.Lines(after) {
		if !strings.Contains(before, line) && !strings.Contains(line, "_score") && !strings.Contains(line, "detector_case_") {
			t.Errorf("%s is not there before the first epoch", strings.TrimSpace(line))
		}
	}
	e := d.newest.Load()
	f := func(name string, want float64) {
		t.Helper()
		if got := v["flowhound_detector_"+name]; got != want {
			t.Errorf("%s: got %v, want %v", name, got, want)
		}
	}
	f("suspects", float64(len(e.Suspects)))
	f("hosts", float64(e.View.Len()))
	f("members", 1)
	f("shards", 256)
	f("seeds", 2)
	f("epoch_timestamp_seconds", float64(e.Slice+1))
	f("epochs_total", 1)
	back.Store(int64(farFuture().Sub(time.Unix(500, 0))))
	if _, v = gather(); v["flowhound_detector_epoch_timestamp_seconds"] > 501 {
		t.Errorf("the last epoch ended at %v, but the clock was set back to 500", v["flowhound_detector_epoch_timestamp_seconds"])
	}
}

// Readers of one epoch share what was rendered for the first of them, until a verdict
// changes it.
func TestSharedAnswers(t *testing.T) {
	d := boot(t, scenario(6), t.TempDir(), testConfig())
	settled(t, d)
	const path = "/api/v1/cases/1"
	_, first := ask(d, "GET", path, "")
	known := d.cases.Swap(cases.New(1)) // nobody renders anew
	if code, again := ask(d, "GET", path, ""); code != 200 || again != first {
		t.Errorf("got %d %s, want %s", code, again, first)
	}
	if code, body := ask(d, "GET", path+"?top=1", ""); code != 404 {
		t.Errorf("another question: got %d %s, want a new answer", code, body)
	}
	d.cases.Store(known)
	if code, body := ask(d, "POST", path+"/verdict", `{"is": "harmless", "reason": "mistake"}`); code != 200 {
		t.Fatal(body)
	}
	wait(t, "the verdict in the answer", func() bool {
		_, body := ask(d, "GET", path, "")
		return strings.Contains(body, `"state":"harmless"`)
	})
}
