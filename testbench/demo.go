// Package testbench runs experiments with whole appliances: the demonstration,
// which hides a botnet in an ISP's traffic and looks whether it is found
// (BotCloud, François et al. 2011 §V), and the traffic for a user's own lab.
package testbench

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net/netip"
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/result"
	"github.com/flowhound/flowhound/internal/again"
	"github.com/flowhound/flowhound/testbench/botnet"
	"github.com/flowhound/flowhound/testbench/subscriber"
	"github.com/flowhound/flowhound/testbench/traffic"
)

// Suspect is a suspect of the appliance beside the truth, which that does not know.
type Suspect struct {
	result.Suspect
	Bot bool `json:"bot"`
}

// Cluster is a cluster of the appliance beside the truth.
type Cluster struct {
	epoch.Group
	Bots int `json:"bots"`
}

// Case is a case of the appliance beside the truth.
type Case struct {
	Number uint32  `json:"number"`
	Kind   string  `json:"kind"`
	Hosts  int     `json:"hosts"`
	Bots   int     `json:"bots"` // of any kind, and their C2 servers
	Gain   float64 `json:"gain"`
	// Singles says that its hosts were found one by one, by a rule.
	Singles bool `json:"singles"`
	finding.Summary
}

// View is the part of an ISP's traffic that is sent.
type View string

// Views. Routers at the edge see only links that touch a subscriber, so that only
// the subscribers' bots are to be found.
const (
	Full View = "full"
	Edge View = "edge"
)

// DemoConfig describes a demonstration; the defaults are those of
// [DefaultDemoConfig].
type DemoConfig struct {
	Hosts  int           // default 323,000, as in BotCloud's accuracy experiment
	Share  float64       // share of hosts that are bots, default 0.01
	Botnet botnet.Family // default Kademlia
	Seed   uint64        // of the network, default 1
	View   View          // default Full
	// Around is the scanning and web traffic around the network. The default is a part of a real
	// day's, which would take many minutes to send.
	Around traffic.Edge
	// NoPrefixes leaves collector.customers empty. It sends no accounting, which would tell the customers too.
	NoPrefixes bool
	// Progress takes the progress bar, or lines if it is no terminal.
	Progress io.Writer
}

const demoIPv6 = 0.1 // share of hosts with IPv6

// DefaultDemoConfig returns the demonstration that `flowhound demo --output json` measures.
func DefaultDemoConfig() DemoConfig {
	return DemoConfig{Hosts: 323_000, Share: .01, Botnet: botnet.Kademlia, Seed: 1, View: Full, Progress: io.Discard,
		Around: traffic.Edge{Probes: 300, Scanning: 1, ScanRate: 1, Web: 100}}
}

// DemoResult is what a demonstration found.
type DemoResult struct {
	View    View    `json:"view"`
	Hosts   int     `json:"hosts"`   // that sent or received a flow
	Bots    int     `json:"bots"`    // that are to be found
	Links   int     `json:"links"`   // directed, of the network
	Flows   uint64  `json:"flows"`   // flow records sent
	Lost    uint64  `json:"lost"`    // of these, not received
	Packets uint64  `json:"packets"` // export packets sent
	TPR     float64 `json:"tpr"`     // share of the bots that are suspects
	FPR     float64 `json:"fpr"`     // share of the other hosts that are suspects
	Seconds float64 `json:"seconds"`
	// Around is the scanning and web traffic that was sent too. Hosts and Links count without it.
	Around traffic.Edge `json:"around"`
	// EdgeShare is the share of the links between bots that an ISP's edge sees, in either view.
	EdgeShare float64 `json:"edge_share"`
	// Found says that nine of ten bots or more are suspects, and that the first
	// cluster that is not one of single bots or of a C2 server is the botnet: at least 95 % of its hosts
	// are bots. File sharers come after it.
	Found    bool      `json:"found"`
	Cases    []Case    `json:"cases"` // the surest botnet first, then the highest gain
	Clusters []Cluster `json:"clusters"`
	Suspects []Suspect `json:"suspects"`
	// Customers says who is on the infected list and on the watch list.
	Customers Customers `json:"customers"`
	// Unlisted is nil if the network is too small for a botnet with a C2 server, or has no prefixes.
	Unlisted *UnlistedServer `json:"unlisted_c2,omitempty"`
}

// Demo is a demonstration that has its result. Its appliance goes on until it is stopped.
type Demo struct {
	DemoResult
	Appliance *Appliance
}

// RunDemo starts an appliance, hides a botnet in an ISP's traffic, sends the traffic
// as real NetFlow v5, v9 and IPFIX packets, waits for the epoch that covers it, and
// compares what the appliance found with the truth.
func RunDemo(ctx context.Context, c DemoConfig) (*Demo, error) {
	d, err := startDemo(ctx, c)
	if err != nil {
		return nil, fmt.Errorf("demo: %w", err)
	}
	return d, nil
}

func startDemo(ctx context.Context, c DemoConfig) (*Demo, error) {
	network, err := c.network()
	if err != nil {
		return nil, err
	}
	begun := time.Now()
	n, err := traffic.Generate(network, c.Seed)
	if err != nil {
		return nil, err
	}
	settings := ApplianceConfig{C2: c2Feed()}
	if !c.NoPrefixes {
		settings.Customers = n.Prefixes()
		settings.Named = customersOf(n)
	}
	a, err := startDemoAppliance(ctx, c.Progress, settings)
	if err != nil {
		return nil, err
	}
	d := &Demo{DemoResult{View: c.View, Around: c.Around, EdgeShare: edgeShare(n)}, a}
	if c.View == Edge {
		n = n.AtEdge()
	}
	records, singles := playSingles(c, n)
	campaign := playCampaign(c, n, singles)
	// A day's failed connections in one slice can look like an outage, which would excuse those of the spammers.
	day, bots := c.Around.Records(n, traffic.Span{ToMS: traffic.DayMS}), slices.Values(slices.Concat(records, campaign))
	sent, err := deliverApart(ctx, a, 1, c.Progress, endingNow(day), endingNow(bots))
	if err != nil {
		return nil, errors.Join(err, a.Stop())
	}
	d.Flows, d.Lost, d.Packets = sent.Flows, sent.Lost, sent.Packets
	d.judge(n, singles, a)
	d.Customers = judgeCustomers(n, singles, a)
	if len(campaign) > 0 {
		d.Unlisted = judgeCampaign(a)
	}
	d.Seconds = time.Since(begun).Seconds()
	return d, nil
}

// edgeShare returns the share of the calls between bots that an edge sees.
func edgeShare(n *traffic.Network) float64 {
	bots := make([]bool, n.Config.Hosts)
	for _, b := range n.Bots {
		bots[b] = true
	}
	all, seen := 0, 0
	for _, c := range n.Calls {
		if bots[c.Client] && bots[c.Server] {
			all++
			if n.Subscriber(c.Client) || n.Subscriber(c.Server) {
				seen++
			}
		}
	}
	return float64(seen) / float64(max(1, all))
}

// leastIPv6 is the number of hosts below which all have IPv4: a tenth of fewer
// is too small a network of its own.
const leastIPv6 = 20_000

// Validate reports what no demonstration can be made of.
func (c DemoConfig) Validate() error {
	if c.View != Full && c.View != Edge {
		return fmt.Errorf("view %q: want %s or %s", c.View, Full, Edge)
	}
	if c.Hosts < 1000 {
		return fmt.Errorf("%d hosts: want at least 1000", c.Hosts)
	}
	if !(c.Share > 0 && c.Share <= 0.5) {
		return fmt.Errorf("%v of the hosts as bots: want more than 0 and at most 0.5", c.Share)
	}
	if err := c.Around.Validate(); err != nil {
		return err
	}
	_, err := c.network()
	return err
}

// network returns the configuration of the network that is played.
func (c DemoConfig) network() (traffic.Config, error) {
	background, err := traffic.Background("isp", c.Hosts)
	if err != nil {
		return background, err
	}
	if c.Hosts >= leastIPv6 {
		background.IPv6 = demoIPv6
	}
	background = background.Infect(c.Botnet, c.Share)
	return background, background.Validate()
}

// AwaitProgress waits until received reaches want, or does not move for the
// patience.
func AwaitProgress(ctx context.Context, received func() uint64, want uint64, patience time.Duration) error {
	last, since := received(), time.Now()
	for last < want && time.Since(since) < patience {
		if err := again.Sleep(ctx, time.Millisecond); err != nil {
			return err
		}
		if now := received(); now != last {
			last, since = now, time.Now()
		}
	}
	return nil
}

// judge compares what the appliance found with the truth.
func (r *DemoResult) judge(n *traffic.Network, singles map[netip.Addr]string, a *Appliance) {
	e, _ := a.Detector().Epoch()
	bots := make(map[string]bool, len(n.Bots)) // with whether it is to be found
	for _, b := range n.Bots {
		wanted := r.View == Full || n.Subscriber(b)
		bots[a.pseudonym(n.Addr(b))] = wanted
		if wanted {
			r.Bots++
		}
	}
	for host := range singles {
		bots[a.pseudonym(host)] = false
	}
	for _, server := range subscriber.C2Servers() {
		bots[a.pseudonym(server.Addr())] = false
	}
	bots[a.pseudonym(unlistedServer.Addr())] = false
	src, dst := n.Links()
	seen := slices.Concat(src, dst)
	slices.Sort(seen)
	r.Hosts, r.Links = len(slices.Compact(seen)), len(src)
	r.Clusters = make([]Cluster, len(e.Groups))
	for i, g := range e.Groups {
		r.Clusters[i].Group = e.Group(i + 1)
		for _, m := range g.Members {
			if _, bot := bots[m.Pseudonym.Text(m.Generation)]; bot {
				r.Clusters[i].Bots++
			}
		}
	}
	found, wrong := 0, 0
	r.Suspects = make([]Suspect, len(e.Suspects))
	suspects := a.Detector().Cases().Annotate(&e.Result, e.Suspects...)
	e.AddEvidence(suspects)
	for i, s := range suspects {
		wanted, bot := bots[s.Pseudonym]
		r.Suspects[i] = Suspect{Suspect: s, Bot: bot}
		if wanted {
			found++
		}
		if !bot {
			wrong++
		}
	}
	r.Cases = judgeCases(a.Found(), bots)
	r.TPR = float64(found) / float64(max(1, r.Bots))
	r.FPR = float64(wrong) / float64(max(1, r.Hosts-len(n.Bots)))
	first := slices.IndexFunc(e.Groups, func(g result.Group) bool { return g.Key == "" && g.Campaign == nil })
	r.Found = r.TPR >= .9 && first >= 0 && float64(r.Clusters[first].Bots) >= .95*float64(r.Clusters[first].Hosts)
}

// judgeCases counts the bots in each case of the newest epoch.
func judgeCases(found []Found, bots map[string]bool) []Case {
	judged := []Case{}
	for _, x := range found {
		c := Case{Number: x.Number, Kind: x.Kind, Hosts: x.Hosts, Gain: x.Gain, Singles: x.Key != "", Summary: x.Summary}
		for _, m := range x.Members {
			if _, bot := bots[m.Host.Pseudonym.Text(m.Generation)]; bot {
				c.Bots++
			}
		}
		judged = append(judged, c)
	}
	return judged
}
