package report

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/cmd/internal/desk/report/output"
	"github.com/flowhound/flowhound/detector/api"
)

// The garden gets a flood at once although the customer has a ticket, and its release.
func TestGardenTakesOnlyFloods(t *testing.T) {
	const address = "198.51.100.1"
	n := newISP(t)
	garden := output.Config{Format: "flowhound", File: filepath.Join(t.TempDir(), "garden"), Kinds: []string{"flood"}}
	n.cfg.Outputs["garden"] = garden
	wantInGarden := func(want ...string) {
		t.Helper()
		text, _ := os.ReadFile(garden.File) // there is none before the first event
		lines := strings.Split(strings.TrimSpace(string(text)), "\n")
		for i, typ := range want {
			if len(lines) != len(want) || !strings.Contains(lines[i], `"type":"`+typ+`"`) {
				t.Fatalf("got %s, want %q", text, want)
			}
		}
	}
	n.finds("", address, 1, 55)
	n.step("infected " + address)
	n.finds("", address, 1, 64)
	n.finds("", address, 2, 64)
	n.list.Hosts[0].Findings[1].Kind = "flood"
	n.step("still_infected " + address + " new_kind")
	wantInGarden("infected")
	n.list.Cleanups = []api.Cleanup{{Pseudonym: n.name(address), Time: n.at(70)}}
	n.step("quiet " + address + " cleaned")
	wantInGarden("infected", "quiet")

	garden.Kinds = []string{"floods"}
	if err := garden.Validate(); err == nil {
		t.Error("an unknown kind is accepted")
	}
}
