// Package metric makes the Prometheus registry of a process, checks the names
// of what components register there against the house rules (after
// prometheus.io/docs/practices/naming) and writes docs/metrics.md from them.
package metric

import (
	"runtime"
	"runtime/debug"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/collectors"
)

// Prefix begins every metric of ours.
const Prefix = "flowhound_"

// version is the release that this source is, and the first numbered section of CHANGELOG.md.
// The Makefile reads it here, and adds the commit through the linker's -X.
var version = "0.8.0"

// Build says what this binary was built from.
type Build struct {
	Version  string `json:"version"`  // release such as 1.2.3, with the commit after a + if make built it
	Revision string `json:"revision"` // commit, with -dirty if the tree was changed, or ""
	Go       string `json:"go"`       // toolchain such as go1.26.1
	Platform string `json:"platform"` // such as linux/amd64
}

// BuildInfo returns what this binary was built from.
func BuildInfo() Build {
	b := Build{Version: version, Go: runtime.Version(), Platform: runtime.GOOS + "/" + runtime.GOARCH}
	info, ok := debug.ReadBuildInfo()
	if ok {
		b.fill(info)
	}
	return b
}

func (b *Build) fill(info *debug.BuildInfo) {
	dirty := false
	for _, s := range info.Settings {
		switch s.Key {
		case "vcs.revision":
			b.Revision = s.Value
		case "vcs.modified":
			dirty = s.Value == "true"
		}
	}
	if dirty && b.Revision != "" {
		b.Revision += "-dirty"
	}
}

// NewRegistry returns a registry that shows the build, the process and the Go
// runtime. Pedantic checks are not on: they cost at every scrape and are made
// by [Check] in the tests.
func NewRegistry() *prometheus.Registry {
	b := BuildInfo()
	info := prometheus.NewGauge(prometheus.GaugeOpts{
		Name:        Prefix + "build_info",
		Help:        "What this process was built from: always 1.",
		ConstLabels: prometheus.Labels{"version": b.Version, "revision": b.Revision, "goversion": b.Go},
	})
	info.Set(1)
	r := prometheus.NewRegistry()
	r.MustRegister(
		info,
		collectors.NewProcessCollector(collectors.ProcessCollectorOpts{}),
		collectors.NewGoCollector(),
	)
	return r
}
