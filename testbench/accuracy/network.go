package accuracy

import (
	"fmt"
	"math"
	"math/rand/v2"
	"os"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/graph/edgelist"
	"github.com/flowhound/flowhound/testbench/botnet"
	"github.com/flowhound/flowhound/testbench/traffic"
)

const (
	answered  = .9 // share of links between two bots, or two harmless hosts, that are answered
	attackers = 40 // bots that send flows to one victim
)

// network is a drawn cell with the truth about its hosts.
type network struct {
	Cell
	rng         *rand.Rand
	hosts       int
	src, dst    []uint32
	subscriber  func(host uint32) bool
	subscribers []uint32 // those with IPv4

	bots, swarm, victims []uint32
	sharers              []uint32 // hosts that share files in the background
}

// draw draws a cell's network. It is a function of the cell, and of its edge list.
func draw(c Cell) (*network, error) {
	n := &network{Cell: c, rng: rand.New(rand.NewPCG(c.Draw, 0x63656c6c))}
	if err := n.background(); err != nil {
		return nil, err
	}
	bots, swarm := n.count(c.Bots), n.count(c.Swarm)
	if c.Overlay == "" {
		bots = 0
	}
	if bots+swarm+c.Victims > n.hosts || c.Seeds > bots {
		return nil, fmt.Errorf("%v: %d bots with %d seeds, %d harmless hosts in a DHT and %d victims do not fit into %d hosts",
			c, bots, c.Seeds, swarm, c.Victims, n.hosts)
	}
	order := make([]uint32, n.hosts)
	for i, x := range n.rng.Perm(n.hosts) {
		order[i] = uint32(x)
	}
	n.bots, order = order[:bots], order[bots:]
	n.swarm, n.victims = order[:swarm], order[swarm:swarm+c.Victims]
	if err := n.plant(c.Overlay, n.bots); err != nil {
		return nil, err
	}
	if err := n.plant(botnet.Kademlia20, n.swarm); err != nil {
		return nil, err
	}
	n.misbehave()
	return n, nil
}

// count returns a number of hosts that may be given as a share.
func (n *network) count(hosts float64) int {
	if hosts < 1 {
		hosts *= float64(n.hosts)
	}
	return int(math.Round(hosts))
}

func (n *network) background() error {
	if n.Edges != "" {
		return n.read()
	}
	cfg, err := traffic.Background(n.Background, n.Hosts)
	if err != nil {
		return err
	}
	t, err := traffic.Generate(cfg, n.Draw)
	if err != nil {
		return err
	}
	n.hosts, n.subscriber = n.Hosts, t.Subscriber
	n.src, n.dst = t.Links()
	for x := range uint32(n.hosts) {
		if t.Subscriber(x) && t.Addr(x).Is4() {
			n.subscribers = append(n.subscribers, x)
		}
	}
	for _, c := range t.Calls {
		if c.Kind == traffic.Share {
			n.sharers = append(n.sharers, c.Client, c.Server)
		}
	}
	return nil
}

func (n *network) read() error {
	f, err := os.Open(n.Edges)
	if err != nil {
		return fmt.Errorf("edge list: %w", err)
	}
	defer f.Close()
	v, _, _, err := edgelist.Read(f, n.Edges, edgelist.Options{})
	if err != nil {
		return err
	}
	n.hosts = v.Len()
	for x := range graph.Vertex(v.Len()) {
		for y := range v.Out(x) {
			n.call(uint32(x), uint32(y), 0)
		}
	}
	return nil
}

// call adds a link, and with a probability the answer.
func (n *network) call(from, to uint32, answer float64) {
	n.src, n.dst = append(n.src, from), append(n.dst, to)
	if answer > 0 && n.rng.Float64() < answer {
		n.src, n.dst = append(n.src, to), append(n.dst, from)
	}
}

// plant lets hosts talk as the members of an overlay do.
func (n *network) plant(f botnet.Family, hosts []uint32) error {
	if len(hosts) == 0 {
		return nil
	}
	o, err := botnet.Build(f, len(hosts), n.rng)
	if err != nil {
		return err
	}
	for _, l := range o.Links {
		n.call(hosts[l.From], hosts[l.To], answered)
	}
	return nil
}

// misbehave lets bots talk to random hosts, and attack victims.
func (n *network) misbehave() {
	for _, b := range n.bots {
		for range n.Calls {
			n.call(b, n.rng.Uint32N(uint32(n.hosts)), answered)
		}
	}
	for _, v := range n.victims {
		for _, i := range n.rng.Perm(len(n.bots))[:min(attackers, len(n.bots))] {
			n.call(n.bots[i], v, 0)
		}
	}
}

// seen returns the graph that the detector gets.
func (n *network) seen() *graph.View {
	all := graph.FromLinks(n.hosts, n.src, n.dst)
	if n.Random {
		return shuffled(all, n.rng)
	}
	var src, dst []uint32
	for x := range graph.Vertex(all.Len()) {
		for y := range all.Out(x) {
			if (n.local(x) || n.local(y)) && n.rng.IntN(n.Sampling) == 0 {
				src, dst = append(src, uint32(x)), append(dst, uint32(y))
			}
		}
	}
	return graph.FromLinks(n.hosts, src, dst)
}

// local reports whether all links of a host are seen.
func (n *network) local(x graph.Vertex) bool {
	return n.POPs == 0 || n.subscriber(uint32(x)) && int(x)%n.POPs == 0
}

// shuffled returns a random graph in which each host has as many peers as in v, but
// for loops and doubles (configuration model).
func shuffled(v *graph.View, rng *rand.Rand) *graph.View {
	var ends []uint32
	for x := range graph.Vertex(v.Len()) {
		for range v.Of(x) {
			ends = append(ends, uint32(x))
		}
	}
	rng.Shuffle(len(ends), func(i, j int) { ends[i], ends[j] = ends[j], ends[i] })
	half := len(ends) / 2
	return graph.FromLinks(v.Len(), ends[:half], ends[half:])
}
