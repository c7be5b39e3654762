package lint

import (
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
)

var checks = map[string]func(*Tree) []string{
	"metric use": MetricUse, "files": Files, "links": Links, "mentions": Mentions,
	"raw links": RawLinks, "importable": Importable,
}

func TestTree(t *testing.T) {
	if testing.Short() {
		t.Skip("reads the whole tree in one goroutine")
	}
	tree, err := Load(os.DirFS("../.."))
	if err != nil {
		t.Fatal(err)
	}
	if !slices.Contains(tree.Files, "go.mod") {
		t.Fatal("no go.mod: this is not the repository")
	}
	for name, check := range checks {
		t.Run(name, func(t *testing.T) {
			for _, fault := range check(tree) {
				t.Error(fault)
			}
		})
	}
}

// This check of TestTree is quick enough for make test and make lint.
func TestImportable(t *testing.T) {
	tree, err := Load(os.DirFS("../.."))
	if err != nil {
		t.Fatal(err)
	}
	for _, fault := range Importable(tree) {
		t.Error(fault)
	}
}

// The manual has no dead link where the packages install it, without the rest of the tree.
func TestPackagedManual(t *testing.T) {
	dir := t.TempDir()
	if out, err := exec.Command("../../systemd/packages/manual", dir).CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
	tree, err := Load(os.DirFS(dir))
	if err != nil || !slices.Contains(tree.Files, "manual/install.md") {
		t.Fatalf("no manual: %v", err)
	}
	for _, fault := range Links(tree) {
		t.Error(fault)
	}
}

// Each check finds what it is there for, and only its own fault.
func TestChecksBite(t *testing.T) {
	f := func(check, file, source, want string) {
		t.Helper()
		fsys := fstest.MapFS{
			"docs/design.md":     {Data: []byte("# Design\n\n## The parts: 2\n")},
			"grafana/alerts.yml": {Data: []byte("expr: flowhound_log_copies == 2\n")},
			file:                 {Data: []byte(source)},
		}
		tree, err := Load(fsys)
		if err != nil {
			t.Errorf("%s: %v", file, err)
			return
		}
		for name, c := range checks {
			faults := c(tree)
			switch {
			case name != check && len(faults) > 0:
				t.Errorf("%s: check %q found %q too", file, name, faults)
			case name == check && want == "" && len(faults) > 0:
				t.Errorf("%s: got %q, want no fault", file, faults)
			case name == check && want != "" && (len(faults) != 1 || !strings.Contains(faults[0], want)):
				t.Errorf("%s: check %q got %q, want %q", file, name, faults, want)
			}
		}
	}
	f("metric use", "docs/metrics.md", "| `flowhound_log_copies` | gauge |\n", "")
	f("metric use", "docs/metrics.md", "| `flowhound_log_copy` | gauge |\n", "uses flowhound_log_copy")

	f("files", "docs/big.bin", strings.Repeat("x", MaxFileSize+1), "docs/big.bin: 1048577 bytes")
	f("files", "docs/run.sh", "cd "+"/wo"+"rk/main\n", "docs/run.sh:1: path of one machine: "+"/wo"+"rk/m…")
	f("files", "docs/run.sh", "x=\"/ho"+"me/jane/flowhound\"\n", "path of one machine")
	f("files", "docs/run.sh", "ls /home /root https://example.net/work/x net/work/y\n", "")

	f("importable", "collector/fresh/fresh.go", "package fresh\n", "collector/fresh: a new importable package")
	f("importable", "collector/internal/fresh/fresh.go", "package fresh\n", "")
	f("importable", "collector/testdata/fresh.go", "package fresh\n", "")
	f("importable", "collector/fresh/fresh_test.go", "package fresh\n", "")
	f("importable", "cmd/fresh/main.go", "// Command fresh.\npackage main\n", "")
	f("importable", importableList, "# a comment\n\ncollector/gone\n", "collector/gone is no importable package")

	f("links", "docs/a.md", "see [design](design.md#the-parts-2), [top](#here), [web](https://example.net/x)\n\n# Here\n", "")
	f("mentions", "a.service", "Documentation=https://example.net/blob/main/docs/design.md#the-parts-2\n", "")
	f("mentions", "a.service", "Documentation=https://example.net/blob/main/docs/gone.md\n", "a.service: docs/gone.md: no such file")
	f("links", "docs/a.md", "see [design](desing.md)\n", "docs/a.md: link desing.md: no such file")
	f("links", "docs/a.md", "see [design](design.md#the-whole)\n", "no such heading")
	f("links", "docs/a.md", "see ![picture](../../x.png)\n", "leads out of the repository")
	f("links", "docs/a.md", "code `[a](b.md)`\n\n```\n[a](b.md)\n```\n", "")
}

// Built things and git's own files are not part of the tree.
func TestIgnored(t *testing.T) {
	tree, err := Load(fstest.MapFS{
		"collector/testdata/a.pcap": {},
		"bin/flowhound":             {},
		".git/config":               {},
		"collector/sub/.git":        {}, // of a worktree
	})
	if want := []string{"collector/testdata/a.pcap"}; err != nil || !slices.Equal(tree.Files, want) {
		t.Errorf("got %+v, %v, want %q", tree, err, want)
	}
}

// A rule cannot read a raw field, however it gets at it. Bursts and services stay readable.
func TestRawLinksBites(t *testing.T) {
	if testing.Short() {
		t.Skip("compiles the detections")
	}
	const source = `package rule

import (
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/graph"
)

func check(w *finding.Window, sent []graph.Sent, c *graph.Chain, f *finding.Facts) {
	_ = slices.Clone(sent)[0].Answered
	_ = c.Answered()
	_ = w.Activity.Links(0)
	_ = f.Bytes
	f.Flow = sent[0].Bursts[0].Bytes
	_ = sent[0].Port
	_ = w.Links(0).At(0).Reply()
}
`
	tree, err := Load(fstest.MapFS{"detector/finding/rule/rule.go": {Data: []byte(source)}})
	if err != nil {
		t.Fatal(err)
	}
	got := RawLinks(tree)
	want := []string{"graph.Outbound.Answered", "chain.State.Answered", "graph.Activity.Links", "finding.Group.Bytes"}
	if !slices.EqualFunc(got, want, strings.Contains) {
		t.Errorf("got %q, want faults about %q", got, want)
	}
}
