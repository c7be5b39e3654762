package league

import (
	"bytes"
	"fmt"
	"io"
	"slices"
	"testing"

	"github.com/flowhound/flowhound/detector/graph"
)

// invent plays a round up to the links of the last operator, which it returns: so many invented
// customers, of whom each 12 share 6 outside hosts. In a clique they all talk with each other.
func (r *round) invent(customers int, clique bool, rest tally) []byte {
	r.Helper()
	last := len(r.operators) - 1
	var lists [][]byte
	for i := range last {
		lists = append(lists, r.names(i))
	}
	lists = append(lists, nameList(0, slices.Repeat([][3]uint64{{1, 0, 12}}, customers/2)...))
	lists[last][len(thisRound)+1] = 9 // the digest of the others
	if err := r.searcher.TakeNames(readers(lists)); err != nil {
		r.Fatal(err)
	}
	for i, o := range r.operators[:last] {
		if err := o.TakeKept(bytes.NewReader(r.message(func(to io.Writer) error { return r.searcher.TellKept(i, to) }))); err != nil {
			r.Fatal(err)
		}
		if err := r.searcher.TakeLinks(i, bytes.NewReader(r.message(o.TellLinks))); err != nil {
			r.Fatal(err)
		}
	}
	return written(thisRound, linksMessage, func(to *writer) {
		to.tally(&rest)
		to.number(uint64(customers))
		var fellows []graph.Peer
		for x := range graph.Vertex(customers) {
			peers, row := 6, []graph.Peer(nil)
			if clique {
				peers += customers
			}
			for k := range graph.Vertex(6) {
				row = append(row, bothWays.At(x/12*6+k))
			}
			_ = to.WriteByte(step(uint32(peers)))
			to.peers(row)
			to.peers(fellows)
			if clique {
				fellows = append(fellows, bothWays.At(x))
			}
		}
	})
}

// An operator that boasts makes one group of all customers of the others. The botnet among them is a
// group of its own, also if invented customers outnumber them.
func TestHiding(t *testing.T) {
	if testing.Short() {
		t.Skip("a long computation")
	}
	w := newWorld(1, 3, 1600)
	r := begin(t, w)
	var boast tally
	boast[step(100)] = 1_000_000
	if err := r.searcher.TakeLinks(2, bytes.NewReader(r.invent(2400, false, boast))); err != nil {
		t.Fatal(err)
	}
	r.searcher.Search()
	groups, err := r.operators[0].TakeGroups(bytes.NewReader(r.message(func(to io.Writer) error { return r.searcher.TellGroups(0, to) })))
	if err != nil {
		t.Fatal(err)
	}
	infected, found := 0, 0
	for _, x := range w.bots {
		if w.owner(x) == 0 {
			infected++
		}
	}
	for _, g := range groups {
		harmless := slices.DeleteFunc(slices.Clone(g.Customers), func(c Suspect) bool { return slices.Contains(w.bots, vertex(c.Host)) })
		if g.Without&4 == 0 {
			continue // the case says that it rests on the liar
		}
		if found = max(found, len(g.Customers)-len(harmless)); len(harmless) > 1 {
			t.Errorf("%d harmless customers are in a group without the liar's word", len(harmless))
		}
	}
	if 10*found < 8*infected {
		t.Errorf("found %d of %d bots in %d groups", found, infected, len(groups))
	}
}

// What does not fit into the searcher's memory is refused while it is read, as the fault of whoever
// told the most.
func TestMemory(t *testing.T) {
	w := newWorld(1, 3, 0)
	f := func(what string, customers int, clique bool) {
		t.Helper()
		r := begin(t, w)
		r.searcher.Memory = 30e6
		links := bytes.NewReader(r.invent(customers, clique, tally{}))
		refused(t, what, r.searcher.TakeLinks(2, links), Size, 2)
		if links.Len() == 0 {
			t.Errorf("%s: all of the message was read", what)
		}
	}
	f("a clique", 1200, true)
	f("many customers", 48_000, false)

	few, many := nameList(1, [3]uint64{5, 0, 1}), nameList(1, slices.Repeat([][3]uint64{{1, 0, 2}}, 4)...)
	s := newSearcher(t, 2)
	s.Memory = 3 * hostBytes
	refused(t, "many names", s.TakeNames(readers([][]byte{few, many})), Size, 1)

	s = newSearcher(t, 2)
	s.Memory = 100
	if err := s.charge(0, 99); err != nil {
		t.Fatal(err)
	}
	refused(t, "an operator that leaves no room for the next", s.charge(1, 2), Size, 0)
}

// An operator whose test hosts have other names than those of a majority is named.
func TestOddDigest(t *testing.T) {
	f := func(want int, digests ...byte) {
		t.Helper()
		var lists [][]byte
		for _, d := range digests {
			lists = append(lists, nameList(d))
		}
		refused(t, fmt.Sprint(digests), newSearcher(t, len(lists)).TakeNames(readers(lists)), Tests, want)
	}
	f(2, 1, 1, 2, 1)
	f(0, 2, 1, 1)
	f(-1, 1, 1, 2, 2)
	f(-1, 1, 2, 3)
}
