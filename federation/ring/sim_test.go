package ring

import (
	"flag"
	"fmt"
	"math/rand/v2"
	"reflect"
	"slices"
	"testing"
	"time"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

var (
	seedFlag  = flag.Uint64("seed", 0, "replay only this seed of the simulation, and tell what happens")
	seedsFlag = flag.Uint64("seeds", 100, "simulate the seeds up to this one")
	longFlag  = flag.Duration("long", 5*time.Minute, "of the ring's time that each seed lasts at least")
)

const (
	simPatience = 5 * time.Second
	simSlice    = 20 * time.Second
	simStep     = 200 * time.Millisecond
)

// node is a detector under simulation.
type node struct {
	*Machine
	self    wire.Member
	weight  uint64
	up      bool
	stopped bool             // SIGSTOP: it does nothing, and what it should hear waits
	cut     bool             // from the log's server
	inbox   []*wire.Greeting // not taken yet
	read    int              // Closes
	ranks   int              // the place of the Close whose epoch it ranks, 0 for none
	next    int              // that of the Close which it has read meanwhile, 0 for none
	ranked  flow.Slice
	busy    time.Time // when it last had a result, or an epoch to rank
	greeted time.Time
	ahead   time.Duration // of the true time, by its clock
	faulty  time.Time     // when anything was last wrong with it
}

func (n *node) runs() bool { return n.up && !n.stopped }

// sim is a ring under a scheduler that follows from its seed.
type sim struct {
	t     *testing.T
	seed  uint64
	rng   *rand.Rand
	now   time.Time
	nodes []*node
	deaf  map[[2]*node]bool // the first does not hear the second, beside the log
	log   []wire.Close      // a Close's place is its index + 1
	since map[int]time.Time // when the members of a Close, by its place, began to rank it
	steps int
}

func newSim(t *testing.T, seed uint64) *sim {
	s := &sim{t: t, seed: seed, rng: rand.New(rand.NewPCG(seed, 0)), now: time.Unix(1_790_000_000, 0), deaf: map[[2]*node]bool{}, since: map[int]time.Time{}}
	for range 1 + s.rng.IntN(7) {
		s.join()
	}
	return s
}

func (s *sim) tell(format string, args ...any) {
	if *seedFlag != 0 {
		s.t.Logf("%v "+format, append([]any{s.now.Format("04:05.0")}, args...)...)
	}
}

func (s *sim) fail(format string, args ...any) {
	s.t.Helper()
	s.t.Fatalf("seed %d at %s: "+format, append([]any{s.seed, s.now.Format("04:05.0")}, args...)...)
}

func (s *sim) join() {
	n := &node{self: wire.Member{Name: fmt.Sprintf("box%d", len(s.nodes)), Address: "address"}, weight: uint64(1+s.rng.IntN(16)) << 30}
	s.nodes = append(s.nodes, n)
	s.start(n)
}

// start starts a detector that knows nothing but the newest Close.
func (s *sim) start(n *node) {
	n.Machine = New(n.self, simPatience, s.now.Add(n.ahead))
	n.up, n.stopped, n.inbox, n.ranked, n.faulty = true, false, nil, 0, s.now
	n.read, n.ranks, n.next, n.busy = max(len(s.log)-1, 0), 0, 0, s.now
	s.tell("%s starts", n.self.Name)
}

// reach reports whether two detectors can exchange messages.
func (s *sim) reach(a, b *node) bool {
	return a.runs() && b.runs() && !s.deaf[[2]*node{a, b}] && !s.deaf[[2]*node{b, a}]
}

// fault breaks something or mends it.
func (s *sim) fault() {
	n := s.nodes[s.rng.IntN(len(s.nodes))]
	switch what := s.rng.IntN(13); {
	case what == 0 && len(s.nodes) < 8:
		s.join()
	case what <= 2:
		s.tell("%s dies", n.self.Name)
		n.up = false
	case what <= 5 && !n.up:
		s.start(n)
	case what <= 7:
		n.stopped = !n.stopped
		if s.rng.IntN(2) == 0 {
			n.inbox = nil // the server gave it up
		}
		s.tell("%s is stopped: %t", n.self.Name, n.stopped)
	case what == 8:
		n.cut = !n.cut
		s.tell("%s is cut off from the log: %t", n.self.Name, n.cut)
	case what == 9: // the log's server is gone, or back
		cut := !n.cut
		for _, n := range s.nodes {
			n.cut = cut
		}
		s.tell("all are cut off from the log: %t", cut)
	case what == 10:
		other := s.nodes[s.rng.IntN(len(s.nodes))]
		s.deaf[[2]*node{n, other}] = n != other
		s.tell("%s does not hear %s", n.self.Name, other.self.Name)
	case what == 11:
		n.ahead = time.Duration(s.rng.Int64N(int64(time.Hour))) - 30*time.Minute
		s.tell("the clock of %s is set, %v ahead now", n.self.Name, n.ahead)
	default:
		clear(s.deaf)
		s.tell("all hear each other")
	}
}

// run lets time pass: all detectors act, in any order.
func (s *sim) run(d time.Duration) {
	for end := s.now.Add(d); s.now.Before(end); s.now = s.now.Add(simStep) {
		for _, i := range s.rng.Perm(len(s.nodes)) {
			s.note(s.nodes[i])
			if n := s.nodes[i]; n.runs() && s.rng.IntN(4) > 0 {
				s.act(n)
				s.steps++
			}
		}
		s.rank()
	}
}

// note remembers when something was wrong with a detector.
func (s *sim) note(n *node) {
	if !n.runs() || n.cut || slices.ContainsFunc(s.nodes, func(other *node) bool { return other.runs() && !s.reach(n, other) }) {
		n.faulty = s.now
	}
}

// act lets a detector do what it does all the time.
func (s *sim) act(n *node) {
	if n.cut {
		return
	}
	s.follow(n)
	if s.now.Sub(n.greeted) >= time.Second {
		n.greeted = s.now
		s.greet(n)
	}
	for take := s.rng.IntN(20 + len(n.inbox)); take > 0 && len(n.inbox) > 0; take-- {
		s.step(n, Event{Greeting: n.inbox[0]})
		n.inbox = n.inbox[1:]
	}
	if !s.waits(n) {
		s.propose(n)
	}
}

// follow lets a detector read the log up to a Close that has to wait.
func (s *sim) follow(n *node) {
	for !s.waits(n) {
		if n.next > 0 {
			n.ranks, n.next = n.next, 0
			if !slices.Contains(s.log[n.ranks-1].Members, n.self) {
				n.ranks = 0
			}
		}
		if n.read == len(s.log) {
			return
		}
		n.read++
		n.next = n.read
		s.step(n, Event{Close: &s.log[n.read-1], At: uint64(n.read)})
	}
}

// waits reports whether a detector finishes an epoch before it goes by a newer Close.
func (s *sim) waits(n *node) bool {
	return n.next > 0 && n.ranks > 0 && n.Together(s.log[n.ranks-1].Members)
}

// failed reports whether a detector has had neither a result nor an epoch to rank for
// a while, though it is a member.
func (s *sim) failed(n *node) bool {
	if n.read == 0 || n.ranks > 0 || n.ranked == s.log[n.read-1].Slice || !slices.Contains(s.log[n.read-1].Members, n.self) {
		n.busy = s.now
	}
	return s.now.Sub(n.busy) >= simPatience
}

func (s *sim) step(n *node, e Event) {
	if err := n.Step(e); err != nil {
		s.fail("%s: %v", n.self.Name, err)
	}
}

func (s *sim) greet(n *node) {
	g := &wire.Greeting{Member: n.self, Weight: n.weight, Release: Release, Shards: flow.Shards, Ranked: n.ranked, AtMS: s.now.Add(n.ahead).UnixMilli()}
	greeted := n.Ready(s.now.Add(n.ahead)).Greeted
	for _, other := range s.nodes {
		if other != n && s.reach(n, other) && slices.ContainsFunc(greeted, func(g wire.Greeting) bool { return g.Member == other.self }) {
			g.Reaches = append(g.Reaches, other.self.Name)
		}
	}
	for _, other := range s.nodes {
		if other.up && !other.cut {
			other.inbox = append(other.inbox, g)
		}
	}
}

// propose appends a Close if one is due.
func (s *sim) propose(n *node) {
	r := n.Ready(s.now.Add(n.ahead))
	c := wire.Close{Slice: s.slice(), Members: r.Members, Owners: r.Owners}
	again := s.failed(n) || r.Again
	if len(r.Members) == 0 || n.read < len(s.log) || len(s.log) > 0 && s.log[len(s.log)-1].Slice == c.Slice && !again {
		return
	}
	s.tell("%s closes %d with %v, again %t", n.self.Name, c.Slice, c.Members, again)
	if got, err := wire.ReadControl(c.Message()); err != nil || !reflect.DeepEqual(got, c) {
		s.fail("Close of %s: read back %+v, %v", n.self.Name, got, err)
	}
	s.check(c)
	s.log = append(s.log, c)
}

func (s *sim) slice() flow.Slice { return flow.Slice(s.now.Unix() / int64(simSlice/time.Second)) }

// check holds a Close against the one before.
func (s *sim) check(c wire.Close) {
	weights := make([]uint64, len(c.Members))
	for i, m := range c.Members {
		weights[i] = s.of(m).weight
	}
	var last wire.Close
	if len(s.log) > 0 {
		last = s.log[len(s.log)-1]
	}
	if got, want := moves(last, c), fewestMoves(last, c.Members, weights); got != want {
		s.fail("%d shards moved, want %d", got, want)
	}
	for _, m := range last.Members {
		if n := s.of(m); !slices.Contains(c.Members, m) && s.now.Sub(n.faulty) > 2*simPatience {
			s.fail("%s is left out, with which nothing was wrong for %v", m.Name, s.now.Sub(n.faulty))
		}
	}
}

func (s *sim) of(m wire.Member) *node {
	return s.nodes[slices.IndexFunc(s.nodes, func(n *node) bool { return n.self == m })]
}

// rank finishes each epoch on which all of its members worked for 2 s.
func (s *sim) rank() {
	for _, n := range s.nodes {
		at := n.ranks
		if at == 0 {
			continue
		}
		c := s.log[at-1]
		begun, known := s.since[at]
		switch {
		case !s.together(c, at):
			delete(s.since, at)
			if slices.ContainsFunc(c.Members, func(m wire.Member) bool { return s.left(s.of(m), at) }) {
				n.ranks = 0
			}
		case !known:
			s.since[at] = s.now
		case s.now.Sub(begun) >= 2*time.Second:
			for _, m := range c.Members {
				s.of(m).ranks, s.of(m).ranked = 0, c.Slice
			}
		}
	}
}

// together reports whether the members of the Close at a place rank it and reach each
// other.
func (s *sim) together(c wire.Close, at int) bool {
	for _, a := range c.Members {
		for _, b := range c.Members {
			if n := s.of(a); n.ranks != at || !s.reach(n, s.of(b)) {
				return false
			}
		}
	}
	return true
}

// left reports whether a detector will not rank the epoch of a Close any more, so that
// the others' streams to it have broken.
func (s *sim) left(n *node, at int) bool {
	return !n.up || n.ranks > at || n.ranks == 0 && n.next == 0 && n.read >= at
}

// settled checks the ring after faults have lasted long enough.
func (s *sim) settled() {
	if !slices.ContainsFunc(s.nodes, func(n *node) bool { return n.runs() && !n.cut }) {
		return
	}
	c := s.log[len(s.log)-1]
	for _, m := range c.Members {
		if n := s.of(m); n.ranked+1 < s.slice() {
			s.fail("newest result of %s is of slice %d, it is %d now", m.Name, n.ranked, s.slice())
		}
	}
	for _, n := range s.nodes {
		misses := func(m wire.Member) bool { return !s.reach(n, s.of(m)) }
		if n.runs() && !n.cut && !slices.Contains(c.Members, n.self) && !slices.ContainsFunc(c.Members, misses) {
			s.fail("%s is left out of %v", n.self.Name, c.Members)
		}
		if n.runs() && !n.cut && n.at == uint64(len(s.log)) && !reflect.DeepEqual(n.newest, c) {
			s.fail("%s goes by %v, the log says %v", n.self.Name, n.newest, c)
		}
	}
}

// Detectors come, die, stop and are cut off, from the log and from each other, and
// their clocks are set.
// Whatever happened, no Close leaves out one that was well or moves a shard without
// need, and a while later the ring is whole again.
func TestSimulation(t *testing.T) {
	first, last := uint64(1), *seedsFlag
	if testing.Short() {
		last = min(last, 10)
	}
	if *seedFlag != 0 {
		first, last = *seedFlag, *seedFlag
	}
	steps, closes, passed := 0, 0, time.Duration(0)
	for seed := first; seed <= last; seed++ {
		s := newSim(t, seed)
		begun := s.now
		for s.now.Sub(begun) < *longFlag {
			for range s.rng.IntN(12) {
				s.fault()
				s.run(time.Duration(s.rng.Int64N(int64(10 * time.Second))))
			}
			s.run(3 * simSlice)
			s.run(simSlice*3/2 - s.now.Sub(s.now.Truncate(simSlice))) // to the middle of a slice
			s.settled()
		}
		steps += s.steps
		closes += len(s.log)
		passed += s.now.Sub(begun)
	}
	t.Logf("%v of the ring's time: %d steps, %d Closes", passed, steps, closes)
}

// moves counts the shards that have another owner than before.
func moves(last, c wire.Close) (n int) {
	for s := range c.Owners {
		if len(last.Owners) == 0 || last.Members[last.Owners[s]].Name != c.Members[c.Owners[s]].Name {
			n++
		}
	}
	return n
}

// fewestMoves tries all ways to round the members' parts up or down.
func fewestMoves(last wire.Close, members []wire.Member, weights []uint64) int {
	have, total := make([]int, len(members)), uint64(0)
	for i, m := range members {
		total += weights[i]
		for _, owner := range last.Owners {
			if last.Members[owner].Name == m.Name {
				have[i]++
			}
		}
	}
	most := 0
	for up := range uint64(1) << len(members) {
		sum, stay := 0, 0
		for i, w := range weights {
			part := int(w * flow.Shards / total)
			if up>>i&1 == 1 {
				part = int((w*flow.Shards + total - 1) / total)
			}
			sum += part
			stay += min(part, have[i])
		}
		if sum == flow.Shards {
			most = max(most, stay)
		}
	}
	return flow.Shards - most
}
