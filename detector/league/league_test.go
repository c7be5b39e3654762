package league

import (
	"bytes"
	"encoding/binary"
	"io"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/testbench/botnet"
)

// world is a small Internet: the customers of some operators come first, in turn.
type world struct {
	operators, customers, hosts int
	src, dst                    []uint32
	bots                        []uint32
}

// newWorld returns a network in which customers talk with random hosts, and some of all hosts
// are bots that know each other.
func newWorld(seed uint64, operators, bots int) *world {
	rng := rand.New(rand.NewPCG(seed, 1))
	w := &world{operators: operators, customers: 3000, hosts: 60_000}
	call := func(x, y uint32) {
		w.src, w.dst = append(w.src, x, y), append(w.dst, y, x)
	}
	for x := range w.customers {
		for range 20 {
			call(uint32(x), uint32(w.customers+rng.IntN(w.hosts-w.customers)))
		}
	}
	for _, x := range rng.Perm(w.hosts)[:bots] {
		w.bots = append(w.bots, uint32(x))
	}
	if bots > 0 {
		o, err := botnet.Build(botnet.Kademlia, bots, rng)
		if err != nil {
			panic(err)
		}
		for _, l := range o.Links {
			call(w.bots[l.From], w.bots[l.To])
		}
	}
	return w
}

func (w *world) owner(x uint32) int {
	if int(x) >= w.customers {
		return -1
	}
	return int(x) % w.operators
}

// view returns what an operator sees: the links of its customers.
func (w *world) view(operator int) *graph.View {
	var src, dst []uint32
	for i, x := range w.src {
		if y := w.dst[i]; w.owner(x) == operator || w.owner(y) == operator {
			src, dst = append(src, x), append(dst, y)
		}
	}
	return graph.FromLinks(w.hosts, src, dst)
}

func vertex(h Host) uint32 { return binary.BigEndian.Uint32(h.Pseudonym[12:]) }

// nameOf stands for collector/blind.
func nameOf(x uint32) (n Name) {
	binary.BigEndian.PutUint64(n[:], uint64(x+1)*0x9e3779b97f4a7c15)
	return n
}

// round is a round between operators and a searcher, step by step.
type round struct {
	*testing.T
	world     *world
	operators []*Operator
	searcher  *Searcher
}

var thisRound = Round{1, 2, 3}

func begin(t *testing.T, w *world) *round {
	t.Helper()
	r := &round{T: t, world: w}
	var err error
	if r.searcher, err = NewSearcher(thisRound, Usual, w.operators); err != nil {
		t.Fatal(err)
	}
	for i := range w.operators {
		part := r.message(func(to io.Writer) error { return Choose(to, w.view(i), Usual) })
		o, err := NewOperator(thisRound, Usual, bytes.NewReader(part), w.kindOf(i), [32]byte{byte(i)})
		if err != nil {
			t.Fatal(err)
		}
		r.operators = append(r.operators, o)
	}
	return r
}

func (w *world) kindOf(operator int) func(Host) Kind {
	return func(h Host) Kind {
		switch w.owner(vertex(h)) {
		case operator:
			return Customer
		case -1:
			return Outside
		}
		return Nobody
	}
}

func (r *round) message(tell func(io.Writer) error) []byte {
	r.Helper()
	var b bytes.Buffer
	if err := tell(&b); err != nil {
		r.Fatal(err)
	}
	return b.Bytes()
}

func (r *round) names(i int) []byte {
	o := r.operators[i]
	names := make([]Name, o.Outside())
	for k := range names {
		names[k] = nameOf(vertex(o.OutsideHost(k)))
	}
	return r.message(func(to io.Writer) error { return o.TellNames(to, names, [32]byte{9}) })
}

func readers(messages [][]byte) (list []io.Reader) {
	for _, m := range messages {
		list = append(list, bytes.NewReader(m))
	}
	return list
}

// meet goes on until the searcher knows all names, and the operators which are kept.
func (r *round) meet() {
	r.Helper()
	var lists [][]byte
	for i := range r.operators {
		lists = append(lists, r.names(i))
	}
	if err := r.searcher.TakeNames(readers(lists)); err != nil {
		r.Fatal(err)
	}
	for i, o := range r.operators {
		kept := r.message(func(to io.Writer) error { return r.searcher.TellKept(i, to) })
		if err := o.TakeKept(bytes.NewReader(kept)); err != nil {
			r.Fatal(err)
		}
	}
}

// end goes on to the groups of each operator.
func (r *round) end() (groups [][]Group) {
	r.Helper()
	for i, o := range r.operators {
		if err := r.searcher.TakeLinks(i, bytes.NewReader(r.message(o.TellLinks))); err != nil {
			r.Fatal(err)
		}
	}
	r.searcher.Search()
	for i, o := range r.operators {
		told := r.message(func(to io.Writer) error { return r.searcher.TellGroups(i, to) })
		own, err := o.TakeGroups(bytes.NewReader(told))
		if err != nil {
			r.Fatal(err)
		}
		groups = append(groups, own)
	}
	return groups
}

// Three operators find a botnet that none of them sees, and each learns of its own customers only.
func TestRound(t *testing.T) {
	w := newWorld(1, 3, 1600)
	r := begin(t, w)
	r.meet()
	found := 0
	for i, groups := range r.end() {
		if len(groups) == 0 {
			t.Fatalf("operator %d has no group", i)
		}
		g := groups[0]
		if g.Number != 0 || g.Operators != 3 || g.Without != 7 || g.Gain <= 0 || float64(g.Links) < g.Expected {
			t.Errorf("operator %d: got %+v", i, g)
		}
		for _, m := range g.Customers {
			if w.owner(vertex(m.Host)) != i {
				t.Errorf("operator %d learns of host %d", i, vertex(m.Host))
			}
			if slices.Contains(w.bots, vertex(m.Host)) {
				found++
			} else {
				t.Errorf("customer %d is no bot", vertex(m.Host))
			}
		}
		wrong := 0
		for _, h := range g.Outside {
			if !slices.Contains(w.bots, vertex(h)) {
				wrong++ // two of the bots happen to talk with it
			}
		}
		if 20*wrong > len(g.Outside) {
			t.Errorf("operator %d: %d of %d outside hosts are no bots", i, wrong, len(g.Outside))
		}
	}
	bots := 0
	for _, x := range w.bots {
		if int(x) < w.customers {
			bots++
		}
	}
	if 10*found < 9*bots {
		t.Errorf("found %d of %d customers that are bots", found, bots)
	}
}

// Where nothing is hidden there is no group.
func TestNothing(t *testing.T) {
	for seed := range uint64(3) {
		r := begin(t, newWorld(seed, 4, 0))
		r.meet()
		for i, groups := range r.end() {
			if len(groups) > 0 {
				t.Errorf("seed %d, operator %d: got %+v", seed, i, groups)
			}
		}
	}
}

// What is told is what the rule says: links of customers with hosts that 2 to 12 customers of all
// operators have, if a customer has 6 of them. The plain twin sees all links at once.
func TestTold(t *testing.T) {
	w := newWorld(2, 3, 300)
	customers := map[uint32]map[uint32]bool{} // by outside host
	outside := map[uint32]map[uint32]bool{}   // by customer
	add := func(to map[uint32]map[uint32]bool, x, y uint32) {
		if to[x] == nil {
			to[x] = map[uint32]bool{}
		}
		to[x][y] = true
	}
	for i, x := range w.src {
		if y := w.dst[i]; w.owner(x) >= 0 && w.owner(y) < 0 {
			add(customers, y, x)
		}
	}
	for y, list := range customers {
		if Usual.keeps(len(list)) {
			for x := range list {
				add(outside, x, y)
			}
		}
	}
	r := begin(t, w)
	r.meet()
	for i, o := range r.operators {
		if err := r.searcher.TakeLinks(i, bytes.NewReader(r.message(o.TellLinks))); err != nil {
			t.Fatal(err)
		}
		told := map[uint32]bool{}
		for place, x := range o.told {
			told[vertex(o.hosts[x])] = true
			row := r.searcher.operators[i].links.Of(graph.Vertex(place))
			row = row[:r.searcher.operators[i].inner[place]-int(r.searcher.operators[i].links.Start[place])]
			if want := min(len(outside[vertex(o.hosts[x])]), Usual.Most); len(row) != want {
				t.Errorf("customer %d: %d links are told, want %d", vertex(o.hosts[x]), len(row), want)
			}
		}
		for x, list := range outside {
			if want := w.owner(x) == i && len(list) >= Usual.Least; told[x] != want && w.owner(x) == i {
				t.Errorf("customer %d with %d outside hosts: told is %v", x, len(list), told[x])
			}
		}
		if n := o.Told(); n.Customers != len(told) || n.Names != o.Outside() || n.Links == 0 {
			t.Errorf("got %+v", n)
		}
	}
}

// An operator that tells nothing, or nothing worth it, changes no answer of the others.
func TestEmpty(t *testing.T) {
	w := newWorld(1, 3, 1600)
	for i, x := range w.src { // the last operator's customers are silent
		if w.owner(x) == 2 || w.owner(w.dst[i]) == 2 {
			w.src[i], w.dst[i] = 0, 0
		}
	}
	r := begin(t, w)
	r.meet()
	groups := r.end()
	if len(groups[0]) == 0 || len(groups[2]) > 0 || groups[0][0].Operators != 2 || groups[0][0].Without&4 == 0 {
		t.Errorf("got %+v", groups)
	}
}

// An operator that invents links can make a group of harmless customers of others. Each of them is
// told to be there by its word only.
func TestInvented(t *testing.T) {
	w := newWorld(3, 3, 0)
	rng := rand.New(rand.NewPCG(3, 3))
	const victims, liars = 30, 30
	for i, x := range slices.Clone(w.src) {
		if y := w.dst[i]; w.owner(x) == 0 && x < 3*victims && w.owner(y) < 0 {
			for range 6 {
				w.src, w.dst = append(w.src, uint32(2+3*rng.IntN(liars))), append(w.dst, y)
			}
		}
	}
	r := begin(t, w)
	r.meet()
	accused := 0
	for _, g := range r.end()[0] {
		if g.Without&4 != 0 {
			t.Errorf("group %d is there without the liar", g.Number)
		}
		for _, m := range g.Customers {
			accused++
			if m.Needs != 4 {
				t.Errorf("customer %d: needs %b, want the liar only", vertex(m.Host), m.Needs)
			}
		}
	}
	if accused < victims/2 {
		t.Errorf("%d of %d victims are in a group: the test says nothing", accused, victims)
	}
}

// A small league finds a botnet that is most of what it tells, also if one of the bots has far more
// peers than all others together. Both happen on the campus of CTU-13.
func TestSmallLeague(t *testing.T) {
	f := func(infected int, hub uint32) {
		t.Helper()
		const customers, elsewhere, leaves = 500, 2000, 40_000
		w, rng := &world{operators: 4, customers: customers, hosts: customers + elsewhere + leaves}, rand.New(rand.NewPCG(1, 1))
		call := func(x, y uint32) { w.src, w.dst = append(w.src, x, y), append(w.dst, y, x) }
		for y := range uint32(leaves) {
			call(hub, customers+elsewhere+y)
		}
		o, err := botnet.Build(botnet.Kademlia, infected+elsewhere, rng)
		if err != nil {
			t.Fatal(err)
		}
		first, place := customers-infected, rng.Perm(infected+elsewhere) // the last customers are bots
		for _, l := range o.Links {
			call(uint32(first+place[l.From]), uint32(first+place[l.To]))
		}
		r, found := begin(t, w), 0
		r.meet()
		for _, groups := range r.end() {
			if len(groups) > 0 && groups[0].Number == 0 {
				found += len(groups[0].Customers)
			}
		}
		if 10*found < 9*infected {
			t.Errorf("customer %d is a hub: found %d of %d bots", hub, found, infected)
		}
	}
	f(215, 0)
	f(32, 499)
}

// boast lets the last operator claim hosts that it has not: outside hosts that it alone talks with,
// and others that it does not name.
func (r *round) boast(named, others int) {
	o := r.operators[len(r.operators)-1]
	for i := range named {
		h := Host{Peers: uint32(Usual.Popular)}
		if i%2 == 0 {
			h.Peers = 1
		}
		binary.BigEndian.PutUint32(h.Pseudonym[12:], uint32(r.world.hosts+i))
		o.outside = append(o.outside, graph.Vertex(len(o.hosts)))
		o.hosts, o.kinds, o.row = append(o.hosts, h), append(o.kinds, Outside), append(o.row, 0)
	}
	o.rest[step(100)] += uint32(others)
}

// Next to an operator that claims far more hosts than it has, the customers of all others look close
// together. No such group is said to be there without its word, and a botnet is still found.
func TestBoasting(t *testing.T) {
	if testing.Short() {
		t.Skip("four searches among up to a million hosts")
	}
	f := func(bots, named, others int) {
		t.Helper()
		w := newWorld(1, 3, bots)
		r := begin(t, w)
		r.boast(named, others)
		r.meet()
		infected, found := 0, 0
		for _, x := range w.bots {
			if w.owner(x) == 0 {
				infected++
			}
		}
		for _, g := range r.end()[0] {
			right, wrong := 0, 0
			for _, m := range g.Customers {
				switch {
				case g.Without&4 == 0 || m.Needs&4 != 0: // the case says that it rests on the liar
				case slices.Contains(w.bots, vertex(m.Host)):
					right++
				default:
					wrong++
				}
			}
			if found = max(found, right); wrong > 1 {
				t.Errorf("%d bots, %d and %d hosts claimed: %d harmless customers are in a group without the liar's word", bots, named, others, wrong)
			}
		}
		if 10*found < 8*infected {
			t.Errorf("%d and %d hosts claimed: found %d of %d bots", named, others, found, infected)
		}
	}
	for _, bots := range []int{0, 1600} {
		f(bots, 200_000, 0)
		f(bots, 0, 1_000_000)
	}
}

// Who is in another group without an operator's word owes it the place in this one: so it is with a
// file sharer whom a liar links with a botnet.
func TestDrawnFromAnotherGroup(t *testing.T) {
	r := result{customers: []customer{{host: 0}, {host: 1}, {host: 2}, {host: 3}, {host: 4}, {host: 5, operator: 1}}}
	r.compare(1, []int{2, 2, 2, 1, 0, 0}, 2)
	for i, want := range []uint64{0, 0, 0, 2, 2, 0} {
		if got := r.customers[i].needs; got != want || r.without != 2 {
			t.Errorf("customer %d needs %b, want %b; the group is there without %b", i, got, want, r.without)
		}
	}
}
