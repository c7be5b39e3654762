package accuracy

import (
	"strings"
	"testing"

	"github.com/flowhound/flowhound/testbench/botnet"
)

// Operators find together what none of them sees alone, and tell little of their links.
func TestTogether(t *testing.T) {
	r := measure(t, Cell{Background: "isp", Hosts: 100_000, Overlay: botnet.Kademlia, Bots: 1000, Operators: 3, POPs: 1, Sampling: 1, Draw: 1})
	if r.Bots.Found < .9 || r.Bots.Pure < .9 || r.Together.Alone > .2 || r.Together.Links <= 0 || r.Together.Links > .25 || r.Together.Harmless > .05 {
		t.Errorf("got %+v, %+v", r, r.Together)
	}
	row := Row{Cell: r.Cell, Overlays: kademlia, Backgrounds: isp, Draws: 1}
	var table strings.Builder
	if err := (Table{[]Row{row}, Results{row.Cells()[0]: r}}).WriteTable(&table); err != nil || !strings.Contains(table.String(), "3 operators") {
		t.Errorf("got %v:\n%s", err, table.String())
	}
	for _, bad := range []Cell{{Operators: 1, POPs: 1}, {Operators: 2, POPs: 4}, {Operators: 2, POPs: 1, Seeds: 1}} {
		bad.Background, bad.Hosts = "isp", 5000
		if bad.Validate() == nil {
			t.Errorf("%+v was taken", bad)
		}
	}
}
