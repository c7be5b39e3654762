package seeds

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"testing"
)

// release is one that reads feeds from files.
type release struct {
	name, commit string
	probe        string // the file in testdata/shapes/probes that calls its reader
}

var releases = []release{
	{"0.2.0", "ec259b1", "prefixes.go"},
	{"0.3.0", "fcf0ef1", "prefixes.go"},
	{"0.4.0", "30b91a3", "entries.go"},
	{"0.5.0", "94911e6", "entries.go"},
	{"0.5.0+1404", "1d3b0ee3", "entries.go"},
	{"0.6.0", "b03ae57b", "inboxes.go"},
	{"0.7.0", "7c6f0ef5", "folders.go"},
}

// head is the name of this tree among the releases.
const head = "head"

func releaseNames() (names []string) {
	for _, r := range releases {
		names = append(names, r.name)
	}
	return append(names, head)
}

func TestShapesHaveTheLastRelease(t *testing.T) {
	page, err := os.ReadFile("../../docs/compatibility.md")
	if err != nil {
		t.Fatal(err)
	}
	rows := regexp.MustCompile("(?m)^\\| (\\d\\S+) \\| `(\\w+)` \\|$").FindAllSubmatch(page, -1)
	if last := string(rows[len(rows)-1][1]); !slices.Contains(releaseNames(), last) {
		t.Errorf("add %s to releases, and run the tests of the shapes with -record", last)
	}
}

// read gives each trial the reading of the release, from a probe that runs in its tree.
func (r release) read(t *testing.T, trials []trial) {
	const script = `set -eu
		git -C ../.. archive "$commit" | tar x -C "$tree"
		seeds=$tree/collector/seeds
		rm "$seeds"/*_test.go
		cp testdata/shapes/probes/main.go "$seeds/main_test.go"
		cp "testdata/shapes/probes/$probe" "$seeds/probe_test.go"
		mv "$tree/probe.json" "$seeds"
		go -C "$seeds" test -vet=off -count=1
		mv "$seeds/probe.json" "$tree"`
	tree := t.TempDir()
	exchange := filepath.Join(tree, "probe.json")
	text, err := json.Marshal(trials)
	if err != nil {
		t.Fatal(err)
	}
	writeFile(t, exchange, string(text))
	cmd := exec.CommandContext(t.Context(), "sh", "-c", script)
	cmd.Env = append(os.Environ(), "commit="+r.commit, "probe="+r.probe, "tree="+tree)
	if said, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%s: %v: %s", r.name, err, said)
	}
	if text, err = os.ReadFile(exchange); err != nil {
		t.Fatal(err)
	}
	var all []found
	if err := json.Unmarshal(text, &all); err != nil {
		t.Fatal(err)
	}
	for i, x := range trials {
		if x.way != "folder" || r.hasInboxes() {
			x.readings()[r.name] = x.shape.readingOf(all[i])
		}
	}
}

func (r release) hasInboxes() bool { return r.probe != "prefixes.go" && r.probe != "entries.go" }
