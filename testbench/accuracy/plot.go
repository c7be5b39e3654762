package accuracy

import (
	"fmt"
	"io"
	"math"
	"strings"
)

// Shape of the plot in pixels: panels in rows of three.
const (
	across              = 3
	panelWidth          = 220.
	panelHeight         = 180.
	stepRight, stepDown = 290., 260.
	left, top           = 60., 70.
)

// colours of the curves of a panel, which everybody tells apart (Okabe and Ito 2008).
var colours = [...]string{"#0072b2", "#d55e00", "#009e73"}

// plot is a page of panels with the same curves each.
type plot struct {
	curves [len(colours)]string
	taken  string // what is taken for a bot
	panels []plotPanel
}

// plotPanel has for each curve the share found at each of [FalsePositives].
type plotPanel struct {
	title string
	found [len(colours)][]float64
}

// WritePlot draws the ROC curves of the rows that ask for it as SVG.
func (t Table) WritePlot(w io.Writer) error {
	p := plot{curves: [...]string{"groups (the detector's order)", "client rank", "server rank"}, taken: "harmless hosts taken for bots"}
	for _, row := range t.Rows {
		first := row.Cells()[0]
		if c := t.Results[first].Curves; c != nil {
			p.panels = append(p.panels, plotPanel{first.String(), [...][]float64{c.Detector, c.Client, c.Server}})
		}
	}
	return p.write(w)
}

func (p plot) write(w io.Writer) error {
	var b strings.Builder
	for i, panel := range p.panels {
		panel.draw(&b, left+stepRight*float64(i%across), top+stepDown*float64(i/across), p.taken)
	}
	for i, name := range p.curves {
		fmt.Fprintf(&b, `<text x="%.0f" y="20" fill="%s" font-weight="bold">%s</text>`+"\n", left+stepRight*float64(i), colours[i], name)
	}
	width, height := stepRight*across+20, top+stepDown*math.Ceil(float64(len(p.panels))/across)
	_, err := fmt.Fprintf(w, `<svg xmlns="http://www.w3.org/2000/svg" viewBox="0 0 %.0f %.0f" font-family="sans-serif" font-size="12">
<rect width="100%%" height="100%%" fill="#fff"/>
%s</svg>
`, width, height, b.String())
	if err != nil {
		return fmt.Errorf("write plot: %w", err)
	}
	return nil
}

// draw draws the panel with its plane at (x, y): the share of harmless hosts on a
// logarithmic axis, because one in a hundred is too many for anybody.
func (p plotPanel) draw(b *strings.Builder, x, y float64, taken string) {
	decades := -math.Log10(FalsePositives[0])
	at := func(harmless, bots float64) (float64, float64) {
		return x + panelWidth*(1+math.Log10(harmless)/decades), y + panelHeight*(1-bots)
	}
	grid := func(x1, y1, x2, y2 float64) {
		fmt.Fprintf(b, `<line x1="%.1f" y1="%.1f" x2="%.1f" y2="%.1f" stroke="#ddd"/>`+"\n", x1, y1, x2, y2)
	}
	fmt.Fprintf(b, `<text x="%.0f" y="%.0f" font-weight="bold">%s</text>`+"\n", x, y-12, p.title)
	for e := -decades; e <= 0; e++ {
		share := math.Pow(10, e)
		px, _ := at(share, 0)
		grid(px, y, px, y+panelHeight)
		fmt.Fprintf(b, `<text x="%.1f" y="%.1f" text-anchor="middle" font-size="10">%g%%</text>`+"\n", px, y+panelHeight+15, math.Round(1e5*share)/1e3)
	}
	for _, share := range []float64{0, .25, .5, .75, 1} {
		_, py := at(1, share)
		grid(x, py, x+panelWidth, py)
		fmt.Fprintf(b, `<text x="%.1f" y="%.1f" text-anchor="end" font-size="10">%.0f%%</text>`+"\n", x-5, py+4, 100*share)
	}
	fmt.Fprintf(b, `<text x="%.0f" y="%.0f" text-anchor="middle">%s</text>`+"\n", x+panelWidth/2, y+panelHeight+32, taken)
	for curve, found := range p.found {
		fmt.Fprintf(b, `<polyline fill="none" stroke="%s" stroke-width="2" points="`, colours[curve])
		for i, share := range found {
			px, py := at(FalsePositives[i], share)
			fmt.Fprintf(b, "%.1f,%.1f ", px, py)
		}
		b.WriteString("\"/>\n")
	}
}
