package campaigns

import (
	"net/netip"
	"slices"
	"time"

	"github.com/flowhound/flowhound/cmd/flowhound/replay"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/internal/truth"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// Needed is how many bots of a botnet must be known for a lead, and for an alert. Each is 0 if all are too few.
type Needed struct{ Lead, Alert int }

// MeasureNeeded returns that for a botnet with one server, in a day at 1:1000. There is one for each number of other
// customers in the same list.
func MeasureNeeded(customers, bots int, others ...int) (all []Needed, err error) {
	n := New(1, customers, []Campaign{{Bots: bots, Servers: 1, Each: 1, Ports: []uint16{5976}, Style: Held}})
	traffic := func(emit func(*flow.Record)) { n.export(subscriber.View{Sampling: 1000}, 24*time.Hour, emit) }
	replayed, err := replay.Run(replay.Config{Customers: []netip.Prefix{subscriber.Network}}, replay.Emitted(traffic))
	if err != nil {
		return nil, err
	}
	b := n.botnets[0]
	for _, count := range others {
		clean := n.draw(bots+count, slices.Clone(b.bots))[bots:]
		needed, err := neededFor(replayed.Window, b, clean)
		if err != nil {
			return nil, err
		}
		all = append(all, needed)
	}
	return all, nil
}

// neededFor lists one more bot after the other, beside some clean customers.
func neededFor(w epoch.Window, b botnet, clean []netip.Addr) (needed Needed, err error) {
	for known := 1; known <= len(b.bots) && needed.Alert == 0; known++ {
		var list []wire.Seed
		for _, a := range slices.Concat(clean, b.bots[:known]) {
			list = append(list, wire.Seed{Host: replay.Host(flow.AddrFrom(a)), Role: wire.Infected})
		}
		w.Ring.Seeds = map[string][]wire.Seed{"sinkhole": list}
		w.Seeds = epoch.FindSeeds(w.View, w.Ring.Seeds)
		said, err := truth.Analyse(w, truth.Replayed)
		if err != nil {
			return Needed{}, err
		}
		for _, c := range said.Cases {
			if _, hasServer := c.Servers[b.servers[0]]; !hasServer {
				continue
			}
			if needed.Lead == 0 {
				needed.Lead = known
			}
			if c.Alerts() {
				needed.Alert = known
			}
		}
	}
	return needed, nil
}
