package epoch

import (
	"encoding/json"
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/result"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// table is where members meet in rounds: what each sends lies there by sender and
// receiver.
type table [][]chan []byte

func newTable(n int) table {
	t := make(table, n)
	for from := range t {
		for range n {
			t[from] = append(t[from], make(chan []byte, 1))
		}
	}
	return t
}

func (t table) round(self int) func(out [][]byte) ([][]byte, error) {
	return func(out [][]byte) ([][]byte, error) {
		for to := range t {
			if to != self {
				t[self][to] <- out[to]
			}
		}
		in := make([][]byte, len(t))
		for from := range t {
			if from != self {
				in[from] = <-t[from][self]
			}
		}
		return in, nil
	}
}

// inTurn deals the shards to some nodes in turn, and returns the owner of each.
func inTurn(nodes int) (owners []byte) {
	for s := range flow.Shards {
		owners = append(owners, byte(s%nodes))
	}
	return owners
}

// atRandom gives each shard to any of some nodes.
func atRandom(rng *rand.Rand, nodes int) (owners []byte) {
	for range flow.Shards {
		owners = append(owners, byte(rng.IntN(nodes)))
	}
	return owners
}

// inRing runs a function on each node of a ring at once, and returns the epochs by node.
func inRing(owners []byte, compute func(owned flow.ShardSet, r Ring) *Epoch) []*Epoch {
	nodes := int(slices.Max(owners)) + 1
	epochs := make([]*Epoch, nodes)
	at := newTable(nodes)
	var running sync.WaitGroup
	for self := range nodes {
		var owned flow.ShardSet
		for s, owner := range owners {
			owned[s] = int(owner) == self
		}
		r := Ring{Members: make([]wire.Member, nodes), Owners: owners, Self: self, Round: at.round(self)}
		running.Go(func() { epochs[self] = compute(owned, r) })
	}
	running.Wait()
	return epochs
}

// mustCompute computes an epoch. An error is a panic, because the other nodes would wait for ever.
func mustCompute(w Window, cfg Config) *Epoch {
	e, err := Compute(w, cfg, time.Now)
	if err != nil {
		panic(err)
	}
	return e
}

// told returns what an epoch says of the hosts that its member owns, and of all.
func told(e *Epoch) (own map[flow.Host]string, all string) {
	own = map[flow.Host]string{}
	for x := range e.View.OwnedVertices() {
		ranks := fmt.Sprintln(e.Multiples(x)) + fmt.Sprintln(e.SeededMultiples(x)) + fmt.Sprintln(e.Shares(x))
		own[e.View.Host(x)] = ranks + fmt.Sprint(e.Score(x))
	}
	all = fmt.Sprintln(e.Hosts, e.Links, e.LeftOut, len(e.Bots))
	for _, s := range e.Suspects {
		all += fmt.Sprintln(s)
	}
	for _, g := range e.Groups {
		facts, _ := json.Marshal(g.Facts) // it has pointers
		all += fmt.Sprintln(string(facts), g.Members, g.Pairs, g.Centre)
	}
	return own, all + fmt.Sprintln(e.Listed, e.Centres, e.CustomersKnown)
}

// Members that rank a window together say the same of it as one that has all of it,
// to the last bit: also if their graphs keep only some links of a host with many, so
// that the two ends of a link differ.
func TestRingIsOne(t *testing.T) {
	rng := rand.New(rand.NewPCG(4, 4))
	host := func(x graph.Vertex) flow.Host {
		return flow.Host{Pseudonym: flow.Pseudonym{byte(x), byte(x >> 8), 7: byte(x * 31)}, Shard: flow.Shard(x * 13)}
	}
	var contacts []flow.Contact
	v := network()
	for x := range graph.Vertex(v.Len()) {
		for y := range v.Out(x) {
			c := flow.Contact{Local: host(x), Remote: host(y), Slice: 9, Bits: flow.BitOut, Port: 6881, Proto: 6, Out: flow.Counters{Flows: 2, Bytes: uint64(x + y)}}
			if x >= 970 && y >= 970 {
				c.Out.Bytes = 1e6
			}
			contacts = append(contacts, c, c.Flip())
		}
	}
	seeds := map[string][]wire.Seed{"api": {{Host: host(980)}, {Host: host(981)}}, "pop-1": {{Host: host(980), Feed: "feodo"}}}
	hosts := func(first, n graph.Vertex) (list []wire.Host) {
		for x := first; x < first+n; x++ {
			list = append(list, wire.Host{Host: host(x), Generation: 1})
		}
		return list
	}
	league := wire.League{AtMS: 1, Groups: []wire.LeagueGroup{
		{Hosts: hosts(970, 30), Customers: 12, Operators: 3, All: 412, Links: 2904, Expected: 61, Gain: 90},
		{Hosts: append(hosts(100, 8), hosts(0, 20)...), Customers: 8, Operators: 2, All: 60, Links: 300, Expected: 3, Gain: 70},
	}}
	cfg := DefaultConfig()
	cfg.MaxSuspects = 25 // of 58
	compute := func(most uint32, owned flow.ShardSet, r Ring) *Epoch {
		c := graph.DefaultConfig()
		c.MaxOutDegree = most
		g := graph.Of(owned, c)
		g.Apply(1, contacts)
		w := Window{View: g.Freeze(), Ring: r}
		if r.Self == 0 { // the others came late
			w.Ring.Seeds, w.Seeds, w.League = seeds, FindSeeds(w.View, seeds), league
		}
		cfg := cfg
		cfg.MaxSuspects += 10 * r.Self // as while it is raised, one member after the other
		return mustCompute(w, cfg)
	}
	for _, most := range []uint32{1 << 20, 40} {
		whole := compute(most, flow.AllShards(), Ring{})
		one, all := told(whole)
		if !strings.Contains(all, "2 operators see this group: 60 hosts") || !strings.Contains(all, "3 operators see this group: 412 hosts") {
			t.Error("what operators found together is not there")
		}
		if !slices.ContainsFunc(whole.Groups, func(g result.Group) bool { return g.FileSharing }) || !strings.Contains(all, "is a feed match, named by api, feodo") {
			t.Error("no group looks like file sharing, or nobody lists a bot")
		}
		for nodes := 2; nodes < 5; nodes++ {
			hosts, oneSided := 0, 0
			for _, e := range inRing(atRandom(rng, nodes), func(owned flow.ShardSet, r Ring) *Epoch { return compute(most, owned, r) }) {
				own, got := told(e)
				for i, line := range strings.Split(all, "\n") {
					if have := strings.Split(got, "\n")[i]; have != line {
						t.Fatalf("%d nodes, at most %d links: got %.300s, want %.300s", nodes, most, have, line)
					}
				}
				for h, text := range own {
					if text != one[h] {
						t.Fatalf("%d nodes, at most %d links: host %v: got %s, want %s", nodes, most, h, text, one[h])
					}
				}
				hosts, oneSided = hosts+len(own), oneSided+e.OneSided
			}
			if hosts != len(one) || (oneSided > 0) != (most == 40) {
				t.Errorf("%d nodes, at most %d links: %d hosts of %d, %d one-sided links", nodes, most, hosts, len(one), oneSided)
			}
		}
	}
}

// A node refuses one with another release or other rules, before the two exchange any finding.
func TestOtherRelease(t *testing.T) {
	for name, other := range map[string]opening{
		"release": {Release: 8, Rules: ruleNames()},
		"rules":   {Release: 10, Rules: ruleNames()[1:]},
	} {
		t.Run(name, func(t *testing.T) {
			r := Ring{Members: make([]wire.Member, 2), Owners: make([]byte, flow.Shards), Release: 10}
			r.Round = func([][]byte) ([][]byte, error) {
				return [][]byte{nil, encodeGob(other)}, nil
			}
			_, err := Compute(Window{View: network(), Ring: r}, DefaultConfig(), time.Now)
			if err == nil || !strings.Contains(err.Error(), "member 1: it runs another release") {
				t.Errorf("got %v, want the other node to be refused", err)
			}
		})
	}
}
