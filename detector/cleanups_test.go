package detector

import (
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/api"
)

// A cleanup acts without another epoch, withdraws nothing, and reaches every detector of the log.
func TestCleanup(t *testing.T) {
	l := infectedLog()
	d := boot(t, l, t.TempDir(), testConfig())
	settled(t, d)
	scanner := nameOf(firstScanner)
	mustAsk(t, d, http.StatusBadRequest, "this node has no key", http.MethodPost, "/api/v1/cleanups", `{"customer": "alice"}`)
	mustAsk(t, d, http.StatusOK, scanner, http.MethodPost, "/api/v1/cleanups", fmt.Sprintf(`{"pseudonym": %q}`, scanner))
	check := func(d *Detector, when string) {
		t.Helper()
		wantInfected(t, d, when, allInfected-1)
		if h := explained(t, d, scanner); h.Cleanup == nil || len(h.BeforeCleanup) != 1 || h.Withdrawn != nil {
			t.Errorf("%s: got %+v, want a cleanup with the scan before it", when, h)
		}
		for _, m := range getJSON[api.CaseDetails](t, d, fmt.Sprint("/api/v1/cases/", explained(t, d, scanner).Case)).Members {
			if m.Cleaned != (m.Pseudonym == scanner) {
				t.Errorf("%s: got the member %+v", when, m)
			}
		}
		if got := getJSON[api.Infected](t, d, "/api/v1/infected?ended=true").Cleanups; len(got) != 1 || got[0].Pseudonym != scanner {
			t.Errorf("%s: got the cleanups %+v, want that of %s", when, got, scanner)
		}
	}
	check(d, "at once")
	closeAndRank(t, l, d, firstSlice+1)
	check(d, "in the next epoch")
	other := boot(t, l, t.TempDir(), testConfig())
	settled(t, other)
	check(other, "on a new detector")
}

func cleanAt(t *testing.T, d *Detector, pseudonym string, at time.Time) {
	t.Helper()
	body := fmt.Sprintf(`{"pseudonym": %q, "time": %q}`, pseudonym, at.Format(time.RFC3339))
	mustAsk(t, d, http.StatusOK, "", http.MethodPost, "/api/v1/cleanups", body)
}

func undoCleanup(t *testing.T, d *Detector, pseudonym string) {
	t.Helper()
	mustAsk(t, d, http.StatusOK, "", http.MethodDelete, "/api/v1/cleanups/"+pseudonym, "")
}

func TestUndoCleanup(t *testing.T) {
	d := boot(t, infectedLog(), t.TempDir(), testConfig())
	settled(t, d)
	scanner, now := nameOf(firstScanner), time.Now().UTC().Truncate(time.Second)
	first, second := api.Cleanup{Pseudonym: scanner, Time: now.Add(-time.Hour)}, api.Cleanup{Pseudonym: scanner, Time: now}
	f := func(counting []api.Cleanup, undone ...api.Cleanup) {
		t.Helper()
		got := getJSON[api.Infected](t, d, "/api/v1/infected?ended=true")
		if !slices.Equal(got.Cleanups, counting) || !slices.Equal(got.UndoneCleanups, undone) {
			t.Errorf("got %+v and the undone %+v, want %+v and %+v", got.Cleanups, got.UndoneCleanups, counting, undone)
		}
		wantInfected(t, d, "with these cleanups", allInfected-len(counting))
	}
	cleanAt(t, d, scanner, first.Time)
	cleanAt(t, d, scanner, second.Time)
	undoCleanup(t, d, scanner)
	f([]api.Cleanup{first}, second)
	undoCleanup(t, d, scanner)
	f(nil, second, first)
	mustAsk(t, d, http.StatusNotFound, "no cleanup", http.MethodDelete, "/api/v1/cleanups/"+scanner, "")
	mustAsk(t, d, http.StatusBadRequest, `"pseudonym: want one such as`, http.MethodDelete, "/api/v1/cleanups/192.0.2.1", "")
	cleanAt(t, d, scanner, second.Time)
	f([]api.Cleanup{second}, first)
}
