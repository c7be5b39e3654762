package pages

import (
	"os"
	"strings"
	"testing"
)

// Whoever updates the story's results must not leave the page behind.
func TestPageHasTheTruthOfTheWeek(t *testing.T) {
	story, errStory := os.ReadFile("../../" + weekStory)
	page, errPage := os.ReadFile("../../docs/accuracy.md")
	if errStory != nil || errPage != nil {
		t.Fatal(errStory, errPage)
	}
	table, err := truthOf(string(story))
	if err != nil || !strings.Contains(string(page), table.String()) {
		t.Errorf("docs/accuracy.md lacks\n%s\nerror: %v; run make figures ARGS=week", table, err)
	}
	if headline := headlineOfWeek(table); !strings.Contains(read(t, root, readme), headline) {
		t.Errorf("README.md lacks %q; run make figures ARGS=week", headline)
	}
}
