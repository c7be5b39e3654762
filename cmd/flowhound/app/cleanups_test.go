package app

import (
	"fmt"
	"net/http"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/internal/desk/reveal"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/internal/route"
	"github.com/flowhound/flowhound/testbench/exporter"
)

// A portal records the cleanup of the customer whom it names, and learns nothing.
func TestPortalRecordsCleanups(t *testing.T) {
	d := startDeskWith(t, deskLogins(t), RolesConfig{Read: []string{"desk"}, Triage: []string{"anna"}, Portal: []string{"ben"}, Reveal: []string{"desk", "ben"}})
	post := func(login, body string, status int) {
		t.Helper()
		got, text := d.ask(login, http.MethodPost, "/api/v1/cleanups", body)
		tellsMore := login == "ben" && strings.Contains(text, "p1.1.")
		if got != status || personal.MatchString(text) || tellsMore {
			t.Errorf("%s, %s: got %d %s, want %d without a name", login, body, got, text, status)
		}
	}
	wantList := func(search, want string) {
		t.Helper()
		if got := d.lookUp(search, time.Time{}).Hosts[0].List; got != want {
			t.Errorf("%s: got the list %q, want %q", search, got, want)
		}
	}
	pseudonym := `{"pseudonym": "` + d.lookUp("100.64.0.2", time.Time{}).Hosts[0].Pseudonym + `"}`
	post("desk", `{"customer": "ottoline"}`, http.StatusForbidden)
	post("desk", pseudonym, http.StatusForbidden)
	post("anna", `{"customer": "ottoline"}`, http.StatusForbidden)
	post("ben", pseudonym, http.StatusBadRequest)
	post("ben", `{"customer": "mallory"}`, http.StatusNotFound)
	post("ben", `{"customer": "192.0.2.99"}`, http.StatusNotFound)
	post("ben", `{"customer": "100.64.0.0/30"}`, http.StatusBadRequest)
	post("ben", `{"customer": "198.51.100.1"}`, http.StatusConflict)
	post("ben", `{"customer": "ottoline", "time": "9999-01-01T00:00:00Z"}`, http.StatusBadRequest)
	post("ben", `{"customer": "ottoline", "at": "ottoline"}`, http.StatusBadRequest)
	post("ben", `{"customer": "perpetua"}`, http.StatusOK) // she is not infected, and had the address before
	wantList("ottoline", "infected")
	wantList("100.64.0.2", "infected")

	post("ben", `{"customer": "100.64.0.1", "note": "ottoline has a new camera"}`, http.StatusOK)
	post("ben", `{"customer": "100.64.0.1", "time": "2001-01-01T00:00:00Z"}`, http.StatusBadRequest)
	wantList("ottoline", "infected")
	d.wantNothingStored()
	d.updateOttolineUntil(func() bool { return d.noteOf("ottoline") == "ottoline has a new camera" })
	wantList("ottoline", "")
	wantList("natalie", "infected")
	post("ben", `{"customer": "natalie"}`, http.StatusOK)
	wantList("natalie", "")
	post("anna", pseudonym, http.StatusOK)
	wantList("100.64.0.2", "")

	ofDetector := d.detectorHandler().(interface{ Patterns() []string }).Patterns()
	for _, pattern := range slices.Concat(d.routes.Patterns(), ofDetector) {
		method, path, hasMethod := strings.Cut(pattern, " ")
		if !hasMethod {
			method, path = http.MethodGet, pattern
		}
		isOpen := slices.Contains([]string{cleanupRoute, logInRoute, logOutRoute}, pattern)
		if got, text := d.ask("ben", method, path, "{}"); !isOpen && got != http.StatusForbidden {
			t.Errorf("the portal got %d %s for %s, want 403", got, text, pattern)
		}
	}

	write(t, d.cfg.StateDir, "audit.jsonl", "") // its head tells that lines are missing
	status, text := d.ask("ben", http.MethodPost, "/api/v1/cleanups", `{"customer": "natalie"}`)
	if status != http.StatusInternalServerError || strings.Contains(text, "audit") || !strings.Contains(d.said.String(), "audit.jsonl") {
		t.Errorf("with a broken audit file: got %d %s, want 500, and the cause only in the program log", status, text)
	}
}

// updateOttolineUntil sends interim updates of her session.
func (d *desk) updateOttolineUntil(done func() bool) {
	d.t.Helper()
	bng := exporter.Accounting{Server: d.Collector().AccountingAddress().String(), Secret: deskSecret}
	u := subscribers.Update{
		Kind: subscribers.Interim, Name: "ottoline", Session: "of-ottoline", NAS: "bng",
		Prefixes: []netip.Prefix{netip.MustParsePrefix("100.64.0.1/32")},
	}
	for end := time.Now().Add(2 * time.Minute); !done(); time.Sleep(100 * time.Millisecond) {
		u.Time = time.Now()
		if err := bng.Send(d.t.Context(), u); err != nil || u.Time.After(end) {
			d.t.Fatalf("the updates have no effect: %v\n%s", err, d.said)
		}
	}
}

func (d *desk) noteOf(customer string) string {
	d.t.Helper()
	return d.reveal(reveal.Request{Pseudonym: d.lookUp(customer, time.Time{}).Hosts[0].Pseudonym})[0].CleanupNote
}

// Only a login with the right reads a note, which is audited, and goes with its cleanup.
func TestNoteStaysWithKeyHolder(t *testing.T) {
	d := startDesk(t)
	name := d.lookUp("natalie", time.Time{}).Hosts[0].Pseudonym
	f := func(login, method, path, body string, status int, note string) {
		t.Helper()
		got, text := d.ask(login, method, "/api/v1/cleanups"+path, body)
		if got != status || personal.MatchString(text) {
			t.Errorf("%s %s as %s: got %d %s, want %d without a name", method, body, login, got, text, status)
		}
		if got := d.noteOf("natalie"); got != note {
			t.Errorf("%s %s as %s: got the note %q, want %q", method, body, login, got, note)
		}
	}
	body := func(name, note string, ago time.Duration) string {
		return fmt.Sprintf(`{"pseudonym": %q, "note": %q, "time": %q}`, name, note, d.begin.Add(-ago).Format(time.RFC3339))
	}
	const first, second = "natalie has phoned", "natalie has reset 100.64.0.5"
	f("desk", "POST", "", body(name, first, 0), 403, "")
	f("ben", "POST", "", body(name, strings.Repeat("x", 1001), 0), 400, "")
	f("ben", "POST", "", body("natalie", first, 0), 400, "")
	f("ben", "POST", "", body(strings.Replace(name, "p1.1.", "p1.9.", 1), first, 0), 400, "")
	f("ben", "POST", "", body(name, first, time.Hour), 200, first)
	f("ben", "POST", "", body(name, second, time.Minute), 200, second)
	d.walk("ben")
	d.wantNothingStored()
	f("desk", "DELETE", "/"+name, "", 403, second)
	f("ben", "DELETE", "/"+name, "", 200, first)
	f("ben", "POST", "", body(name, "", time.Minute), 200, "")

	audit, _ := os.ReadFile(filepath.Join(d.cfg.StateDir, "audit.jsonl"))
	for _, want := range []string{"showed the note of the cleanup of " + name, "cleanup undone for: " + name} {
		if !strings.Contains(string(audit), want) {
			t.Errorf("the audit file lacks %q:\n%s", want, audit)
		}
	}
	asked := api.CleanupRequest{Pseudonym: name, Note: first}
	if route.Post(t.Context(), d.detectorHandler(), "/api/v1/cleanups", asked, new(api.Cleanup)) == nil {
		t.Error("a detector has accepted a note, which it cannot keep")
	}
}
