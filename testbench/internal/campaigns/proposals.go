package campaigns

import (
	"net/netip"
	"slices"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/internal/truth"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// ProxyRows are the views of the accuracy page's table of proxies.
var ProxyRows = []Row{
	{subscriber.View{Sampling: 1}, 3000, 2 * time.Hour},
	{subscriber.View{Sampling: 1, Outbound: true}, 3000, 2 * time.Hour},
	{subscriber.View{Sampling: 1000}, 3000, 24 * time.Hour},
	{subscriber.View{Sampling: 1000, Outbound: true}, 3000, 24 * time.Hour},
}

// ProxyResult is what FlowHound made of a [ProxyNetwork].
type ProxyResult struct {
	// Quiet counts the bots that are not reported as proxies, and Found those of them in a case that alerts and has a
	// server of their botnet.
	Quiet, Found int
	// Gateways, Sites and Others count the proposed servers. Others are benign, and no web sites. The director is
	// in none of them.
	Gateways, Sites, Others int
	// Convicted counts the customers on the infected list that neither scan nor are reported. Watched counts
	// the clean customers on the watch list.
	Convicted, Watched int
}

// Measure runs the traffic of some time through collector and detector.
func (p *ProxyNetwork) Measure(v subscriber.View, length time.Duration) (r ProxyResult, err error) {
	said, err := p.network.analyse(func(emit func(*flow.Record)) { p.network.export(v, length, emit) })
	if err != nil {
		return r, err
	}
	var named []netip.Addr
	for _, c := range said.Cases {
		p.countProposals(&r, c)
		if c.Alerts() && slices.ContainsFunc(c.Hosts, p.hasServer) {
			named = append(named, c.Hosts...)
		}
	}
	for _, bot := range p.bots[reportedProxies:] {
		r.Quiet++
		if slices.Contains(named, bot) {
			r.Found++
		}
	}
	r.Convicted, r.Watched = p.network.countListed(said)
	return r, nil
}

func (p *ProxyNetwork) hasServer(host netip.Addr) bool {
	return host == p.director.Addr() || hasHost(p.gateways, host)
}

func (p *ProxyNetwork) countProposals(r *ProxyResult, c truth.Case) {
	for _, server := range c.Proposed {
		switch {
		case hasHost(p.gateways, server):
			r.Gateways++
		case hasHost(p.network.sites, server):
			r.Sites++
		case server != p.director.Addr():
			r.Others++
		}
	}
}
