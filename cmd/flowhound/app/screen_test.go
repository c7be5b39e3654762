package app

import (
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"
)

// A desk types a subscriber's name into a dismissal, a verdict and a reveal. It is stored nowhere, and a
// login without the right learns only that it typed one, with a line in the audit file.
func TestNoNameInFreeText(t *testing.T) {
	d := startDesk(t)
	host := d.lookUp("ottoline", time.Time{}).Hosts[0].Pseudonym
	f := func(login, path, body string, status int, want string) {
		t.Helper()
		got, text := d.ask(login, "POST", "/api/v1/"+path, body)
		if got != status || !strings.Contains(text, want) || personal.MatchString(strings.ToLower(text)) {
			t.Errorf("%s, %s %s: got %d %s, want %d with %q, and no name", login, path, body, got, text, status, want)
		}
	}
	dismissal := func(reason string) string {
		return fmt.Sprintf(`{"pseudonym": %q, "kind": "c2", "reason": %q}`, host, reason)
	}
	verdict := fmt.Sprintf("cases/%d/verdict", d.c2)
	const refusal = `: it has a subscriber's name: use a ticket number or a pseudonym instead"}`
	f("ben", "dismissals", dismissal("ottoline runs a lab"), http.StatusBadRequest, `"reason`+refusal)
	f("ben", "dismissals", dismissal("a lab of (Perpetua)"), http.StatusBadRequest, `"reason`+refusal) // whoever's name it is
	f("ben", verdict, `{"is": "botnet", "note": "asked natalie"}`, http.StatusBadRequest, `"note`+refusal)
	f("desk", "dismissals", dismissal("ottoline runs a lab"), http.StatusForbidden, "needs the role triage")
	f("desk", "lookup", `{"search": "100.64.0.1", "reason": "call from natalie"}`, http.StatusBadRequest, "reason: word 3 is a subscriber's name")
	f("ben", "dismissals", dismissal("mallory runs a lab"), http.StatusOK, "mallory runs a lab")

	audit, err := os.ReadFile(filepath.Join(d.cfg.StateDir, "audit.jsonl"))
	if n := strings.Count(string(audit), "refused: a subscriber's name"); err != nil || n != 4 || strings.Count(string(audit), `"user":"ben"`) != 3 {
		t.Errorf("got %v and %d refusals in the audit file, want three of ben and one of desk:\n%s", err, n, audit)
	}
	d.walk("ben")
	d.wantNothingStored()
}
