package detector

import (
	"context"
	"fmt"
	"log/slog"
	"regexp"
	"slices"
	"testing"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/flowhound/flowhound/federation/ring"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

// closedByTest is a log that refuses the Closes of detectors, so that the test decides who takes part.
type closedByTest struct{ *memLog }

func (closedByTest) Append(context.Context, uint64, ...wire.Message) (uint64, error) {
	return 0, wire.ErrConflict
}

// A ring in the middle of an upgrade publishes no result, although the Closes still name all its nodes.
// Once the last node is upgraded, the ring has the scores and links of one detector that read the whole log.
func TestMixedRing(t *testing.T) {
	peer.Slow(t, "runs several detectors")
	full := scenario(12)
	entries := full.Entries()
	var closes []int // indexes into entries
	for i, e := range entries {
		if e.Key == wire.CloseKey {
			closes = append(closes, i)
		}
	}
	mixedUntil, last := closes[len(closes)-2], closes[len(closes)-1]
	owners := make([]byte, flow.Shards)
	for s := range owners {
		owners[s] = byte(s % 2)
	}

	l, said := newMemLog(), make(chan string, 10_000)
	start := func(name, dir string, release uint16) *Detector {
		cfg := testConfig()
		cfg.Name, cfg.Listen, cfg.Patience = name, "127.0.0.1:0", time.Minute
		cfg.SnapshotSlices = 1
		logger := slog.New(slog.NewTextHandler(lineWriter(said), nil))
		d, err := New(cfg, Deps{Log: closedByTest{l}, Registerer: prometheus.NewRegistry(), Logger: logger, Dir: dir, Now: frozen})
		if err != nil {
			t.Fatal(err)
		}
		d.members.release = release
		if err := d.Start(t.Context()); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { stop(t, d) })
		return d
	}
	upgraded := start("a", t.TempDir(), ring.Release)
	old := start("b", t.TempDir(), ring.Release-2)
	replayFor(t, l, entries[:mixedUntil+1], []wire.Member{upgraded.members.self, old.members.self}, owners)
	closing, err := wire.ReadControl(entries[mixedUntil].Message)
	if err != nil {
		t.Fatal(err)
	}
	lastAbort := regexp.MustCompile(fmt.Sprintf("epoch aborted.* slice=%d\n", closing.(wire.Close).Slice))
	aborts := 0
	wait(t, "both nodes to give up the last epoch", func() bool {
		for len(said) > 0 {
			if lastAbort.MatchString(<-said) {
				aborts++
			}
		}
		return aborts >= 2
	})
	stop(t, old)
	if upgraded.newest.Load() != nil || old.newest.Load() != nil {
		t.Fatal("a mixed ring published a result")
	}
	if _, seq, _ := l.Load(t.Context(), "shard-0"); seq != 0 {
		t.Error("the upgraded node saved a checkpoint, which the old node may have to read")
	}

	nodes := []*Detector{upgraded, start("b", old.deps.Dir, ring.Release)}
	members := []wire.Member{nodes[0].members.self, nodes[1].members.self}
	at := replayFor(t, l, entries[mixedUntil+1:last+1], members, owners)
	wait(t, "the epoch of the upgraded ring", func() bool {
		return !slices.ContainsFunc(nodes, func(d *Detector) bool { e := d.newest.Load(); return e == nil || e.Close != at })
	})
	alone := boot(t, &memLog{Log: full.Prefix(entries[last].Seq)}, t.TempDir(), testConfig())
	settled(t, alone)
	for _, path := range []string{"/api/v1/scores", "/api/v1/links"} {
		for _, d := range nodes {
			if got, want := streamed(t, d, path), streamed(t, alone, path); got != want || d.Status().WindowIncomplete {
				t.Errorf("%s: %s has\n%.300s\nwant\n%.300s", path, d.members.self.Name, got, want)
			}
		}
	}
}
