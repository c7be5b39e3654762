package detector

import (
	"bytes"
	"context"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/flowhound/flowhound/federation/memlog"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

// Wherever a detector is killed, its successor over the same log and directory
// ends with the scores of one that was never disturbed, to the last bit.
func TestKilledAnywhereSameScores(t *testing.T) {
	peer.Slow(t, "restarts a detector again and again")
	full := scenario(12)
	want := map[int]string{}
	undisturbed := func(control int) string {
		if want[control] == "" {
			d := boot(t, full.prefix(control), t.TempDir(), testConfig())
			settled(t, d)
			want[control] = scores(t, d)
			stop(t, d)
		}
		return want[control]
	}
	first := 0
	for _, e := range full.Entries() {
		if _, batch := e.Shard(); !batch {
			first++
		}
		if e.Key == wire.CloseKey {
			break
		}
	}
	dir := t.TempDir()
	for control := 1; control <= full.controls(); control++ {
		if control%peer.Size(1, 15) != 0 && control != full.controls() {
			continue
		}
		d := boot(t, full.prefix(control), dir, testConfig())
		settled(t, d)
		switch compared := control%5 == 0 || control == full.controls(); {
		case control >= first && compared:
			if got := scores(t, d); got != undisturbed(control) {
				t.Fatalf("killed after each of %d control messages: got other scores\n%.300s\nwant\n%.300s", control, got, undisturbed(control))
			}
		case control < first && d.newest.Load() != nil:
			t.Fatal("an epoch before the first close")
		}
		stop(t, d)
	}
	if !strings.HasPrefix(undisturbed(full.controls()), "1011\n") {
		t.Errorf("last slice: got %.20s, want 1011", undisturbed(full.controls()))
	}
	if n := strings.Count(undisturbed(full.controls()), "\n"); n < 250 {
		t.Errorf("only %d hosts have scores", n)
	}
}

// A kill while the log is being read, at moments of chance, changes nothing.
func TestKilledAtAnyMomentSameScores(t *testing.T) {
	peer.Slow(t, "restarts a detector again and again")
	full := scenario(12)
	d := boot(t, full.prefix(full.controls()), t.TempDir(), testConfig())
	settled(t, d)
	want := scores(t, d)
	dir := t.TempDir()
	for i := range 15 {
		d := boot(t, full.prefix(full.controls()), dir, testConfig())
		time.Sleep(time.Duration(i*i) * 200 * time.Microsecond)
		stop(t, d)
	}
	d = boot(t, full.prefix(full.controls()), dir, testConfig())
	settled(t, d)
	if got := scores(t, d); got != want {
		t.Errorf("got other scores\n%.300s\nwant\n%.300s", got, want)
	}
}

// newestSnapshot returns the path of the newest snapshot in dir.
func newestSnapshot(t *testing.T, dir string) string {
	t.Helper()
	names, err := filepath.Glob(filepath.Join(dir, "snapshots", "*.snapshot"))
	if err != nil || len(names) == 0 {
		t.Fatalf("no snapshot in %s: %v", dir, err)
	}
	return names[len(names)-1]
}

// Any changed or missing byte of a snapshot is refused in one line that names
// the file and the remedy, and changes nothing; the remedy works.
func TestCorruptSnapshot(t *testing.T) {
	full := scenario(6)
	dir := t.TempDir()
	d := boot(t, full, dir, testConfig())
	settled(t, d)
	want := scores(t, d)
	stop(t, d)
	path := newestSnapshot(t, dir)
	whole, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	refused := func(what string, b []byte) {
		t.Helper()
		if err := os.WriteFile(path, b, 0o600); err != nil {
			t.Fatal(err)
		}
		d, err := tryBoot(t, full, dir, testConfig(), frozen)
		if err == nil {
			stop(t, d)
			t.Fatalf("%s: the snapshot was accepted", what)
		}
		if text := err.Error(); !strings.Contains(text, path) || !strings.Contains(text, "--rebuild") || strings.Contains(text, "\n") {
			t.Fatalf("%s: got error %q, want one line with the file and --rebuild", what, text)
		}
		if after, err := os.ReadFile(path); err != nil || !bytes.Equal(after, b) {
			t.Fatalf("%s: the refused snapshot was changed (%v)", what, err)
		}
	}
	step := max(1, len(whole)/peer.Size(150, 10))
	for i := 0; i < len(whole); i += step {
		b := bytes.Clone(whole)
		b[i] ^= 0x10
		refused("byte flipped", b)
		refused("cut", whole[:i])
	}
	refused("one byte more", append(bytes.Clone(whole), 0))

	cfg := testConfig()
	cfg.Rebuild = true
	d = boot(t, full, dir, cfg)
	settled(t, d)
	if got := scores(t, d); got != want {
		t.Errorf("rebuilt: got other scores")
	}
	if _, err := os.Stat(path + ".unusable"); err != nil {
		t.Errorf("the corrupt snapshot was not kept aside: %v", err)
	}
	stop(t, d)
	d = boot(t, full, dir, testConfig())
	settled(t, d)
	if got := scores(t, d); got != want {
		t.Errorf("after the rebuild: got other scores")
	}
}

// A log that does not reach back to the state leaves an incomplete window,
// says so, and is whole again a window later.
func TestLogCutOff(t *testing.T) { synctest.Test(t, testLogCutOff) }

func testLogCutOff(t *testing.T) {
	full := scenario(6)
	full.Drop(900)
	d := bootClosing(t, full, t.TempDir(), testConfig())
	settled(t, d)
	if !d.Status().WindowIncomplete {
		t.Error("the window counts as complete")
	}
	c := newFakeCollector(full, "pop-z")
	c.flush(firstSlice+20, [][2]uint32{{1, 2}}, firstSlice+20)
	wait(t, "the window to be complete", func() bool { return !d.Status().WindowIncomplete })
}

// Another slice length, or a log that is not the one of the snapshot, is
// refused.
func TestForeignState(t *testing.T) {
	full := scenario(6)
	dir := t.TempDir()
	d := boot(t, full, dir, testConfig())
	settled(t, d)
	stop(t, d)
	if _, err := tryBoot(t, newMemLog(), dir, testConfig(), frozen); err == nil || !strings.Contains(err.Error(), "after the end of the log") {
		t.Errorf("an empty log: got %v", err)
	}
	cfg := testConfig()
	cfg.Slice = 2 * time.Second
	if _, err := tryBoot(t, full, dir, cfg, frozen); err == nil || !strings.Contains(err.Error(), "slices of 1000 ms") {
		t.Errorf("another slice length: got %v", err)
	}
}

// Two detectors that both want to close slices leave one Close per slice in
// the log and agree on every score.
func TestTwoDetectorsRaceOnClose(t *testing.T) { synctest.Test(t, testTwoDetectorsRaceOnClose) }

func testTwoDetectorsRaceOnClose(t *testing.T) {
	l := newMemLog()
	one, two := bootClosing(t, l, t.TempDir(), testConfig()), bootClosing(t, l, t.TempDir(), testConfig())
	a, b := newFakeCollector(l, "pop-a"), newFakeCollector(l, "pop-b")
	for i := range uint32(10) {
		s := firstSlice + flow.Slice(i)
		links := [][2]uint32{{i, i + 1}, {i + 1, i + 2}, {9, i}}
		a.flush(s, links[:2], s)
		b.flush(s, links[2:], s)
		wait(t, "the slice to be ranked", func() bool {
			x, y := one.newest.Load(), two.newest.Load()
			return x != nil && y != nil && x.Slice == s && y.Slice == s
		})
		if x, y := scores(t, one), scores(t, two); x != y {
			t.Fatalf("slice %d: the scores differ:\n%s\n%s", s, x, y)
		}
	}
	closes := map[flow.Slice]int{}
	for _, e := range l.Entries() {
		if c, err := wire.ReadControl(e.Message); err == nil && e.Key == wire.CloseKey {
			closes[c.(wire.Close).Slice]++
		}
	}
	for s := firstSlice; s < firstSlice+10; s++ {
		if closes[s] != 1 {
			t.Errorf("slice %d: got %d closes, want 1", s, closes[s])
		}
	}
}

// A collector that does not end its slice is waited for, then left out and
// named, and waited for again when it has caught up.
func TestPatience(t *testing.T) { synctest.Test(t, testPatience) }

func testPatience(t *testing.T) {
	l := newMemLog()
	d := bootClosing(t, l, t.TempDir(), testConfig())
	a, b := newFakeCollector(l, "pop-a"), newFakeCollector(l, "pop-b")
	s := firstSlice
	a.flush(s, [][2]uint32{{1, 2}}, s-1)
	b.flush(s, [][2]uint32{{3, 4}}, s-1)
	wait(t, "the first close", func() bool { return d.newest.Load() != nil })
	ranked := func(want flow.Slice) func() bool {
		return func() bool { return d.newest.Load().Slice >= want }
	}
	begin := time.Now()
	a.end(s)
	wait(t, "the close without pop-b", ranked(s))
	if took := time.Since(begin); took < testConfig().Patience {
		t.Errorf("closed after %v, want at least %v", took, testConfig().Patience)
	}
	if e := d.newest.Load(); len(e.Without) != 1 || e.Without[0] != "pop-b" {
		t.Errorf("without: got %q, want pop-b", e.Without)
	}
	a.end(s + 1) // pop-b is not waited for
	wait(t, "the next close", ranked(s+1))
	if e := d.newest.Load(); len(e.Without) != 0 {
		t.Errorf("without: got %q, want none", e.Without)
	}
	b.flush(s, [][2]uint32{{5, 6}}, s+1) // late, and caught up
	a.end(s + 2)
	b.end(s + 2)
	wait(t, "the close with both", ranked(s+2))
	if got := d.Status().Late; got != 1 {
		t.Errorf("late: got %d, want one contact", got)
	}
	if _, ok := d.newest.Load().View.Find(host(5)); !ok {
		t.Error("the late contact is not in the open slice")
	}
}

// After a silence of any length, longer even than a graph can span, slices go on
// without a gap: the window holds what was seen before, and when.
func TestLongSilence(t *testing.T) { synctest.Test(t, testLongSilence) }

func testLongSilence(t *testing.T) {
	l := newMemLog()
	d := bootClosing(t, l, t.TempDir(), testConfig())
	c := newFakeCollector(l, "pop-a")
	for i, s := range []flow.Slice{firstSlice, firstSlice + 1, firstSlice + 50_000, firstSlice + 50_001} {
		c.flush(s, [][2]uint32{{1, 2}, {uint32(s), 3}}, s)
		want := firstSlice + flow.Slice(i)
		wait(t, "the slice to be ranked", func() bool { e := d.newest.Load(); return e != nil && e.Slice == want })
		e := d.newest.Load()
		if n := e.View.Len(); n != 4+i {
			t.Errorf("slice %d: got %d hosts, want the %d of all slices", s, n, 4+i)
		}
		if got, want := e.recent[0].End, testConfig().end(s); !got.Equal(want) {
			t.Errorf("slice %d: got the end %v, want %v", s, got, want)
		}
	}
	e := d.newest.Load()
	x, _ := e.View.Find(host(uint32(firstSlice)))
	if got, want := explained(t, d, e.Pseudonym(x)).Peers[0].LastSeen, testConfig().end(firstSlice); !got.Equal(want) {
		t.Errorf("a host from before the silence was last seen at %v, want %v", got, want)
	}
}

// When the log fails, the detector opens it again and misses nothing.
func TestLogFails(t *testing.T) {
	full := scenario(6)
	d := boot(t, full, t.TempDir(), testConfig())
	settled(t, d)
	want := scores(t, d)
	again := full.prefix(full.controls())
	again.SetFault(func(call int) memlog.Fault {
		if call == 3 { // the first are those for the last Close and for the cases
			return memlog.Refuses
		}
		return memlog.Works
	})
	d = boot(t, again, t.TempDir(), testConfig())
	settled(t, d)
	if scores(t, d) != want {
		t.Error("got other scores")
	}
}

// A detector that no longer ranks is not ready, and says for how long.
func TestNothingRanked(t *testing.T) {
	d := boot(t, scenario(3), t.TempDir(), testConfig())
	settled(t, d)
	old := *d.newest.Load()
	old.at = old.at.Add(-100 * time.Hour)
	d.newest.Store(&old)
	if err := d.Ready(); err == nil || !strings.Contains(err.Error(), "no slice was analysed for 100h") {
		t.Errorf("long after the last result: got %v", err)
	}
}

// Start twice is an error, Stop twice is not, and New refuses what Validate
// refuses.
func TestLifecycle(t *testing.T) {
	d := boot(t, newMemLog(), t.TempDir(), testConfig())
	if err := d.Start(t.Context()); err == nil {
		t.Error("second start: got no error")
	}
	wait(t, "an empty log to be followed", func() bool { return d.Ready() == nil })
	stop(t, d)
	stop(t, d)
	inert, err := New(testConfig(), Deps{Log: newMemLog(), Registerer: prometheus.NewRegistry(), Dir: t.TempDir()})
	if err != nil {
		t.Fatal(err)
	}
	if err := errors.Join(inert.Stop(context.Background())); err != nil || inert.Ready() == nil {
		t.Errorf("before the start: stop %v, ready %v", err, inert.Ready())
	}
	for _, change := range []func(*Config){
		func(c *Config) { c.Slice = 0 }, func(c *Config) { c.Window = c.Slice * 3 / 2 },
		func(c *Config) { c.Patience = 0 }, func(c *Config) { c.Damping = 1 },
		func(c *Config) { c.TopK = 101 },
		func(c *Config) { c.SnapshotSlices = 0 }, func(c *Config) { c.MaxOutDegree = 0 }, func(c *Config) { c.MaxSuspects = 0 },
	} {
		cfg := testConfig()
		change(&cfg)
		if _, err := New(cfg, Deps{Log: newMemLog(), Registerer: prometheus.NewRegistry(), Dir: t.TempDir()}); err == nil {
			t.Errorf("%+v: got no error", cfg)
		}
	}
}
