package app

import (
	"io"
	"maps"
	"net/http"
	"net/http/httptest"
	"slices"
	"sync"
	"testing"

	"github.com/google/pprof/profile"
)

// stages are the stages that goroutines of an idle appliance are in.
var stages = []string{"flush", "http", "ingest", "log", "publish", "receive"}

// stagesOf returns the stages that a profile names.
func stagesOf(t *testing.T, r io.Reader) []string {
	t.Helper()
	p, err := profile.Parse(r)
	if err != nil {
		t.Fatal(err)
	}
	found := map[string]bool{}
	for _, s := range p.Sample {
		for _, name := range s.Label["stage"] {
			found[name] = true
		}
	}
	return slices.Sorted(maps.Keys(found))
}

func wantStages(t *testing.T, got []string) {
	t.Helper()
	for _, want := range stages {
		if !slices.Contains(got, want) {
			t.Errorf("no goroutine is in stage %q, got %q", want, got)
		}
	}
}

// A server gets profiles in the form that pprof reads, with the stages.
func TestProfilesSent(t *testing.T) {
	var mu sync.Mutex // guards got and names
	var got []string
	names := map[string]bool{}
	server := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		file, _, err := r.FormFile("profile")
		if err != nil {
			t.Errorf("%s: %v", r.URL, err)
			return
		}
		mu.Lock()
		defer mu.Unlock()
		got = append(got, stagesOf(t, file)...)
		names[r.URL.Query().Get("units")] = true
	}))
	defer server.Close()
	cfg := testConfig(t)
	cfg.Profiling.Server = server.URL
	a, err := New(cfg, All, Deps{Logger: NewLogger(t.Output(), LoggingConfig{Format: "text"})})
	if err != nil {
		t.Fatal(err)
	}
	stop, err := a.Background(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	a.profiler.Flush(true)
	mu.Lock()
	wantStages(t, got)
	mu.Unlock()
	if err := stop(); err != nil {
		t.Error(err)
	}
}

// `go tool pprof` sees the same stages, and nobody gets stacks as text, which hold
// the arguments of functions.
func TestProfilesServed(t *testing.T) {
	a := runAppliance(t)
	for _, query := range []string{"", "?debug=1", "?debug=2"} {
		resp, err := http.Get("http://" + a.HTTPAddress() + "/debug/pprof/goroutine" + query)
		if err != nil {
			t.Fatal(err)
		}
		wantStages(t, stagesOf(t, resp.Body))
		_ = resp.Body.Close()
	}
}

func TestProfilingServer(t *testing.T) {
	f := func(server string, good bool) {
		t.Helper()
		if err := (ProfilingConfig{Server: server}).Validate(); (err == nil) != good {
			t.Errorf("profiling.server %q: got %v", server, err)
		}
	}
	f("", true)
	f("http://10.0.0.9:4040", true)
	f("https://user:password@pyroscope.example/", true)
	f("10.0.0.9:4040", false)
	f("pyroscope:4040", false)
	f("ftp://pyroscope", false)
}
