package detector

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/detector/api"
)

// A verdict says who gave it and why, and is not overwritten by somebody who has not seen
// it. With a login the name is the login's, whatever the request says.
func TestColleagues(t *testing.T) {
	d := boot(t, scenario(12), t.TempDir(), testConfig())
	defer stop(t, d)
	settled(t, d)
	f := func(body, user string, code int, want ...string) {
		t.Helper()
		r, w := httptest.NewRequest("POST", "/api/v1/cases/1/verdict", strings.NewReader(body)), httptest.NewRecorder()
		if user != "" {
			r = api.WithLogin(r, api.Login{Name: user, Role: api.Triage})
		}
		d.Handler().ServeHTTP(w, r)
		for _, text := range want {
			if w.Code != code || !strings.Contains(w.Body.String(), text) {
				t.Errorf("%s: got %d %.400s, want %d with %s", body, w.Code, w.Body, code, text)
			}
		}
	}
	f(`{"is": "botnet", "note": "it is 192.0.2.1", "after": 0}`, "", http.StatusBadRequest, "note: word 3 looks like an address")
	f(`{"is": "botnet", "family": "198-51-100-7"}`, "", http.StatusBadRequest, "family: word 1 looks like an address")
	f(`{"is": "botnet", "by": "anna", "note": "ticket 2026-117", "after": 0}`, "", http.StatusOK, `"by":"anna","note":"ticket 2026-117"`, `"what":"botnet"`)
	f(`{"is": "harmless", "reason": "mistake", "after": 0}`, "", http.StatusConflict, "case 1 got a new verdict after you loaded it: botnet, by anna: ticket 2026-117")
	f(`{"is": "later", "days": 2, "by": "anna"}`, "ben", http.StatusOK, `"is":"later","by":"ben"`) // without "after", as commands ask
	if code, body := ask(d, "GET", "/api/v1/login", ""); code != http.StatusOK || !strings.HasPrefix(body, `{"name":"","role":"admin","reveal":false,`) {
		t.Errorf("without a login: got %d %s", code, body)
	}
}
