package traffic

import (
	"cmp"
	"fmt"
	"math/rand/v2"
	"slices"

	"github.com/flowhound/flowhound/testbench/botnet"
)

// Kind says why a host calls another.
type Kind uint8

// The kinds of calls.
const (
	Web     Kind = iota // subscriber to a popular server
	Tail                // subscriber to any external
	Inbound             // external to an internal server
	Transit             // between externals
	Scan                // a scanner's probe
	Share               // between members of a swarm
	Overlay             // between bots
)

// Call is one host's calling another, with all flows between the two that it
// began. An answered call is two directed links: Client → Server and back.
type Call struct {
	Client, Server uint32
	Kind           Kind
	Answered       bool
}

// Network is a drawn network. It is immutable and safe for concurrent use.
type Network struct {
	Config Config
	Calls  []Call   // distinct by client and server, in random order
	Bots   []uint32 // hosts that are bots, ascending

	v4, v6 hostRange
	seed   uint64
}

// hostRange is one address family's run of host numbers: its subscribers come
// first, then its external servers by popularity, then all other externals.
type hostRange struct{ first, subscribers, hosts uint32 }

// Generate draws the network of a configuration from a seed. One of 323,000
// hosts takes about 0.2 s and 12 bytes for each of its half a million calls.
func Generate(c Config, seed uint64) (*Network, error) {
	if err := c.Validate(); err != nil {
		return nil, err
	}
	n := &Network{Config: c, seed: seed}
	rng := rand.New(rand.NewPCG(seed, 0x666c6f77))
	infected := make([][]uint32, 2)
	bots := sample(c.Bots, func() uint32 { return uint32(rng.IntN(c.Hosts)) })
	v6 := c.ipv6Hosts()
	for _, b := range bots {
		if int(b) < c.Hosts-v6 {
			infected[0] = append(infected[0], b)
		} else {
			infected[1] = append(infected[1], b)
		}
	}
	var calls []Call
	for i, hosts := range []int{c.Hosts - v6, v6} {
		if hosts == 0 {
			continue
		}
		d := newDrawing(c.family(hosts), uint32(i*(c.Hosts-v6)), rng, calls)
		d.background()
		if err := d.infect(infected[i]); err != nil {
			return nil, err
		}
		calls = d.calls
		*[]*hostRange{&n.v4, &n.v6}[i] = d.hostRange
	}
	if c.Botnet != "" {
		slices.Sort(bots)
		n.Bots = bots
	}
	n.Calls = merge(calls)
	rng.Shuffle(len(n.Calls), func(i, j int) { n.Calls[i], n.Calls[j] = n.Calls[j], n.Calls[i] })
	return n, nil
}

// merge drops repeated calls of one pair; the answered one stays.
func merge(calls []Call) []Call {
	pair := func(c Call) uint64 { return uint64(c.Client)<<32 | uint64(c.Server) }
	slices.SortFunc(calls, func(a, b Call) int {
		if c := cmp.Compare(pair(a), pair(b)); c != 0 {
			return c
		}
		if a.Answered != b.Answered {
			if a.Answered {
				return -1
			}
			return 1
		}
		return cmp.Compare(b.Kind, a.Kind)
	})
	return slices.CompactFunc(calls, func(a, b Call) bool { return pair(a) == pair(b) })
}

// Links returns the directed links src[i] → dst[i] without duplicates, ordered
// by source and destination.
func (n *Network) Links() (src, dst []uint32) {
	links := make([]uint64, 0, 2*len(n.Calls))
	for _, c := range n.Calls {
		links = append(links, uint64(c.Client)<<32|uint64(c.Server))
		if c.Answered {
			links = append(links, uint64(c.Server)<<32|uint64(c.Client))
		}
	}
	slices.Sort(links)
	links = slices.Compact(links)
	src, dst = make([]uint32, len(links)), make([]uint32, len(links))
	for i, l := range links {
		src[i], dst[i] = uint32(l>>32), uint32(l)
	}
	return src, dst
}

// Subscriber reports whether a host is the ISP's.
func (n *Network) Subscriber(host uint32) bool {
	r := n.family(host)
	return host-r.first < r.subscribers
}

func (n *Network) family(host uint32) hostRange {
	if host < n.v4.hosts {
		return n.v4
	}
	return n.v6
}

// infect adds the overlay between the bots.
func (d *drawing) infect(bots []uint32) error {
	if d.c.Botnet == "" || len(bots) < 2 {
		return nil
	}
	o, err := botnet.Build(d.c.Botnet, len(bots), d.rng)
	if err != nil {
		return fmt.Errorf("traffic: %w", err)
	}
	for _, l := range o.Links {
		d.call(bots[l.From], bots[l.To], Overlay, d.c.botnetReply)
	}
	return nil
}
