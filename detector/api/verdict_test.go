package api

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// A large body is refused with the status that the manual names.
func TestLargeBodies(t *testing.T) {
	a, body := New(nil, nil, slog.New(slog.DiscardHandler)), `{"is": "`+strings.Repeat("x", maxBody)
	for _, path := range []string{"cases/1/verdict", "names", "league"} {
		w := httptest.NewRecorder()
		a.ServeHTTP(w, httptest.NewRequest(http.MethodPost, "/api/v1/"+path, strings.NewReader(body)))
		if w.Code != http.StatusRequestEntityTooLarge {
			t.Errorf("%s: got %d %s, want 413", path, w.Code, w.Body)
		}
	}
}
