package app

import (
	"log/slog"
	"net/http"
	"net/http/httptest"
	"path/filepath"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/detector/api"
)

func demoSettings(t *testing.T) (Config, Deps) {
	folder, err := NewDemoFolder(t.TempDir())
	if err != nil {
		t.Fatal(err)
	}
	cfg := testConfig(t)
	cfg.StateDir = filepath.Join(folder.Path(), "state")
	return cfg, Deps{Logger: slog.New(slog.DiscardHandler), Enclosure: new(Enclosure), DemoFolder: folder}
}

// New opens nothing, so none of these appliances listens.
func TestDemoGuards(t *testing.T) {
	f := func(name, want string, change func(*Config, *Deps)) {
		t.Run(name, func(t *testing.T) {
			cfg, deps := demoSettings(t)
			change(&cfg, &deps)
			if _, err := New(cfg, All, deps); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("got %v, want %q", err, want)
			}
		})
	}
	f("all interfaces", "wants loopback", func(c *Config, _ *Deps) { c.HTTP.Listen = ":0" })
	f("another state", "temporary key", func(c *Config, _ *Deps) { c.StateDir = t.TempDir() })
	f("another key", "temporary key", func(c *Config, _ *Deps) { c.Collector.Keys.File = c.StateDir + "/../../keys" })
	f("no new folder", "temporary key", func(_ *Config, d *Deps) { d.DemoFolder = new(DemoFolder) })
	f("real sockets", "wants an enclosure", func(_ *Config, d *Deps) { d.Enclosure = nil })
}

func TestOnlyTheDemoShowsNamesToVisitors(t *testing.T) {
	cfg, deps := demoSettings(t)
	f := func(wantsNames bool, wantReason string) {
		t.Helper()
		a, err := New(cfg, All, deps)
		if err != nil {
			t.Fatal(err)
		}
		var got api.Login
		a.routes.HandleFunc("GET /who", func(_ http.ResponseWriter, r *http.Request) { got = api.LoginOf(r) })
		r := httptest.NewRequest(http.MethodGet, "http://localhost/who", nil)
		a.http.handler.ServeHTTP(httptest.NewRecorder(), r)
		if got.Role != api.Admin || got.Reveal != wantsNames || got.Reason != wantReason {
			t.Errorf("a visitor is %+v, want names %t for the reason %q", got, wantsNames, wantReason)
		}
		a.DemoHandler("desk").ServeHTTP(httptest.NewRecorder(), r)
		if got.Reveal != wantsNames {
			t.Errorf("a person of the story is %+v, want names %t", got, wantsNames)
		}
	}
	f(true, "demo")
	deps.DemoFolder = nil
	deps.Demo = true // as the measured network has it
	f(false, "")
}
