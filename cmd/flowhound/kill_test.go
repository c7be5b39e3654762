package main

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"net/http"
	"os"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

// Kills at random moments lose no verdict and no seed that the API acknowledged. Every slice has
// a snapshot, and writes end at a random moment before the kill: a later verdict would hide the
// loss of an earlier one. FLOWHOUND_KILLS sets the number of kills.
func TestKillKeepsWhatWasAcknowledged(t *testing.T) {
	t.Parallel()
	kills, err := strconv.Atoi(cmp.Or(os.Getenv("FLOWHOUND_KILLS"), "3"))
	if err != nil {
		t.Fatal(err)
	}
	dir, seed := t.TempDir(), peer.Seed(t)
	random := rand.New(rand.NewPCG(seed, 0))
	start := func() *appliance {
		return startConfigured(t, dir, func(config string) string { return config + "detector: {snapshot_slices: 1}\n" })
	}
	records, hosts, links := ispDay(t)
	a := start()
	a.send(t.Context(), "127.0.0.2", slices.Values(records))
	a.awaitRanked()
	a.awaitGraph(hosts, links)
	var list api.Cases
	if err := json.Unmarshal(a.get("/api/v1/cases"), &list); err != nil || len(list.Cases) == 0 {
		t.Fatalf("no case to judge: %v", err)
	}
	w := &writer{path: fmt.Sprint("/api/v1/cases/", list.Cases[0].Number)}
	for kill := range kills {
		if !w.judge(a) || !w.addSeed(a) {
			t.Fatalf("seed %d, before kill %d: a write was refused", seed, kill+1)
		}
		life := time.Duration(random.Int64N(int64(1500 * time.Millisecond)))
		writing, cancel := context.WithTimeout(t.Context(), time.Duration(random.Int64N(2*int64(life)+1)))
		var writers sync.WaitGroup
		for _, write := range []func(*appliance) bool{w.judge, w.addSeed} {
			writers.Go(func() {
				for writing.Err() == nil && write(a) {
				}
			})
		}
		time.Sleep(life)
		a.kill()
		cancel()
		writers.Wait()
		a = start()
		if err := w.check(a); err != nil {
			t.Fatalf("seed %d, after kill %d: %v", seed, kill+1, err)
		}
	}
	t.Logf("%d kills, %d verdicts and %d seeds acknowledged", kills, len(w.verdicts), len(w.seeds))
	a.stop()
}

// writer numbers its verdicts on one case and its seeds, and remembers those that were
// acknowledged. judge and addSeed may run at the same time.
type writer struct {
	path string // of the case

	judged   int
	verdicts []string // their notes
	added    int
	seeds    []string
}

func (w *writer) judge(a *appliance) bool {
	w.judged++
	note := fmt.Sprint("ticket ", w.judged)
	ok := a.post(w.path+"/verdict", wire.Verdict{Is: "botnet", Note: note})
	if ok {
		w.verdicts = append(w.verdicts, note)
	}
	return ok
}

func (w *writer) addSeed(a *appliance) bool {
	w.added++
	name := flow.Pseudonym{byte(w.added), byte(w.added >> 8), byte(w.added >> 16)}.Text(1)
	ok := a.post("/api/v1/seeds", map[string][]string{"hosts": {name}})
	if ok {
		w.seeds = append(w.seeds, name)
	}
	return ok
}

// check returns what the appliance has lost. The history of a case has the newest verdicts only.
func (w *writer) check(a *appliance) error {
	history := string(a.get(w.path))
	for _, note := range w.verdicts[max(0, len(w.verdicts)-30):] {
		if !strings.Contains(history, strconv.Quote(note)) {
			return fmt.Errorf("the verdict with %q is lost", note)
		}
	}
	var list struct{ Seeds []api.Seed }
	if err := json.Unmarshal(a.get("/api/v1/seeds"), &list); err != nil {
		return err
	}
	has := map[string]bool{}
	for _, s := range list.Seeds {
		has[s.Pseudonym] = true
	}
	if i := slices.IndexFunc(w.seeds, func(name string) bool { return !has[name] }); i >= 0 {
		return fmt.Errorf("seed %d of %d is lost", i+1, len(w.seeds))
	}
	return nil
}

// post reports whether the API acknowledged a request.
func (a *appliance) post(path string, v any) bool {
	body, _ := json.Marshal(v)
	resp, err := http.Post("http://"+a.http+path, "application/json", bytes.NewReader(body))
	if err != nil {
		return false
	}
	resp.Body.Close()
	return resp.StatusCode == http.StatusOK
}
