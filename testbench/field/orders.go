package field

import (
	"net/netip"
	"slices"

	"github.com/flowhound/flowhound/testbench/internal/truth"
	"github.com/flowhound/flowhound/testbench/rita"
)

// Order says how many harmless hosts a person looks at who goes through the watched hosts
// in some order: until the first bot, and until half of the bots. Hosts of equal score are
// looked at together. It is -1 if the order does not get there.
type Order struct {
	By    string `json:"by"`
	First int    `json:"first"`
	Half  int    `json:"half"`
}

// order judges an order of the watched hosts, of which a higher score is looked at before.
// Those with a score of 0 are never looked at.
func (n *network) order(by string, score func(netip.Addr) float64) Order {
	var bots, others []float64
	for _, h := range n.watched {
		if s := score(h); n.truth.IsBot(h) {
			bots = append(bots, s)
		} else {
			others = append(others, s)
		}
	}
	slices.Sort(bots)
	until := func(bot int) (looked int) {
		least := bots[len(bots)-bot]
		if least <= 0 {
			return -1
		}
		for _, s := range others {
			if s >= least {
				looked++
			}
		}
		return looked
	}
	return Order{by, until(1), until((len(bots) + 1) / 2)}
}

// orders judges the order in which FlowHound's cases name the watched hosts, and simpler ones.
func (n *network) orders(d *detected, cases []truth.Case) ([]Order, error) {
	first, client, server, beacons := scores{}, scores{}, scores{}, scores{}
	for i, c := range cases {
		if c.Dismissed() {
			continue
		}
		for _, h := range c.Hosts {
			first[h] = max(first[h], 1/float64(i+1))
		}
	}
	for _, x := range d.Hosts {
		h, err := n.host(x.ID)
		if err != nil {
			return nil, err
		}
		client[h], server[h] = x.ClientRank, x.ServerRank
	}
	for pair, calls := range n.seen.calls {
		beacons[pair[0]] = max(beacons[pair[0]], rita.Score(calls, n.seen.begin, n.seen.end))
	}
	return []Order{
		n.order("FlowHound's cases", first.of),
		n.order("client rank", client.of),
		n.order("server rank", server.of),
		n.order("flows", func(h netip.Addr) float64 { return float64(n.seen.flows[h]) }),
		n.order("peers", func(h netip.Addr) float64 { return float64(len(n.seen.sent[h])) }),
		n.order("RITA's beacons", beacons.of),
	}, nil
}

type scores map[netip.Addr]float64

func (s scores) of(host netip.Addr) float64 { return s[host] }
