package lists

import (
	"net/netip"
	"path/filepath"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/degrade"
	"github.com/flowhound/flowhound/testbench/internal/truth"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// Perfect is the traffic of a network as a perfect meter reports it, with what is known of its customers.
type Perfect struct {
	name      string
	customers []netip.Prefix
	c2        []seeds.Entry
	records   []flow.Record

	// In truth, the other customers that a perfect export puts on the infected list are uncounted. No
	// degraded export is to blame for them.
	truth       *truth.Truth
	perfect     judgement // of a perfect export
	casts       []cast    // of a generated network
	subscribers int       // in all casts
}

// The labels of bots.
const (
	scanLabel  = "TCP scanners"
	floodLabel = "SYN floods"
	p2pLabel   = "P2P bots"
	otherLabel = "other bots"
	realLabel  = "bots"
)

// ReadHosts returns the first day of all captures of a directory with a [TruthFile], as one network.
func ReadHosts(dir string) (*Perfect, error) {
	captured, err := readNetwork(dir)
	if err != nil {
		return nil, err
	}
	n := newPerfect("real hosts", subscriber.Network)
	n.records = captured.records
	for _, w := range captured.hosts {
		label := truth.Named(realLabel)
		if w.label == harmless {
			label = truth.Label{Class: truth.Benign, Name: w.name}
		}
		n.truth.Set(w.address.NetIP(), label)
	}
	return n, n.judgePerfect()
}

// ReadFlows returns the network of a file with unsampled flows of both directions. Nobody knows its truth, so
// the customers count as bots that are on the infected list with a perfect export.
func ReadFlows(path string, customers []netip.Prefix) (*Perfect, error) {
	name, _, _ := strings.Cut(filepath.Base(path), ".")
	n := newPerfect(name, customers...)
	var err error
	if n.records, err = readRecords(path); err != nil {
		return nil, err
	}
	for i := range n.records {
		guessRole(&n.records[i])
	}
	if err := n.judgePerfect(); err != nil {
		return nil, err
	}
	for address, entry := range n.perfect.Entries {
		if entry.List() == score.Infected {
			n.truth.Set(address, truth.Named("listed hosts"))
		}
	}
	return n, nil
}

// Lists is what a perfect export of a network puts on the lists.
type Lists struct {
	Infected []netip.Addr // in no order
	Watch    int          // customers
	Alerts   int          // cases that raise one
}

// Lists returns what FlowHound says of a perfect export of the network.
func (n *Perfect) Lists() (l Lists) {
	for address, entry := range n.perfect.Entries {
		switch entry.List() {
		case score.Infected:
			l.Infected = append(l.Infected, address)
		case score.Watch:
			l.Watch++
		}
	}
	for _, c := range n.perfect.Cases {
		if c.Alerts() {
			l.Alerts++
		}
	}
	return l
}

// guessRole says by the ports which end of a record opened the connection, unless its file did.
func guessRole(r *flow.Record) {
	_, fromServer := r.Service()
	r.Direction = flow.FromCaller
	if fromServer {
		r.Direction = flow.ToCaller
	}
}

func newPerfect(name string, customers ...netip.Prefix) *Perfect {
	return &Perfect{name: name, customers: customers, truth: truth.New()}
}

func (n *Perfect) isCustomer(a netip.Addr) bool {
	return slices.ContainsFunc(n.customers, func(p netip.Prefix) bool { return p.Contains(a) })
}

// judgePerfect sets perfect, and marks the hosts that it accuses as uncounted.
func (n *Perfect) judgePerfect() (err error) {
	if n.perfect, err = n.judge(degrade.Export{}, 0); err != nil {
		return err
	}
	for _, address := range n.truth.Score(n.perfect.Report).Accused {
		n.truth.Set(address, truth.Label{Class: truth.Benign, Uncounted: true})
	}
	return nil
}
