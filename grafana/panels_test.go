package grafana_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/internal/peer"
)

// page loads what draws the panels. `make dashboards` builds it from
// testdata/panels.tsx and Grafana's packages, and names its directory in
// $FLOWHOUND_PANELS.
const page = `<!doctype html><link rel="icon" href="data:,"><link rel="stylesheet" href="/panels.css"><style>* { box-sizing: border-box }</style><main></main><script type="module" src="/panels.js"></script>`

// height returns the rows of a dashboard's grid.
func height(panels []panel) (rows int) {
	for _, p := range panels {
		rows = max(rows, p.GridPos.Y+p.GridPos.H)
	}
	return rows
}

// servePanels serves the page, the bundle in dir and Prometheus' API until the test ends.
func servePanels(t *testing.T, prom *prometheus, dir string) *httptest.Server {
	t.Helper()
	target, err := url.Parse(prom.url)
	if err != nil {
		t.Fatal(err)
	}
	mux := http.NewServeMux()
	mux.Handle("/api/", httputil.NewSingleHostReverseProxy(target))
	mux.Handle("/dashboards/", http.FileServer(http.Dir(".")))
	mux.Handle("/", http.FileServer(http.Dir(dir)))
	mux.Handle("/public/build/img/", http.StripPrefix("/public/build/img/", http.FileServer(http.Dir(filepath.Join(dir, "node_modules/@grafana/ui/dist/public/img")))))
	mux.HandleFunc("/{$}", func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte(page)) })
	server := httptest.NewServer(mux)
	t.Cleanup(server.Close)
	return server
}

// lacksInput are the faults of an appliance without reports, accounting and notices. TestScoreboardPanels,
// TestSubscribersUnknown and TestReportAlerts have these inputs.
var lacksInput = map[any]bool{
	"Rows of outside reports: empty ": true, "Known subscribers: empty ": true,
	"From infected to verified: empty ": true, "Outcomes of notices: empty ": true, "Walled garden: empty ": true,
}

// draw draws every dashboard with Grafana's own panels, into pictures beside the
// bundle: all panels must be ok, none empty, none in error.
func draw(t *testing.T, prom *prometheus, dir string) {
	t.Helper()
	server := servePanels(t, prom, dir)
	now := time.Now().Unix()
	b := peer.Browse(t)
	for file, d := range readDashboards(t) {
		if file == kernelDashboard {
			continue
		}
		b.Screen(1600, 8+38*height(d.Panels), "light")
		b.Open(fmt.Sprintf("%s/?to=%d&dashboard=%s", server.URL, now, file))
		b.Await("document.querySelectorAll('[data-state]').length > 0")
		// A second frame, for what measures itself before it draws.
		b.Eval("new Promise(done => requestAnimationFrame(() => setTimeout(done, 300)))")
		b.Shoot(filepath.Join(dir, strings.TrimSuffix(file, ".json")+".png"))
		faults, _ := b.Eval(`[...document.querySelectorAll('[data-state]:not([data-state=ok])')]
			.map(p => p.dataset.title + ": " + p.dataset.state + " " + p.dataset.says)`).([]any)
		for _, fault := range faults {
			if !lacksInput[fault] {
				t.Errorf("%s: %s", file, fault)
			}
		}
		if n := b.Eval("document.querySelectorAll('[data-state]').length"); n != float64(len(d.Panels)) {
			t.Errorf("%s: %v panels are drawn, want %d", file, n, len(d.Panels))
		}
	}
	if len(b.Faults) > 0 {
		t.Errorf("the browser found faults: %q", b.Faults)
	}
}

// drawScoreboard checks that Grafana's transformations make one table of the scoreboard's four queries.
func drawScoreboard(t *testing.T, prom *prometheus, dir string) {
	t.Helper()
	// The page asks for a whole second, which must be after the first scrape.
	wanted := map[string]string{"lead": "flowhound_detector_scoreboard_lead_seconds offset 2s"}
	if empty := eventually(t, time.Minute, func() []string { return unanswered(t, prom, wanted) }); len(empty) > 0 {
		t.Fatal(empty)
	}
	server := servePanels(t, prom, dir)
	b := peer.Browse(t)
	b.Screen(1600, 8+38*height(readDashboards(t)["infected.json"].Panels), "light")
	b.Open(fmt.Sprintf("%s/?to=%d&dashboard=infected.json", server.URL, time.Now().Unix()))
	b.Await(`document.querySelector('[data-title="Rows of outside reports"][data-state=ok]') != null`)
	b.Shoot(filepath.Join(dir, "scoreboard.png"))
	text, _ := b.Eval(`document.querySelector('[data-title=Scoreboard]').innerText`).(string)
	got := strings.Join(strings.Fields(text), " ")
	for _, want := range []string{
		"Scoreboard Days Family Reported only Found only Both Hours earlier",
		"7 all 1 0 1 -1", "7 mirai 1 0 1 -1", "30 all 1 0 1 -1", "30 mirai 1 0 1 -1",
	} {
		if !strings.Contains(got, want) {
			t.Errorf("the scoreboard: got %q, want %q in it", got, want)
		}
	}
}
