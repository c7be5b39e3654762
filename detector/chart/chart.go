// Package chart draws peer-to-peer groups by their partners and data. Who shares files
// exchanges much data with few partners, a botnet's control traffic is little data, often with
// many. The chart is SVG that needs no script and no style of its own place, so that it
// stands in a page for a colleague as in the console.
package chart

import (
	"bytes"
	"cmp"
	_ "embed"
	"html/template"
	"math"
	"slices"
	"strconv"

	"github.com/flowhound/flowhound/detector/finding"
)

// Entry is what the chart shows of a group: its summary, under a number and a link.
type Entry struct {
	ID   int
	Link string // where its dot leads
	finding.Summary
}

// peerToPeer reports whether partners and data say something of a group. The data of a flood is no
// file sharing, and hosts that beacon have one partner whatever they are.
func (g Entry) peerToPeer() bool { return g.Bytes > 0 && g.Key == "" && g.PeriodSeconds == 0 }

// Margins of the chart, which is small enough that its text can be read on a phone.
const (
	left, right                   = 72, 500
	top, bottom                   = 50, 270
	leastRadius, greatestRadius   = 6, 30
	mostPartnersShown, mostKBytes = 100, 1_000_000
)

// Most is how many groups a chart shows: among more nobody finds one.
const Most = 200

// Style is the style sheet of charts, with the colours of levels for the rest of a page:
// [Class] in it sets --level.
//
//go:embed chart.css
var Style string

//go:embed chart.html
var source string

var drawing = template.Must(template.New("chart").Funcs(template.FuncMap{"class": Class}).Parse(source))

// Class returns the class that a level has in the style sheet.
func Class(l finding.Level) string {
	return map[finding.Level]string{finding.Likely: "likely", finding.Maybe: "maybe", finding.Unclear: "unclear", finding.Harmless: "harmless"}[l]
}

// Draw returns a figure with the first of all groups, called by a word such as "case", and
// with the word for partners in its caption, which may explain itself. It is empty if no
// peer-to-peer group is known by its data.
func Draw(word string, partners template.HTML, all []Entry) template.HTML {
	all = slices.DeleteFunc(slices.Clone(all), func(g Entry) bool { return !g.peerToPeer() })
	c := lay(all[:min(Most, len(all))])
	if c == nil {
		return ""
	}
	c.Word, c.Partners, c.More = word, partners, len(all) > Most
	var b bytes.Buffer
	if err := drawing.Execute(&b, c); err != nil {
		panic("BUG: " + err.Error())
	}
	return template.HTML(b.String())
}

// chart is what the template draws.
type chart struct {
	Word          string
	Partners      template.HTML
	More          bool // groups are left out
	Columns, Rows []tick
	Dots          []dot           // the largest first
	Levels        []finding.Level // of the dots, the surest first
}

// tick is a line of the scale.
type tick struct {
	At   int
	Text string
}

// dot is a group at its place.
type dot struct {
	Entry
	X, Y, R  int
	Labelled bool // with its number
}

// Data says how much two partners exchange.
func (d dot) Data() string { return finding.Size(d.Bytes) }

// scale maps numbers to places by their logarithm.
type scale struct {
	low, high float64 // powers of ten
	from, to  float64
}

func (s scale) at(x float64) int {
	x = min(max(math.Log10(max(x, 1)), s.low), s.high)
	return int(math.Round(s.from + (x-s.low)/(s.high-s.low)*(s.to-s.from)))
}

func (s scale) ticks(text func(float64) string) (ticks []tick) {
	for p := s.low; p <= s.high; p++ {
		x := math.Pow(10, p)
		ticks = append(ticks, tick{s.at(x), text(x)})
	}
	return ticks
}

// lay gives each group a place, and returns nil if there is none.
func lay(known []Entry) *chart {
	partners, bytes, least, hosts := float64(mostPartnersShown), float64(mostKBytes), 1000., 1
	for _, g := range known {
		partners, bytes, hosts = max(partners, float64(g.Partners)), max(bytes, float64(g.Bytes)), max(hosts, g.Hosts)
		least = min(least, float64(g.Bytes))
	}
	if len(known) == 0 {
		return nil
	}
	x := scale{0, math.Ceil(math.Log10(partners)), left + greatestRadius, right - greatestRadius}
	y := scale{math.Floor(math.Log10(least)), math.Ceil(math.Log10(bytes)), bottom - greatestRadius, top + greatestRadius}
	c := &chart{Columns: x.ticks(plain), Rows: y.ticks(size)}
	for _, g := range known {
		r := max(leastRadius, greatestRadius*math.Sqrt(float64(g.Hosts)/float64(hosts)))
		c.Dots = append(c.Dots, dot{Entry: g, X: x.at(float64(g.Partners)), Y: y.at(float64(g.Bytes)), R: int(r)})
	}
	for _, l := range finding.Levels {
		if slices.ContainsFunc(known, func(g Entry) bool { return g.Level == l }) {
			c.Levels = append(c.Levels, l)
		}
	}
	slices.SortStableFunc(c.Dots, func(a, b dot) int { return cmp.Compare(b.R, a.R) })
	c.label()
	return c
}

// label lets dots have their numbers where there is room for them. Nobody has to look at what
// is probably harmless.
func (c *chart) label() {
	const width, height = 20, 16
	for i := range c.Dots {
		d := &c.Dots[i]
		d.Labelled = d.Level != finding.Harmless && !slices.ContainsFunc(c.Dots[:i], func(o dot) bool { return o.Labelled && abs(o.X-d.X) < width && abs(o.Y-d.Y) < height })
	}
}

func abs(x int) int { return max(x, -x) }

func plain(x float64) string { return finding.English.Sprintf("%.0f", x) }

// size prints a power of ten of bytes.
func size(x float64) string {
	units := []string{"B", "kB", "MB", "GB", "TB"}
	for ; x >= 1000 && len(units) > 1; units = units[1:] {
		x /= 1000
	}
	return strconv.FormatFloat(x, 'f', 0, 64) + " " + units[0]
}
