package files

import (
	"testing"

	"github.com/flowhound/flowhound/cmd/flowhound/replay"
	"github.com/flowhound/flowhound/internal/cover"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/traffic"
)

// Five minutes at an edge with background scanning, scanning customers and popular web servers.
func TestProposeForAScannedEdge(t *testing.T) {
	if testing.Short() {
		t.Skip("writes and reads the scanned edge of 20,000 hosts")
	}
	c, err := traffic.Background("isp", 20_000)
	if err != nil {
		t.Fatal(err)
	}
	n, err := traffic.Generate(c, 1)
	if err != nil {
		t.Fatal(err)
	}
	for _, sampling := range []int{1, 100} {
		edge, links := traffic.DefaultEdge(), cover.New()
		edge.Sampling = sampling
		r, err := replay.Run(replay.Config{}, func(add func([]flow.Record) error) error {
			for _, list := range edge.Steps(n.AtEdge(), traffic.Span{FromMS: traffic.DayMS, ToMS: traffic.DayMS + 300_000}) {
				if err := add(list); err != nil {
					return err
				}
			}
			return nil
		})
		if err != nil {
			t.Fatal(err)
		}
		addGraphLinks(links, &loadedGraph{view: r.View})
		// The 1,000 subscribers have consecutive addresses.
		if p := links.Propose(); len(p.Prefixes) != 1 || p.Prefixes[0].Prefix.String() != "100.64.0.0/22" || p.Covered != 1 {
			t.Errorf("1:%d: got %+v, want all links covered by 100.64.0.0/22", sampling, p)
		}
	}
}
