package chart

import (
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/detector/finding"
)

// A group's place tells its partners and data, by the logarithm; all dots are in the chart,
// whatever the numbers.
func TestPlaces(t *testing.T) {
	var all []Entry
	for i, known := range []struct {
		partners int
		bytes    uint64
	}{{1, 1000}, {10, 1e6}, {100, 1e6}, {0, 1}, {1e6, math.MaxUint64}} {
		g := Entry{ID: i + 1}
		g.Partners, g.Bytes, g.Hosts = known.partners, known.bytes, 9-i // the largest first
		all = append(all, g)
	}
	c := lay(all[:3])
	a, b, d := c.Dots[0], c.Dots[1], c.Dots[2]
	if b.X-a.X != d.X-b.X || b.Y != d.Y || a.X != c.Columns[0].At || a.Y != c.Rows[0].At || c.Rows[0].Text != "1 kB" || d.X != c.Columns[2].At || c.Columns[2].Text != "100" {
		t.Errorf("got %+v", c)
	}
	c = lay(all)
	if len(c.Dots) != 5 {
		t.Errorf("%d dots, want 5", len(c.Dots))
	}
	for _, x := range c.Dots {
		if x.X-x.R < left || x.X+x.R > right || x.Y-x.R < top || x.Y+x.R > bottom {
			t.Errorf("%+v is not in the chart", x)
		}
	}
	c = lay([]Entry{all[0], all[0], all[0], all[0], all[0]})
	if !c.Dots[0].Labelled || slices.ContainsFunc(c.Dots[1:], func(d dot) bool { return d.Labelled }) {
		t.Errorf("of five groups at one place not only the first has its number: %+v", c.Dots)
	}
}

// Each dot leads to its group and says which it is, also to who cannot see it. What comes
// from elsewhere is text.
func TestDraw(t *testing.T) {
	const evil = `"><script>`
	g := Entry{ID: 7, Link: "case?number=7"}
	g.Level, g.Says, g.Hosts, g.Partners, g.Bytes = finding.Likely, evil, 9, 128, 3100
	got := string(Draw("case", "peers", []Entry{g}))
	for _, want := range []string{`href="case?number=7"`, `<title>case 7, likely a botnet: 128 peers, 3.1 kB; `, `class="likely"`, "All peer-to-peer cases"} {
		if !strings.Contains(got, want) {
			t.Errorf("want %s in\n%s", want, got)
		}
	}
	if strings.Contains(got, "<script") || strings.Contains(got, " style=") {
		t.Errorf("not escaped, or with a style that the console's policy forbids:\n%s", got)
	}
	many := make([]Entry, Most+1)
	for i := range many {
		many[i] = g
	}
	if got := string(Draw("case", "peers", many)); strings.Count(got, "<circle") != Most || !strings.Contains(got, "The first 200 peer-to-peer cases") {
		t.Errorf("of %d groups %d are drawn", len(many), strings.Count(got, "<circle"))
	}
	star := g
	g.Bytes, star.PeriodSeconds = 0, 300
	if got := Draw("group", "peers", []Entry{g, star}); got != "" {
		t.Errorf("there is a chart of an edge list and a star: %s", got)
	}
}
