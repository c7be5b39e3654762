package grafana_test

import (
	"bytes"
	"fmt"
	"io"
	"math"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"
)

// scrapes are what a Prometheus would have stored of running appliances, one
// scrape a minute. In truth they are taken when the test is ready for them, and
// every time in them keeps the age that it had: a busy machine changes nothing.
type scrapes struct {
	t       *testing.T
	rules   string                // alerts.yml
	targets map[string]*appliance // by instance
	minute  int
	series  map[string][]float64 // by minute, NaN where there was nothing
	checks  strings.Builder      // what promtool shall find
}

// firstMinute leaves room for what is older than the first scrape.
const firstMinute = 10

func newScrapes(t *testing.T, targets map[string]*appliance) *scrapes {
	t.Helper()
	rules, err := os.ReadFile("alerts.yml")
	if err != nil {
		t.Fatal(err)
	}
	return &scrapes{t: t, rules: string(rules), targets: targets, minute: firstMinute, series: map[string][]float64{}}
}

// set stores a value of the current minute.
func (s *scrapes) set(series string, v float64) {
	values := s.series[series]
	for len(values) <= s.minute {
		values = append(values, math.NaN())
	}
	values[s.minute] = v
	s.series[series] = values
}

// take scrapes every target in each of the next minutes.
func (s *scrapes) take(minutes int) {
	for range minutes {
		s.minute++
		for instance, a := range s.targets {
			s.scrape(instance, a)
		}
	}
}

func (s *scrapes) scrape(instance string, a *appliance) {
	labels := fmt.Sprintf("job=\"flowhound\", instance=%q", instance)
	metrics := a.metrics()
	if metrics == nil {
		s.set("up{"+labels+"}", 0)
		return
	}
	s.set("up{"+labels+"}", 1)
	shift := float64(s.minute*60) - float64(time.Now().UnixMilli())/1000
	for series, v := range metrics {
		name, more, _ := strings.Cut(strings.TrimSuffix(series, "}"), "{")
		if !strings.Contains(s.rules, name) && !isOfSender(name) {
			continue
		}
		if strings.HasSuffix(name, "_timestamp_seconds") && v != 0 {
			v += shift
		}
		s.set(fmt.Sprintf("%s{%s}", name, strings.TrimSuffix(labels+", "+more, ", ")), v)
	}
}

// ages are metrics that grow while nothing happens.
var ages = regexp.MustCompile(`^flowhound_(collector_log_failing|log_spool_lag)_seconds\{`)

// pass lets minutes pass in which nothing happens to the appliances.
func (s *scrapes) pass(minutes int) {
	for range minutes {
		s.minute++
		for series, values := range s.series {
			if v := values[len(values)-1]; len(values) == s.minute && !math.IsNaN(v) {
				if v > 0 && ages.MatchString(series) {
					v += 60
				}
				s.set(series, v)
			}
		}
	}
}

// goOn lets minutes pass in which everything goes on as in the last ten.
func (s *scrapes) goOn(minutes int) {
	for range minutes {
		s.minute++
		for series, values := range s.series {
			if len(values) != s.minute || math.IsNaN(values[s.minute-1]) {
				continue
			}
			v := values[s.minute-1]
			switch name, _, _ := strings.Cut(series, "{"); {
			case strings.HasSuffix(name, "_expiry_timestamp_seconds"):
			case strings.HasSuffix(name, "_timestamp_seconds") && v != 0:
				v += 60
			case strings.HasSuffix(name, "_total"):
				v += (v - values[s.minute-11]) / 10
			}
			s.set(series, v)
		}
	}
}

// want notes what an expression must give now: a value for each set of labels.
func (s *scrapes) want(expr string, value int, labels ...string) {
	fmt.Fprintf(&s.checks, "      - expr: %q\n        eval_time: %dm\n        exp_samples:\n", expr, s.minute)
	for _, l := range labels {
		fmt.Fprintf(&s.checks, "          - {labels: '{%s}', value: %d}\n", l, value)
	}
}

// alerted notes which alerts must have fired at an instance up to now, that for
// new botnets aside: no other may have.
func (s *scrapes) alerted(instance string, names ...string) {
	var labels []string
	for _, name := range names {
		labels = append(labels, fmt.Sprintf("alertname=%q", "FlowHound"+name))
	}
	s.want(fmt.Sprintf(`group by (alertname) (count_over_time(ALERTS{alertstate="firing", alertname!="FlowHoundNewBotnet", instance=%q}[1d]))`, instance), 1, labels...)
}

// check lets promtool evaluate the rules over the scrapes.
func (s *scrapes) check() {
	s.t.Helper()
	rules, err := filepath.Abs("alerts.yml")
	if err != nil {
		s.t.Fatal(err)
	}
	var b bytes.Buffer
	fmt.Fprintf(&b, "rule_files: [%q]\nevaluation_interval: 1m\ntests:\n  - interval: 1m\n    input_series:\n", rules)
	for series, values := range s.series {
		fmt.Fprintf(&b, "      - series: '%s'\n        values: '", series)
		there := false
		for _, v := range values {
			switch {
			case !math.IsNaN(v):
				b.WriteString(strconv.FormatFloat(v, 'f', 3, 64) + " ")
			case there:
				b.WriteString("stale ")
			default:
				b.WriteString("_ ")
			}
			there = !math.IsNaN(v)
		}
		b.WriteString("stale'\n")
	}
	fmt.Fprintf(&b, "    promql_expr_test:\n%s", s.checks.String())
	file := filepath.Join(s.t.TempDir(), "scrapes.yml")
	if err := os.WriteFile(file, b.Bytes(), 0o600); err != nil {
		s.t.Fatal(err)
	}
	if out, err := promtool(s.t, ".", "test", "rules", file); err != nil {
		s.t.Errorf("promtool: %v\n%s", err, out)
	}
}

// scraper asks for no compression, which would cost more than all the rest of a scrape.
var scraper = &http.Client{Transport: &http.Transport{DisableCompression: true}}

// metrics returns the series that an appliance serves, nil if it does not answer.
func (a *appliance) metrics() map[string]float64 {
	resp, err := scraper.Get("http://" + a.http + "/metrics")
	if err != nil {
		return nil
	}
	defer resp.Body.Close()
	text, err := io.ReadAll(resp.Body)
	if err != nil || resp.StatusCode != http.StatusOK {
		return nil
	}
	found := map[string]float64{}
	for line := range strings.Lines(string(text)) {
		end := strings.LastIndexByte(line, ' ')
		if v, err := strconv.ParseFloat(strings.TrimSpace(line[end+1:]), 64); err == nil && strings.HasPrefix(line, "flowhound_") {
			found[line[:end]] = v
		}
	}
	return found
}

// wait waits until the metrics of an appliance fulfil a condition, which gets
// the value of a series, or the sum of a metric over its labels.
func (a *appliance) wait(t *testing.T, what string, ok func(sum func(metric string) float64) bool) {
	t.Helper()
	const longest = 2 * time.Minute
	// A scrape takes milliseconds of CPU time: the longer the wait, the rarer they are.
	for begin := time.Now(); time.Since(begin) < longest; time.Sleep(min(2*time.Millisecond+time.Since(begin)/4, 100*time.Millisecond)) {
		metrics := a.metrics()
		if metrics != nil && ok(func(metric string) (sum float64) {
			for series, v := range metrics {
				if name, _, _ := strings.Cut(series, "{"); name == metric || series == metric {
					sum += v
				}
			}
			return sum
		}) {
			return
		}
	}
	t.Fatalf("waited %v for %s", longest, what)
}

// await waits until a metric is more than a value.
func (a *appliance) await(t *testing.T, metric string, value float64) {
	t.Helper()
	a.wait(t, fmt.Sprintf("%s > %v", metric, value), func(sum func(string) float64) bool { return sum(metric) > value })
}

// signal sends a signal to the process.
func (a *appliance) signal(t *testing.T, s syscall.Signal) {
	t.Helper()
	if err := a.cmd.Process.Signal(s); err != nil {
		t.Fatal(err)
	}
}
