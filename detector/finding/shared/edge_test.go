package shared_test

import (
	"encoding/binary"
	"fmt"
	"math/rand/v2"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

const customers = 3000

// edge collects what the customers of an ISP send, which are the hosts below 3,000.
type edge struct {
	*rand.Rand
	rate     uint32
	replies  bool // are seen too
	prefixes bool
	contacts []flow.Contact
	pools    int
	feed     []wire.Seed
	verdicts finding.Verdicts
	reports  []wire.Report
	tenures  []wire.Tenure
	oldest   flow.Slice // of the window; 0 if it is long
}

// program is what some customers run.
type program struct {
	first, users int
	pool, peers  int    // outside hosts, and how many of them a user is seen with
	port         uint16 // 0: each peer has its own
	tcp          bool
	packets      int  // that are seen of a link; 0 means one
	returns      bool // each link was also seen a quarter of an hour earlier
}

func host(n int) flow.Host {
	h := flow.Host{Shard: flow.Shard(n * 13)}
	binary.BigEndian.PutUint32(h.Pseudonym[:], uint32(n))
	return h
}

// newEdge returns one at which all customers use the web, and rare servers on high ports.
func newEdge(rate uint32, replies bool) *edge {
	e := &edge{Rand: rand.New(rand.NewPCG(1, 2)), rate: rate, replies: replies, prefixes: true}
	e.run(program{users: customers, pool: 3000, peers: 4, port: 443, tcp: true, packets: 8})
	e.run(program{users: customers, pool: 10_000, peers: 2})
	return e
}

// run adds a program, and returns the first host of its pool.
func (e *edge) run(p program) int {
	e.pools++
	for user := p.first; user < p.first+p.users; user++ {
		for range p.peers {
			peer, packets := 100_000*e.pools+e.IntN(p.pool), max(1, p.packets)
			sent := flow.Counters{Flows: uint32(packets), Packets: uint64(packets) * uint64(e.rate), Bytes: 200 * uint64(packets) * uint64(e.rate)}
			c := flow.Contact{Local: host(user), Remote: host(peer), Proto: finding.UDP, Port: p.port, Out: sent}
			if p.port == 0 {
				c.Port = uint16(10_000 + peer%20_000)
			}
			if p.tcp {
				c.Proto, c.Flags = finding.TCP, flow.TCPAck
			}
			if e.replies {
				c.Bits, c.In = flow.BitIn|flow.BitAnswered, sent
			}
			if p.returns {
				e.add(c)
				e.contacts[len(e.contacts)-1].Slice -= 3
			}
			e.add(c)
		}
	}
	return 100_000 * e.pools
}

func (e *edge) add(c flow.Contact) {
	c.Slice, c.Rate, c.Opened, c.Bits = 1000, flow.RateOf(e.rate), true, c.Bits|flow.BitOut
	e.contacts = append(e.contacts, c)
}

// scan lets some customers scan TCP 23.
func (e *edge) scan(first, n int) {
	e.pools++
	for i := range 50 * n {
		e.add(flow.Contact{Local: host(first + i/50), Remote: host(100_000*e.pools + i), Proto: finding.TCP, Port: 23, Flags: flow.TCPSyn, Out: flow.Counters{Flows: 1, Packets: 1, Bytes: 44}})
	}
}

func (e *edge) list(first, n int, role wire.Role) {
	for i := range n {
		e.feed = append(e.feed, wire.Seed{Host: host(first + i), Role: role})
	}
}

// confirm makes some customers the bots of a confirmed case, which may have servers.
func (e *edge) confirm(first, n int, servers ...flow.Host) {
	botnet := finding.Family{Name: wire.VerdictFeed(1), Servers: servers}
	for i := range n {
		botnet.Bots = append(botnet.Bots, finding.KnownBot{Host: host(first + i)})
		e.verdicts.Bots = append(e.verdicts.Bots, host(first+i))
	}
	e.verdicts.Confirmed = append(e.verdicts.Confirmed, botnet)
}

// clear makes a kind of finding harmless for the first customers.
func (e *edge) clear(n int, kind string) {
	e.verdicts.Cleared = map[flow.Pseudonym][]string{}
	for i := range n {
		e.verdicts.Cleared[host(i).Pseudonym] = []string{kind}
	}
}

// compute returns the epoch of each node of a ring.
func (e *edge) compute(nodes int) []*epoch.Epoch {
	var halves []flow.Contact
	for _, c := range e.contacts {
		if e.prefixes {
			c.Bits |= flow.BitCustomer
		}
		halves = append(halves, c, c.Flip())
	}
	owners, owned := make([]byte, flow.Shards), make([]flow.ShardSet, nodes)
	for s := range owners {
		owners[s], owned[s%nodes][s] = byte(s%nodes), true
	}
	epochs, wires := make([]*epoch.Epoch, nodes), make([]chan []byte, nodes*nodes)
	for i := range wires {
		wires[i] = make(chan []byte, 2)
	}
	var all sync.WaitGroup
	for self := range nodes {
		g := graph.Of(owned[self], graph.DefaultConfig())
		g.Apply(1, slices.DeleteFunc(slices.Clone(halves), func(c flow.Contact) bool { return !owned[self][c.Local.Shard] }))
		g.Expire(e.oldest)
		w := epoch.Window{Slice: 1000, End: func(s flow.Slice) time.Time { return time.Unix(300*int64(s), 0) }, Verdicts: e.verdicts}
		w.Witnesses, w.Tenures = finding.WitnessesOf(e.reports), e.tenures
		if nodes > 1 {
			w.Ring = epoch.Ring{Members: make([]wire.Member, nodes), Owners: owners, Self: self, Round: exchange(wires, self)}
		}
		w.Freeze(g, func(*graph.View) map[string][]wire.Seed { return map[string][]wire.Seed{"honeypot": e.feed} })
		all.Go(func() {
			var err error
			if epochs[self], err = epoch.Compute(w, epoch.DefaultConfig(), time.Now); err != nil {
				panic(err) // the other nodes would wait for ever
			}
		})
	}
	all.Wait()
	return epochs
}

// exchange returns the round of one node, over a wire for each ordered pair of nodes.
func exchange(wires []chan []byte, self int) func([][]byte) ([][]byte, error) {
	return func(out [][]byte) (in [][]byte, err error) {
		for to, message := range out {
			wires[self*len(out)+to] <- message
		}
		for from := range out {
			in = append(in, <-wires[from*len(out)+self])
		}
		return in, nil
	}
}

// want compares the P2P cases, each as its kind, customers, level and whether it alerts, and the number
// of customers that membership in them convicts.
func (e *edge) want(t *testing.T, convicted int, cases ...string) *score.Lists {
	t.Helper()
	result := e.compute(1)[0]
	var got []string
	for i, g := range result.Groups {
		if g.Key != "" {
			continue
		}
		j, users := all.Judge(result.Groups[i].Facts), 0
		for _, m := range g.Members {
			if binary.BigEndian.Uint32(m.Pseudonym[:]) < customers {
				users++
			}
		}
		got = append(got, fmt.Sprintf("%s of %d: %s%s", g.Kind, users, j.Level, map[bool]string{true: ", alerts"}[j.Alarm() != finding.Harmless]))
	}
	lists, n := score.Compute(result, nil), 0
	for _, entry := range lists.Infected {
		if slices.ContainsFunc(entry.Parts, func(p score.Part) bool { return p.Weight == 70 && p.Count > 10 && p.Kind != "scan" }) {
			n++
		}
	}
	if !slices.Equal(got, cases) || n != convicted {
		t.Errorf("got %q and %d convicted, want %q and %d", got, n, cases, convicted)
	}
	return lists
}
