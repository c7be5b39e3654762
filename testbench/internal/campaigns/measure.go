package campaigns

import (
	"net/netip"
	"slices"
	"time"

	"github.com/flowhound/flowhound/cmd/flowhound/replay"
	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/internal/truth"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// Row is a size of network with the router's view of it.
type Row struct {
	View      subscriber.View
	Customers int
	Length    time.Duration
}

// Rows are those of the accuracy page.
var Rows = []Row{
	{subscriber.View{Sampling: 1}, 4000, 3 * time.Hour},
	{subscriber.View{Sampling: 1, Outbound: true}, 4000, 3 * time.Hour},
	{subscriber.View{Sampling: 1000}, 12_000, 24 * time.Hour},
	{subscriber.View{Sampling: 1000, Outbound: true}, 12_000, 24 * time.Hour},
}

// Result is what FlowHound made of a network.
type Result struct {
	// Found says for each campaign that cases which alert have four fifths of its servers and of its quiet
	// bots, as far as the flows show them.
	Found []bool
	// Convicted counts the customers on the infected list that neither scan nor are reported. Watched counts
	// the clean customers on the watch list.
	Convicted, Watched int
	// FalseAlerts are the sentences of the searches' cases that alert, and have mainly benign servers.
	FalseAlerts []string
	// FalseLeads counts the leads to benign servers.
	FalseLeads int
}

// Measure runs the traffic of some time through collector and detector.
func (n *Network) Measure(v subscriber.View, length time.Duration) (Result, error) {
	clients := map[netip.Addr][]netip.Addr{} // of the C2 servers, as the flows show them
	for _, b := range n.botnets {
		for _, server := range b.servers {
			clients[server] = nil
		}
	}
	traffic := func(emit func(*flow.Record)) {
		n.export(v, length, func(r *flow.Record) {
			if known, isC2 := clients[r.Dst.NetIP()]; isC2 && !slices.Contains(known, r.Src.NetIP()) {
				clients[r.Dst.NetIP()] = append(known, r.Src.NetIP())
			}
			emit(r)
		})
	}
	said, err := n.analyse(traffic)
	if err != nil {
		return Result{}, err
	}
	return n.judge(said, clients), nil
}

// analyse returns what FlowHound says of some traffic, given the sinkhole's report.
func (n *Network) analyse(traffic func(emit func(*flow.Record))) (*truth.Report, error) {
	var sinkhole []seeds.Entry
	for a, family := range n.reported {
		sinkhole = append(sinkhole, seeds.Entry{Prefix: netip.PrefixFrom(a, a.BitLen()), Role: wire.Infected, Family: family})
	}
	slices.SortFunc(sinkhole, func(a, b seeds.Entry) int { return a.Prefix.Addr().Compare(b.Prefix.Addr()) })
	cfg := replay.Config{Customers: []netip.Prefix{subscriber.Network}, Feeds: seeds.Lists{"sinkhole": sinkhole}}
	replayed, err := replay.Run(cfg, replay.Emitted(traffic))
	if err != nil {
		return nil, err
	}
	return truth.Analyse(replayed.Window, truth.Replayed)
}

func (n *Network) judge(said *truth.Report, clients map[netip.Addr][]netip.Addr) (r Result) {
	var trueCases []truth.Case
	for _, c := range said.Cases {
		switch {
		case c.Servers != nil && !c.Alerts() && !hasMainlyC2(c, clients):
			r.FalseLeads++
		case c.Summary.IsRule() || !c.Alerts():
		case hasMainlyC2(c, clients):
			trueCases = append(trueCases, c)
		default:
			r.FalseAlerts = append(r.FalseAlerts, c.Summary.Says)
		}
	}
	for _, b := range n.botnets {
		r.Found = append(r.Found, n.isFound(b, trueCases, clients))
	}
	r.Convicted, r.Watched = n.countListed(said)
	return r
}

// countListed returns [Result.Convicted] and [Result.Watched].
func (n *Network) countListed(said *truth.Report) (convicted, watched int) {
	for a, entry := range said.Entries {
		isBot := slices.ContainsFunc(n.botnets, func(b botnet) bool { return slices.Contains(b.bots, a) })
		switch {
		case n.isKnown(a):
		case entry.List() == score.Infected:
			convicted++
		case !isBot:
			watched++
		}
	}
	return convicted, watched
}

// hasMainlyC2 reports whether most outside hosts of a case are C2 servers. Of a campaign, the candidates count.
func hasMainlyC2(c truth.Case, clients map[netip.Addr][]netip.Addr) bool {
	outside, c2 := 0, 0
	for _, a := range c.Hosts {
		if subscriber.Network.Contains(a) || c.Servers[a] != group.Candidate {
			continue
		}
		outside++
		if _, isC2 := clients[a]; isC2 {
			c2++
		}
	}
	return 2*c2 > outside
}

func (n *Network) isFound(b botnet, cases []truth.Case, clients map[netip.Addr][]netip.Addr) bool {
	named := map[netip.Addr]bool{}
	for _, c := range cases {
		if slices.ContainsFunc(b.servers, func(a netip.Addr) bool { return slices.Contains(c.Hosts, a) }) {
			for _, a := range c.Hosts {
				named[a] = true
			}
		}
	}
	var servers, quiet []netip.Addr
	for _, server := range b.servers {
		if len(clients[server]) > 0 {
			servers = append(servers, server)
		}
		quiet = append(quiet, clients[server]...)
	}
	slices.SortFunc(quiet, netip.Addr.Compare)
	quiet = slices.DeleteFunc(slices.Compact(quiet), n.isKnown)
	areNamed := func(hosts []netip.Addr) bool {
		missed := slices.DeleteFunc(slices.Clone(hosts), func(a netip.Addr) bool { return named[a] })
		return len(hosts) > 0 && 5*len(missed) <= len(hosts)
	}
	return areNamed(servers) && areNamed(quiet)
}
