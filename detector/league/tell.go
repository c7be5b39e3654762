package league

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"io"
	"math"
	"slices"

	"github.com/flowhound/flowhound/detector/graph"
)

// TellNames tells the searcher the names of the outside hosts, in the order of
// [Operator.OutsideHost], with the number of customers of each. digest stands for the names of the
// test hosts.
func (o *Operator) TellNames(w io.Writer, names []Name, digest [32]byte) error {
	if len(names) != len(o.outside) {
		panic(fmt.Sprintf("BUG: %d names for %d outside hosts", len(names), len(o.outside)))
	}
	type named struct {
		Name
		host graph.Vertex
	}
	list := make([]named, len(names))
	for i, name := range names {
		list[i] = named{name, o.outside[i]}
	}
	slices.SortFunc(list, func(a, b named) int { return bytes.Compare(a.Name[:], b.Name[:]) })
	to := newWriter(w, o.round, namesMessage)
	_, _ = to.Write(digest[:])
	before := uint32(0)
	for o.rows = 0; len(list) > 0; o.rows++ {
		// A host that has a pseudonym of each of two keys is there twice, under one name.
		name, customers := list[0].Name, uint32(0)
		for ; len(list) > 0 && list[0].Name == name; list = list[1:] {
			o.row[list[0].host] = uint32(o.rows)
			customers += o.hosts[list[0].host].Peers
		}
		first := binary.BigEndian.Uint32(name[:])
		to.number(uint64(first - before))
		_, _ = to.Write(name[4:])
		_ = to.WriteByte(byte(min(customers, math.MaxUint8)))
		before = first
	}
	return to.Flush()
}

// TakeKept takes the searcher's answer: which outside hosts other operators' customers talk with
// too, but not too many.
func (o *Operator) TakeKept(r io.Reader) error {
	from := newReader(r, o.round, keptMessage)
	kept := make([]byte, (o.rows+7)/8)
	from.bytes(kept)
	if err := from.end(); err != nil {
		return err
	}
	place, rows := make([]uint32, o.rows), 0 // by row, that among the kept ones
	for row := range place {
		place[row] = none
		if kept[row/8]>>(row%8)&1 != 0 {
			place[row] = uint32(rows)
			rows++
		}
	}
	o.rows = rows
	for _, x := range o.outside {
		o.row[x] = place[o.row[x]]
	}
	return nil
}

// TellLinks tells the searcher which kept outside hosts customers talk with, and which of these
// customers talk with each other. They are in random order.
func (o *Operator) TellLinks(w io.Writer) error {
	var rows [][]graph.Peer // of all peers that are kept, by place in who
	for i, x := range o.who {
		row := o.keptOf(graph.Vertex(i))
		if len(row) >= o.rule.Least {
			o.told, rows = append(o.told, x), append(rows, row)
		}
	}
	o.random.Shuffle(len(rows), func(i, j int) {
		o.told[i], o.told[j] = o.told[j], o.told[i]
		rows[i], rows[j] = rows[j], rows[i]
	})
	for place, x := range o.told {
		o.row[x] = uint32(place)
	}
	for x, kind := range o.kinds {
		if kind == Customer && o.row[x] == none {
			o.rest.add(o.hosts[x].Peers)
		}
	}
	to := newWriter(w, o.round, linksMessage)
	to.tally(&o.rest)
	to.number(uint64(len(o.told)))
	o.counts.Customers, o.counts.Links = len(o.told), 0
	for place, row := range rows {
		x := o.told[place]
		row = row[:min(len(row), o.rule.Most)]
		fellows := o.fellowsOf(x, place)
		_ = to.WriteByte(step(o.hosts[x].Peers))
		to.peers(row)
		to.peers(fellows)
		o.counts.Links += len(row) + len(fellows)
	}
	return to.Flush()
}

// keptOf returns the kept outside hosts of a customer by their row, each once.
func (o *Operator) keptOf(i graph.Vertex) (row []graph.Peer) {
	for _, p := range o.links.Of(i) {
		if o.kinds[p.Vertex()] == Outside && o.row[p.Vertex()] != none {
			row = append(row, p.At(graph.Vertex(o.row[p.Vertex()])))
		}
	}
	return ascending(row)
}

// fellowsOf returns the customers that a customer talks with and that are told before it.
func (o *Operator) fellowsOf(x graph.Vertex, place int) (row []graph.Peer) {
	i, _ := slices.BinarySearch(o.who, x)
	for _, p := range o.links.Of(graph.Vertex(i)) {
		if o.kinds[p.Vertex()] == Customer && o.row[p.Vertex()] < uint32(place) {
			row = append(row, p.At(graph.Vertex(o.row[p.Vertex()])))
		}
	}
	return ascending(row)
}

// ascending sorts a row and joins doubles.
func ascending(row []graph.Peer) []graph.Peer {
	slices.Sort(row)
	joined := row[:0]
	for _, p := range row {
		if last := len(joined) - 1; last >= 0 && joined[last].Vertex() == p.Vertex() {
			joined[last] |= p & bothWays
		} else {
			joined = append(joined, p)
		}
	}
	return joined
}
