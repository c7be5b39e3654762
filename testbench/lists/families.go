package lists

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"maps"
	"net/netip"
	"runtime"
	"slices"
	"strconv"
	"strings"

	"github.com/flowhound/flowhound/cmd/flowhound/replay"
	"github.com/flowhound/flowhound/detector/family"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/likeness"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/report"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// Families says how well confirmed bots name the other real bots of their family.
type Families struct {
	Hosts int         `json:"hosts"` // that sent a packet
	Rows  []FamilyRow `json:"rows"`
}

// FamilyRow sums the trials of one method: one for each choice of confirmed bots within a family.
type FamilyRow struct {
	Method string `json:"method"`
	Known  int    `json:"known"` // confirmed bots in each trial
	Mixed  string `json:"mixed"` // which infected addresses also have a benign computer's traffic
	Trials int    `json:"trials"`
	Sought int    `json:"sought"` // the other bots of the family
	// Found counts those that got the name, by family. Others are the bots of other families that got it.
	Found  map[string]int `json:"found"`
	Others int            `json:"others"`
	Benign int            `json:"benign"`
}

// method names the hosts that behave like the confirmed bots of one family.
type method struct {
	name  string
	known int
	find  func(t *trials, bots []*watched) ([]flow.Addr, error)
}

var methods = []method{
	{"traits", 2, (*trials).byTraits},
	{"traits, with the C2 server", 1, (*trials).byServer},
	{"sums", 2, (*trials).bySums},
}

// trials is one network in which bots are confirmed.
type trials struct {
	window  finding.Window
	hosts   []family.Host
	servers map[*watched]flow.Host // the busiest of each bot's own
}

// MeasureFamilies joins the captures of a directory with a [TruthFile] as [MeasureReal] does, unsampled.
// Families whose label begins with "unnamed" are no families, and are only counted as wrong names.
func MeasureFamilies(ctx context.Context, dir string) (*Families, error) {
	n, err := readNetwork(dir)
	if err != nil {
		return nil, err
	}
	result := new(Families)
	for _, w := range n.hosts {
		result.Hosts += min(1, w.sent)
	}
	alone, err := n.newTrials(nil)
	if err != nil {
		return nil, err
	}
	more, servers := n.mixed(), n.busiestServers(&alone.window)
	mixed, err := n.newTrials(more)
	if err != nil {
		return nil, err
	}
	for _, addresses := range []string{"none", "all", "the family's"} {
		for _, m := range methods {
			result.Rows = append(result.Rows, FamilyRow{Method: m.name, Known: m.known, Mixed: addresses, Found: map[string]int{}})
		}
	}
	for _, bots := range n.families() {
		// On all addresses each computer has so many copies that its programs are no longer rare.
		few, err := n.newTrials(involving(bots, more))
		if err != nil {
			return nil, err
		}
		for i := range result.Rows {
			t := []*trials{alone, mixed, few}[i/len(methods)]
			t.servers = servers
			if err := cmp.Or(n.try(t, methods[i%len(methods)], bots, &result.Rows[i]), ctx.Err()); err != nil {
				return nil, err
			}
		}
	}
	return result, nil
}

// families returns the bots of each family that has several.
func (n *network) families() (all [][]*watched) {
	of := map[string][]*watched{}
	for _, w := range n.hosts {
		if w.label != harmless && !strings.HasPrefix(w.label, "unnamed") {
			of[w.label] = append(of[w.label], w)
		}
	}
	return slices.DeleteFunc(slices.Collect(maps.Values(of)), func(bots []*watched) bool { return len(bots) < 2 })
}

// involving returns the records that have one of some hosts at an end.
func involving(hosts []*watched, records []flow.Record) (some []flow.Record) {
	for _, r := range records {
		if slices.ContainsFunc(hosts, func(w *watched) bool { return w.address == r.Src || w.address == r.Dst }) {
			some = append(some, r)
		}
	}
	return some
}

func (n *network) newTrials(more []flow.Record) (*trials, error) {
	chains := family.NewChains()
	cfg := replay.Config{Customers: []netip.Prefix{subscriber.Network}, Observe: func(records []flow.Record) { chains.AddAll(records, 1) }}
	r, err := replay.Run(cfg, replay.Emitted(n.exported(subscriber.View{Sampling: 1}, 1, more)))
	hosts := slices.DeleteFunc(chains.Hosts(runtime.GOMAXPROCS(0)), func(h family.Host) bool { return !subscriber.Network.Contains(h.Addr.NetIP()) })
	return &trials{window: finding.Window{View: r.View, Activity: r.Activity}, hosts: hosts}, err
}

// busiestServers returns the server to which each bot has most TCP flows. The captures do not say which
// one is the C2 server, so this one stands for it.
func (n *network) busiestServers(w *finding.Window) map[*watched]flow.Host {
	servers := map[*watched]flow.Host{}
	for _, h := range n.hosts {
		x, ok := w.View.Find(replay.Host(h.address))
		if !ok || h.label == harmless {
			continue
		}
		var most graph.Outbound
		for _, l := range w.Activity.Links(x) {
			if l.Proto == finding.TCP && l.Flows > most.Flows {
				most, servers[h] = l, w.View.Host(l.Peer)
			}
		}
	}
	return servers
}

// try adds the trials of a method with one family to a row.
func (n *network) try(t *trials, m method, bots []*watched, row *FamilyRow) error {
	if len(bots) <= m.known {
		return nil
	}
	for _, known := range choices(bots, m.known) {
		named, err := m.find(t, known)
		if err != nil {
			return err
		}
		row.Trials, row.Sought = row.Trials+1, row.Sought+len(bots)-len(known)
		for _, w := range n.hosts {
			switch {
			case !slices.Contains(named, w.address):
			case w.label == bots[0].label:
				row.Found[w.label]++
			case w.label == harmless:
				row.Benign++
			default:
				row.Others++
			}
		}
	}
	return nil
}

// choices returns all ways to choose k bots.
func choices(bots []*watched, k int) (all [][]*watched) {
	if k == 0 {
		return [][]*watched{nil}
	}
	for i, w := range bots {
		for _, rest := range choices(bots[i+1:], k-1) {
			all = append(all, append(rest, w))
		}
	}
	return all
}

func (t *trials) byTraits(bots []*watched) ([]flow.Addr, error) { return t.named(bots, nil) }

func (t *trials) byServer(bots []*watched) ([]flow.Addr, error) {
	return t.named(bots, []flow.Host{t.servers[bots[0]]})
}

// named returns the hosts to which the appliance gives the name of some bots.
func (t *trials) named(bots []*watched, servers []flow.Host) (named []flow.Addr, err error) {
	f := finding.Family{Name: bots[0].label, Servers: servers}
	for _, w := range bots {
		h := replay.Host(w.address)
		f.Bots = append(f.Bots, finding.KnownBot{Host: h, Newest: h.Pseudonym})
	}
	w := t.window
	w.Families = []finding.Family{f}
	matches, err := likeness.Matches(w)
	for _, m := range matches {
		named = append(named, replay.Addr(m.Host))
	}
	return named, err
}

// bySums compares the features of whole hosts.
func (t *trials) bySums(bots []*watched) (named []flow.Addr, _ error) {
	points, known := make([]family.Point, len(t.hosts)), map[int]string{}
	for i, h := range t.hosts {
		if points[i] = h.Point; slices.ContainsFunc(bots, func(w *watched) bool { return w.address == h.Addr }) {
			known[i] = bots[0].label
		}
	}
	for _, x := range family.Compare(points, known, 1, runtime.GOMAXPROCS(0)) {
		named = append(named, t.hosts[x.Host].Addr)
	}
	return named, nil
}

// WriteTable writes a row for each method in each network.
func (f *Families) WriteTable(w io.Writer) error {
	table := [][]string{{
		fmt.Sprintf("among %d hosts, by", f.Hosts), "confirmed bots", "addresses with a benign computer", "trials", "found", "bots of other families", "benign hosts", "found by family",
	}}
	for _, r := range f.Rows {
		found, by := 0, []string(nil)
		for _, name := range slices.Sorted(maps.Keys(r.Found)) {
			found, by = found+r.Found[name], append(by, fmt.Sprint(name, " ", r.Found[name]))
		}
		table = append(table, []string{
			r.Method, strconv.Itoa(r.Known), r.Mixed, strconv.Itoa(r.Trials), fmt.Sprintf("%d of %d", found, r.Sought),
			strconv.Itoa(r.Others), strconv.Itoa(r.Benign), strings.Join(by, ", "),
		})
	}
	return report.Markdown(w, table)
}
