package field

import (
	"errors"
	"net/netip"

	"github.com/flowhound/flowhound/cmd/flowhound/replay"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/league"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/internal/truth"
	"github.com/flowhound/flowhound/testbench/round"
)

// together returns the groups that several operators find together, each of whom has as many of
// the watched hosts.
func (n *network) together(operators int) (*truth.Report, error) {
	owner := make(map[netip.Addr]int)
	for i, h := range n.watched {
		owner[h] = i % operators
	}
	sides := make([]round.Operator, operators)
	for i := range sides {
		v, err := n.edge(func(h netip.Addr) bool { o, is := owner[h]; return is && o == i })
		if err != nil {
			return nil, err
		}
		sides[i] = round.Operator{View: v, KindOf: func(h league.Host) league.Kind {
			switch o, is := owner[addressOf(h)]; {
			case !is:
				return league.Outside
			case o == i:
				return league.Customer
			}
			return league.Nobody
		}}
	}
	o, err := round.Play(league.Usual, sides, 1)
	return truth.FromLeague(o.Groups, addressOf), err
}

func addressOf(h league.Host) netip.Addr { return flow.Addr(h.Pseudonym).NetIP() }

// edge returns the graph of the flows of some hosts.
func (n *network) edge(own func(netip.Addr) bool) (*graph.View, error) {
	r, err := replay.Run(replay.Config{}, func(add func([]flow.Record) error) (failed error) {
		for _, file := range n.files {
			_, err := truth.ReadFlows(file, func(r *flow.Record) {
				if failed == nil && (own(hostOf(r.Src)) || own(hostOf(r.Dst))) {
					failed = add([]flow.Record{*r})
				}
			})
			failed = errors.Join(failed, err)
		}
		return failed
	})
	return r.View, err
}
