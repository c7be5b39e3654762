package app

import (
	"net/http"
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
