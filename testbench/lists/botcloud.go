package lists

import (
	"context"
	"fmt"
	"io"
	"math/rand/v2"
	"net/netip"

	"github.com/flowhound/flowhound/cmd/flowhound/replay"
	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/detector/roc"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/botnet"
	"github.com/flowhound/flowhound/testbench/internal/truth"
	"github.com/flowhound/flowhound/testbench/report"
	"github.com/flowhound/flowhound/testbench/traffic"
)

// BotCloudConfig describes BotCloud's experiment (François et al. 2011 §V): an overlay among an ISP's
// hosts, all links seen unsampled, and some bots known.
type BotCloudConfig struct {
	Overlays     []botnet.Family
	Hosts, Known int
	Share        float64 // of the hosts that are bots
	Seed         uint64
	// Customers sets the customer prefixes, and counts only these hosts. Otherwise all hosts count.
	Customers bool
}

// BotCloudRow is what the bot score says of one network. Known bots do not count, nor do the scanners
// of the background, which are neither bots of the overlay nor benign.
type BotCloudRow struct {
	Overlay botnet.Family `json:"overlay"`
	Bots    Count         `json:"bots"`
	Benign  Count         `json:"benign"`
	TPR     float64       `json:"tpr"` // share of the bots found at 0.1 % false positives
}

// BotCloud has a row for each overlay.
type BotCloud []BotCloudRow

// MeasureBotCloud judges a network for each overlay by the bot score alone.
func MeasureBotCloud(ctx context.Context, c BotCloudConfig) (rows BotCloud, err error) {
	background, err := traffic.Background("isp", c.Hosts)
	if err != nil {
		return nil, err
	}
	for _, overlay := range c.Overlays {
		if err := ctx.Err(); err != nil {
			return nil, err
		}
		n, err := traffic.Generate(background.Infect(overlay, c.Share), c.Seed)
		if err != nil {
			return nil, err
		}
		if c.Known < 0 || c.Known >= len(n.Bots) {
			return nil, fmt.Errorf("%d known bots: want 0 or more, and fewer than all %d", c.Known, len(n.Bots))
		}
		known := map[uint32]bool{}
		for _, i := range rand.New(rand.NewPCG(c.Seed, 20)).Perm(len(n.Bots))[:c.Known] {
			known[n.Bots[i]] = true
		}
		said, err := c.judge(n, known)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", overlay, err)
		}
		s := c.truth(overlay, n, known).Score(said)
		rows = append(rows, BotCloudRow{Overlay: overlay, Bots: s.Bots, Benign: s.Benign, TPR: s.Curve(string(overlay)).TPRAt(.001)})
	}
	return rows, nil
}

func (c BotCloudConfig) judge(n *traffic.Network, known map[uint32]bool) (*truth.Report, error) {
	cfg := replay.Config{Feeds: seeds.Lists{}}
	for h := range known {
		cfg.Feeds["feed"] = append(cfg.Feeds["feed"], seeds.Entry{Prefix: netip.PrefixFrom(n.Addr(h), n.Addr(h).BitLen()), Role: wire.Infected})
	}
	if c.Customers {
		cfg.Customers = n.Prefixes()
	}
	r, err := replay.Run(cfg, replay.Emitted(func(emit func(*flow.Record)) {
		for r := range n.Records(traffic.Span{FromMS: begin.UnixMilli(), ToMS: end.UnixMilli()}) {
			emit(&r)
		}
	}))
	if err != nil {
		return nil, err
	}
	return truth.Analyse(r.Window, truth.Replayed)
}

func (c BotCloudConfig) truth(overlay botnet.Family, n *traffic.Network, known map[uint32]bool) *truth.Truth {
	bots := roc.NewHosts(c.Hosts, n.Bots)
	scans := map[uint32]bool{}
	for _, call := range n.Calls {
		if call.Kind == traffic.Scan {
			scans[call.Client] = !bots[call.Client]
		}
	}
	t := truth.New()
	for h := range uint32(c.Hosts) {
		label := truth.Label{Class: truth.Benign}
		if bots[h] {
			label = truth.Named(string(overlay))
		}
		isOutside := c.Customers && !n.Subscriber(h)
		label.Uncounted = known[h] || scans[h] || isOutside
		t.Set(replay.Cut(flow.AddrFrom(n.Addr(h))).NetIP(), label)
	}
	return t
}

// WriteTable writes the rows.
func (b BotCloud) WriteTable(w io.Writer) error {
	table := [][]string{{"overlay", "found at 0.1 % false positives", "bots: infected list; watch list", "benign hosts: infected list; watch list"}}
	count := func(c Count) string { return fmt.Sprintf("%d; %d of %d", c.Infected, c.Watch, c.Hosts) }
	for _, r := range b {
		table = append(table, []string{string(r.Overlay), fmt.Sprintf("%.1f %%", float64(int(1000*r.TPR))/10), count(r.Bots), count(r.Benign)})
	}
	return report.Markdown(w, table)
}
