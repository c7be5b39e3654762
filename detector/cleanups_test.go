package detector

import (
	"fmt"
	"net/http"
	"testing"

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
