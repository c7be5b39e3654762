package detector

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/ingest"
	"github.com/flowhound/flowhound/federation/memlog"
	"github.com/flowhound/flowhound/federation/wire"
)

// A log that has lost the cases' newest checkpoint costs no case and no verdict, and the
// detector says what happened.
func TestCheckpointLost(t *testing.T) {
	full, dir := scenario(3), t.TempDir()
	h := loadedHistory(t, memlog.New())
	h.copy = filepath.Join(dir, casesCopy)
	advance(t, h, epochOf(firstSlice+10, 100, [2]int{0, 30}))
	older := h.Cases.Save()
	advance(t, h, epochOf(firstSlice+11, 100, [2]int{0, 30}), ingest.Verdict{At: 5, Verdict: wire.Verdict{Case: 1, Is: cases.Botnet}})
	f := func(what string, l *memLog, checkpoint []byte, judged, told bool) {
		t.Helper()
		if checkpoint != nil {
			if _, err := l.Save(t.Context(), casesCheckpoint, 0, checkpoint); err != nil {
				t.Fatal(err)
			}
		}
		d := boot(t, l, dir, testConfig())
		defer os.RemoveAll(filepath.Join(dir, "snapshots"))
		defer stop(t, d)
		x := d.Cases().Find(1)
		if (x != nil && x.Verdict.Is == cases.Botnet) != judged || strings.Contains(d.Notice(), "restored") != told {
			t.Errorf("%s: got case %+v and notice %q, want its verdict: %t, a notice: %t", what, x, d.Notice(), judged, told)
		}
	}
	log := func() *memLog { return full.prefix(full.controls()) }
	f("nothing is lost", log(), h.Cases.Save(), true, false)
	f("an older checkpoint", log(), older, true, true)
	f("a damaged one", log(), []byte("{"), true, true)
	f("none", log(), nil, true, true)
	f("a new log", newMemLog(), nil, false, false)
}

// The same while the detector runs: the next epoch replaces what the log went back to.
func TestCheckpointRolledBack(t *testing.T) {
	h, store := loadedHistory(t, memlog.New()), memlog.New()
	advance(t, loadedHistory(t, store), epochOf(100, 100, [2]int{0, 30}))
	advance(t, h, epochOf(100, 100, [2]int{0, 30}))
	advance(t, h, epochOf(101, 100, [2]int{0, 30}), ingest.Verdict{At: 5, Verdict: wire.Verdict{Case: 1, Is: cases.Botnet}})
	h.log = store
	advance(t, h, epochOf(102, 100, [2]int{0, 30}))
	if got := loadedHistory(t, store).Cases; got.At != 102 || got.Find(1).Verdict.Is != cases.Botnet || h.recoveries.Load() != 1 {
		t.Errorf("got the cases of slice %d with verdict %+v, %d recoveries", got.At, got.Find(1).Verdict, h.recoveries.Load())
	}
}
