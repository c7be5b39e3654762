package app

import (
	"encoding/json"
	"io"
	"log/slog"
	"net/http"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/internal/peer"
)

// testConfig returns the configuration of an appliance on free loopback ports.
func testConfig(t *testing.T) Config {
	cfg := DefaultConfig()
	cfg.StateDir = t.TempDir()
	cfg.HTTP.Listen = "127.0.0.1:0"
	cfg.Collector.Listen = []string{"127.0.0.1:0"}
	cfg.Collector.Workers = 1
	return cfg
}

// runAppliance runs an appliance until the test ends.
func runAppliance(t *testing.T) *App {
	t.Helper()
	return run(t, testConfig(t))
}

func run(t *testing.T, cfg Config) *App {
	t.Helper()
	return runWith(t, cfg, new(peer.Said), nil)
}

// runWith is run with a program log of the caller's, and a configuration to reload.
func runWith(t *testing.T, cfg Config, log *peer.Said, load func() (Config, error)) *App {
	t.Helper()
	t.Cleanup(func() {
		if t.Failed() {
			t.Logf("the program log:\n%s", log)
		}
	})
	return runRole(t, cfg, All, Deps{Logger: slog.New(slog.NewTextHandler(log, nil)), Load: load})
}

// runRole runs some parts of an appliance until the test ends.
func runRole(t *testing.T, cfg Config, role Role, deps Deps) *App {
	t.Helper()
	a, err := New(cfg, role, deps)
	if err != nil {
		t.Fatal(err)
	}
	stop, err := a.Background(t.Context())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() {
		if err := stop(); err != nil {
			t.Errorf("stop: %v", err)
		}
	})
	return a
}

// Two appliances live in one process, each with its own state and ports.
func TestTwoAppliances(t *testing.T) {
	first, second := runAppliance(t), runAppliance(t)
	for _, a := range []*App{first, second} {
		f := func(path string, want int, has string) {
			t.Helper()
			resp, err := http.Get("http://" + a.HTTPAddress() + path)
			if err != nil {
				t.Fatal(err)
			}
			defer resp.Body.Close()
			body, _ := io.ReadAll(resp.Body)
			if resp.StatusCode != want || !strings.Contains(string(body), has) {
				t.Errorf("GET %s: got %d %.200q, want %d with %q", path, resp.StatusCode, body, want, has)
			}
		}
		f("/healthz", http.StatusOK, "ok")
		f("/readyz", http.StatusOK, "ready")
		f("/metrics", http.StatusOK, "flowhound_collector_")
		f("/metrics", http.StatusOK, "flowhound_detector_")
		f("/", http.StatusOK, "<title>Overview · FlowHound</title>")
		f("/console/server.js", http.StatusOK, "api/v1/status")
		f("/api/v1/exporters", http.StatusOK, "[]")
		f("/api/v1/suspects", http.StatusServiceUnavailable, "error")
		f("/api/v1/nothing", http.StatusNotFound, "error")
	}
	if first.HTTPAddress() == second.HTTPAddress() {
		t.Errorf("both listen on %s", first.HTTPAddress())
	}
}

// The status says what runs; it never shows a plain address.
func TestStatus(t *testing.T) {
	a := runAppliance(t)
	b, err := json.Marshal(a.status())
	if err != nil {
		t.Fatal(err)
	}
	var s struct {
		Ready bool
		Roles map[string]json.RawMessage
	}
	if err := json.Unmarshal(b, &s); err != nil {
		t.Fatal(err)
	}
	if !s.Ready || s.Roles["collector"] == nil || s.Roles["detector"] == nil {
		t.Errorf("got %s, want both roles, ready", b)
	}
}

// A second appliance on the same state directory is turned away.
func TestSecondAppliance(t *testing.T) {
	a := runAppliance(t)
	cfg := testConfig(t)
	cfg.StateDir = a.cfg.StateDir
	second, err := New(cfg, All, Deps{Logger: slog.New(slog.DiscardHandler)})
	if err != nil {
		t.Fatal(err)
	}
	if _, err := second.Background(t.Context()); err == nil || !strings.Contains(err.Error(), cfg.StateDir) {
		t.Errorf("second appliance on one state directory: got %v, want an error that names it", err)
	}
}

// Nobody can change something from a page of another site: neither by a script, which
// browsers mark, nor by a form, which cannot send JSON. The password does not help it,
// which a browser sends by itself once it knows it.
func TestForeignPages(t *testing.T) {
	cfg := testConfig(t)
	cfg.HTTP.WebConfig = write(t, t.TempDir(), "web.yml", passwords)
	a := run(t, cfg)
	if err := a.alive(t.Context()); err != nil {
		t.Errorf("behind a login the watchdog is told: %v", err)
	}
	f := func(want int, headers ...string) {
		t.Helper()
		req, _ := http.NewRequest(http.MethodPost, "http://"+a.HTTPAddress()+"/api/v1/seeds", strings.NewReader(`{}`))
		req.SetBasicAuth("admin", "hound")
		for i := 0; i < len(headers); i += 2 {
			req.Header.Set(headers[i], headers[i+1])
		}
		resp, err := http.DefaultClient.Do(req)
		if err != nil {
			t.Fatal(err)
		}
		resp.Body.Close()
		if resp.StatusCode != want {
			t.Errorf("POST with %q: got %s, want %d", headers, resp.Status, want)
		}
	}
	const kind, json = "Content-Type", "application/json"
	f(http.StatusForbidden, kind, json, "Sec-Fetch-Site", "cross-site")
	f(http.StatusForbidden, kind, json, "Sec-Fetch-Site", "same-site")
	f(http.StatusForbidden, kind, json, "Origin", "https://evil.example")
	f(http.StatusUnsupportedMediaType)
	f(http.StatusUnsupportedMediaType, kind, "text/plain")
	f(http.StatusUnsupportedMediaType, kind, "application/x-www-form-urlencoded", "Sec-Fetch-Site", "same-origin")
	f(http.StatusBadRequest, kind, json, "Sec-Fetch-Site", "same-origin") // it names no host
	f(http.StatusBadRequest, kind, json+"; charset=utf-8")
}

// A name that a web page could have pointed here is not answered where nobody asks who
// comes.
func TestHostNames(t *testing.T) {
	login := ""
	f := func(listen string, hosts []string, host string, want bool) {
		t.Helper()
		if got := (HTTPConfig{Listen: listen, WebConfig: login, Hosts: hosts}).knows(host); got != want {
			t.Errorf("listen %s, web_config %q, hosts %v, Host %s: got %t, want %t", listen, login, hosts, host, got, want)
		}
	}
	f("127.0.0.1:8470", nil, "127.0.0.1:8470", true)
	f("127.0.0.1:8470", nil, "localhost:8470", true)
	f("[::1]:8470", nil, "[::1]:8470", true)
	f("127.0.0.1:8470", nil, "evil.example", false)
	f("127.0.0.1:8470", nil, "evil.example:8470", false)
	f("localhost:8470", nil, "evil.example", false)
	f("127.0.0.1:8470", []string{"flowhound.isp.example"}, "flowhound.isp.example", true)
	login = "none"
	f(":8470", nil, "evil.example:8470", false)
	f(":8470", []string{"flowhound.isp.example"}, "flowhound.isp.example:8470", true)
	login = "web.yml"
	f("127.0.0.1:8470", nil, "evil.example", false)
	f(":8470", nil, "flowhound.isp.example:8470", true)
	f("192.0.2.10:8470", nil, "flowhound.isp.example", true)
}

// A reload says which changes it leaves to a restart.
func TestNeedRestart(t *testing.T) {
	old, changed := DefaultConfig(), DefaultConfig()
	changed.Collector.Seeds = map[string]string{"honeypot": "bots.txt"}
	changed.Collector.Harmless.FileSharing = true
	changed.Detector.Damping = 0.85
	changed.Slice = 2 * old.Slice
	changed.Collector.Subscribers.Lines = "lines.csv"
	if got := strings.Join(needRestart(old, changed), " "); got != "slice detector.damping" {
		t.Errorf("got %q, want slice and detector.damping", got)
	}
}

func TestConfigurationErrors(t *testing.T) {
	f := func(change func(*Config), want string) {
		t.Helper()
		cfg := testConfig(t)
		change(&cfg)
		if _, err := New(cfg, All, Deps{Logger: slog.New(slog.DiscardHandler)}); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want an error with %q", err, want)
		}
	}
	f(func(c *Config) { c.HTTP.Listen = "here" }, "http.listen")
	f(func(c *Config) { c.HTTP.Listen = ":99999" }, "http.listen")
	f(func(c *Config) { c.Log.URL = "::foo" }, "log.url")
	f(func(c *Config) { c.Collector.Listen = []string{"2055"} }, "listen")
	f(func(c *Config) { c.Logging.Format = "xml" }, "logging.format")
	f(func(c *Config) { c.Window = c.Slice + 1 }, "window")
	f(func(c *Config) { c.Log.MaxBytes = 5 }, "max_bytes")
}
