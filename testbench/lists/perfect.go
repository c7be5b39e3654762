package lists

import (
	"math/rand/v2"
	"net/netip"
	"path/filepath"
	"slices"
	"strings"
	"time"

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
}

// The labels of bots.
const (
	scanLabel  = "TCP scanners"
	floodLabel = "SYN floods"
	p2pLabel   = "P2P bots"
	otherLabel = "other bots"
	realLabel  = "bots"
)

// Population says how large a generated network is.
type Population struct {
	Each     int           // subscribers of each benign kind
	EachBot  int           // subscribers of each kind of single bot
	Duration time.Duration // for which they act
	Seed     uint64
}

// p2pBots is the size of the botnet in a generated network, and households the number of its subscribers who
// only browse a little.
const p2pBots, households = 60, 300

// Generate returns a network with every kind of [subscriber.Benign] and [subscriber.Bots], and a P2P botnet.
func Generate(p Population) (*Perfect, error) {
	n := newPerfect("generated", subscriber.Network)
	n.c2 = feedOf(c2Feed())
	router := subscriber.NewRouter(subscriber.View{Sampling: 1, Roles: true}, p.Seed, func(r *flow.Record) { n.records = append(n.records, *r) })
	rng := rand.New(rand.NewPCG(p.Seed, 3))
	play := func(k subscriber.Kind, count int, duration time.Duration, labels map[netip.Addr]string, label string) {
		for range count {
			address := subscriber.Address(len(n.bots) + len(n.benign))
			labels[address] = label
			k.Play(router, address, begin, begin.Add(duration), rng.Uint64())
		}
	}
	for _, k := range subscriber.Benign {
		play(k, p.Each, p.Duration, n.benign, k.Name)
	}
	for _, k := range subscriber.Bots {
		duration := p.Duration
		if k.Finding == "flood" { // a flood has a record for each of its sockets
			duration = 10 * time.Second
		}
		play(k, p.EachBot, duration, n.bots, labelOf(k))
	}
	play(subscriber.P2PBot, p2pBots, p.Duration, n.bots, p2pLabel)
	play(subscriber.Idle, households, p.Duration, n.benign, subscriber.Idle.Name)
	return n, n.judgePerfect()
}

func labelOf(k subscriber.Kind) string {
	switch k.Name {
	case "scanner", "mirai":
		return scanLabel
	case "syn-flood":
		return floodLabel
	}
	return otherLabel
}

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

// judgePerfect sets listedAnyway.
func (n *Perfect) judgePerfect() error {
	listed, _, err := n.judge(degrade.Export{}, 0)
	for address, h := range listed {
		if _, isBot := n.bots[address]; !isBot && h.List == score.Infected {
			n.listedAnyway[address] = true
		}
	}
	return err
}
