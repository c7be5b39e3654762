package accuracy

import (
	"slices"
	"strings"
	"testing"
)

// Bots that do much besides calling home are told apart, also in a small network.
func TestFamilies(t *testing.T) {
	if testing.Short() {
		t.Skip("measures the table about families")
	}
	rows, err := MeasureFamilies(t.Context(), FamilyConfig{Hosts: 600, Bots: 12, Known: 4, Draws: 1}, func(int) {})
	if err != nil {
		t.Fatal(err)
	}
	if pushdo, rustock := rows[0].Found[0], rows[0].Found[2]; pushdo < .8 || rustock < .8 {
		t.Errorf("found %.2f of pushdo and %.2f of rustock, want 0.8 of both", pushdo, rustock)
	}
	if traits := rows[len(rows)-1]; slices.Min(traits.Found) < .8 || slices.Max(traits.Accused) > .01 {
		t.Errorf("by traits: got %+v, want 0.8 of each family and 0.01 of the harmless hosts at most", traits)
	}
	for f, share := range rows[0].Accused {
		if share > .05 {
			t.Errorf("%.3f of the harmless hosts are taken for family %d", share, f)
		}
	}
	var text strings.Builder
	if err := rows.WriteTable(&text); err != nil || strings.Count(text.String(), "\n") != len(rows)+3 {
		t.Errorf("%v, got the table\n%s", err, text.String())
	}
	if (FamilyConfig{Hosts: 10, Bots: 5, Known: 5, Draws: 1}).Validate() == nil {
		t.Error("no unknown bot: want an error")
	}
}
