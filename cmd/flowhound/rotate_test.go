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
	records, hosts, links := ispDay(t)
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
}
