package score

import (
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/federation/wire"
)

func (w *world) clean(i int, at uint32) {
	cleanup := wire.Cleanup{Host: wire.Name{Pseudonym: host(i).Pseudonym}, Time: at}
	w.known.Clean([]cases.Cleanup{{At: w.known.CleanedAt + 1, Since: w.known.At, Cleanup: cleanup}})
}

// Only what is proven newer than a cleanup counts.
func TestReportsAroundACleanup(t *testing.T) {
	const hour, cleaned = 3600, 10 * 24 * 3600
	f := func(precision wire.Precision, after int, want string) {
		t.Helper()
		w := newWorld(t)
		w.clean(1, cleaned)
		w.report(1, "cert", uint32(cleaned+after))
		w.Reports[0].Precision = precision
		w.want(1, want)
	}
	f(wire.ToTheSecond, -hour, "0")
	f(wire.ToTheSecond, 0, "0")
	f(wire.ToTheSecond, 1, "55 listed")
	f(wire.ToTheDay, 14*hour, "0") // the reporter's day may have begun before the cleanup
	f(wire.ToTheDay, 15*hour, "55 listed")
	f(wire.Undated, 48*hour, "0")
}

func TestFindingsAroundACleanup(t *testing.T) {
	w := newWorld(t)
	until := func(seconds int64) finding.Finding {
		f := telnet
		f.Last = time.Unix(seconds, 0)
		return f
	}
	w.find(1, 1, until(900)) // the slice of the cleanup
	w.find(2, 2, until(1200))
	w.find(3, 3, telnet) // nothing dates it
	w.find(4, 4, until(900))
	for i := 1; i <= 3; i++ {
		w.clean(i, 700)
		w.clean(i, 100) // an earlier time takes nothing back
	}
	w.want(1, "0")
	w.want(2, "85 scan")
	w.want(3, "0")
	w.want(4, "85 scan")
	if got := Compute(&w.Result, w.known).BeforeCleanup(host(1).Pseudonym); len(got) != 1 {
		t.Errorf("got %+v before the cleanup, want the scan", got)
	}
	w.tally(0, 4, 0)

	restored := cases.New(288)
	if err := restored.Restore(w.known.Save()); err != nil {
		t.Fatal(err)
	}
	w.known = restored
	w.want(1, "0")
	w.known.Step(cases.CleanupDays*288, nil, nil)
	w.want(3, "85 scan")
}
