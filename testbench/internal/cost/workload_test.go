package main

import (
	"testing"
)

// A workload whose records are dropped early would count nothing of the later steps.
func TestCollectorTakesAllSteps(t *testing.T) {
	e, err := drawEdge(500)
	if err != nil {
		t.Fatal(err)
	}
	r, err := startRig(e.Customers, t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	defer func() {
		if err := r.collector.Stop(t.Context()); err != nil {
			t.Error(err)
		}
	}()
	records, err := r.play(e.Intervals)
	if err != nil {
		t.Fatal(err)
	}
	families, err := r.metrics.Gather()
	if err != nil {
		t.Fatal(err)
	}
	sums := map[string]float64{}
	for _, f := range families {
		for _, m := range f.GetMetric() {
			sums[f.GetName()] += m.GetCounter().GetValue()
		}
	}
	if got := sums["flowhound_collector_records_total"]; got != float64(records) {
		t.Errorf("decoded %v records, want %d", got, records)
	}
	for _, step := range []string{"probes_dropped", "visit_records", "committed_contacts"} {
		if name := "flowhound_collector_" + step + "_total"; sums[name] == 0 {
			t.Errorf("%s is 0, want more", name)
		}
	}
}

// A window without botnets would count nothing of the code that describes them.
func TestWindowHasBotnets(t *testing.T) {
	if testing.Short() {
		t.Skip("plays six hours of traffic; make test-all runs this")
	}
	w, err := drawWindow(t.Context(), windowSubscribers)
	if err != nil {
		t.Fatal(err)
	}
	n := newNode(w)
	if err := n.readUntil(lastSlice); err != nil {
		t.Fatal(err)
	}
	if _, err := n.analyse(lastSlice); err != nil {
		t.Fatal(err)
	}
	e := n.newest
	if !e.CustomersKnown || len(e.Bots) == 0 {
		t.Errorf("customers known: %v, with %d known bots; want both", e.CustomersKnown, len(e.Bots))
	}
	kinds := map[string]int{}
	beacons := 0
	for _, g := range e.Groups {
		kinds[string(g.Kind)]++
		if g.Period > 0 {
			beacons++
		}
	}
	for _, kind := range []string{"overlay", "c2", "scan", "spam"} {
		if kinds[kind] == 0 {
			t.Errorf("groups by kind: got %v, want one of kind %s", kinds, kind)
		}
	}
	if beacons == 0 {
		t.Errorf("groups by kind: got %v, want one that beacons", kinds)
	}
}
