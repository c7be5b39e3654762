package app

import (
	"net/http"
	"strings"
	"testing"
	"time"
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

	post("ben", `{"customer": "100.64.0.1"}`, http.StatusOK)
	wantList("ottoline", "")
	wantList("natalie", "infected")
	post("ben", `{"customer": "natalie"}`, http.StatusOK)
	wantList("natalie", "")
	post("anna", pseudonym, http.StatusOK)
	wantList("100.64.0.2", "")

	for _, pattern := range d.routes.Patterns() {
		method, path, hasMethod := strings.Cut(pattern, " ")
		if !hasMethod {
			method, path = http.MethodGet, pattern
		}
		if got, text := d.ask("ben", method, path, "{}"); pattern != cleanupRoute && got != http.StatusForbidden {
			t.Errorf("the portal got %d %s for %s, want 403", got, text, pattern)
		}
	}
}
