package report

import (
	"math"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/detector/finding"
)

// Whatever a page is told is text in it, and a page about nothing is whole too.
func TestWrite(t *testing.T) {
	const evil = `"></title><script>alert(1)</script><img src=x>{{.}}`
	g := Section{
		ID: 1, Clock: evil, Services: evil,
		Summary: finding.Summary{
			Group: finding.Group{Kind: evil, Hosts: 2, Links: 1, Partners: 1, Bytes: 900, Gain: 0.86},
			Level: evil, Looks: evil, Says: evil, Signs: []finding.Sign{{Text: evil}},
		},
		Members: []Host{{Name: evil, Role: evil}, {Name: evil}}, Drawn: []uint32{0, 1}, Pairs: [][2]uint32{{0, 1}},
	}
	p := Page{Things: []Thing{{g}, {g, g}}, Beats: []Beat{{evil, evil, evil, evil}}, Notes: []string{evil}, Files: []string{evil}, Version: evil}
	var b strings.Builder
	if err := p.Write(&b); err != nil {
		t.Fatal(err)
	}
	if text := b.String(); strings.Contains(text, "<script") || strings.Contains(text, "<img") || strings.Count(text, "</title><script") > 0 || !strings.Contains(text, "e<sup>−0.8</sup>") {
		t.Errorf("not escaped, or the gain is more than it is:\n%s", text)
	}
	b.Reset()
	if err := new(Page).Write(&b); err != nil || !strings.Contains(b.String(), "No groups of hosts") || strings.Contains(b.String(), "<svg") {
		t.Errorf("a page about nothing: %v\n%s", err, b.String())
	}
}

// Linked hosts stand nearer to each other than others, and all are in the picture, also
// those at one place.
func TestLayout(t *testing.T) {
	at := fit(layout(20, [][2]uint32{{0, 19}, {1, 18}}))
	distance := func(a, b int) float64 { return math.Hypot(at[a][0]-at[b][0], at[a][1]-at[b][1]) }
	if distance(0, 19) > distance(0, 18) || distance(1, 18) > distance(1, 19) {
		t.Errorf("linked hosts are apart: %v", at)
	}
	for _, p := range append(at, fit([][2]float64{{3, 3}, {3, 3}})...) {
		if !(p[0] >= 0 && p[0] <= pictureWidth && p[1] >= 0 && p[1] <= pictureHeight) {
			t.Errorf("%v is not in the picture", p)
		}
	}
}

// The server of a star is named before anybody unfolds the list of hosts.
func TestServerIsNamed(t *testing.T) {
	p := Page{Things: []Thing{{{ID: 1, Members: []Host{{Name: "203.0.113.7", Role: "server"}, {Name: "10.0.9.1"}}}}}}
	var b strings.Builder
	err := p.Write(&b)
	if open, _, _ := strings.Cut(b.String(), "<details"); err != nil || !strings.Contains(open, "Its server</dt><dd>203.0.113.7") {
		t.Errorf("got %v and\n%s", err, open)
	}
}
