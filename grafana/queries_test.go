package grafana_test

import (
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"sort"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/federation/identity"
	"github.com/flowhound/flowhound/internal/peer"
)

// An ISP's network may have thousands of routers, each with a name.
func TestManyExporters(t *testing.T) {
	if testing.Short() {
		t.Skip("builds and runs the appliance and Prometheus, about 20 s")
	}
	peer.Need(t, "prometheus")
	config := strings.Builder{}
	config.WriteString("collector:\n  listen: [LISTEN]\n  exporters:\n")
	for i := range 4000 {
		fmt.Fprintf(&config, "    - {name: r%d, from: [10.0.%d.%d]}\n", i, i>>8, i&255)
	}
	a := startAppliance(t, "run", config.String())
	rules, err := filepath.Abs("alerts.yml")
	if err != nil {
		t.Fatal(err)
	}
	// A scrape times out after its interval, and this one has 64,000 series.
	prom := runPrometheus(t, map[string]string{"15s": "10s", "alerts.yml": rules, "127.0.0.1:8470": a.http})
	for _, missing := range eventually(t, 2*time.Minute, func() []string {
		return unanswered(t, prom, map[string]string{"samples": `count(flowhound_collector_exporter_records_total) == 4000`})
	}) {
		t.Error(missing)
	}
	t.Logf("%d series", len(a.metrics()))
}

// Every query of the dashboards and every recording rule returns data from a
// real Prometheus that scrapes a real appliance; every alert is evaluated
// without an error, over metrics that exist.
func TestQueriesReturnData(t *testing.T) {
	if testing.Short() {
		t.Skip("builds and runs the appliance and Prometheus, about 30 s")
	}
	peer.Need(t, "prometheus")
	const ring = "patience: 3s, listen: %q"
	whole, pop, url := startPair(t, fmt.Sprintf(ring, peer.FreeTCP(t)))
	second := newAppliance(t, "detector", fmt.Sprintf("slice: 1s\nwindow: 10m\ndetector: {"+ring+"}\nlog: {url: %q}\n", peer.FreeTCP(t), url))
	whole.invite(t, second, identity.ID{Role: identity.Detector, Name: "second"}, identity.Life)
	second.start(t)
	prom := startPrometheus(t, whole.http, pop.http, second.http)
	lab, edge := newRouter(t, "127.0.0.1", whole), newRouter(t, "127.0.0.1", pop)
	traffic := append(clients(2000), peers(3, 50, 6881, 700)...)
	lab.export(traffic)
	whole.judge(t, lab.appear(peers(1, 120, 7999, 700), 120), "botnet")
	lab.appear(peers(2, 160, 7999, 700), 160)

	wanted := dashboardQueries(t)
	maps.DeleteFunc(wanted, func(name, _ string) bool { return strings.HasPrefix(name, kernelDashboard) })
	for name, expr := range recordingRules(t, prom) {
		wanted["rule "+name] = expr
	}
	for name, metric := range alertMetrics(t, prom) {
		ofReports := strings.HasPrefix(metric, "flowhound_report_")      // see TestReportAlerts
		ofFeeds := strings.HasPrefix(metric, "flowhound_detector_feed_") // see TestFeedStale
		if !ofReports && !ofFeeds {
			wanted[name] = metric
		}
	}
	maps.DeleteFunc(wanted, func(_, expr string) bool { return strings.HasPrefix(expr, coverageMetric) }) // see TestSubscribersUnknown
	maps.DeleteFunc(wanted, func(name, _ string) bool { return isAboutReports(name) })                    // see TestScoreboardPanels
	maps.DeleteFunc(wanted, func(_, expr string) bool { return isOfSender(expr) })                        // see TestReportAlerts
	if len(wanted) < 50 {
		t.Fatalf("got %d queries, want those of some 40 panels and 19 rules", len(wanted))
	}
	empty := eventually(t, 3*time.Minute, func() []string {
		lab.export(traffic)
		edge.export(traffic[:1000])
		return unanswered(t, prom, wanted)
	})
	for _, e := range empty {
		t.Error(e)
	}
	for _, r := range prom.rules(t) {
		if r.Health != "ok" {
			t.Errorf("rule %s: health %q: %s", r.Name, r.Health, r.LastError)
		}
	}
	t.Logf("%d queries return data", len(wanted)-len(empty))
	if dir := os.Getenv("FLOWHOUND_PANELS"); dir != "" {
		lab.lossy = true
		for i := byte(1); prom.hasData("flowhound_build_info offset 50s") != nil; i++ {
			lab.export(slices.Concat(traffic, peers(4, 20*int(min(i, 10)), 7999, 700)))
			edge.export(traffic[:1000])
			lab.send([]byte("\x00\x4d is no version of NetFlow"))
		}
		draw(t, prom, dir)
	}
}

// kernelDashboard needs the exporter of systemd/kernel, which is not here.
const kernelDashboard = "kernel.json"

// dashboardQueries returns the queries of all panels, with Grafana's variables
// set as for "All" and a scrape interval of one second.
func dashboardQueries(t *testing.T) map[string]string {
	t.Helper()
	queries := map[string]string{}
	variables := strings.NewReplacer("$instance", ".*", "$__rate_interval", "4s", "$__range", "1m")
	for file, d := range readDashboards(t) {
		for _, p := range d.Panels {
			for _, q := range p.Targets {
				queries[fmt.Sprintf("%s: panel %q query %s", file, p.Title, q.RefID)] = variables.Replace(q.Expr)
			}
		}
	}
	return queries
}

func recordingRules(t *testing.T, p *prometheus) map[string]string {
	t.Helper()
	found := map[string]string{}
	for _, r := range p.rules(t) {
		if r.Type == "recording" {
			found[r.Name] = r.Name
		}
	}
	return found
}

var metricInExpr = regexp.MustCompile(`\b(?:flowhound[a-z0-9_:]*|up)\b`)

// alertMetrics returns each metric that an alert's expression uses: an alert
// on a metric that does not exist never fires and looks healthy.
func alertMetrics(t *testing.T, p *prometheus) map[string]string {
	t.Helper()
	found := map[string]string{}
	for _, r := range p.rules(t) {
		if r.Type != "alerting" {
			continue
		}
		for _, m := range metricInExpr.FindAllString(stringLiteral.ReplaceAllString(r.Query, `""`), -1) {
			found[fmt.Sprintf("metric %s of alert %s", m, r.Name)] = m
		}
	}
	return found
}

var stringLiteral = regexp.MustCompile(`"[^"]*"`)

// unanswered returns the queries without data, or with none but NaN.
func unanswered(t *testing.T, p *prometheus, queries map[string]string) []string {
	t.Helper()
	var empty []string
	for name, expr := range queries {
		if err := p.hasData(expr); err != nil {
			empty = append(empty, fmt.Sprintf("%s: %v: %s", name, err, expr))
		}
	}
	sort.Strings(empty)
	return empty
}

// eventually calls f every second until it finds nothing or the time is over.
func eventually(t *testing.T, limit time.Duration, f func() []string) []string {
	t.Helper()
	deadline := time.Now().Add(limit)
	for {
		found := f()
		if len(found) == 0 || time.Now().After(deadline) {
			return found
		}
		time.Sleep(time.Second)
	}
}

// prometheus is a running Prometheus server.
type prometheus struct{ url string }

type rule struct{ Name, Query, Type, Health, LastError string }

func (p *prometheus) get(path string, query url.Values, into any) error {
	ctx, cancel := context.WithTimeout(context.Background(), time.Minute)
	defer cancel()
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, p.url+path+"?"+query.Encode(), nil)
	if err != nil {
		return err
	}
	resp, err := http.DefaultClient.Do(req)
	if err != nil {
		return err
	}
	defer resp.Body.Close()
	answer := struct {
		Status, Error string
		Data          any
	}{Data: into}
	if err := json.NewDecoder(resp.Body).Decode(&answer); err != nil {
		return err
	}
	if answer.Status != "success" {
		return fmt.Errorf("prometheus: %s", answer.Error)
	}
	return nil
}

func (p *prometheus) rules(t *testing.T) []rule {
	t.Helper()
	var data struct{ Groups []struct{ Rules []rule } }
	if err := p.get("/api/v1/rules", nil, &data); err != nil {
		t.Fatal(err)
	}
	var list []rule
	for _, g := range data.Groups {
		list = append(list, g.Rules...)
	}
	return list
}

// hasData returns nil if expr has a sample that is a number.
func (p *prometheus) hasData(expr string) error {
	var data struct {
		Result []struct{ Value [2]any }
	}
	if err := p.get("/api/v1/query", url.Values{"query": {expr}}, &data); err != nil {
		return err
	}
	for _, r := range data.Result {
		if r.Value[1] != "NaN" {
			return nil
		}
	}
	return fmt.Errorf("no data in %d series", len(data.Result))
}
