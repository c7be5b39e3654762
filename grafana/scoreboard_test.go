package grafana_test

import (
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/internal/peer"
)

// isAboutReports reports whether the query of a panel has data only with outside reports.
func isAboutReports(query string) bool {
	return strings.Contains(query, `"Scoreboard" query D`) || strings.Contains(query, `"Rows of outside reports"`)
}

// A report has two hosts, and FlowHound finds one of them.
func TestScoreboardPanels(t *testing.T) {
	if testing.Short() {
		t.Skip("runs an appliance, about 5 s")
	}
	peer.Need(t, "promtool")
	dir := t.TempDir()
	at := time.Now().Add(-time.Hour).UTC().Format(time.DateTime)
	for name, text := range map[string]string{
		"report": fmt.Sprintf("ip,timestamp,malware\n10.0.0.1,%s,mirai\n10.0.0.2,%[1]s,mirai\n", at), "c2": "203.0.113.1\n",
	} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	const config = "slice: 1s\nwindow: 10m\ncollector: {listen: [LISTEN], flush: 200ms, grace: 200ms, customers: [10.0.0.0/8], feeds: {cert: {path: %[1]s/report, role: infected}, c2: {path: %[1]s/c2, role: c2}}}\n"
	a := startAppliance(t, "run", fmt.Sprintf(config, dir))
	s := newScrapes(t, map[string]*appliance{"box": a})
	bng := newRouter(t, "127.0.0.1", a)
	a.wait(t, "a bot that both know", func(sum func(string) float64) bool {
		bng.export(talk([4]byte{10, 0, 0, 1}, [4]byte{203, 0, 113, 1}, 40000, 447))
		return sum("flowhound_detector_scoreboard_lead_seconds") < 0
	})
	queries := dashboardQueries(t)
	s.rules += fmt.Sprint(queries) // only the metrics in there are scraped
	s.take(1)
	for query, want := range map[string]int{"A": 1, "B": 0, "C": 1, "D": -1} {
		expr := queries[`infected.json: panel "Scoreboard" query `+query]
		s.want("round("+expr+")", want, `days="7",family="all"`, `days="7",family="mirai"`, `days="30",family="all"`, `days="30",family="mirai"`)
	}
	s.want(queries[`infected.json: panel "Rows of outside reports" query A`], 2, `feed="cert",outcome="no_holder"`)
	s.want(queries[`infected.json: panel "Rows of outside reports" query B`], 0, `feed="cert"`)
	s.check()
	if panels := os.Getenv("FLOWHOUND_PANELS"); panels != "" {
		drawScoreboard(t, startPrometheus(t, a.http), panels)
	}
}
