package app

import (
	"net/http"
	"net/http/httptest"
	"os"
	"slices"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"
)

// docs/openapi.yaml is valid OpenAPI, and has exactly the routes that a running appliance has
// registered. The tests of cmd/flowhound compare the responses.
func TestOpenAPIRoutes(t *testing.T) {
	doc, err := openapi3.NewLoader().LoadFromFile("../../../docs/openapi.yaml")
	if err == nil {
		err = doc.Validate(t.Context())
	}
	if err != nil {
		t.Fatal(err)
	}
	manual, err := os.ReadFile("../../../docs/manual/api.md")
	if err != nil {
		t.Fatal(err)
	}
	a := runAppliance(t)
	var registered []string
	for _, h := range []http.Handler{a.routes, a.reveals, a.collectorHandler(), a.detectorHandler()} {
		registered = append(registered, h.(interface{ Patterns() []string }).Patterns()...)
	}
	// A pattern without a method passes requests on to a component, or rejects the other methods.
	documented := []string{"/", "/api/v1/"} // the console and the detector
	for path, item := range doc.Paths.Map() {
		documented = append(documented, path)
		for method := range item.Operations() {
			documented = append(documented, method+" "+path)
			if !strings.Contains(string(manual), "| `"+method+" "+path+"` |") {
				t.Errorf("%s %s is not in the table of docs/manual/api.md", method, path)
			}
		}
	}
	for _, pattern := range registered {
		if !slices.Contains(documented, pattern) {
			t.Errorf("%s is registered, but not in docs/openapi.yaml", pattern)
		}
	}
	for _, pattern := range documented {
		if !strings.HasPrefix(pattern, "/") && !slices.Contains(registered, pattern) {
			t.Errorf("%s is in docs/openapi.yaml, but not registered", pattern)
		}
	}
}

// A generated client sends a Content-Type only with a body, and may omit a body that is not required.
// Every operation gets past the guard that way. No POST does as a form or script of another site sends it.
func TestOpenAPIContentTypes(t *testing.T) {
	doc, err := openapi3.NewLoader().LoadFromFile("../../../docs/openapi.yaml")
	if err != nil {
		t.Fatal(err)
	}
	guard := DefaultConfig().HTTP.guard(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	f := func(method, path, kind, body string, want int) {
		t.Helper()
		r, w := httptest.NewRequest(method, "http://localhost"+path, strings.NewReader(body)), httptest.NewRecorder()
		if kind != "" {
			r.Header.Set("Content-Type", kind)
		}
		guard.ServeHTTP(w, r)
		if w.Code != want {
			t.Errorf("%s %s with Content-Type %q and the body %q: got %d, want %d", method, path, kind, body, w.Code, want)
		}
	}
	for path, item := range doc.Paths.Map() {
		for method, operation := range item.Operations() {
			body := operation.RequestBody
			if body == nil || !body.Value.Required {
				f(method, path, "", "", http.StatusOK)
				continue
			}
			for kind := range body.Value.Content {
				f(method, path, kind, "{}", http.StatusOK)
			}
		}
		if item.Post == nil {
			continue
		}
		for _, kind := range []string{"", "text/plain", "application/x-www-form-urlencoded", "multipart/form-data"} {
			f(http.MethodPost, path, kind, "", http.StatusUnsupportedMediaType)
		}
	}
}
