package console

import (
	"encoding/json"
	"fmt"
	"html/template"
	"slices"
	"strings"
	"time"

	"github.com/flowhound/flowhound/detector/api"
	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/detector/chart"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/detector/score"
)

// functions are what the templates call.
var functions = template.FuncMap{
	"class": chart.Class, "count": func(n int) string { return finding.English.Sprint(n) }, "plural": finding.Plural,
	"life": life, "spark": spark, "help": help, "title": title, "json": inJSON, "judged": judged, "kindTitle": kindTitle, "noun": noun,
	"ago": timeAs("ago"), "until": timeAs("until"), "who": who, "nameOf": named, "ownerOf": ownerOf, "named": named,
	"columns": func() []column { return columns }, "confirmedColumns": func() []column { return confirmedColumns },
	"filters": func() []filter { return filters }, "lastEvent": lastEvent, "closes": closes,
}

// column is one of a table: its title, which is a word, the class that places it on a phone,
// and the order that its arrow gives.
type column struct{ Title, Class, Sort, Way string }

var columns = []column{
	{"Case", "name", "case", "ascending"}, {"Confidence", "line", "", ""}, {"Description", "wide", "", ""}, {"Hosts", "n", "hosts", "descending"},
	{"Size history", "day", "joined", "descending"}, {"Trend", "line", "", ""}, {"Feed matches", "n", "bots", "descending"},
	{"Since", "wide", "since", "descending"}, {"Verdict", "act", "", ""},
}

var confirmedColumns = []column{
	{Title: "Case", Class: "name"}, {Title: "Confidence", Class: "line"}, {Title: "Description", Class: "wide"}, {Title: "Last active", Class: "wide"},
	{Title: "New hosts", Class: "n"}, {Title: "Hosts", Class: "n"}, {Title: "Size history", Class: "day"}, {Title: "Verdict", Class: "act"},
}

// filter is a field of the form above the list.
type filter struct {
	Name, Title string
	Choices     []choice
}

type choice struct{ Value, Text string }

var filters = []filter{
	{"level", "Confidence", levels()},
	{"kind", "Kind", kinds()},
	{"state", "State", slices.Insert(among(cases.Open, cases.Botnet, cases.Harmless, cases.Later, cases.Dismissed, string(cases.Gone)), 2, choice{closed, "triaged or gone"})},
	{"sort", "Sort", sorts()},
}

func among[T ~string](values ...T) []choice {
	all := []choice{{"", "any"}}
	for _, v := range values {
		all = append(all, choice{string(v), string(v)})
	}
	return all
}

func levels() []choice {
	choices := []choice{{"", "any"}}
	for _, l := range finding.Levels {
		choices = append(choices, choice{string(l), l.Text()})
	}
	return choices
}

func kinds() []choice {
	choices := []choice{{"", "any"}}
	for _, k := range all.Kinds() {
		choices = append(choices, choice{k.Name, k.Title})
	}
	return choices
}

func kindTitle(name string) string { return score.Title(name) }

func sorts() (all []choice) {
	for _, o := range orders {
		all = append(all, choice{o.Key, o.Title})
	}
	return all
}

// help is a word that explains itself to whoever presses it, in other words if a text is
// given.
func help(name string, text ...string) template.HTML {
	return button("help", "", name, append(text, name)[0])
}

// title stands beside a value on a phone, where a row is a card. By keyboard only those of
// the first row are reached: the others say the same.
func title(name string, row int) template.HTML {
	return button("title-of", map[bool]string{true: ` tabindex="-1"`}[row > 0], name, name)
}

// button returns the button of one of the words. Nothing in it comes from elsewhere.
func button(class, more, name, text string) template.HTML {
	i := slices.IndexFunc(words, func(w word) bool { return w.Name == name })
	if i < 0 {
		panic("BUG: no word " + name)
	}
	return template.HTML(fmt.Sprintf(`<button type="button" class="%s" popovertarget="%s"%s>%s</button>`, class, words[i].ID(), more, text))
}

// timeAs returns the function for a class of times in web/words.js, which the browser shows as their distance
// from now. Here a time is exact, so that the tag of a page does not change with the clock.
func timeAs(class string) func(time.Time) template.HTML {
	return func(t time.Time) template.HTML {
		t = t.UTC()
		return template.HTML(`<time class="` + class + `" datetime="` + t.Format(time.RFC3339) + `">` + t.Format("2006-01-02 15:04") + " UTC</time>")
	}
}

func life(l cases.Life) string {
	return map[cases.Life]string{cases.Fresh: "● ", cases.Growing: "▲ ", cases.Shrinking: "▼ "}[l] + string(l)
}

// spark draws the sizes of a case, one an hour.
func spark(sizes []int) template.HTML {
	most := max(1, slices.Max(append([]int{0}, sizes...)))
	var d strings.Builder
	for i, n := range sizes {
		fmt.Fprintf(&d, " %d,%d", 4*i, 18-16*n/most)
	}
	return template.HTML(`<svg viewBox="0 0 96 20" class="spark" aria-hidden="true"><polyline points="` + d.String() + `"/></svg>`)
}

// judged is what the verdict's dialog knows of a case.
func judged(c api.ListedCase) any {
	return struct {
		Number  uint32           `json:"number"`
		Kind    string           `json:"kind"`
		State   string           `json:"state"`
		Family  string           `json:"family,omitempty"`
		Verdict *api.CaseVerdict `json:"verdict,omitempty"`
		Seen    time.Time        `json:"seen"`
	}{c.Number, c.Kind, c.State, c.Family, c.Verdict, c.Seen}
}

func inJSON(v any) (string, error) {
	b, err := json.Marshal(v)
	return string(b), err
}
