package detector

import (
	"bytes"
	"context"
	"errors"
	"log/slog"
	"testing"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/federation/identity"
	"github.com/flowhound/flowhound/federation/log"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/peer"
)

// openLog opens a log on a disk, or one that another listens as.
func openLog(t *testing.T, cfg log.Config) *log.Log {
	t.Helper()
	l, err := log.Open(t.Context(), cfg, log.Deps{Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(l.Close)
	return l
}

// All detectors of a log show the same cases after every epoch, with their numbers,
// members, verdicts and past: also one that started late, and one that was killed and
// has lost its state directory.
func TestSameCases(t *testing.T) {
	peer.Slow(t, "runs several detectors")
	cfg := log.DefaultConfig()
	cfg.Dir, cfg.Listen, cfg.SyncAlways = t.TempDir(), "127.0.0.1:0", false
	if err := identity.Found(cfg.Dir, identity.ID{Role: identity.Detector, Name: "box1"}); err != nil {
		t.Fatal(err)
	}
	own, err := identity.Open(cfg.Dir, slog.New(slog.DiscardHandler))
	if err != nil {
		t.Fatal(err)
	}
	cfg.Identity = own
	near := openLog(t, cfg)
	cfg.URL, cfg.Listen = "nats://"+near.Addr(), ""
	far := openLog(t, cfg)

	one := boot(t, near, t.TempDir(), testConfig())
	var two *Detector
	var begin, closes int
	full := scenario(14).Entries()
	for i, e := range full {
		if e.Key != wire.CloseKey {
			continue
		}
		replay(t, near, full[begin:i+1])
		begin = i + 1
		closes++
		last, err := near.Last(t.Context(), wire.CloseKey)
		if err != nil {
			t.Fatal(err)
		}
		ranked := func(d *Detector) {
			t.Helper()
			wait(t, "the epoch", func() bool { e := d.newest.Load(); return e != nil && e.Close == last.Seq })
		}
		ranked(one)
		switch closes {
		case 3:
			two = boot(t, far, t.TempDir(), testConfig())
		case 5:
			stop(t, two)
			two = nil
		case 8:
			two = boot(t, far, t.TempDir(), testConfig())
		}
		if two == nil {
			continue
		}
		ranked(two)
		for _, path := range []string{"cases/1?top=1000", "cases/2"} {
			_, a := ask(one, "GET", "/api/v1/"+path, "")
			if _, b := ask(two, "GET", "/api/v1/"+path, ""); a != b {
				t.Fatalf("close %d: %s differs:\n%s\n%s", closes, path, a, b)
			}
		}
		if a, b := one.cases.Load().Save(), two.cases.Load().Save(); !bytes.Equal(a, b) {
			t.Fatalf("close %d: the cases differ:\n%s\n%s", closes, a, b)
		}
		if closes == 4 || closes == 9 {
			if code, body := ask(two, "POST", "/api/v1/cases/1/verdict", `{"is": "later", "days": 1}`); code != 200 {
				t.Fatal(body)
			}
		}
	}
	if x := one.Cases().Find(1); closes < 10 || x == nil || len(x.History) != 3 {
		t.Errorf("%d epochs leave case 1 as %+v, want that it appeared and was judged twice", closes, x)
	}
}

// fullDisk is a log that takes no checkpoint.
type fullDisk struct{ *memLog }

func (fullDisk) Save(context.Context, string, uint64, []byte) (uint64, error) {
	return 0, errors.New("no room")
}

// A checkpoint that cannot be written costs an error and a count, no epoch.
func TestCasesNotSaved(t *testing.T) {
	d := boot(t, fullDisk{scenario(6)}, t.TempDir(), testConfig())
	settled(t, d)
	first := getJSON[api.Suspects](t, d, "/api/v1/suspects").Suspects[0]
	if d.Cases().CountOpen() != 1 || first.Case != 1 || d.writeErrors.Load() != 1 {
		t.Errorf("got %d open cases, suspects of case %d, %d errors", d.Cases().CountOpen(), first.Case, d.writeErrors.Load())
	}
}
