package app

import (
	"io"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

func TestOnlyTheConsoleIsCompressed(t *testing.T) {
	text := strings.Repeat("waits for review\n", 10_000)
	answer := http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, text) })
	server := httptest.NewServer(compressed(inPieces(answer, patience)))
	defer server.Close()
	for sender, want := range map[string]bool{"console": true, "": false} {
		r, _ := http.NewRequestWithContext(t.Context(), http.MethodGet, server.URL+"/api/v1/tickets", nil)
		r.Header.Set("X-Requested-With", sender)
		got, err := server.Client().Do(r)
		if err != nil {
			t.Fatal(err)
		}
		body, err := io.ReadAll(got.Body)
		got.Body.Close()
		if err != nil || string(body) != text || got.Uncompressed != want {
			t.Errorf("sender %q: got %d of %d bytes, %v, compressed %t", sender, len(body), len(text), err, got.Uncompressed)
		}
	}
}
