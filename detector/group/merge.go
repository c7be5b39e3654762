package group

import (
	"bytes"
	"fmt"
	"slices"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/parallel"
)

// merger puts the branches of all members together, on the leader.
type merger struct {
	everything
	parts       []*toldPart
	view        *graph.View // of the hosts of all parts
	hostVisits  []uint32    // by host; see [graph.View.Visits]
	isBulk      []bool      // by host; see [graph.Bulk]
	seeds       []graph.Vertex
	hosts, bots int // of all members, the leaves included
}

// mostVisits is more than a view can hold of one host. It keeps a wrong number from overflowing a degree.
const mostVisits = 1 << 30

// mergeParts returns the graph of the members' messages.
func mergeParts(messages [][]byte, workers int) (*whole, error) {
	m := new(merger)
	for member, message := range messages {
		c, err := readPart(member, message)
		if err != nil {
			return nil, err
		}
		m.parts = append(m.parts, c)
		m.hosts += int(number(c.totals))
		m.bots += int(number(c.totals[4:]))
		m.visits += uint64(number(c.totals[8:]))
	}
	if err := m.mergeHosts(); err != nil {
		return nil, err
	}
	if err := m.countPeers(); err != nil {
		return nil, err
	}
	m.fillRows(workers)
	m.visitsOf = func(x graph.Vertex) uint32 { return m.hostVisits[x] }
	w := reduce(&m.everything, workers)
	w.hosts, w.bots = m.hosts, m.bots
	w.name(m.view, m.seeds)
	w.setBulk(func(x graph.Vertex) bool { return m.isBulk[x] })
	return w, nil
}

// nameSize is that of the shard and the pseudonym, by which told hosts are ordered.
const nameSize = 1 + len(flow.Pseudonym{})

// nextHost returns the least host that is not taken yet, and the member that tells it; nil at the end.
func (m *merger) nextHost() (least toldHost, member int) {
	for i, c := range m.parts {
		if len(c.hosts) > 0 && (least == nil || bytes.Compare(c.hosts[:nameSize], least[:nameSize]) < 0) {
			least, member = c.hosts[:hostSize], i
		}
	}
	return least, member
}

// mergeHosts numbers the hosts of all parts in canonical order.
func (m *merger) mergeHosts() error {
	var bounds [flow.Shards + 1]graph.Vertex
	var keys []flow.Pseudonym
	var generations []flow.Generation
	var before toldHost
	for h, member := m.nextHost(); h != nil; h, member = m.nextHost() {
		order := bytes.Compare(h[:nameSize], before[:min(len(before), nameSize)])
		if order < 0 {
			return fmt.Errorf("hosts of member %d: not in canonical order", member)
		}
		if order > 0 {
			bounds[int(h.host().Shard)+1]++
			keys = append(keys, h.host().Pseudonym)
			generations = append(generations, h.generation())
			m.peerIn = append(m.peerIn, h.peerIn())
			m.hostVisits = append(m.hostVisits, min(h.visits(), mostVisits))
			m.isBulk = append(m.isBulk, h.isBulk())
		}
		x, c := graph.Vertex(len(keys)-1), m.parts[member]
		if h.isSeed() {
			m.seeds = append(m.seeds, x)
		}
		c.vertices = append(c.vertices, x)
		c.hosts = c.hosts[hostSize:]
		before = h
	}
	m.seeds = slices.Compact(m.seeds)
	if m.hosts < len(keys) || m.bots < len(m.seeds) || m.bots > m.hosts {
		return fmt.Errorf("%d hosts with %d known bots are fewer than those listed: %w", m.hosts, m.bots, errPayload)
	}
	for s := range flow.Shards {
		bounds[s+1] += bounds[s]
	}
	m.view = graph.NewView(bounds, keys, generations)
	return nil
}

// eachPeer calls f for what a part tells of each host, until that returns an error.
func (c *toldPart) eachPeer(f func(x graph.Vertex, p graph.Peer) error) error {
	r := c.peers
	for _, x := range c.vertices {
		for b := r.block(4); len(b) > 0; b = b[4:] {
			if err := f(x, graph.Peer(number(b))); err != nil {
				return err
			}
		}
	}
	return r.end()
}

// countsLeaves reports whether a told peer is a number of leaves.
func countsLeaves(p graph.Peer) bool { return !p.Has(graph.Out | graph.In) }

// countPeers checks the told peers, adds up the leaves, and sets the start of each row to its end.
func (m *merger) countPeers() error {
	m.Start = make([]uint32, m.view.Len()+1)
	m.leaves = make([]layered, m.view.Len())
	for member, c := range m.parts {
		err := c.eachPeer(func(x graph.Vertex, p graph.Peer) error {
			switch {
			case p.Layer() >= graph.Layers:
				return fmt.Errorf("layer %d of %d", p.Layer(), graph.Layers)
			case countsLeaves(p):
				m.leaves[x][p.Layer()] += uint32(p.Vertex())
			case int(p.Vertex()) >= len(c.vertices) || c.vertices[p.Vertex()] <= x:
				return fmt.Errorf("host %d of %d is out of place", p.Vertex(), len(c.vertices))
			default:
				m.Start[x]++
				m.Start[c.vertices[p.Vertex()]]++
			}
			return nil
		})
		if err != nil {
			return fmt.Errorf("links of member %d: %w", member, err)
		}
	}
	for x := range m.view.Len() {
		m.Start[x+1] += m.Start[x]
	}
	return nil
}

// fillRows puts each pair into the rows of both its hosts, from their ends on.
func (m *merger) fillRows(workers int) {
	m.Peers = make([]graph.Peer, m.Start[m.view.Len()])
	put := func(x graph.Vertex, p graph.Peer) {
		m.Start[x]--
		m.Peers[m.Start[x]] = p
	}
	for _, c := range m.parts {
		_ = c.eachPeer(func(x graph.Vertex, p graph.Peer) error { // countPeers has checked them
			if !countsLeaves(p) {
				y := c.vertices[p.Vertex()]
				put(x, p.At(y))
				put(y, p.Reversed().At(x))
			}
			return nil
		})
	}
	parallel.Ranges(m.view.Len(), 1<<14, workers, func(lo, hi int) {
		for x := lo; x < hi; x++ {
			slices.Sort(m.Of(graph.Vertex(x)))
		}
	})
	m.dropRepeats()
}

// dropRepeats leaves each peer in a row once. Only a faulty member tells a pair that another one holds.
func (m *merger) dropRepeats() {
	isSameHost := func(a, b graph.Peer) bool { return a.Vertex() == b.Vertex() }
	end := uint32(0)
	for x := range graph.Vertex(m.view.Len()) {
		row := slices.CompactFunc(m.Of(x), isSameHost)
		m.Start[x] = end
		end += uint32(copy(m.Peers[end:], row))
	}
	m.Start[m.view.Len()] = end
	m.Peers = m.Peers[:end]
}
