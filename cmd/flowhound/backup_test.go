package main

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"

	"github.com/flowhound/flowhound/detector/api"
)

// A backup of an appliance that takes traffic has all that was acknowledged before it.
func TestBackupAndRestore(t *testing.T) {
	t.Parallel()
	records, hosts, links := ispDay(t)
	dir, restored, file := t.TempDir(), filepath.Join(t.TempDir(), "state"), filepath.Join(t.TempDir(), "backup.tar")
	f := func(want string, args ...string) {
		t.Helper()
		if status, said := invoke(t, args...); status != 0 || !strings.Contains(said, want) {
			t.Fatalf("%q: got status %d and %q, want %q", args, status, said, want)
		}
	}
	a := startConfigured(t, dir, func(config string) string { return config + "detector: {snapshot_slices: 1}\n" })
	a.send(t.Context(), "127.0.0.4", slices.Values(records))
	a.awaitRanked()
	a.awaitGraph(hosts, links)
	var suspects api.Suspects
	if err := json.Unmarshal(a.get("/api/v1/suspects"), &suspects); err != nil || len(suspects.Suspects) == 0 {
		t.Fatalf("suspects: %+v, %v", suspects, err)
	}
	bot, number := suspects.Suspects[0].Pseudonym, suspects.Suspects[0].Case
	var traffic sync.WaitGroup
	ctx, quiet := context.WithCancel(t.Context())
	defer traffic.Wait()
	defer quiet()
	traffic.Go(func() {
		for ctx.Err() == nil {
			a.send(ctx, "127.0.0.5", slices.Values(records[:min(len(records), 3000)]))
		}
	})
	resp, err := http.Post("http://"+a.http+"/api/v1/seeds", "application/json", strings.NewReader(`{"hosts":["`+bot+`"]}`))
	if err != nil || resp.Body.Close() != nil || resp.StatusCode != http.StatusOK {
		t.Fatalf("seed: %v, %v", resp, err)
	}
	f(bot, "reveal", bot, "--case", "ticket-7", "--reason", "to warn", "--output", "json", "--key", filepath.Join(dir, "keys"), "--server", a.http)
	f("", "judge", fmt.Sprint(number), "botnet", "--note", "ticket 7", "--server", a.http)
	f("keys and audit file; the contact log with", "backup", file, "--state-dir", dir)
	quiet()
	a.kill()

	f("checked", "restore", "--check", file)
	f("restored", "restore", file, "--state-dir", restored)
	a = startAppliance(t, restored)
	a.awaitGraph(hosts, links)
	a.await("verdict and seed", hangTimeout, func() bool {
		c := string(a.get(fmt.Sprint("/api/v1/cases/", number)))
		return strings.Contains(c, "ticket 7") && strings.Contains(string(a.get("/api/v1/seeds")), bot)
	})
	f("3 lines, chain whole", "reveal", "--verify", "--key", filepath.Join(restored, "keys"))
	f(bot, "reveal", bot, "--case", "ticket-8", "--reason", "again", "--output", "json", "--key", filepath.Join(restored, "keys"), "--server", a.http)
}
