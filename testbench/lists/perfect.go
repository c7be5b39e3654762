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
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// Perfect is the traffic of a network as a perfect meter reports it, with what is known of its customers.
type Perfect struct {
	name      string
	customers []netip.Prefix
	c2        []seeds.Entry
	records   []flow.Record

	bots, benign map[netip.Addr]string // their labels
	// listedAnyway are the other customers that a perfect export puts on the infected list. No degraded
	// export is to blame for them.
	listedAnyway map[netip.Addr]bool
	perfect      judgement // of a perfect export
	casts        []cast    // of a generated network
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
		if w.label == harmless {
			n.benign[w.address.NetIP()] = w.name
		} else {
			n.bots[w.address.NetIP()] = realLabel
		}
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
	for address := range n.listedAnyway {
		n.bots[address] = "listed hosts"
	}
	return n, nil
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
	return &Perfect{
		name: name, customers: customers,
		bots: map[netip.Addr]string{}, benign: map[netip.Addr]string{}, listedAnyway: map[netip.Addr]bool{},
	}
}

func (n *Perfect) isCustomer(a netip.Addr) bool {
	return slices.ContainsFunc(n.customers, func(p netip.Prefix) bool { return p.Contains(a) })
}

// judgePerfect sets perfect and listedAnyway.
func (n *Perfect) judgePerfect() error {
	j, err := n.judge(degrade.Export{}, 0)
	n.perfect = j
	for address, h := range j.listed {
		if _, isBot := n.bots[address]; !isBot && h.List == score.Infected {
			n.listedAnyway[address] = true
		}
	}
	return err
}
