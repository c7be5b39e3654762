package shared

import (
	"errors"
	"fmt"
	"slices"

	"github.com/flowhound/flowhound/detector/bipartite"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/round"
	"github.com/flowhound/flowhound/internal/huge"
)

// network is what the leader knows after gather. Clients and peers are in canonical order.
type network struct {
	clients []client
	peers   []group.Member
	graphs  [layers]*bipartite.Graph
	census
	seeded           seeded
	listedShare      float64 // of all hosts
	lacksReturnPaths bool    // see [finding.Window.LacksReturnPaths]
}

// census counts all customers, searched or not.
type census struct {
	Customers, Movers int
	Seeds             [sources]int
	Links             int
}

// offer is what a node tells the leader first: its customers that are searched, and their peers.
type offer struct {
	Clients []client
	Peers   peerList
	Census  census
}

// rest is what a node tells second, of each layer: the links of the customers that are not searched.
type rest struct {
	Degrees        []uint32 // by place among the peers of all offers
	Clients, Links int
}

// fewLinks is [bipartite.Rest.Least], in a network with so many links.
const fewLinks = 20_000

// gather makes one network of the customers of all nodes, in three rounds. The other nodes than the leader
// get an empty one.
func gather(c *collection) (*network, error) {
	own, left := c.offer()
	offers, err := round.Collect(c.Ring, own)
	if err != nil {
		return nil, err
	}
	if err := round.CheckOthers(c.Ring, offers, offer.check); err != nil {
		return nil, err
	}
	n, err := join(offers)
	if err != nil {
		return nil, err
	}
	peers, err := round.Announce(c.Ring, c.Ring.Leader, peerList(n.peers), func(peerList) error { return nil })
	if err != nil {
		return nil, err
	}
	rests, err := round.Collect(c.Ring, c.rest(peers, left))
	if err != nil || len(n.clients) == 0 {
		return n, err
	}
	n.listedShare = float64(len(c.Bots)) / float64(max(1, c.Hosts))
	n.lacksReturnPaths = c.knowsCustomers() && c.LacksReturnPaths()
	for layer := range layers {
		if n.graphs[layer], err = n.graph(layer, rests); err != nil {
			return nil, err
		}
	}
	return n, nil
}

// leftOut counts the links of the own customers that are not searched, in one layer.
type leftOut struct {
	degrees        []uint16 // by vertex; nil if there is no link
	clients, links int
	pending        []int32 // the peers of links that are not in degrees yet
}

// pendingLinks is how many links are counted at a time, so that their cache misses overlap.
const pendingLinks = 1024

// offer returns the offer of this node, and what it leaves out.
func (c *collection) offer() (o offer, left [layers]leftOut) {
	var links []link
	for x := range c.View.OwnedVertices() {
		if !judged(c.Window, x) {
			continue
		}
		var bot knownBot
		if known := c.bots[x]; known != nil {
			bot = *known
		}
		o.Census.add(bot.sources, int(c.View.Degree(x)))
		if links = c.links(x, links[:0]); len(links) == 0 {
			continue
		}
		k, searched := c.client(x, links)
		if k.Mover {
			o.Census.Movers++
		}
		if len(k.Links) > 0 {
			k.Member = c.Member(x)
			k.Sources, k.Via = bot.sources, bot.via
			k.Seed, k.Customer = k.Sources.has(listed), c.Customers() > 0
			o.Clients = append(o.Clients, k)
		}
		for layer := range left {
			if !searched[layer] {
				left[layer].add(c, links, layer)
			}
		}
	}
	for layer := range left {
		left[layer].countPending(c.View)
	}
	o.Peers = c.name(o.Clients)
	return o, left
}

func (s *census) add(of sourceSet, links int) {
	s.Customers, s.Links = s.Customers+1, s.Links+links
	for x := range sources {
		if of.has(x) {
			s.Seeds[x]++
		}
	}
}

func (o *leftOut) add(c *collection, links []link, layer int) {
	before := o.links
	for _, l := range links {
		if l.layer() == layer && !l.Bulk && c.shareable(&l) {
			o.pending = append(o.pending, l.Peer)
			o.links++
		}
	}
	o.clients += min(1, o.links-before)
	if len(o.pending) >= pendingLinks {
		o.countPending(c.View)
	}
}

func (o *leftOut) countPending(v *graph.View) {
	if o.degrees == nil && len(o.pending) > 0 {
		o.degrees = huge.Make[uint16](v.Len())
	}
	for _, peer := range o.pending {
		o.degrees[peer]++
	}
	o.pending = o.pending[:0]
}

// name returns the peers of some clients, and lets their links point into that list.
func (c *collection) name(clients []client) (peers []group.Member) {
	if len(clients) == 0 {
		return nil
	}
	place := make([]int32, c.View.Len())
	for _, k := range clients {
		for _, l := range k.Links {
			place[l.Peer] = 1
		}
	}
	for x, used := range place {
		if used != 0 {
			m := c.Member(graph.Vertex(x))
			m.Seed = c.IsSeed(graph.Vertex(x))
			place[x], peers = int32(len(peers)), append(peers, m)
		}
	}
	for _, k := range clients {
		for i := range k.Links {
			k.Links[i].Peer = place[k.Links[i].Peer]
		}
	}
	return peers
}

func (c *collection) rest(peers []group.Member, left [layers]leftOut) (r [layers]rest) {
	for layer, o := range left {
		if r[layer] = (rest{Clients: o.clients, Links: o.links}); o.degrees == nil {
			continue
		}
		r[layer].Degrees = make([]uint32, len(peers))
		for i, m := range peers {
			if x, ok := c.View.Find(m.Host); ok {
				r[layer].Degrees[i] = uint32(o.degrees[x])
			}
		}
	}
	return r
}

var errBounds = errors.New("a number is out of bounds")

// counts reports whether numbers may be those of hosts or links.
func counts(numbers ...int) bool {
	return !slices.ContainsFunc(numbers, func(n int) bool { return n < 0 || n >= 1<<31-1 })
}

func (o offer) check() error {
	ok := counts(o.Census.Customers, o.Census.Movers, o.Census.Links) && counts(o.Census.Seeds[:]...) && len(o.Clients) <= o.Census.Customers
	for i := 1; i < len(o.Peers); i++ {
		ok = ok && o.Peers[i-1].Compare(o.Peers[i].Host) < 0
	}
	for _, k := range o.Clients {
		before := int32(-1)
		for _, l := range k.Links {
			ok, before = ok && before < l.Peer && int(l.Peer) < len(o.Peers), l.Peer
		}
		ok = ok && counts(k.Untold)
	}
	if !ok {
		return errBounds
	}
	return nil
}

func compareMembers(a, b group.Member) int { return a.Compare(b.Host) }

// join makes one list of the clients of all offers, and one of their peers.
func join(offers []offer) (*network, error) {
	n := new(network)
	for _, o := range offers {
		n.clients, n.peers = append(n.clients, o.Clients...), append(n.peers, o.Peers...)
		n.Customers, n.Movers, n.Links = n.Customers+o.Census.Customers, n.Movers+o.Census.Movers, n.Links+o.Census.Links
		for x, seeds := range o.Census.Seeds {
			n.Seeds[x] += seeds
		}
	}
	slices.SortStableFunc(n.peers, compareMembers)
	n.peers = slices.CompactFunc(n.peers, func(a, b group.Member) bool { return a.Host == b.Host })
	for _, o := range offers {
		place, at := make([]int32, len(o.Peers)), int32(0)
		for i, m := range o.Peers {
			for n.peers[at].Host != m.Host {
				at++
			}
			place[i] = at
		}
		for _, k := range o.Clients {
			for i := range k.Links {
				k.Links[i].Peer = place[k.Links[i].Peer]
			}
		}
	}
	slices.SortFunc(n.clients, func(a, b client) int { return a.Compare(b.Host) })
	for i := 1; i < len(n.clients); i++ {
		if n.clients[i-1].Host == n.clients[i].Host {
			return nil, errors.New("shared peers: a customer has two owners")
		}
	}
	return n, nil
}

// graph returns the graph of a layer. Bulk links are left out: the file sharing of a bot's owner would
// tie the botnet to a swarm.
func (n *network) graph(layer int, rests [][layers]rest) (*bipartite.Graph, error) {
	all := bipartite.Rest{Degrees: make([]uint32, len(n.peers)), Least: min(n.Links, fewLinks)}
	for member, told := range rests {
		r := told[layer]
		if len(r.Degrees) > len(n.peers) || !counts(r.Clients, r.Links) {
			return nil, fmt.Errorf("member %d: %w", member, errBounds)
		}
		all.Clients, all.Links = all.Clients+r.Clients, all.Links+r.Links
		for p, degree := range r.Degrees {
			all.Degrees[p] += degree
		}
	}
	of := make([][]int32, len(n.clients))
	for c, k := range n.clients {
		for _, l := range k.Links {
			if l.layer() == layer && !l.Bulk {
				of[c] = append(of[c], l.Peer)
			}
		}
	}
	return bipartite.New(of, all), nil
}
