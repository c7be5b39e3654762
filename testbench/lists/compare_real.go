package lists

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/internal/compare"
	"github.com/flowhound/flowhound/testbench/internal/truth"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// realData is the folder of real traffic.
type realData string

func (d realData) path(name string) string { return filepath.Join(string(d), name) }

// hosts returns the captures of single hosts: each as it is, and their first day as the network of [MeasureReal].
func (d realData) hosts() ([]compare.Network, error) {
	dir := d.path("hosts")
	firstDay, err := readNetwork(dir)
	if err != nil {
		return nil, err
	}
	joined := compare.Network{Name: "hosts/joined", Customers: []netip.Prefix{subscriber.Network}, Truth: truth.New()}
	joined.Traffic = func(v subscriber.View, emit func(*flow.Record)) { firstDay.exported(v, 1, nil)(emit) }
	for _, w := range firstDay.hosts {
		joined.Truth.Set(w.address.NetIP(), realHost(w.name, w.label))
	}
	captures, err := truth.Read(filepath.Join(dir, TruthFile))
	if err != nil {
		return nil, err
	}
	all := []compare.Network{joined}
	for _, file := range slices.Sorted(maps.Keys(captures)) {
		all = append(all, capturedHosts(filepath.Join(dir, file), captures[file]))
	}
	return all, nil
}

// capturedHosts returns the network of a capture whose customers are its labelled hosts.
func capturedHosts(path string, labels *truth.Truth) compare.Network {
	name, _, _ := strings.Cut(filepath.Base(path), ".")
	n := compare.Network{Name: "hosts/" + name, Customers: labels.Prefixes(), Truth: truth.New(), Capture: path}
	for _, p := range n.Customers {
		host := p.Addr()
		n.Truth.Set(host, realHost(host.String(), labels.Of(host).Name))
	}
	return n
}

// realHost returns the label of a host that is harmless or of a family. A bot's name includes the family.
func realHost(name, family string) truth.Label {
	if family == harmless {
		return truth.Label{Class: truth.Benign, Name: name}
	}
	return truth.Label{Class: truth.Bot, Name: fmt.Sprintf("%s (%s)", name, family)}
}

// networks returns the captures of whole networks.
func (d realData) networks() ([]compare.Network, error) {
	computers, err := d.computers()
	if err != nil {
		return nil, err
	}
	all := []compare.Network{computers}
	for _, c := range []truth.Capture{truth.ISP, truth.LAN, truth.Campus} {
		all = append(all, compare.Network{Name: "networks/" + c.Name, Customers: c.Customers, Truth: botsAre(c.Bots), Capture: d.path(c.File)})
	}
	for i, n := range all {
		records, err := readForRouter(n.Capture)
		if err != nil {
			return nil, err
		}
		all[i].Traffic = forwarded(n, records)
	}
	return all, nil
}

// computers returns a capture of infected and benign computers. Each line of its labels has an address and a family.
func (d realData) computers() (compare.Network, error) {
	n := compare.Network{Name: "networks/computers", Truth: truth.New(), Capture: d.path("real/computers.log.gz")}
	path := d.path("real/computers.truth")
	text, err := os.ReadFile(path)
	if err != nil {
		return n, err
	}
	for line := range strings.Lines(string(text)) {
		address, family, _ := strings.Cut(strings.TrimSpace(line), " ")
		host, err := netip.ParseAddr(address)
		if err != nil {
			return n, fmt.Errorf("%s: %w", path, err)
		}
		n.Truth.Set(host, realHost(address, family))
	}
	n.Customers = n.Truth.Prefixes()
	return n, nil
}

// campaigns returns each real campaign on the campus, with some of its bots known, as in [Perfect.WithCampaign].
func (d realData) campaigns() (all []compare.Network, err error) {
	dir := d.path("campaigns")
	labels, err := readCampaignTruths(dir)
	if err != nil {
		return nil, err
	}
	campus, err := readForRouter(d.path(truth.Campus.File))
	if err != nil {
		return nil, err
	}
	homes := browsingHouseholds(rand.New(rand.NewPCG(1, 1)))
	delay(homes, campus[0].StartMS)
	for _, name := range slices.Sorted(maps.Keys(labels)) {
		records, err := readForRouter(filepath.Join(dir, name+".csv.xz"))
		if err != nil {
			return nil, err
		}
		delay(records, campus[0].StartMS)
		bots := labels[name].Bots
		n := compare.Network{Name: "campaigns/" + name, Customers: truth.Campus.Customers, Known: bots[:labels[name].known()]}
		n.Truth = botsAre(slices.Concat(bots, truth.Campus.Bots))
		n.Traffic = forwarded(n, campus, homes, records)
		all = append(all, n)
	}
	return all, nil
}

func botsAre(bots []netip.Addr) *truth.Truth {
	t := truth.New()
	for _, bot := range bots {
		t.Set(bot, truth.Label{Class: truth.Bot})
	}
	return t
}

// readForRouter returns the records of a file, with the roles and the packets that a router needs to sample them.
func readForRouter(path string) ([]flow.Record, error) {
	const mtu = 1500
	records, err := readRecords(path)
	if err != nil {
		return nil, err
	}
	if len(records) == 0 {
		return nil, fmt.Errorf("%s: no flows", path)
	}
	for i := range records {
		r := &records[i]
		guessRole(r)
		r.Packets = max(r.Packets, (r.Bytes+mtu-1)/mtu) // some files count only bytes
	}
	return records, nil
}
