package detector

import (
	"maps"
	"testing"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/federation/wire"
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
