package app

import (
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/detector/console"
)

// The logins of [startSupportDesk] that reach a route. "" sends no password.
var (
	admins    = []string{"anna"}
	deciders  = []string{"anna", "triage"}
	readers   = []string{"anna", "triage", "read", "desk"}
	onCall    = slices.Concat(readers, []string{"sam", "sue"})
	revealers = []string{"desk", "sam", "sue"}
	cleaners  = slices.Concat(deciders, []string{"sam", "sue"})
	everybody = slices.Concat(onCall, []string{"portal", "none", ""})
)

// access classifies each pattern that has a method.
var access = []struct{ logins, patterns []string }{
	{everybody, []string{"GET /metrics", "GET /healthz", "GET /readyz", "POST /api/v1/login", "DELETE /api/v1/login"}},
	{onCall, []string{
		"GET /{$}", "GET /lookup", "GET /host", "GET /console/", "GET /console/chart.css",
		"GET /api/v1/login", "GET /api/v1/hosts/{pseudonym}", "GET /api/v1/tickets",
	}},
	{revealers, []string{"POST /api/v1/lookup", "POST /api/v1/reveal"}},
	{slices.Concat(cleaners, []string{"portal"}), []string{"POST /api/v1/cleanups"}},
	{cleaners, []string{"DELETE /api/v1/cleanups/{pseudonym}"}},
	{readers, []string{
		"GET /customers", "GET /infected", "GET /cases", "GET /case", "GET /case.json", "GET /tickets", "GET /routers",
		"GET /feeds", "GET /health", "GET /dismissals", "GET /console/searches", "GET /debug/pprof/{name}",
		"GET /api/v1/status", "GET /api/v1/problems", "GET /api/v1/exporters", "GET /api/v1/exporters/refused",
		"GET /api/v1/epochs", "GET /api/v1/cases", "GET /api/v1/cases/{number}", "GET /api/v1/cases/{number}/links",
		"GET /api/v1/dismissals", "GET /api/v1/withdrawn", "GET /api/v1/names", "GET /api/v1/league",
		"GET /api/v1/overview", "GET /api/v1/infected", "GET /api/v1/suspects", "GET /api/v1/scores", "GET /api/v1/links",
		"GET /api/v1/members", "GET /api/v1/feeds", "GET /api/v1/scoreboard", "GET /api/v1/seeds",
	}},
	{deciders, []string{
		"POST /api/v1/cases/{number}/verdict", "POST /api/v1/dismissals", "DELETE /api/v1/dismissals/{pseudonym}/{kind}",
		"PUT /api/v1/garden", "POST /api/v1/tickets/send", "POST /api/v1/tickets/{pseudonym}/send",
	}},
	{admins, []string{
		"POST /api/v1/names", "POST /api/v1/league", "POST /api/v1/members/{name}/drain", "POST /api/v1/seeds", "DELETE /api/v1/seeds",
	}},
}

func loginsThatReach(pattern string) []string {
	for _, class := range access {
		if slices.Contains(class.patterns, pattern) {
			return class.logins
		}
	}
	return nil
}

func TestEachRoleReachesOnlyItsRoutes(t *testing.T) {
	d := startSupportDesk(t)
	d.search("sue", "natalie")
	caller := d.search("sam", "natalie").Hosts[0].Pseudonym
	fill := strings.NewReplacer("{$}", "", "{pseudonym}", caller, "{number}", "1", "{name}", "nobody", "{kind}", "c2")
	f := func(pattern string, allowed []string) {
		t.Helper()
		method, path, _ := strings.Cut(fill.Replace(pattern), " ")
		body := `{"pseudonym": "` + caller + `"}`
		if pattern == logInRoute {
			body = `{"name": "anna", "password": "hound"}`
		}
		for _, name := range everybody {
			status, text := d.ask(name, method, path+"?host="+caller, body)
			isRefused := status == http.StatusUnauthorized || status == http.StatusForbidden
			if isRefused == slices.Contains(allowed, name) {
				t.Errorf("%s as %q: got %d %.100s, want it open to %q", pattern, name, status, text, allowed)
			}
		}
	}
	for _, h := range []http.Handler{d.routes, d.reveals, d.collectorHandler(), d.detectorHandler(), console.Handler(nil)} {
		for _, pattern := range h.(interface{ Patterns() []string }).Patterns() {
			switch allowed := loginsThatReach(pattern); {
			case strings.HasPrefix(pattern, "/"): // it passes requests on, or refuses other methods
				f("PATCH "+pattern, readers)
			case allowed == nil:
				t.Errorf("%s is not in the table access: decide who may use it", pattern)
			default:
				f(pattern, allowed)
			}
		}
	}
	f("GET /console/login.js", everybody)
	f("GET /console/%73earches", readers)
	f("GET /console/../customers", readers)
}
