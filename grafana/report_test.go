package grafana_test

import (
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

// flowhound report alerts when it stops at its limit, when an output fails, and when no flows arrive.
func TestReportAlerts(t *testing.T) {
	if testing.Short() {
		t.Skip("runs an appliance and flowhound report, about 5 s")
	}
	peer.Need(t, "promtool")
	service := &appliance{http: peer.FreeTCP(t)}
	a := startAppliance(t, "run", fmt.Sprintf(`slice: 1s
window: 10m
collector: {listen: [LISTEN], flush: 200ms, grace: 0s, customers: [10.0.0.0/16]}
report: {interval: 100ms, max_per_hour: 1, listen: %q, outputs: {siem: {format: ecs, file: %q}}}
`, service.http, filepath.Join(t.TempDir(), "missing", "siem.jsonl")))
	config := a.cmd.Args[3]
	service.cmd = exec.Command(a.cmd.Path, "report", "--config", config)
	service.start(t)
	s := newScrapes(t, map[string]*appliance{"report": service})
	edge := newRouter(t, "127.0.0.1", a)
	service.wait(t, "watched time", func(sum func(string) float64) bool {
		edge.export(clients(5))
		return sum("flowhound_report_watched_seconds_total") > 0
	})
	s.take(11)
	s.alerted("report")

	edge.export(append(probes(1), probes(2)...))
	service.await(t, "flowhound_report_stopped", 0)
	s.take(1)
	s.alerted("report", "ReportStopped")
	if out, err := exec.Command(a.cmd.Path, "report", "resume", "--config", config, "--max", "2").CombinedOutput(); err != nil {
		t.Fatalf("resume: %v\n%s", err, out)
	}
	service.wait(t, "a failed delivery after the resume", func(sum func(string) float64) bool {
		return sum("flowhound_report_stopped") == 0 && sum("flowhound_report_delivery_errors_total") > 0
	})
	s.take(1)
	s.wantOutcomePanels(2)
	s.goOn(20)
	s.want(`group by (alertname) (ALERTS{alertstate="firing", alertname!="FlowHoundReportBlind"})`, 1, `alertname="FlowHoundReportUndelivered"`)
	s.pass(45)
	s.alerted("report", "ReportStopped", "ReportUndelivered", "ReportBlind")
	s.check()
}

func isOfSender(expr string) bool { return strings.Contains(expr, "flowhound_report_") }

// wantOutcomePanels checks each panel of the sender's metrics, while no notice has been delivered.
func (s *scrapes) wantOutcomePanels(infected int) {
	for name, expr := range dashboardQueries(s.t) {
		switch {
		case strings.Contains(name, `"From infected to verified" query A`):
			s.want(expr, infected, "")
		case strings.Contains(name, `"Outcomes of notices"`):
			s.want(expr, 0, `stage="open"`, `stage="quiet"`, `stage="unverified"`, `stage="returned"`, `stage="verified"`)
		case isOfSender(expr):
			s.want(expr, 0, "")
		}
	}
}

// probes returns the records of a customer's telnet scan.
func probes(customer byte) (records []flow.Record) {
	for i := range 1500 {
		r := talk([4]byte{10, 0, 200, customer}, [4]byte{byte(60 + i%30), byte(i / 30), customer, 1}, 40_000, 23)[0]
		r.Proto, r.TCPFlags, r.Packets, r.Bytes = 6, flow.TCPSyn, 1, 40
		records = append(records, r)
	}
	return records
}
