package lint

import (
	"fmt"
	"io/fs"
	"path"
	"regexp"
	"strings"
)

// metricRow is a row of docs/metrics.md, which is generated from the registry.
var metricRow = regexp.MustCompile("(?m)^\\| `(flowhound_\\w+)`")

// MetricUse checks that a dashboard, an alert or the manual uses every metric:
// whoever scrapes pays for each.
func MetricUse(t *Tree) []string {
	registry, err := fs.ReadFile(t.FS, "docs/metrics.md")
	if err != nil {
		return nil // a tree without metrics
	}
	var users strings.Builder
	for _, p := range t.Files {
		if p != "grafana/alerts.yml" && path.Dir(p) != "docs/manual" && p != "docs/compatibility.md" && path.Dir(p) != "grafana/dashboards" {
			continue
		}
		text, err := fs.ReadFile(t.FS, p)
		if err != nil {
			return []string{err.Error()}
		}
		users.Write(text)
	}
	var bad []string
	for _, row := range metricRow.FindAllStringSubmatch(string(registry), -1) {
		if !regexp.MustCompile(`\b` + row[1] + `(_bucket|_sum|_count)?\b`).MatchString(users.String()) {
			bad = append(bad, fmt.Sprintf("docs/metrics.md: no dashboard, alert or page of the manual uses %s", row[1]))
		}
	}
	return bad
}
