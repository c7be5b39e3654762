package main

import (
	"encoding/json"
	"fmt"
	"maps"
	"os/exec"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"

	"github.com/flowhound/flowhound/cmd/internal/desk/reveal"
	"github.com/flowhound/flowhound/collector"
	"github.com/flowhound/flowhound/collector/exporters"
	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/federation/log"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/problem"
)

func loadOpenAPI(t *testing.T) *openapi3.T {
	t.Helper()
	doc, err := openapi3.NewLoader().LoadFromFile("../../docs/openapi.yaml")
	if err != nil {
		t.Fatal(err)
	}
	return doc
}

// propertiesOf returns the properties of a schema and the required names, with those of allOf.
func propertiesOf(s *openapi3.Schema) (properties openapi3.Schemas, required []string) {
	properties, required = openapi3.Schemas{}, slices.Clone(s.Required)
	maps.Copy(properties, s.Properties)
	for _, part := range s.AllOf {
		more, names := propertiesOf(part.Value)
		maps.Copy(properties, more)
		required = append(required, names...)
	}
	return properties, required
}

// The schemas have the fields of the Go types. This covers the optional fields that no response
// in TestOpenAPIResponses has.
func TestOpenAPIFields(t *testing.T) {
	schemas := loadOpenAPI(t).Components.Schemas
	for name, v := range map[string]any{
		"Overview": api.Overview{}, "Infected": api.Infected{}, "Host": api.Host{}, "Cases": api.Cases{},
		"CaseDetails": api.CaseDetails{}, "CaseLinks": api.CaseLinks{}, "Suspects": api.Suspects{}, "Seed": api.Seed{},
		"Feeds": api.Feeds{}, "Scoreboard": api.Scoreboard{}, "Members": api.Members{}, "Names": api.Names{}, "Missing": api.Missing{}, "DetectorStatus": api.Status{},
		"CollectorStatus": collector.Status{}, "Spool": log.SpoolStatus{}, "Exporter": exporters.Status{},
		"RefusedExporter": exporters.Refused{}, "LeagueRequest": wire.League{}, "NamesRequest": wire.Names{},
		"LookupRequest": reveal.LookupRequest{}, "Lookup": reveal.Lookup{}, "RevealRequest": reveal.Request{}, "Revealed": reveal.Revealed{},
		"Dismissals": api.Dismissals{}, "DismissalRequest": api.DismissalRequest{}, "Withdrawals": api.Withdrawals{}, "CleanupRequest": api.CleanupRequest{},
		"Tickets": api.Tickets{}, "SendRequest": api.SendRequest{}, "SendAllRequest": api.SendAllRequest{}, "SendResults": api.SendResults{}, "Garden": api.Garden{},
		"Problems": problem.List{},
	} {
		compareFields(t, name, schemas[name].Value, reflect.TypeOf(v))
	}
}

// compareFields wants a described property for each field of a type, and no other property. A
// property is required unless JSON can omit its field.
func compareFields(t *testing.T, path string, s *openapi3.Schema, typ reflect.Type) {
	t.Helper()
	switch kind := typ.Kind(); {
	case typ.Implements(reflect.TypeFor[json.Marshaler]()):
	case kind == reflect.Pointer:
		compareFields(t, path, s, typ.Elem())
	case kind == reflect.Slice && s.Items != nil:
		compareFields(t, path+"[]", s.Items.Value, typ.Elem())
	case kind == reflect.Struct:
		properties, required := propertiesOf(s)
		for _, f := range jsonFields(typ) {
			name, options, _ := strings.Cut(f.Tag.Get("json"), ",")
			p := properties[name]
			if p == nil || p.Value.Description == "" {
				t.Errorf("%s: the field %q (%s) is not documented", path, name, f.Name)
				continue
			}
			if want := !strings.Contains(options, "omit"); slices.Contains(required, name) != want {
				t.Errorf("%s.%s: required is %v, want %v", path, name, !want, want)
			}
			compareFields(t, path+"."+name, p.Value, f.Type)
			delete(properties, name)
		}
		for name := range properties {
			t.Errorf("%s.%s is documented, but %v has no such field", path, name, typ)
		}
	}
}

// jsonFields returns the fields of a struct that JSON encodes.
func jsonFields(typ reflect.Type) (fields []reflect.StructField) {
	for f := range typ.Fields() {
		if f.Anonymous {
			fields = append(fields, jsonFields(f.Type)...)
		} else if f.IsExported() && f.Tag.Get("json") != "-" {
			fields = append(fields, f)
		}
	}
	return fields
}

// Where the program has a list of its enumerated values, the document has the same values.
// TestOpenAPIDocument of package app checks the generated lists.
func TestOpenAPIEnums(t *testing.T) {
	schemas := loadOpenAPI(t).Components.Schemas
	f := func(path string, want []string) {
		t.Helper()
		name, field, _ := strings.Cut(path, ".")
		s := schemas[name].Value
		if field != "" {
			s = s.Properties[field].Value
		}
		var got []string
		for _, v := range s.Enum {
			got = append(got, fmt.Sprint(v))
		}
		slices.Sort(got)
		if want = slices.Compact(slices.Sorted(slices.Values(want))); !slices.Equal(got, want) {
			t.Errorf("%s: got %q, want %q", path, got, want)
		}
	}
	levels := []string{""} // cluster 0 has no level
	for _, l := range finding.Levels {
		levels = append(levels, string(l))
	}
	f("Group.level", levels)
	f("CustomerState", api.States)
	f("TicketStage", api.Stages)
	f("TicketState", api.TicketStates)
	f("Verdict.is", slices.Collect(maps.Keys(cases.Reasons)))
	f("Reason", slices.Concat(slices.Collect(maps.Values(cases.Reasons))...))
}

// The document keeps each operation and field of release 0.4.0. The other tests compare the document
// with the program, and would accept a removal from both.
func TestOpenAPIKeepsRelease(t *testing.T) {
	t.Parallel()
	text, err := exec.Command("git", "show", "30b91a3:docs/openapi.yaml").Output()
	if err != nil {
		t.Skipf("release 0.4.0 is not in this clone: %v", err)
	}
	released, err := openapi3.NewLoader().LoadFromData(text)
	if err != nil {
		t.Fatal(err)
	}
	current := responseFields(loadOpenAPI(t))
	for field := range responseFields(released) {
		if !current[field] {
			t.Errorf("%s was released, and is gone or has another type", field)
		}
	}
}

// responseFields returns the fields of all responses, as in "GET /api/v1/seeds 200 .seeds[].source [string]".
func responseFields(doc *openapi3.T) map[string]bool {
	fields := map[string]bool{}
	for path, item := range doc.Paths.Map() {
		for method, operation := range item.Operations() {
			for status, response := range operation.Responses.Map() {
				for _, content := range response.Value.Content {
					addFields(fields, method+" "+path+" "+status+" ", content.Schema.Value)
				}
			}
		}
	}
	return fields
}

// addFields adds the path and type of a schema and of all its parts.
func addFields(fields map[string]bool, path string, s *openapi3.Schema) {
	if s.Type != nil {
		fields[fmt.Sprint(path, " ", s.Type.Slice())] = true
	}
	for name, property := range s.Properties {
		addFields(fields, path+"."+name, property.Value)
	}
	for _, part := range slices.Concat(s.AllOf, s.OneOf) {
		addFields(fields, path, part.Value)
	}
	if s.Items != nil {
		addFields(fields, path+"[]", s.Items.Value)
	}
}
