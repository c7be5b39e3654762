package main

import (
	"encoding/json"
	"os/exec"
	"path/filepath"
	"slices"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/api"
)

// A judged case keeps its number and its verdict when the keys rotate, while its
// hosts are in the graph by both names.
func TestCasesSurviveRotation(t *testing.T) {
	records, hosts, links := dayWithOneCase(t)
	dir := t.TempDir()
	a := startAppliance(t, dir)
	a.send(t.Context(), "127.0.0.4", slices.Values(records))
	a.awaitGraph(hosts, links)
	for _, args := range [][]string{
		{"judge", "1", "harmless", "--reason", "measurement"},
		{"keys", "rotate", "--key", filepath.Join(dir, "keys")},
	} {
		if out, err := exec.Command("flowhound", append(args, "--server", a.http)...).CombinedOutput(); err != nil {
			t.Fatalf("%q: %v\n%s", args, err, out)
		}
	}
	a.stop()
	a = startAppliance(t, dir)
	a.send(t.Context(), "127.0.0.4", slices.Values(records))
	a.awaitGraph(2*hosts, 2*links)
	seen := time.Now()
	a.await("two more epochs with one case, harmless", hangTimeout, func() bool {
		var list api.Cases
		if err := json.Unmarshal(a.get("/api/v1/cases"), &list); err != nil || list.Total != 1 || list.Open != 0 || list.Cases[0].State != "harmless" {
			t.Fatalf("after the rotation: %v, %+v", err, list)
		}
		return list.Cases[0].Seen.After(seen)
	})
	infected := func() (l api.Infected) {
		if err := json.Unmarshal(a.get("/api/v1/infected"), &l); err != nil {
			t.Fatal(err)
		}
		return l
	}
	if l := infected(); l.Infected+l.Watch > 0 {
		t.Errorf("harmless: got %d infected hosts and %d to watch", l.Infected, l.Watch)
	}
	if out, err := exec.Command("flowhound", "judge", "1", "open", "--server", a.http).CombinedOutput(); err != nil {
		t.Fatalf("%v\n%s", err, out)
	}
	l := infected()
	if l.Infected != 40 || slices.ContainsFunc(l.Hosts, func(h api.ListedHost) bool { return len(h.Findings) > 1 && h.Findings[1].Kind == "overlay" }) {
		t.Errorf("open again: got %+v, want each of the 40 bots once, with one part for its group", l.Hosts)
	}
}
