package main

import (
	"encoding/json"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/api"
)

// A desk dismisses scanning subscribers by address, name and pseudonym. The dismissals follow the subscribers
// to their next addresses, and hold over a rotation of the keys, a backup, a kill and a restore.
func TestDismissCommand(t *testing.T) {
	t.Parallel()
	x := startScanningISP(t)
	begin := time.Now().Add(-15 * time.Minute)
	x.reconnect(begin, map[string]string{"alice": "100.64.1.1", "bob": "100.64.1.2", "carol": "100.64.1.3"})
	run := func(wantStatus int, want string, args ...string) string {
		t.Helper()
		status, said := invoke(t, args...)
		if (status == 0) != (wantStatus == 0) || !strings.Contains(said, want) {
			t.Fatalf("%q: got status %d and %q, want %d and %q", args, status, said, wantStatus, want)
		}
		return said
	}
	dismiss := func(wantStatus int, want string, args ...string) string {
		t.Helper()
		return run(wantStatus, want, append([]string{"dismiss", "--server", x.http, "--key", filepath.Join(x.dir, "keys")}, args...)...)
	}
	wantInfected := func(when, want string) {
		t.Helper()
		if got := strings.Join(x.infectedNames("alice", "bob", "carol", "heir"), " "); got != want {
			t.Fatalf("%s: got %q infected, want %q", when, got, want)
		}
	}
	x.await("table of the subscribers", hangTimeout, func() bool {
		_, said := invoke(t, "dismiss", "100.64.1.1", "--server", x.http, "--key", filepath.Join(x.dir, "keys"))
		return strings.Contains(said, "--kind is required: this customer has scan")
	})
	dismiss(1, `no finding of the kind "spam": it has scan`, "100.64.1.1", "--kind", "spam", "--reason", "relay")
	dismiss(1, "--reason: say why", "100.64.1.1", "--kind", "scan")
	dismiss(1, "--reason: word 2 looks like an address", "100.64.1.1", "--kind", "scan", "--reason", "scans 192.0.2.1")
	dismiss(1, "has the subscriber's name", "100.64.1.1", "--kind", "scan", "--reason", "Alice, an auditor")
	dismiss(1, "--days: want 1 to 365", "100.64.1.1", "--kind", "scan", "--reason", "audit", "--days", "400")
	dismiss(1, "several hosts", "100.64.1.0/24", "--kind", "scan", "--reason", "audit")
	dismiss(1, "no traffic, finding or dismissal", "100.64.7.7", "--kind", "scan", "--reason", "audit")
	dismiss(1, "no dismissal", "alice", "--kind", "scan", "--undo")
	dismiss(0, "0 dismissals", "--list")

	dismiss(0, "subscriber alice", "100.64.1.1", "--kind", "scan", "--reason", "an audit", "--days", "7")
	if audit := textOf(filepath.Join(x.dir, "audit.jsonl")); !strings.Contains(audit, "flowhound dismiss") {
		t.Errorf("got no line of dismiss in the audit file:\n%s", audit)
	}
	var bob api.Dismissals
	if err := json.Unmarshal([]byte(dismiss(0, "", "bob", "--kind", "scan", "--reason", "a lab", "--output", "json")), &bob); err != nil {
		t.Fatal(err)
	}
	wantInfected("after two dismissals", "carol")
	run(0, "scan is dismissed until", "explain", bob.Dismissals[0].Pseudonym, "--server", x.http)
	run(0, "(dismissed)", "case", "1", "--server", x.http)
	revealed := run(0, "left out 2 dismissed hosts", "reveal", "--case", "1", "--reason", "notices", "--server", x.http, "--key", filepath.Join(x.dir, "keys"))
	if strings.Contains(revealed, "alice") || !strings.Contains(revealed, "carol") {
		t.Errorf("reveal --case: got %s, want carol alone", revealed)
	}
	run(0, "infected, bot score", "dismiss", bob.Dismissals[0].Pseudonym, "--kind", "scan", "--undo", "--server", x.http, "--key", "/no/key")
	wantInfected("after an undo", "bob carol")

	run(0, "generation 2", "keys", "rotate", "--key", filepath.Join(x.dir, "keys"), "--server", x.http)
	file := filepath.Join(t.TempDir(), "backup.tar")
	run(0, "", "backup", file, "--state-dir", x.dir)
	x.kill()
	x.dir = filepath.Join(t.TempDir(), "state")
	run(0, "restored", "restore", file, "--state-dir", x.dir)
	x.startIn(t)
	x.reconnect(begin.Add(8*time.Minute), map[string]string{"alice": "100.64.2.1", "heir": "100.64.1.1"})
	wantInfected("after the restore, on the next address", "bob carol heir")
	dismiss(0, "p1.2.", "--list", "--output", "csv")
	dismiss(0, "infected, bot score", "100.64.2.1", "--kind", "scan", "--undo")
	wantInfected("after the last undo", "alice bob carol heir")
}
