package detector

import (
	"encoding/json"
	"maps"
	"strings"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// scrape returns the series of a metric of cases by the values of their labels, each followed
// by a space.
func scrape(t *testing.T, name string, collect func(emitter, *cases.Cases), c *cases.Cases) map[string]float64 {
	t.Helper()
	registry := prometheus.NewRegistry()
	registry.MustRegister(prometheus.CollectorFunc(func(out chan<- prometheus.Metric) { collect(out, c) }))
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	series := map[string]float64{}
	for _, f := range families {
		if f.GetName() != "flowhound_detector_"+name {
			continue
		}
		for _, m := range f.Metric {
			labels := ""
			for _, l := range m.Label {
				labels += l.GetValue() + " "
			}
			series[labels] = m.GetGauge().GetValue()
		}
	}
	return series
}

// FlowHoundBotnetGrows believes what was said last, so a case that is no confirmed botnet any
// more says 0.
func TestNewHostsEndWithVerdict(t *testing.T) {
	c := cases.New(24)
	f := func(is string, want map[string]float64) {
		t.Helper()
		if is != "" {
			if err := c.Judge(c.Judged+1, wire.Verdict{Case: 1, Is: is}); err != nil {
				t.Fatal(err)
			}
		}
		if got := scrape(t, "confirmed_new_hosts", collectConfirmed, c); !maps.Equal(got, want) {
			t.Errorf("slice %d, verdict %q: got %v, want %v", c.At, is, got, want)
		}
	}
	c.Step(1, []cases.Group{hostsFrom(0, 10)}, nil)
	f("", nil)
	f(cases.Botnet, map[string]float64{"1 ": 0})
	c.Step(2, []cases.Group{hostsFrom(0, 13)}, nil)
	f("", map[string]float64{"1 ": 3})
	f(cases.Open, map[string]float64{"1 ": 0})
	f(cases.Botnet, map[string]float64{"1 ": 0})
	c.Step(2+24, nil, nil)
	f("", map[string]float64{"1 ": 0})
	c.Step(2+48, nil, nil)
	f("", nil)
}

// A case has a series of customers, also of 0, only if they were counted. Its events and its
// JSON say the same.
func TestCaseCustomers(t *testing.T) {
	groups := []cases.Group{hostsFrom(0, 10), hostsFrom(20, 10), hostsFrom(40, 10)}
	for i, n := range []int{9, 0} {
		groups[i].Hosts = 10
		groups[i].SetCustomers(n)
	}
	c := cases.New(24)
	c.Step(1, groups, nil)
	kind := groups[0].Kind
	if got, want := scrape(t, "case_customers", collectCases, c), map[string]float64{"1 " + kind + " ": 9, "2 " + kind + " ": 0}; !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
	e := &epoch.Epoch{Window: epoch.Window{End: func(flow.Slice) time.Time { return time.Unix(0, 0) }}}
	events := happened(e, cases.New(24), c)
	for i, want := range [][2]string{
		{"10 hosts (9 customers, 1 outside host), 0 of", `"customers":9,"outside_hosts":1`},
		{"10 hosts (0 customers, 10 outside hosts), 0 of", `"customers":0,"outside_hosts":10`},
		{"10 hosts, 0 of", `"pair_bytes":0,"file_sharing"`},
	} {
		line, err := json.Marshal(newRecord(events[i]))
		if err != nil || !strings.Contains(string(line), want[0]) || !strings.Contains(string(line), want[1]) {
			t.Errorf("case %d: got %s, %v, want %q", i+1, line, err, want)
		}
	}
}

// Every likely botnet has an alarm, and takes the place of none of the 100 warnings.
func TestManyAlarms(t *testing.T) {
	var groups []cases.Group
	var bots []flow.Host
	for i := range 240 {
		if groups = append(groups, hostsFrom(4*i, 4)); i >= 120 {
			bots = append(bots, groups[i].Members[0].Host)
		}
	}
	c := cases.New(24)
	c.Step(1, groups, bots)
	c.Step(2, groups, bots)
	got := map[string]int{}
	for labels, hosts := range scrape(t, "case_alarm_hosts", collectAlarms, c) {
		if hosts > 0 {
			got[strings.Fields(labels)[1]]++
		}
	}
	if want := map[string]int{"critical": 120, "warning": 100}; !maps.Equal(got, want) {
		t.Errorf("got alarms %v, want %v", got, want)
	}
}
