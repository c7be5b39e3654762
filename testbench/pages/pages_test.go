package pages

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
)

const root = "../.."

func read(t *testing.T, elem ...string) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(elem...))
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

// checkout returns a setup with a README.md and a docs/accuracy.md, and no inputs.
func checkout(t *testing.T, readmeText, pageText string) Setup {
	t.Helper()
	dir := t.TempDir()
	err := errors.Join(
		os.Mkdir(filepath.Join(dir, "docs"), 0o700),
		os.WriteFile(filepath.Join(dir, readme), []byte(readmeText), 0o600),
		os.WriteFile(filepath.Join(dir, "docs/accuracy.md"), []byte(pageText), 0o600),
	)
	if err != nil {
		t.Fatal(err)
	}
	return Setup{Root: dir, Data: filepath.Join(dir, "absent"), Program: filepath.Join(dir, "absent")}
}

func marked(name, text string) string { return opening(name) + text + closing }

// fixed is a table whose result is always the same.
var fixed = Table{Name: "b", Page: Accuracy, hasHeadline: true, measure: func(context.Context, Setup) (result, error) {
	return result{blocks: []string{grid{{"x", "y"}, {"1", "2"}}.String()}, headline: "new"}, nil
}}

func TestUpdateWritesOnlyItsTable(t *testing.T) {
	page := func(text string) string {
		return "prose\n" + marked("a", "old") + "\nprose\n" + marked("b", text) + "\nprose\n" + marked("bb", "old")
	}
	s := checkout(t, page("old"), page("old"))
	for range 2 {
		if err := fixed.Update(t.Context(), s); err != nil {
			t.Fatal(err)
		}
		want := page("\n\n| x | y |\n|---|---|\n| 1 | 2 |\n\n" + fixed.origin() + "\n\n")
		if got := read(t, s.Root, fixed.file()); got != want {
			t.Errorf("page: got %q, want %q", got, want)
		}
		if got := read(t, s.Root, readme); got != page("new") {
			t.Errorf("README: got %q, want %q", got, page("new"))
		}
	}
}

func TestBadMarkersChangeNoPage(t *testing.T) {
	f := func(readmeText, want string) {
		t.Helper()
		page := marked("b", "old")
		s := checkout(t, readmeText, page)
		if err := fixed.Update(t.Context(), s); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want %q", readmeText, err, want)
		}
		if read(t, s.Root, readme) != readmeText || read(t, s.Root, fixed.file()) != page {
			t.Errorf("%q: a page changed", readmeText)
		}
	}
	f("prose", "0 markers")
	f(marked("b", "")+marked("b", ""), "2 markers")
	f(closing+opening("b"), "no <!-- end --> follows")
	f(opening("b")+"prose"+marked("c", ""), "no <!-- end --> follows")
}

func TestMissingInputsChangeNoPage(t *testing.T) {
	t.Setenv("PATH", t.TempDir())
	wanted := map[string]string{
		"campaigns": "FLOWHOUND_DATA", "hosts": "FLOWHOUND_DATA", "networks": "FLOWHOUND_DATA", "exports": "FLOWHOUND_DATA", "families": "FLOWHOUND_DATA",
		"detect": "FLOWHOUND_DATA", "collector": "no nfcapd", "appliance": "make build", "ring": "make build",
	}
	for _, table := range Tables {
		want, needsInput := wanted[table.Name]
		if !needsInput {
			continue
		}
		table.Page = Accuracy
		page := marked(table.Name, "old")
		s := checkout(t, page, page)
		if err := table.Update(t.Context(), s); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%s: got %v, want %q", table.Name, err, want)
		}
		if read(t, s.Root, readme) != page || read(t, s.Root, table.file()) != page {
			t.Errorf("%s: a page changed", table.Name)
		}
	}
}

func TestSelect(t *testing.T) {
	f := func(names, want string) {
		t.Helper()
		tables, err := Select(strings.Fields(names))
		var got []string
		for _, table := range tables {
			got = append(got, table.Name)
		}
		if err != nil || strings.Join(got, " ") != want {
			t.Errorf("%q: got %q and %v, want %q", names, got, err, want)
		}
	}
	f("ring hosts ring", "hosts ring")
	f("performance edge", "collector appliance edge ring detect")
	f("million regional", "regional million")
	if all, err := Select(nil); err != nil || len(all) != len(Tables)-3 {
		t.Errorf("no names: got %d tables and %v, want all %d but the three long ones", len(all), err, len(Tables))
	}
	if _, err := Select([]string{"hosts", "speed"}); err == nil || !strings.Contains(err.Error(), `"speed"`) {
		t.Errorf("an unknown name: got %v, want an error that names it", err)
	}
}

// Each marker in the pages has a measurement, and each measurement has its markers.
func TestPagesMatchTables(t *testing.T) {
	wanted := map[string][]string{}
	for _, table := range Tables {
		for _, file := range table.files() {
			wanted[file] = append(wanted[file], table.Name)
		}
	}
	markers := regexp.MustCompile(openingPrefix + `(\S*)`)
	for file, want := range wanted {
		page := read(t, root, file)
		var got []string
		for _, match := range markers.FindAllStringSubmatch(page, -1) {
			got = append(got, match[1])
			if _, _, err := around(page, match[1]); err != nil {
				t.Errorf("%s: %v", file, err)
			}
		}
		if file == readme { // which has the trial before its table of figures
			slices.Sort(got)
			slices.Sort(want)
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: got markers %q, want %q", file, got, want)
		}
	}
}

func TestFormats(t *testing.T) {
	f := func(got, want string) {
		t.Helper()
		if got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	f(outOf(999, 1_002_030), "999 of 1,002,030")
	f(percent(.99999), "99.9 %")
	f(percent(.7+.2+.1), "100 %")
	f(number(wholePercent(.29)), "29")
	f(twoDigits(.000126), "0.013 %")
	f(twoDigits(1), "100 %")
}
