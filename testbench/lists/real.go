package lists

import (
	"cmp"
	"context"
	"fmt"
	"io"

	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/internal/truth"
	"github.com/flowhound/flowhound/testbench/report"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// RealViews are the rows of the table about real hosts.
var RealViews = []string{"1", "10", "100", "1000", "4096", "1-outbound", "10-outbound", "100-outbound", "1000-outbound", "4096-outbound"}

// RealConfig says what [MeasureReal] measures.
type RealConfig struct {
	Captures string // a directory with a [TruthFile]
	C2       string // the file of a C2 feed, "" for none
	Views    []subscriber.View
	Seed     uint64 // of the sampling
	Hosts    bool   // name the infected hosts, and the benign ones that are listed
}

// Real is what became of real hosts.
type Real struct {
	BenignDays float64   `json:"benign_days"` // from each benign host's first packet to its last
	Computers  []string  `json:"computers"`   // whose traffic is mixed in
	Rows       []RealRow `json:"rows"`
}

// RealRow is one view of real hosts: as they were captured, and with a benign computer's traffic on
// each infected address.
type RealRow struct {
	subscriber.View
	Alone Outcome `json:"alone"`
	Mixed Outcome `json:"mixed"`
	// FalseAlerts are the sentences of the alerts about the hosts alone in which infected hosts are no
	// majority of the watched ones.
	FalseAlerts []string `json:"false_alerts"`
}

// Outcome is what became of the hosts of one network.
type Outcome struct {
	Bots   Count  `json:"bots"`
	Benign Count  `json:"benign"`
	Hosts  []Host `json:"hosts,omitempty"`
}

// MeasureReal joins the first day of all captures into one network, and judges it in
// each view. Benign hosts count if they sent a packet.
func MeasureReal(ctx context.Context, c RealConfig) (*Real, error) {
	n, err := readNetwork(c.Captures)
	if err != nil {
		return nil, err
	}
	if n.feed, err = readFeed(c.C2); err != nil {
		return nil, err
	}
	result, mixed := new(Real), n.mixed()
	for _, w := range n.hosts {
		if w.label == harmless && w.sent > 0 {
			result.BenignDays += w.days()
		}
	}
	for _, w := range n.computers() {
		result.Computers = append(result.Computers, w.name)
	}
	for _, v := range c.Views {
		alone, err := judge(n.feed, n.exported(v, c.Seed, nil))
		if err != nil {
			return nil, err
		}
		beside, err := judge(n.feed, n.exported(v, c.Seed, mixed))
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return nil, err
		}
		n.discount(beside, alone)
		row := RealRow{View: v}
		row.Alone, row.FalseAlerts = n.outcome(alone, c.Hosts)
		row.Mixed, _ = n.outcome(beside, c.Hosts)
		result.Rows = append(result.Rows, row)
	}
	return result, nil
}

// exported returns the traffic of the network with some more records, as a router exports it in a view.
func (n *network) exported(v subscriber.View, seed uint64, more []flow.Record) func(emit func(*flow.Record)) {
	return func(emit func(*flow.Record)) {
		router := subscriber.NewRouter(v, seed, emit)
		for _, records := range [][]flow.Record{n.records, more} {
			for i := range records {
				router.Forward(&records[i], subscriber.Network.Contains(records[i].Src.NetIP()))
			}
		}
	}
}

// discount takes the infected hosts off the lists that may owe their place to a benign computer: it is
// listed itself, and they are not without it.
func (n *network) discount(mixed, alone *truth.Report) {
	for _, w := range n.hosts {
		host := w.address.NetIP()
		isDonorListed := w.donor != nil && mixed.List(w.donor.address.NetIP()) != ""
		if isDonorListed && alone.List(host) == "" {
			delete(mixed.Entries, host)
		}
	}
}

// outcome scores a report about the network. It also returns the sentences of the false alerts.
func (n *network) outcome(r *truth.Report, withHosts bool) (o Outcome, falseAlerts []string) {
	t := truth.New()
	for _, w := range n.hosts {
		address := w.address.NetIP()
		label := truth.Named(w.label)
		isBotOrListed := label.Class == truth.Bot || r.List(address) != ""
		label.Uncounted = w.sent == 0 && !isBotOrListed
		t.Set(address, label)
		if withHosts && isBotOrListed {
			o.Hosts = append(o.Hosts, hostOf(r, address, w.name, w.label))
		}
	}
	s := t.Score(r)
	o.Bots = s.Bots
	o.Benign = s.Benign
	falseAlerts = []string{}
	for _, c := range s.Cases {
		if c.Alerts() && !c.IsTrue() {
			falseAlerts = append(falseAlerts, c.Summary.Says)
		}
	}
	return o, falseAlerts
}

// WriteTable writes the hosts, if they were asked for, and a row for each view.
func (r *Real) WriteTable(w io.Writer) error {
	if len(r.Rows) == 0 {
		return nil
	}
	first := r.Rows[0].Alone
	hosts, counts := [][]string{hostColumns}, [][]string{{
		"view", fmt.Sprintf("%d infected hosts: infected list; watch list", first.Bots.Hosts), "beside a benign computer",
		fmt.Sprintf("%d benign hosts, %.1f host-days: infected list; watch list", first.Benign.Hosts, r.BenignDays), "false alerts",
	}}
	bots := func(c Count) string { return fmt.Sprintf("%d; %d", c.Infected, c.Watch) }
	for _, row := range r.Rows {
		alone, mixed := row.Alone.Benign, row.Mixed.Benign // the worse of the two networks
		benign := fmt.Sprintf("%d; %d", max(alone.Infected, mixed.Infected), max(alone.Watch, mixed.Watch))
		counts = append(counts, []string{row.String(), bots(row.Alone.Bots), bots(row.Mixed.Bots), benign, fmt.Sprint(len(row.FalseAlerts))})
		hosts = append(append(hosts, hostRows(row.String(), row.Alone.Hosts)...), hostRows(row.String()+", mixed", row.Mixed.Hosts)...)
	}
	if len(hosts) == 1 {
		return report.Markdown(w, counts)
	}
	return report.Markdown(w, hosts, counts)
}
