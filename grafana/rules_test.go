package grafana_test

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/internal/peer"
)

// promtool runs promtool in dir and returns what it prints.
func promtool(t *testing.T, dir string, args ...string) (string, error) {
	t.Helper()
	cmd := exec.Command(peer.Need(t, "promtool"), args...)
	cmd.Dir = dir
	out, err := cmd.CombinedOutput()
	return string(out), err
}

func TestRules(t *testing.T) {
	f := func(args ...string) {
		t.Helper()
		if out, err := promtool(t, ".", args...); err != nil {
			t.Errorf("promtool %s: %v\n%s", strings.Join(args, " "), err, out)
		}
	}
	f("check", "config", "prometheus.yml")
	f("check", "rules", "alerts.yml")
	f("test", "rules", "alerts_test.yml")
}

// Prometheus understands every query, also those for which no test has data.
func TestQueriesParse(t *testing.T) {
	var rules strings.Builder
	rules.WriteString("groups:\n  - name: queries\n    rules:\n")
	for name, expr := range dashboardQueries(t) {
		fmt.Fprintf(&rules, "      - {record: query, labels: {of: %q}, expr: %q}\n", name, expr)
	}
	file := filepath.Join(t.TempDir(), "queries.yml")
	if err := os.WriteFile(file, []byte(rules.String()), 0o600); err != nil {
		t.Fatal(err)
	}
	if out, err := promtool(t, ".", "check", "rules", file); err != nil {
		t.Errorf("promtool: %v\n%s", err, out)
	}
}

// The rule tests fail for a threshold that is off, and every alert has a test at running
// appliances, but for four. A story has the metric of a confirmation that expires, which takes half a day.
func TestRuleTestsBite(t *testing.T) {
	dir := t.TempDir()
	rules, err := os.ReadFile("alerts.yml")
	if err != nil {
		t.Fatal(err)
	}
	tests, err := os.ReadFile("alerts_test.yml")
	if err != nil {
		t.Fatal(err)
	}
	running := `"DetectorBehind" "ConfirmationExpires" "ReportRefused" "DownloadFailing"` // see alerts_test.yml
	for _, file := range []string{"alerts_test.go", "log_alerts_test.go", "mails_test.go", "report_test.go", "subscribers_test.go"} {
		text, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		running += string(text)
	}
	for _, line := range strings.Split(string(rules), "\n") {
		name, ok := strings.CutPrefix(strings.TrimSpace(line), "- alert: FlowHound")
		if ok && !strings.Contains(running, strconv.Quote(name)) && !strings.Contains(running, "FlowHound"+name) {
			t.Errorf("alert %s has no test", name)
		}
	}
	wrong := strings.Replace(string(rules), "flowhound_detector_log_lag_messages) > 400", "flowhound_detector_log_lag_messages) > 4000", 1)
	for name, text := range map[string]string{"alerts.yml": wrong, "alerts_test.yml": string(tests)} {
		if err := os.WriteFile(filepath.Join(dir, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	if out, err := promtool(t, dir, "test", "rules", "alerts_test.yml"); err == nil {
		t.Errorf("a wrong threshold passes:\n%s", out)
	}
}

// Each alert says in a summary what is wrong and in a runbook what to do.
func TestRunbooks(t *testing.T) {
	rules, err := os.ReadFile("alerts.yml")
	if err != nil {
		t.Fatal(err)
	}
	alerts := strings.Split(string(rules), "- alert: ")[1:]
	if len(alerts) < 10 {
		t.Fatalf("got %d alerts", len(alerts))
	}
	for _, a := range alerts {
		name, body, _ := strings.Cut(a, "\n")
		for _, want := range []string{"severity: ", "summary: ", "runbook: >-\n"} {
			if !strings.Contains(body, want) {
				t.Errorf("alert %s has no %s", name, strings.TrimSuffix(want, ": "))
			}
		}
	}
}
