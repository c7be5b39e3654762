package app

import (
	"bytes"
	"cmp"
	"encoding/json"
	"flag"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/prometheus/client_golang/prometheus/testutil"

	"github.com/flowhound/flowhound/cmd/internal/desk/report"
	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/config"
	"github.com/flowhound/flowhound/internal/metric"
)

var update = flag.Bool("update", false, "write the generated documents")

const moduleRoot = "../../.."

// Every key of the configuration is explained where it is declared, and the
// document and the texts of check are what those comments say.
func TestConfigurationDocument(t *testing.T) {
	cfg := DefaultConfig()
	fields := config.Fields(cfg)
	if err := config.Describe(fields, "github.com/flowhound/flowhound", moduleRoot); err != nil {
		t.Fatal(err)
	}
	for _, bad := range config.Check(cfg, fields) {
		t.Error(bad)
	}
	var page bytes.Buffer
	if err := config.Markdown(&page, fields, cfg.Retired()); err != nil {
		t.Fatal(err)
	}
	compare(t, filepath.Join(moduleRoot, "docs", "configuration.md"), page.Bytes())
	texts, err := json.MarshalIndent(config.Comments(fields), "", " ")
	if err != nil {
		t.Fatal(err)
	}
	compare(t, "config_docs.json", append(texts, '\n'))
}

// docs/metrics.md lists what a whole appliance exports, the spool of a
// collector alone, and flowhound report.
func TestMetricsDocument(t *testing.T) {
	a := runAppliance(t)
	a.cfg.Log.URL = "nats://192.0.2.1:4222"
	if err := a.startForwarder(t.Context()); err != nil {
		t.Fatal(err)
	}
	defer func() { _ = a.stopForwarder(t.Context()) }()
	report.NewMetrics("tickets").Register(a.registry)
	metrics, err := metric.Describe(a.registry)
	if err != nil {
		t.Fatal(err)
	}
	for _, bad := range metric.Check(metrics) {
		t.Error(bad)
	}
	problems, err := testutil.GatherAndLint(a.registry)
	if err != nil {
		t.Fatal(err)
	}
	for _, p := range problems {
		t.Errorf("promlint: %s: %s", p.Metric, p.Text)
	}
	var page bytes.Buffer
	if err := metric.Markdown(&page, metrics); err != nil {
		t.Fatal(err)
	}
	compare(t, filepath.Join(moduleRoot, "docs", "metrics.md"), page.Bytes())
}

// docs/openapi.yaml lists the kinds and indicators of all detections.
func TestOpenAPIDocument(t *testing.T) {
	path := filepath.Join(moduleRoot, "docs", "openapi.yaml")
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	var groups, indicators []string
	for _, k := range all.Kinds() {
		groups = append(groups, k.Name)
		for _, sign := range k.Signs {
			if !slices.Contains(indicators, sign.ID) {
				indicators = append(indicators, sign.ID)
			}
		}
	}
	groups = append(groups, `""`) // cluster 0 has no kind

	doc := string(text)
	for name, values := range map[string][]string{"kinds of findings": score.Kinds(), "kinds of groups": groups, "indicators": indicators} {
		enum := regexp.MustCompile(`enum: \[(.*)\] # generated: ` + name)
		doc = replaceGroup(t, doc, enum, strings.Join(values, ", "))
	}
	descriptions := regexp.MustCompile(`\n    FindingKind:\n(?:.+\n)+\n((?: +- .*\n)+)`)
	doc = replaceGroup(t, doc, descriptions, describeKinds(doc))
	compare(t, path, []byte(doc))
}

// describeKinds returns a line for each kind of finding. A line that the document already has is kept.
func describeKinds(doc string) string {
	var lines strings.Builder
	for _, name := range score.Kinds() {
		start := "        - `" + name + "`: "
		kind := all.KindOf(name)
		description := cmp.Or(kind.Is, kind.Title) // a hint has only a title
		if _, rest, found := strings.Cut(doc, "\n"+start); found {
			description, _, _ = strings.Cut(rest, "\n")
		}
		lines.WriteString(start + description + "\n")
	}
	return lines.String()
}

// replaceGroup replaces the part of a document that the first group of a pattern matches.
func replaceGroup(t *testing.T, doc string, pattern *regexp.Regexp, text string) string {
	t.Helper()
	match := pattern.FindStringSubmatchIndex(doc)
	if match == nil {
		t.Fatalf("the document has no match for %v", pattern)
	}
	return doc[:match[2]] + text + doc[match[3]:]
}

// compare checks a generated file, or writes it with -update.
func compare(t *testing.T, path string, want []byte) {
	t.Helper()
	if *update {
		if err := os.WriteFile(path, want, 0o644); err != nil {
			t.Fatal(err)
		}
		return
	}
	got, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	if !bytes.Equal(got, want) {
		t.Errorf("%s is not what the source says: run make generate", path)
	}
}
