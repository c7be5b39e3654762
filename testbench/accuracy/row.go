package accuracy

import (
	"cmp"
	"strings"

	"github.com/flowhound/flowhound/testbench/botnet"
)

// Row is a line of the table: the worst of its cells. Its cells
// are Cell with each overlay on each background, from several draws.
type Row struct {
	Cell
	Overlays    []botnet.Family // none for a clean network
	Backgrounds []string        // none for an edge list
	Draws       uint            // 0 means 3
	Seen        uint64          // the first draws, by which rules were chosen: others are measured
	Plot        bool            // the result of the first cell has [Curves]
}

// Cells returns the row's cells. What its own Cell leaves open is as in BotCloud's
// accuracy subset (François et al. 2011 §V): 323,000 hosts, 1 % of them bots.
func (r Row) Cells() (cells []Cell) {
	c := r.Cell
	c.Sampling = max(c.Sampling, 1)
	if c.Operators > 0 {
		c.POPs = 1
	}
	if c.Edges == "" {
		c.Hosts = cmp.Or(c.Hosts, usualHosts)
	}
	for _, c.Background = range orEmpty(r.Backgrounds) {
		for _, c.Overlay = range orEmpty(r.Overlays) {
			if c.Overlay != "" {
				c.Bots = cmp.Or(r.Bots, usualBots)
			}
			for c.Draw = r.Seen + 1; c.Draw <= r.Seen+uint64(cmp.Or(r.Draws, 3)); c.Draw++ {
				c.Ranks = r.Plot && len(cells) == 0
				cells = append(cells, c)
			}
		}
	}
	return cells
}

func orEmpty[T ~string](list []T) []T {
	if len(list) == 0 {
		return make([]T, 1)
	}
	return list
}

// String says in a few words what is measured.
func (r Row) String() string {
	c := r.Cells()[0]
	var overlays []string
	for _, o := range r.Overlays {
		overlays = append(overlays, string(o))
	}
	c.Overlay = botnet.Family(strings.Join(overlays, ", "))
	c.Background = strings.Join(r.Backgrounds, ", ")
	return c.String()
}
