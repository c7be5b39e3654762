package app

import (
	"context"
	"errors"
	"log/slog"
	"maps"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/federation/former"
	"github.com/flowhound/flowhound/federation/log"
	"github.com/flowhound/flowhound/federation/wire"
)

// failing is a log that fails after some transactions.
type failing struct {
	*log.Log
	left int
}

var errFull = errors.New("disk full")

func (f *failing) Append(ctx context.Context, last uint64, messages ...wire.Message) (uint64, error) {
	if f.left--; f.left < 0 {
		return 0, errFull
	}
	return f.Log.Append(ctx, last, messages...)
}

// carryOver carries the log of release 633de26 over, with a failure after each so many
// transactions, and returns how often each batch and commit is there at the end.
func carryOver(t *testing.T, each int) map[string]int {
	t.Helper()
	dir := t.TempDir()
	if out, err := exec.Command("tar", "xzf", "../testdata/releases/633de26.tar.gz", "-C", dir).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	cfg := log.DefaultConfig()
	cfg.Dir = filepath.Join(dir, "state")
	to, err := log.Open(t.Context(), cfg, log.Deps{Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	defer to.Close()
	for err = errFull; errors.Is(err, errFull); {
		err = former.Carry(t.Context(), to.Former(t.Context()), &failing{to, each}, "keys", filepath.Join(cfg.Dir, "snapshots"), slog.New(slog.DiscardHandler))
	}
	if err != nil {
		t.Fatal(err)
	}
	if to.Former(t.Context()) != nil {
		t.Error("the streams of old are still there")
	}
	_, last, err := to.Bounds(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	found := map[string]int{}
	for e, err := range to.Read(t.Context(), 1) {
		if err != nil {
			t.Fatal(err)
		}
		if _, ok := e.Shard(); ok || strings.HasPrefix(e.Key, "commit.") {
			found[e.Key+string(e.Payload)]++
		}
		if e.Seq == last {
			break
		}
	}
	return found
}

// However often it is interrupted, each flush of the old log is in the new one, once.
func TestCarryInterrupted(t *testing.T) {
	want := carryOver(t, 1000)
	if len(want) < 256 {
		t.Fatalf("%d batches and commits, want those of 1,200 hosts in 256 shards", len(want))
	}
	if got := carryOver(t, 3); !maps.Equal(got, want) {
		t.Errorf("with interruptions: %d batches and commits, want the same %d", len(got), len(want))
	}
}
