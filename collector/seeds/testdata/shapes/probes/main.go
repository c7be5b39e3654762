package seeds

import (
	"encoding/json"
	"os"
	"testing"
	"time"
)

// found is what a release made of a feed, in its own types.
type found struct {
	Entries, Rows any
	IsUnread      bool
}

// TestProbe runs in the tree of a release, beside the function probe for that release. It replaces the feeds in
// probe.json with what was found in them.
func TestProbe(t *testing.T) {
	var feeds []struct {
		Path, Role string
		Now        time.Time
	}
	text, err := os.ReadFile("probe.json")
	if err != nil {
		t.Fatal(err)
	}
	if err := json.Unmarshal(text, &feeds); err != nil {
		t.Fatal(err)
	}
	var all []found
	for _, f := range feeds {
		all = append(all, probe(f.Path, f.Role, f.Now))
	}
	if text, err = json.Marshal(all); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile("probe.json", text, 0o600); err != nil {
		t.Fatal(err)
	}
}
