package main

import (
	"path/filepath"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/collector/pseudonym"
)

// invoke runs a command line in this process, and returns its exit status and all that it printed.
func invoke(t *testing.T, args ...string) (status int, said string) {
	out := new(strings.Builder)
	return cli.Run(t.Context(), newRoot(), args, strings.NewReader(""), out, out), out.String()
}

func TestAuditRotate(t *testing.T) {
	key, name := newKeys(t)
	audit := filepath.Join(filepath.Dir(key), "audit.jsonl")
	f := func(want string, args ...string) {
		t.Helper()
		if status, said := invoke(t, append(args, "--key", key)...); status != 0 || !strings.Contains(said, want) {
			t.Fatalf("%q: got status %d and %q, want %q", args, status, said, want)
		}
	}
	if err := pseudonym.Note(audit, pseudonym.Request{Time: time.Now().AddDate(0, 0, -40)}, "long ago"); err != nil {
		t.Fatal(err)
	}
	f("2 lines in 2 files, chain whole", "audit", "rotate", "--keep-days", "50")
	f("192.0.2.7", "reveal", name("192.0.2.7"), "--case", "ticket-7", "--reason", "to warn")
	f("5 lines in 2 files, the first 1 of them pruned, chain whole", "audit", "rotate", "--keep-days", "30")
	f(`"pruned": 1`, "reveal", "--verify", "--output", "json")
	if told, err := disclosures(audit); err != nil || len(told[name("192.0.2.7")]) != 1 {
		t.Errorf("who was told, from a rotated file: got %v, %v", told, err)
	}
}
