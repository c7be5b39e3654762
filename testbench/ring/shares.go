package ring

import (
	"fmt"
	"io"
	"slices"

	"github.com/flowhound/flowhound/testbench/report"
)

// The figures of a node that are compared with those of a single one.
func cpuSeconds(n Node) float64         { return n.CPUSeconds }
func cpuSecondsWithIdle(n Node) float64 { return n.CPUSeconds + n.IdleCPUSeconds }
func peakMegabytes(n Node) float64      { return float64(n.PeakBytes) / 1e6 }

// busiest returns the highest figure of all nodes.
func (s *Size) busiest(figure func(Node) float64) (most float64) {
	for _, n := range s.Nodes {
		most = max(most, figure(n))
	}
	return most
}

// single returns the ring of one, nil if none was measured.
func (c *Capacity) single() *Size {
	i := slices.IndexFunc(c.Sizes, func(s Size) bool { return len(s.Nodes) == 1 })
	if i < 0 {
		return nil
	}
	return &c.Sizes[i]
}

// WriteTable writes the busiest node of each ring, what the rings found, and all nodes.
func (c *Capacity) WriteTable(w io.Writer) error {
	if err := report.Markdown(w, c.costTable(), c.answerTable(), c.nodeTable()); err != nil {
		return err
	}
	place := "The log's server runs in the first detector, and is part of its figures. Its column is what the first needs more than the mean of the others."
	if c.Config.LogApart {
		place = "The log's server runs apart, in the testbench. Its column includes the writing of the contacts."
	}
	_, err := fmt.Fprintf(w, `
%d subscribers, %d h, sampling 1:%d, %d flow records. Means of %d slices, each with %.1f MB in the log.
Shares are of the single node's figure. "With idle" adds the heartbeats and timers of the rest of five minutes.
%s
All nodes share this machine's cores, which lengthens the time to the results.
%s
`, c.Config.Subscribers, c.Config.Hours, c.Config.Sampling, c.Records, c.Config.Slices, float64(c.BytesPerSlice)/1e6, place, c.Machine)
	return err
}

func (c *Capacity) costTable() [][]string {
	table := [][]string{{
		"nodes", "busiest: CPU-s per slice", "share", "with idle", "share", "peak RSS, MB", "share",
		"log: CPU-s per slice", "Close to results, s: mean; most",
	}}
	for _, s := range c.Sizes {
		row := []string{fmt.Sprint(len(s.Nodes))}
		row = append(row, c.withShare(&s, "%.2f", cpuSeconds)...)
		row = append(row, c.withShare(&s, "%.2f", cpuSecondsWithIdle)...)
		row = append(row, c.withShare(&s, "%.0f", peakMegabytes)...)
		waits := fmt.Sprintf("%.1f; %.1f", mean(s.ResultSeconds), slices.Max(s.ResultSeconds))
		table = append(table, append(row, s.logCost(), waits))
	}
	return table
}

// withShare returns the cells of the busiest node's figure, and of its share of the single node's.
func (c *Capacity) withShare(s *Size, format string, figure func(Node) float64) []string {
	most := s.busiest(figure)
	share := ""
	if single := c.single(); single != nil {
		share = fmt.Sprintf("%.2f", most/single.busiest(figure))
	}
	return []string{fmt.Sprintf(format, most), share}
}

// logCost returns the cell of the log's CPU time.
func (s *Size) logCost() string {
	if s.Log != nil {
		return fmt.Sprintf("%.2f", s.Log.CPUSeconds)
	}
	if len(s.Nodes) == 1 {
		return "included"
	}
	var others []float64
	for _, n := range s.Nodes[1:] {
		others = append(others, n.CPUSeconds)
	}
	return fmt.Sprintf("about %.2f", s.Nodes[0].CPUSeconds-mean(others))
}

func mean(values []float64) float64 {
	sum := 0.0
	for _, x := range values {
		sum += x
	}
	return sum / float64(len(values))
}

func (c *Capacity) answerTable() [][]string {
	table := [][]string{{"nodes", "scores", "cases", "infected list", "P2P bots: infected; watch", "single bots: infected; watch", "benign: infected; watch", "window"}}
	for _, s := range c.Sizes {
		window := "complete"
		if s.Incomplete {
			window = "incomplete"
		}
		table = append(table, []string{
			fmt.Sprint(len(s.Nodes)),
			c.compared(&s, func(a Answers) string { return a.Scores }),
			c.compared(&s, func(a Answers) string { return a.Cases }),
			c.compared(&s, func(a Answers) string { return a.Infected }),
			fmt.Sprintf("%d; %d of %d", s.Listed.P2P.Infected, s.Listed.P2P.Watch, s.Listed.P2P.Hosts),
			fmt.Sprintf("%d; %d of %d", s.Listed.Singles.Infected, s.Listed.Singles.Watch, s.Listed.Singles.Hosts),
			fmt.Sprintf("%d; %d", s.Listed.Benign.Infected, s.Listed.Benign.Watch),
			window,
		})
	}
	return table
}

// compared returns the beginning of a hash, and whether the single node has the same.
func (c *Capacity) compared(s *Size, hash func(Answers) string) string {
	own := hash(s.Answers)
	single := c.single()
	switch {
	case single == nil || len(s.Nodes) == 1:
		return own[:8]
	case own == hash(single.Answers):
		return "same"
	}
	return "DIFFERENT: " + own[:8]
}

func (c *Capacity) nodeTable() [][]string {
	table := [][]string{{"nodes", "node", "CPU-s per slice", "with idle", "peak RSS, MB", "links"}}
	for _, s := range c.Sizes {
		for _, n := range s.Nodes {
			table = append(table, []string{
				fmt.Sprint(len(s.Nodes)),
				n.Name,
				fmt.Sprintf("%.2f", cpuSeconds(n)),
				fmt.Sprintf("%.2f", cpuSecondsWithIdle(n)),
				fmt.Sprintf("%.0f", peakMegabytes(n)),
				fmt.Sprint(n.Links),
			})
		}
	}
	return table
}
