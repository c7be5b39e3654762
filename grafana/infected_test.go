package grafana_test

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/goccy/go-yaml"

	"github.com/flowhound/flowhound/internal/peer"
)

// The nodes of a ring count once, and the POPs add up.
func TestInfectedByPOP(t *testing.T) {
	type object = map[string]any
	var series, queries []object
	for target, n := range map[string]string{`instance="a",pop="ams"`: "30", `instance="b",pop="ams"`: "30", `instance="c",pop="fra"`: "12", `instance="d"`: "1"} {
		for _, name := range []string{`infected_hosts{`, `finding_hosts{kind="scan",list="infected",`} {
			series = append(series, object{"series": "flowhound_detector_" + name + target + "}", "values": n})
		}
	}
	dashboard := dashboardQueries(t)
	for title, want := range map[string]map[string]int{
		"Infected":                        {`{}`: 43},
		"Infected customers by behaviour": {`{kind="scan"}`: 43},
		"Infected customers by POP":       {`{pop="ams"}`: 30, `{pop="fra"}`: 12, `{pop="no pop label"}`: 1},
	} {
		var samples []object
		for labels, n := range want {
			samples = append(samples, object{"labels": labels, "value": n})
		}
		queries = append(queries, object{"expr": dashboard[`infected.json: panel "`+title+`" query A`], "eval_time": "0m", "exp_samples": samples})
	}
	file := filepath.Join(t.TempDir(), "test.yml")
	b, _ := json.Marshal(object{"tests": []object{{"interval": "1m", "input_series": series, "promql_expr_test": queries}}})
	if err := os.WriteFile(file, b, 0o600); err != nil {
		t.Fatal(err)
	}
	if out, err := exec.Command(peer.Need(t, "promtool"), "test", "rules", file).CombinedOutput(); err != nil {
		t.Errorf("%v: %s", err, out)
	}
}

// Grafana finds a provisioned data source by its name, and refuses a uid that another one has and a second
// default (its pkg/services/provisioning/datasources). Ours must fit beside an operator's "Prometheus" and
// beside that of earlier releases, and the dashboards must choose it.
func TestDataSourceCollidesWithNone(t *testing.T) {
	text, err := os.ReadFile("provisioning/datasources/flowhound.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var file struct {
		Datasources []map[string]any
		Delete      []any `yaml:"deleteDatasources"`
	}
	if err := yaml.Unmarshal(text, &file); err != nil || len(file.Datasources) != 1 {
		t.Fatalf("got %+v, %v", file, err)
	}
	ours := file.Datasources[0]
	if strings.EqualFold(ours["name"].(string), "Prometheus") || ours["uid"] == "flowhound-prometheus" || ours["isDefault"] != nil || len(file.Delete) > 0 {
		t.Errorf("got %+v, which takes the place of another data source", file)
	}
	for name, d := range readDashboards(t) {
		if got := d.Templating.List[0].Current.Value; got != ours["uid"] {
			t.Errorf("%s: the data source is %q, want %q", name, got, ours["uid"])
		}
	}
}
