package query

import (
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"

	"github.com/spf13/cobra"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/epoch"
)

// Who asks a detector learns which collectors on other machines are not heard, and where
// their routers are listed. Lists also warn of this machine's routers.
func TestCollectorsElsewhere(t *testing.T) {
	const heard, away = `{"name": "pop-ams"}`, `{"name": "pop-fra", "left_out": true}`
	collectors, routers := heard, `[]`
	mux := http.NewServeMux()
	answer := func(path string, text func() string) {
		mux.HandleFunc(path, func(w http.ResponseWriter, _ *http.Request) { _, _ = w.Write([]byte(text())) })
	}
	answer("/api/v1/cases", func() string { return `{}` })
	answer("/api/v1/exporters", func() string { return routers })
	answer("/api/v1/status", func() string {
		return `{"ready": true, "roles": {"collector": {"name": "core"}, "detector": {"collectors": [{"name": "core"}, ` + collectors + `]}}}`
	})
	server := httptest.NewServer(mux)
	defer server.Close()
	f := func(cmd *cobra.Command, want string, unheard bool, args ...string) {
		t.Helper()
		out := new(strings.Builder)
		cmd.SetOut(out)
		cmd.SetErr(out)
		cmd.SetArgs(append(args, "--server", server.URL))
		if err := cmd.Execute(); err != nil {
			t.Fatal(err)
		}
		if got := out.String(); !strings.Contains(got, want) || strings.Contains(got, "collector pop-fra is not sending") != unheard {
			t.Errorf("%s %s: got %q, want %q in it, and pop-fra unheard: %t", cmd.Name(), args, got, want, unheard)
		}
	}
	f(NewExportersCommand(), "for the routers of pop-ams, run flowhound exporters there", false)
	f(NewCasesCommand(), "", false)
	collectors = heard + "," + away
	f(NewExportersCommand(), "for the routers of pop-ams, pop-fra, run", true)
	f(NewCasesCommand(), "", true)
	f(NewCasesCommand(), "", false, "--output", "json")
	collectors = heard + `, {"name": "pop-fra", "left_out": true, "wrong_clock": true}` // it sends, after a pause
	f(NewCasesCommand(), "the clock of collector pop-fra is out of step with the contact log", false)
	collectors = heard + "," + away
	routers = `[{"name": "a"}, {"name": "b", "problem": "silent"}, {"name": "c", "advice": "sample more"}]`
	f(NewCasesCommand(), "problems with 2 routers, so bots may be missed", true)

	alone := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/api/v1/exporters" {
			w.WriteHeader(http.StatusServiceUnavailable)
			_, _ = w.Write([]byte(`{"error": "the collector does not run here"}`))
			return
		}
		mux.ServeHTTP(w, r)
	}))
	defer alone.Close()
	cmd := NewExportersCommand()
	cmd.SetErr(new(strings.Builder))
	cmd.SetOut(new(strings.Builder))
	cmd.SetArgs([]string{"--server", alone.URL})
	if err := cmd.Execute(); err == nil || !strings.Contains(err.Error(), "does not run here; for the routers of") {
		t.Errorf("exporters of a detector alone: got %v", err)
	}
}

// The total counts the suspects beyond detector.max_suspects too.
func TestSuspectsLeftOut(t *testing.T) {
	l := api.Suspects{Epoch: epoch.Summary{Hosts: 100}, Total: 5, LeftOut: 63}
	if got := listSuspects(&l).Short.Outro; !strings.Contains(got, "of 68 suspects") {
		t.Errorf("got %q, want a total of 68", got)
	}
}
