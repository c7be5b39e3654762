package league

import (
	"bytes"
	"errors"
	"io"
	"slices"
	"testing"

	"github.com/flowhound/flowhound/detector/graph"
)

// refused checks that an error is a fault for a reason, of an operator.
func refused(t *testing.T, what string, err error, reason Reason, operator int) {
	t.Helper()
	var f *Fault
	if !errors.As(err, &f) || f.Reason != reason || f.Operator != operator || f.Text == "" {
		t.Errorf("%s: got %v (%+v), want reason %q of operator %d", what, err, f, reason, operator)
	}
}

// written returns a message as a liar can write it.
func written(round Round, kind message, write func(*writer)) []byte {
	var b bytes.Buffer
	to := newWriter(&b, round, kind)
	write(to)
	_ = to.Flush()
	return b.Bytes()
}

func newSearcher(t *testing.T, operators int) *Searcher {
	t.Helper()
	s, err := NewSearcher(thisRound, Usual, operators)
	if err != nil {
		t.Fatal(err)
	}
	return s
}

// nameList is a list of names: the gap to the first four bytes of the last name, the next byte,
// and the number of customers.
func nameList(digest byte, rows ...[3]uint64) []byte {
	return written(thisRound, namesMessage, func(w *writer) {
		_, _ = w.Write(bytes.Repeat([]byte{digest}, 32))
		for _, row := range rows {
			w.number(row[0])
			_, _ = w.Write([]byte{byte(row[1]), 0, 0, 0, 0, 0, byte(row[2])})
		}
	})
}

func TestNamesRefused(t *testing.T) {
	good := nameList(1, [3]uint64{5, 0, 1}, [3]uint64{5, 0, 1})
	take := func(bad []byte) error { return newSearcher(t, 2).TakeNames(readers([][]byte{good, bad})) }
	if err := take(good); err != nil {
		t.Fatal(err)
	}
	refused(t, "a double", take(nameList(1, [3]uint64{5, 7, 1}, [3]uint64{0, 7, 1})), Order, 1)
	refused(t, "a lower name", take(nameList(1, [3]uint64{5, 7, 1}, [3]uint64{0, 6, 1})), Order, 1)
	refused(t, "a name beyond the last", take(nameList(1, [3]uint64{5, 7, 1}, [3]uint64{1<<32 - 1, 7, 1})), Order, 1)
	refused(t, "nobody's host", take(nameList(1, [3]uint64{5, 7, 0})), Range, 1)
	refused(t, "half a name", take(good[:len(good)-3]), Cut, 1)
	refused(t, "nothing", take(nil), Cut, 1)
	refused(t, "another digest", take(nameList(2, [3]uint64{5, 7, 1})), Tests, -1)
	refused(t, "another round", take(written(Round{9}, namesMessage, func(*writer) {})), OtherRound, 1)
	refused(t, "another message", take(written(thisRound, linksMessage, func(*writer) {})), OtherRound, 1)
	broken := errors.New("broken")
	err := newSearcher(t, 2).TakeNames([]io.Reader{bytes.NewReader(good), io.MultiReader(bytes.NewReader(good), errorReader{broken})})
	if !errors.Is(err, broken) {
		t.Errorf("a broken connection: got %v", err)
	}
}

type errorReader struct{ error }

func (r errorReader) Read([]byte) (int, error) { return 0, r.error }

// toldLinks is a customer: the number of its peers as a step, its outside hosts and its fellows.
type toldLinks struct {
	step             byte
	outside, fellows []graph.Peer
}

func linkList(customers ...toldLinks) []byte {
	return written(thisRound, linksMessage, func(w *writer) {
		w.tally(new(tally))
		w.number(uint64(len(customers)))
		for _, c := range customers {
			_ = w.WriteByte(c.step)
			w.peers(c.outside)
			w.peers(c.fellows)
		}
	})
}

func TestLinksRefused(t *testing.T) {
	to := func(places ...graph.Vertex) (row []graph.Peer) {
		for _, x := range places {
			row = append(row, graph.Out.At(x))
		}
		return row
	}
	take := func(message []byte) error {
		s := newSearcher(t, 2)
		s.rule.Least = 1
		// Three hosts are kept. The first operator has one, two and one customers with them.
		first := nameList(1, [3]uint64{5, 0, 1}, [3]uint64{5, 0, 2}, [3]uint64{5, 0, 1})
		if err := s.TakeNames(readers([][]byte{first, first})); err != nil {
			t.Fatal(err)
		}
		return s.TakeLinks(0, bytes.NewReader(message))
	}
	if err := take(linkList(toldLinks{3, to(0, 1), nil}, toldLinks{3, to(1, 2), to(0)})); err != nil {
		t.Fatal(err)
	}
	refused(t, "a host that does not exist", take(linkList(toldLinks{9, to(3), nil})), Range, 0)
	refused(t, "more links than hosts", take(linkList(toldLinks{9, to(0, 1, 2, 3), nil})), Range, 0)
	refused(t, "a later customer", take(linkList(toldLinks{9, nil, to(0)})), Range, 0)
	refused(t, "no direction", take(linkList(toldLinks{9, []graph.Peer{0}, nil})), Range, 0)
	refused(t, "a step that is none", take(linkList(toldLinks{steps, nil, nil})), Range, 0)
	refused(t, "more links than peers", take(linkList(toldLinks{1, to(0, 1), nil})), Peers, 0)
	refused(t, "more fellows than peers", take(linkList(toldLinks{1, to(0), nil}, toldLinks{2, to(1), to(0)})), Peers, 0)
	refused(t, "a customer that nobody would tell", take(linkList(toldLinks{9, nil, nil})), Range, 0)
	refused(t, "more links than customers", take(linkList(toldLinks{9, to(0), nil}, toldLinks{9, to(0), nil})), Peers, 0)
	refused(t, "more than there is", take(append(linkList(toldLinks{9, to(0), nil}), 0)), Cut, 0)
	refused(t, "a number without an end", take(written(thisRound, linksMessage, func(w *writer) { _, _ = w.Write(bytes.Repeat([]byte{0xff}, 99)) })), Range, 0)

	s := newSearcher(t, 2)
	s.rule.Most = 6
	many := nameList(1, slices.Repeat([][3]uint64{{5, 0, 1}}, 9)...)
	if err := s.TakeNames(readers([][]byte{many, many})); err != nil {
		t.Fatal(err)
	}
	refused(t, "more links than the rule allows", s.TakeLinks(1, bytes.NewReader(linkList(toldLinks{9, to(0, 1, 2, 3, 4, 5, 6), nil}))), Range, 1)
}

// What a detector or a searcher tells is looked at as closely.
func TestAnswersRefused(t *testing.T) {
	w := newWorld(1, 2, 0)
	r := begin(t, w)
	r.meet()
	o := r.operators[0]
	r.message(o.TellLinks)
	groups := func(write func(*writer)) error {
		_, err := o.TakeGroups(bytes.NewReader(written(thisRound, groupsMessage, write)))
		return err
	}
	numbers := func(w *writer) {
		_, _ = w.Write(make([]byte, 4+8+8+1))
	}
	refused(t, "a customer that was not told", groups(func(w *writer) { numbers(w); w.places([]uint32{uint32(len(o.told))}) }), Range, -1)
	refused(t, "a group of nobody", groups(func(w *writer) { numbers(w); w.places(nil); w.places(nil) }), Range, -1)
	first := func(times int, operators uint64) func(*writer) {
		return func(w *writer) {
			for range times {
				numbers(w)
				w.places([]uint32{0})
				w.number(operators)
				w.places(nil)
			}
		}
	}
	refused(t, "groups without an end", groups(first(mostOverlap*len(o.told)+1, 0)), Range, -1)
	if err := groups(first(1, 1<<(MostOperators-1))); err != nil {
		t.Errorf("the word of the last operator: %v", err)
	}
	refused(t, "half a group", groups(numbers), Cut, -1)
	refused(t, "too few rows", o.TakeKept(bytes.NewReader(written(thisRound, keptMessage, func(*writer) {}))), Cut, -1)
	refused(t, "another round's groups", func() error {
		_, err := o.TakeGroups(bytes.NewReader(written(Round{7}, groupsMessage, func(*writer) {})))
		return err
	}(), OtherRound, -1)
	part := func(rule Rule, write func(*writer)) error {
		_, err := NewOperator(thisRound, rule, bytes.NewReader(written(Round{}, partMessage, write)), w.kindOf(0), [32]byte{})
		return err
	}
	refused(t, "a row of nobody", part(Usual, func(w *writer) { w.tally(new(tally)); w.number(0); w.number(0); w.peers(nil) }), Order, -1)
	if err := part(Rule{}, func(*writer) {}); err == nil {
		t.Error("a rule that tells everything was taken")
	}
	for _, n := range []int{1, MostOperators + 1} {
		if _, err := NewSearcher(thisRound, Usual, n); err == nil {
			t.Errorf("a league of %d was taken", n)
		}
	}
}

// Numbers of peers are rounded up, by less than a quarter, in steps that never descend.
func TestSteps(t *testing.T) {
	last := byte(0)
	for _, from := range []uint32{0, 1<<20 - 3000, 1<<32 - 3000} {
		for peers := from; peers < from+2999; peers++ {
			s := step(peers)
			if got := peersOf(s); got < peers || got-peers > peers/4 || s < last || s >= steps {
				t.Fatalf("%d peers: told as %d, step %d after %d", peers, got, s, last)
			}
			last = s
		}
	}
}

// fuzzed checks that a message is taken, or refused for a reason.
func fuzzed(t *testing.T, err error) {
	if f := (*Fault)(nil); err != nil && !errors.As(err, &f) {
		t.Errorf("got %v", err)
	}
}

func FuzzPart(f *testing.F) {
	w := newWorld(1, 2, 0)
	f.Add(written(Round{}, partMessage, func(w *writer) {
		w.tally(new(tally))
		w.number(2)
		_, _ = w.Write(make([]byte, 2*18))
		w.number(1)
		w.peers([]graph.Peer{graph.In})
	}))
	f.Fuzz(func(t *testing.T, b []byte) {
		_, err := NewOperator(thisRound, Usual, bytes.NewReader(b), w.kindOf(0), [32]byte{})
		fuzzed(t, err)
	})
}

// Whatever two operators tell, the searcher refuses it or comes to an end, and so do they with
// its answer.
func FuzzSearcher(f *testing.F) {
	names := nameList(1, slices.Repeat([][3]uint64{{5, 0, 9}}, 12)...)
	var row []graph.Peer
	for x := range graph.Vertex(12) {
		row = append(row, graph.Out.At(x))
	}
	links := linkList(slices.Repeat([]toldLinks{{20, row, nil}}, 6)...)
	f.Add(names, links)
	f.Add(names, links[:len(links)/2])
	f.Fuzz(func(t *testing.T, names, links []byte) {
		s := newSearcher(t, 2)
		if err := s.TakeNames(readers([][]byte{names, names})); err != nil {
			fuzzed(t, err)
			return
		}
		for i := range 2 {
			if err := s.TakeLinks(i, bytes.NewReader(links)); err != nil {
				fuzzed(t, err)
				return
			}
		}
		s.Search()
		if err := s.TellGroups(1, io.Discard); err != nil {
			t.Error(err)
		}
	})
}

func FuzzAnswers(f *testing.F) {
	f.Add(written(thisRound, keptMessage, func(w *writer) { _, _ = w.Write([]byte{0xff}) }), written(thisRound, groupsMessage, func(w *writer) {
		_, _ = w.Write(make([]byte, 4+8+8+1))
		w.places([]uint32{0})
		w.number(1)
		w.places([]uint32{2, 5})
	}))
	f.Fuzz(func(t *testing.T, kept, groups []byte) {
		o := &Operator{round: thisRound, rule: Usual, hosts: make([]Host, 9), kinds: make([]Kind, 9), row: make([]uint32, 9), rows: 8, told: []graph.Vertex{8}}
		for x := range graph.Vertex(8) {
			o.outside = append(o.outside, x)
			o.row[x] = uint32(x)
		}
		if err := o.TakeKept(bytes.NewReader(kept)); err != nil {
			fuzzed(t, err)
			return
		}
		_, err := o.TakeGroups(bytes.NewReader(groups))
		fuzzed(t, err)
	})
}
