package field

import (
	"net/netip"
	"slices"
	"time"

	"github.com/flowhound/flowhound/collector/contact"
	"github.com/flowhound/flowhound/collector/filter"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/league"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/round"
)

// together returns the groups that several operators find together, each of whom has as many of
// the watched hosts.
func (n *network) together(operators int) (groups []found, err error) {
	own := n.watched()
	slices.SortFunc(own, netip.Addr.Compare)
	owner := make(map[netip.Addr]int)
	for i, h := range own {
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
	for _, own := range o.Groups {
		for _, g := range own {
			for g.Number >= len(groups) {
				groups = append(groups, found{})
			}
			for _, m := range g.Customers {
				groups[g.Number].hosts = append(groups[g.Number].hosts, addressOf(m.Host))
			}
		}
	}
	return groups, err
}

func addressOf(h league.Host) netip.Addr { return flow.Addr(h.Pseudonym).NetIP() }

// plain names hosts by their addresses.
type plain struct{}

// Name sets h to the host of a.
func (plain) Name(h *flow.Host, a *flow.Addr) {
	*h = flow.Host{Pseudonym: flow.Pseudonym(*a), Shard: flow.Shard(a[15])}
}

// edge returns the graph of the flows of some hosts.
func (n *network) edge(own func(netip.Addr) bool) (*graph.View, error) {
	const all = 200 * 365 * 24 * time.Hour // one slice
	keep := filter.New(filter.Config{Slice: all, Host: func(a flow.Addr) flow.Addr { return flow.AddrFrom(hostOf(a)) }})
	open := contact.NewConnections(1<<18, 4*time.Minute, [2]uint64{})
	table, g := contact.New(contact.Config{IPv4: 1 << 18, IPv6: 1 << 15}), graph.New(graph.DefaultConfig())
	flush := func() { g.Apply(0, table.Drain(nil, plain{})) }
	for _, file := range n.files {
		_, err := readFlows(file, func(r *flow.Record) {
			if !own(hostOf(r.Src)) && !own(hostOf(r.Dst)) {
				return
			}
			records := []flow.Record{*r}
			open.Mark(records)
			records, slices := keep.Apply(records, []flow.Span{{End: 1}}, nil, r.EndMS)
			for table.Add(records, slices) < len(records) {
				flush()
			}
		})
		if err != nil {
			return nil, err
		}
	}
	flush()
	return g.Freeze(), nil
}
