package detector

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/peer"
)

// The scores of every slice are the same to the last bit on a detector that
// ranked each slice when it was closed, on one that reads the whole log at once,
// and on one that is killed after each slice.
func TestEveryEpochSameScores(t *testing.T) {
	peer.Slow(t, "runs several detectors")
	full := scenario(12)
	log := full.prefix(0)
	live, killed := boot(t, log, t.TempDir(), testConfig()), t.TempDir()
	for _, m := range full.Entries() {
		log.put(t, m.Message)
		if m.Key != wire.CloseKey {
			continue
		}
		wait(t, "the slice to be ranked", func() bool { e := live.newest.Load(); return e != nil && e.Close == m.Seq })
		want := scores(t, live)
		for what, dir := range map[string]string{"new": t.TempDir(), "killed": killed} {
			d := boot(t, &memLog{Log: full.Prefix(m.Seq)}, dir, testConfig())
			settled(t, d)
			if got := scores(t, d); got != want {
				t.Fatalf("%s detector: got other scores\n%.300s\nwant\n%.300s", what, got, want)
			}
			stop(t, d)
		}
	}
}

// A ring closes a slice another time if it loses an owner. Its epoch is still that
// of the first Close, and the next slice is closed as ever.
func TestSliceClosedTwice(t *testing.T) {
	full := scenario(6)
	d := boot(t, full, t.TempDir(), testConfig())
	settled(t, d)
	want := scores(t, d)
	stop(t, d)
	again := newMemLog()
	var last wire.Entry // the newest Close
	for _, m := range full.Entries() {
		again.put(t, m.Message)
		if m.Key == wire.CloseKey {
			last = m
		} else if _, batch := m.Shard(); !batch && last.Seq > 0 {
			again.put(t, last.Message) // after contacts of the next slice
			last.Seq = 0
		}
	}
	dir := t.TempDir()
	for range 2 {
		d = boot(t, again, dir, testConfig())
		settled(t, d)
		if got := scores(t, d); got != want {
			t.Errorf("got other scores\n%.300s\nwant\n%.300s", got, want)
		}
		stop(t, d)
	}
	d = bootClosing(t, again, dir, testConfig())
	settled(t, d)
	closed := d.Status().Closed
	newFakeCollector(again, "pop-c").flush(firstSlice+6, [][2]uint32{{1, 2}}, firstSlice+6)
	wait(t, "the next slice to be closed", func() bool { return d.Status().Closed > closed })
}

// Two snapshots are kept. Set to rebuild, a detector whose newest one is damaged
// goes on from the older one, and one that has lost both from the log; the scores
// are the same.
func TestOlderSnapshot(t *testing.T) {
	full, dir, cfg := scenario(12), t.TempDir(), testConfig()
	cfg.SnapshotSlices = 1
	d := boot(t, full, dir, cfg)
	settled(t, d)
	want := scores(t, d)
	stop(t, d)
	files := func(suffix string) []string {
		t.Helper()
		names, err := filepath.Glob(filepath.Join(dir, "snapshots", "*"+suffix))
		if err != nil {
			t.Fatal(err)
		}
		return names
	}
	damage := func(path string) {
		t.Helper()
		if err := os.Truncate(path, 100); err != nil {
			t.Fatal(err)
		}
	}
	names := files(".snapshot")
	if len(names) != 2 {
		t.Fatalf("got snapshots %q, want 2", names)
	}
	cfg.Rebuild = true
	again := func(from string, unusable int) {
		t.Helper()
		d := boot(t, full, dir, cfg)
		settled(t, d)
		if aside := files(".unusable"); len(aside) != unusable || scores(t, d) != want {
			t.Errorf("from %s: set aside %q, want %d; same scores: %t", from, aside, unusable, scores(t, d) == want)
		}
		stop(t, d)
	}
	damage(names[1])
	again("the older snapshot", 1)
	for _, path := range files(".snapshot") {
		damage(path)
	}
	again("the log", 2)
}

// casesOf is a log that has cases but does not give them.
type casesOf struct {
	*memLog
	seq uint64 // 0 if it does not answer, else they are damaged
}

func (l *casesOf) Load(context.Context, string) ([]byte, uint64, error) {
	return nil, l.seq, errors.New("no cases")
}

// Cases are given up only if they are damaged, and only by an operator who says so.
func TestCasesNotLoaded(t *testing.T) {
	f := func(seq uint64, rebuild, starts, advised bool) {
		t.Helper()
		cfg := testConfig()
		cfg.Rebuild = rebuild
		_, err := tryBoot(t, &casesOf{newMemLog(), seq}, t.TempDir(), cfg, frozen)
		if starts != (err == nil) || advised != (err != nil && strings.Contains(err.Error(), "--rebuild")) {
			t.Errorf("sequence %d, rebuild %t: got %v, want a start %t, advice %t", seq, rebuild, err, starts, advised)
		}
	}
	f(7, false, false, true)
	f(7, true, true, false)
	f(0, false, false, false)
	f(0, true, false, false)
}
