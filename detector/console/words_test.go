package console

import (
	"flag"
	"os"
	"slices"
	"strings"
	"testing"
)

var update = flag.Bool("update", false, "write the generated document")

// docs/glossary.md has the explanations that the pages give, and the project's other terms.
func TestWordsDocument(t *testing.T) {
	ids := map[string]bool{}
	for _, w := range words {
		if ids[w.ID()] || strings.Trim(w.ID(), "abcdefghijklmnopqrstuvwxyz0123456789-") != "" {
			t.Errorf("%s: the name %s is taken, or no name", w.Name, w.ID())
		}
		ids[w.ID()] = true
	}
	defined := map[string]bool{}
	for _, w := range slices.Concat(terms, projectTerms) {
		singular := strings.TrimSuffix(w.Name, "s")
		if defined[singular] {
			t.Errorf("%s is defined twice", w.Name)
		}
		defined[singular] = true
	}
	page := glossary()
	const file = "../../docs/glossary.md"
	if *update {
		if err := os.WriteFile(file, []byte(page), 0o644); err != nil {
			t.Fatal(err)
		}
	}
	if now, err := os.ReadFile(file); err != nil || string(now) != page {
		t.Errorf("%s is not what the source says (%v): run make generate", file, err)
	}
}

// The first page tells the kinds apart by their titles, and says what to do about each.
func TestTitles(t *testing.T) {
	taken := map[string]bool{"": true}
	for _, w := range kindWords() {
		if k := w.Kind; taken[k.Title] || k.Advice == "" {
			t.Errorf("kind %s has the title %q and the advice %q: want a title of its own, and advice", k.Name, k.Title, k.Advice)
		}
		taken[w.Kind.Title] = true
	}
}
