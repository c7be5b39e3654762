package shared_test

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// smallISP is an edge with so little other traffic that botnets have most links outside the web.
type smallISP struct {
	*edge
	clean int // the first customer that runs no P2P program
}

const smallCustomers = 2000

// newSmallISP returns a network whose customers use nothing but the web. If it is sampled, it is at
// 1:1000 and in one direction.
func newSmallISP(seed uint64, isSampled bool) *smallISP {
	e := &edge{Rand: rand.New(rand.NewPCG(seed, 3)), rate: 1, replies: true, prefixes: true}
	if isSampled {
		e.rate = 1000
		e.replies = false
	}
	n := &smallISP{edge: e}
	n.browse()
	return n
}

// between returns a random number from least to most.
func (n *smallISP) between(least, most int) int { return least + n.IntN(most-least+1) }

// users returns a program of so many customers that run no other P2P program.
func (n *smallISP) users(users int) program {
	n.clean += users
	return program{first: n.clean - users, users: users}
}

func (n *smallISP) browse() {
	n.run(program{users: smallCustomers, pool: 1000, peers: 3, port: 443, tcp: true, packets: 8})
}

// mesh lets the users of a program call each other.
func (n *smallISP) mesh(p program) {
	sent := flow.Counters{Flows: 1, Packets: 5, Bytes: 400}
	for user := range p.users {
		for range p.peers {
			peer := (user + n.between(1, p.users-1)) % p.users
			n.add(flow.Contact{
				Local: host(p.first + user), Remote: host(p.first + peer), Proto: finding.UDP, Port: p.port,
				Out: sent, In: sent, Bits: flow.BitIn | flow.BitAnswered,
			})
		}
	}
}

// infect adds a botnet of a random size and shape, and returns it.
func (n *smallISP) infect() program {
	p := n.users(n.between(30, 80))
	p.port = uint16(n.between(40_000, 44_000))
	if n.replies && n.IntN(2) == 0 {
		p.peers = n.between(4, 10)
		n.mesh(p)
		return p
	}
	p.peers = n.between(20, 40)
	p.pool = p.users * n.between(3, 6)
	if !n.replies { // sampled flows convict only with known bots
		p.port = 0
		n.list(p.first, 10, wire.Infected)
	}
	first := len(n.contacts)
	n.run(p)
	for i := first; i < len(n.contacts) && n.replies; i += 2 { // outside bots call too
		n.contacts[i].Bits |= flow.BitServes
	}
	return p
}

// rekeyed returns the name that a host has under the next key.
func rekeyed(h flow.Host) flow.Host {
	h.Pseudonym[len(h.Pseudonym)-1]++
	return h
}

// repeatUnderNextKey adds all traffic and the feed once more, as a key rotation does.
func (n *smallISP) repeatUnderNextKey() {
	for _, c := range n.contacts {
		c.Local = rekeyed(c.Local)
		c.Remote = rekeyed(c.Remote)
		n.contacts = append(n.contacts, c)
	}
	for _, s := range n.feed {
		s.Host = rekeyed(s.Host)
		n.feed = append(n.feed, s)
	}
}

// infected returns the users of a program that are on the infected list.
func (n *smallISP) infected(p program) (users []int) {
	lists := score.Compute(n.compute(1)[0], nil)
	for user := p.first; user < p.first+p.users; user++ {
		if entry := lists.Of(host(user).Pseudonym); entry.List() == score.Infected {
			users = append(users, user)
		}
	}
	return users
}

// addition is traffic that says nothing for or against a botnet.
type addition struct {
	name string
	add  func(n *smallISP)
}

var additions = []addition{
	{"a botnet", func(n *smallISP) { n.infect() }},
	{"three botnets", func(n *smallISP) {
		for range 3 {
			n.infect()
		}
	}},
	{"web visits", (*smallISP).browse},
	{"DNS and NTP", func(n *smallISP) {
		n.run(program{users: smallCustomers, pool: 4, peers: 1, port: 53})
		n.run(program{users: smallCustomers, pool: 200, peers: 2, port: 123})
	}},
	{"calls and games", func(n *smallISP) {
		n.run(program{users: n.between(100, smallCustomers), pool: 10_000, peers: n.between(1, 2)})
	}},
	{"file sharing", func(n *smallISP) {
		p := n.users(n.between(20, 60))
		p.pool = 300
		p.peers = 30
		p.packets = 500
		n.run(p)
	}},
}

// More traffic takes no bot off the infected list: not other botnets, not benign programs, and not the
// same traffic under another key.
func TestMoreTrafficNeverAcquits(t *testing.T) {
	// The last seeds draw botnets that grow from a small part, and sampled ones beside many listed bots.
	seeds := []uint64{0, 1, 3, 4, 5, 6, 11, 49, 52, 108}
	if testing.Short() {
		seeds = []uint64{0}
	}
	for _, seed := range seeds {
		t.Run(fmt.Sprint("seed ", seed), func(t *testing.T) {
			n := newSmallISP(seed, seed%3 == 2)
			botnet := n.infect()
			want := n.infected(botnet)
			if len(want) < botnet.users*9/10 {
				t.Fatalf("%+v alone: got %d infected, want nearly all", botnet, len(want))
			}
			steps := slices.Clone(additions)
			n.Shuffle(len(steps), func(i, j int) { steps[i], steps[j] = steps[j], steps[i] })
			steps = append(steps[:n.IntN(len(steps)+1)], addition{"the next key", (*smallISP).repeatUnderNextKey})
			var added []string
			for _, step := range steps {
				step.add(n)
				added = append(added, step.name)
				if got := n.infected(botnet); !containsAll(got, want) {
					t.Fatalf("%+v with %q: got %d infected, want the %d of before", botnet, added, len(got), len(want))
				}
			}
		})
	}
}

func containsAll(list, wanted []int) bool {
	return !slices.ContainsFunc(wanted, func(x int) bool { return !slices.Contains(list, x) })
}

// The listed bots of a large botnet do not hide the few listed bots of a small one.
func TestListedBotsOfAnotherBotnet(t *testing.T) {
	e := newEdge(1000, false)
	e.run(botnet)
	e.list(0, 5, wire.Infected)
	e.run(program{first: 1000, users: 200, pool: 1500, peers: 20})
	e.list(1000, 150, wire.Infected)
	e.want(t, 240, "shared-peers of 200: likely a botnet, alerts", likely)
}

// With the replies of every second outside host missing, the customers of a botnet are on the watch list.
func TestHalfOfReturnPaths(t *testing.T) {
	n := newSmallISP(1, false)
	n.run(program{users: 60, pool: 600, peers: 60})
	for i := range n.contacts {
		if c := &n.contacts[i]; c.Remote.Shard%2 == 0 {
			c.Bits &^= flow.BitIn | flow.BitAnswered
			c.In = flow.Counters{}
		}
	}
	if lists := n.want(t, 0, "shared-peers of 60: unclear"); len(lists.Watch) != 60 {
		t.Errorf("got %d on the watch list, want 60", len(lists.Watch))
	}
}
