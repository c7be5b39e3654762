package sides

import (
	"encoding/binary"
	"fmt"
	"slices"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/round"
)

// end is an inner host as the peer in a row: its place, above the directions of a [graph.Peer].
type end uint32

const (
	directions = graph.Out | graph.In
	endShift   = 2
)

func newEnd(at place, p graph.Peer) end { return end(at)<<endShift | end(p&directions) }

func (e end) place() place { return place(e >> endShift) }

// masks returns all ones if there is a link to the inner host, and all ones if there is one from it.
func (e end) masks() (to, from int64) {
	to = -int64(graph.Peer(e) & graph.Out / graph.Out)
	from = -int64(graph.Peer(e) & graph.In / graph.In)
	return to, from
}

// rows are lists of ends.
type rows struct {
	ends    []end
	lengths []uint32
}

func (r *rows) add(row []end) {
	r.ends = append(r.ends, row...)
	r.lengths = append(r.lengths, uint32(len(row)))
}

func (r *rows) all(yield func(i int, row []end) bool) {
	rest := r.ends
	for i, n := range r.lengths {
		if !yield(i, rest[:n]) {
			return
		}
		rest = rest[n:]
	}
}

// links are those that one node sweeps over. All links of an outer host are on its owner.
type links struct {
	outer rows // of the outer hosts with several peers
	// leaves counts the outer hosts with one peer, by their end. Those with the same end have the same ranks.
	leaves    []uint32
	inner     rows    // the inner peers of inner hosts, as far as this node holds them
	receivers []place // whose these rows are
}

// newLinks takes one round, which moves the links of each outer host to its owner. places is by vertex.
func newLinks(v *graph.View, ring *round.Ring, places []place, innerHosts int) (*links, error) {
	moved, err := moveLinks(v, ring, places, innerHosts)
	if err != nil {
		return nil, err
	}
	l := &links{leaves: make([]uint32, innerHosts<<endShift)}
	l.outer.ends = make([]end, 0, len(v.Peers)/2) // a link has two ends
	var row []end
	for x := range graph.Vertex(v.Len()) {
		isInner := places[x] != nowhere
		if !isInner && !v.Owns(x) {
			continue
		}
		row = appendEnds(row[:0], v.Of(x), places)
		if !isInner {
			l.addOuter(moved.appendEnds(row, x))
		} else if len(row) > 0 {
			l.inner.add(row)
			l.receivers = append(l.receivers, places[x])
		}
	}
	return l, moved.end()
}

func (l *links) addOuter(row []end) {
	if len(row) == 1 {
		l.leaves[row[0]]++
	} else {
		l.outer.add(row)
	}
}

// appendEnds appends the inner hosts among some peers.
func appendEnds(row []end, peers []graph.Peer, places []place) []end {
	row = slices.Grow(row, len(peers))
	for _, p := range peers {
		if at := places[p.Vertex()]; at != nowhere {
			row = append(row, newEnd(at, p))
		}
	}
	return row
}

// outerHostsOf returns those of some mirrored hosts that have no record and that a node owns. Two nodes get the
// same hosts from their [graph.Mirrors.Tell] and [graph.Mirrors.Hear].
func outerHostsOf(v *graph.View, node int, mirrors []uint32, places []place) (hosts []graph.Vertex) {
	all := v.Mirrors().Hosts
	hosts = make([]graph.Vertex, 0, len(mirrors))
	for _, i := range mirrors {
		if x := all[i]; places[x] == nowhere && v.Owner(x) == node {
			hosts = append(hosts, x)
		}
	}
	return hosts
}

// movedLinks are the rows that other nodes have sent. For each host a message has the number of ends, then these.
type movedLinks struct {
	hosts    [][]graph.Vertex // by node, those whose rows are unread
	messages []reader
	lastEnd  uint64
}

func moveLinks(v *graph.View, ring *round.Ring, places []place, innerHosts int) (*movedLinks, error) {
	m := &movedLinks{lastEnd: uint64(innerHosts)<<endShift - 1}
	if ring.Alone() {
		return m, nil
	}
	out := make([][]byte, ring.Members)
	var row []end
	for node, mirrors := range v.Mirrors().Tell {
		for _, x := range outerHostsOf(v, node, mirrors, places) {
			row = appendEnds(row[:0], v.Of(x), places)
			out[node] = binary.AppendUvarint(out[node], uint64(len(row)))
			for _, e := range row {
				out[node] = binary.AppendUvarint(out[node], uint64(e))
			}
		}
	}
	in, err := ring.Send(out)
	if err != nil {
		return nil, err
	}
	for node, mirrors := range v.Mirrors().Hear {
		m.hosts = append(m.hosts, outerHostsOf(v, ring.Self, mirrors, places))
		m.messages = append(m.messages, reader{rest: in[node]})
	}
	return m, nil
}

// appendEnds appends what the other nodes hold of an own outer host. It is called for each of these, ascending.
func (m *movedLinks) appendEnds(row []end, x graph.Vertex) []end {
	for node, hosts := range m.hosts {
		if len(hosts) == 0 || hosts[0] != x {
			continue
		}
		m.hosts[node] = hosts[1:]
		r := &m.messages[node]
		for range r.number(uint64(len(r.rest))) {
			row = append(row, end(r.number(m.lastEnd)))
		}
	}
	return row
}

func (m *movedLinks) end() error {
	for node := range m.messages {
		if err := m.messages[node].end(); err != nil {
			return fmt.Errorf("links of member %d: %w", node, err)
		}
	}
	return nil
}
