package files

import (
	"fmt"
	"io"
	"slices"

	"github.com/flowhound/flowhound/cmd/internal/cli"
	"github.com/flowhound/flowhound/collector/flowfile"
)

// weakness is something that the input cannot show, with all exporters or files that have it.
type weakness struct {
	Kind      string   `json:"kind"`
	Problem   string   `json:"problem"`
	Cost      string   `json:"cost"`
	Remedy    string   `json:"remedy"`
	Exporters []string `json:"exporters,omitempty"`
	Files     []string `json:"files,omitempty"`
}

// addWeakness adds w to a list that has each text once.
func addWeakness(list []weakness, w weakness) []weakness {
	sameText := func(x weakness) bool { return x.Problem == w.Problem && x.Cost == w.Cost && x.Remedy == w.Remedy }
	i := slices.IndexFunc(list, sameText)
	if i < 0 {
		return append(list, w)
	}
	list[i].Exporters = append(list[i].Exporters, w.Exporters...)
	list[i].Files = append(list[i].Files, w.Files...)
	return list
}

// headline says what is wrong, and where.
func (w weakness) headline() string {
	places := slices.Concat(w.Exporters, w.Files)
	if len(places) == 0 {
		return w.Problem
	}
	return firstOf(places) + ": " + w.Problem
}

// printWeaknesses writes one paragraph for each weakness.
func printWeaknesses(out io.Writer, list []weakness) {
	for _, w := range list {
		fmt.Fprintln(out, cli.Wrap("warning: "+w.headline(), 0, 2))
		fmt.Fprintln(out, cli.Wrap("  cost: "+w.Cost, 8, 8))
		fmt.Fprintln(out, cli.Wrap("  fix:  "+w.Remedy, 8, 8))
		fmt.Fprintln(out)
	}
}

// missingCounters returns the weakness of a file whose flows lack counters, and whether it has one.
func missingCounters(c flowfile.Counters) (weakness, bool) {
	const rare = 100 // one flow in so many may lack a counter without changing the result
	noPackets := c.NoPackets*rare > c.Flows
	noBytes := c.NoBytes*rare > c.Flows
	w := weakness{
		Kind:   "no-counters",
		Remedy: "Export both counters, in columns named packets and bytes (nfdump: %pkt,%byt; IPFIX: elements 2 and 1).",
	}
	flows := "flows"
	if max(c.NoPackets, c.NoBytes) < c.Flows {
		flows = "some flows"
	}
	switch {
	case noPackets && noBytes:
		w.Problem = flows + " have no packet and byte counts"
		w.Cost = "Floods and brute force are missed. Unless a connection state shows what was answered, so are scans."
	case noPackets:
		w.Problem = flows + " have no packet counts"
		w.Cost = "Scans and floods can be missed, because their number of packets is unknown."
	case noBytes:
		w.Problem = flows + " have no byte counts"
		w.Cost = "Spam, brute force and P2P bots can be missed, because their traffic cannot be told from ordinary transfers."
	default:
		return weakness{}, false
	}
	return w, true
}
