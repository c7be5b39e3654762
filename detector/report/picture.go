package report

import (
	"math"
	"strconv"
	"strings"

	"github.com/flowhound/flowhound/detector/finding"
)

// Size of a picture, and its margin.
const (
	pictureWidth, pictureHeight = 520, 360
	pictureEdge                 = 14
)

// Picture shows members of a group and the links among them.
type Picture struct {
	Lines string // a path
	Hosts []Spot
	Light bool // there are so many lines that each has to be light
	Text  string
}

// Spot is a host in a picture.
type Spot struct {
	X, Y, R int
	Host
}

// Picture returns nil if there is nothing to draw.
func (g Section) Picture() *Picture {
	if len(g.Drawn) < 2 || g.Key != "" { // links do not make the group of a rule
		return nil
	}
	places := fit(layout(len(g.Drawn), g.Pairs))
	p := &Picture{Light: len(g.Pairs) > 300}
	var lines strings.Builder
	for _, pair := range g.Pairs {
		a, b := places[pair[0]], places[pair[1]]
		lines.WriteString("M" + point(a) + "L" + point(b))
	}
	p.Lines = lines.String()
	for i, place := range g.Drawn {
		s := Spot{int(places[i][0]), int(places[i][1]), 5, g.Members[place]}
		if s.Role != "" {
			s.R = 10
		}
		p.Hosts = append(p.Hosts, s)
	}
	all := "All"
	if len(g.Drawn) < g.Hosts {
		all = finding.English.Sprintf("%d of", len(g.Drawn))
	}
	p.Text = finding.English.Sprintf("%s %d hosts of group %d, with the %d links among them", all, g.Hosts, g.ID, len(g.Pairs))
	return p
}

func point(at [2]float64) string {
	return strconv.Itoa(int(at[0])) + "," + strconv.Itoa(int(at[1]))
}

// layout places linked hosts on a plane: linked ones attract each other, all others repel
// (Fruchterman and Reingold 1991). The same hosts always get the same places.
func layout(n int, links [][2]uint32) [][2]float64 {
	const steps = 150
	at, move, degree := make([][2]float64, n), make([][2]float64, n), make([]float64, n)
	for _, l := range links {
		degree[l[0]]++
		degree[l[1]]++
	}
	for i := range at { // begin as the seeds of a sunflower
		sin, cos := math.Sincos(float64(i) * math.Pi * (3 - math.Sqrt(5)))
		r := math.Sqrt(float64(i) + .5)
		at[i] = [2]float64{r * cos, r * sin}
	}
	push := func(i, j int, by func(square float64) float64) {
		dx, dy := at[i][0]-at[j][0], at[i][1]-at[j][1]
		f := by(dx*dx + dy*dy)
		move[i][0], move[i][1] = move[i][0]+f*dx, move[i][1]+f*dy
		move[j][0], move[j][1] = move[j][0]-f*dx, move[j][1]-f*dy
	}
	for step := range steps {
		for i := range at { // a weak pull to the middle keeps loose parts near
			move[i] = [2]float64{-.02 * at[i][0], -.02 * at[i][1]}
			for j := range i {
				push(i, j, func(square float64) float64 { return 1 / (square + .01) })
			}
		}
		for _, l := range links { // hosts with many links are not torn apart
			push(int(l[0]), int(l[1]), func(float64) float64 { return -.5 / min(degree[l[0]], degree[l[1]]) })
		}
		most := 2 * (1 - float64(step)/steps) // how far a host may go in this step
		for i, m := range move {
			far := max(1, math.Hypot(m[0], m[1])/most)
			at[i] = [2]float64{at[i][0] + m[0]/far, at[i][1] + m[1]/far}
		}
	}
	return at
}

// fit scales places so that they fill the picture.
func fit(at [][2]float64) [][2]float64 {
	low, high := at[0], at[0]
	for _, p := range at {
		for i := range p {
			low[i], high[i] = min(low[i], p[i]), max(high[i], p[i])
		}
	}
	scale := min((pictureWidth-2*pictureEdge)/max(high[0]-low[0], 1e-9), (pictureHeight-2*pictureEdge)/max(high[1]-low[1], 1e-9))
	for i, p := range at {
		at[i] = [2]float64{
			math.Round(pictureWidth/2 + (p[0]-(low[0]+high[0])/2)*scale),
			math.Round(pictureHeight/2 + (p[1]-(low[1]+high[1])/2)*scale),
		}
	}
	return at
}
