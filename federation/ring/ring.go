// Package ring decides which detectors share the host graph, and which of them
// owns which shard.
//
// Nobody leads. Each detector greets the others once a second and hears their
// greetings; from these its [Machine] works out what the next Close should say.
// Whoever appends that Close first decides for all, because everybody goes by
// the Close in the log and by nothing else. A detector that is wrong about the
// others can therefore cost a result, but never falsify one.
package ring

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"time"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Release counts the forms that the messages between detectors have had.
// Only detectors with the same number work together. Raise it whenever a message gains or loses a field.
const Release = 24

// Event is what happened: a greeting was heard, one's own included, or a Close
// was read.
type Event struct {
	Greeting *wire.Greeting
	Close    *wire.Close
	At       uint64 // the place of Close in the log
}

// Ready is what follows from the events so far.
type Ready struct {
	// Members and Owners are what the next Close should say. They are nil when
	// this detector should append none: it is no member, or does not know how
	// the others are.
	Members []wire.Member
	Owners  []byte
	// Oldest is the oldest slice for which all members have room, 0 if the whole window fits.
	Oldest flow.Slice
	// Again asks for another Close of the newest closed slice at once, the same
	// but for Members and Owners: an owner was lost before there was a result.
	Again bool
	// Greeted are the newest greetings of those who are heard, by name, and only the
	// Member of those whom just a Close names yet. Each should try to reach all of them.
	Greeted []wire.Greeting
	// Close is the newest Close that names members.
	Close wire.Close
}

// Machine is one detector's view of the ring. It is not safe for concurrent use.
type Machine struct {
	self     wire.Member
	patience time.Duration

	// clock is how long this detector has heard itself. It stands still while
	// the process is stopped or cut off: then it could not hear the others either.
	clock   time.Duration
	heardMS int64 // when the newest greeting of its own that it heard was sent

	peers  map[string]*peer  // who is not silent, by name, this detector included
	gone   map[string]Missed // who is, by name, until it greets again
	newest wire.Close        // that names members
	at     uint64            // its place in the log
	owned  map[string]int    // how many shards it gives to each member
}

// peer is a detector as its greetings show it.
type peer struct {
	wire.Greeting // the newest; only Member is set before the first
	// reached tells when the peer last greeted as one that reaches another, by
	// the machine's clock and the other's name. It always reaches itself.
	reached map[string]time.Duration
	since   time.Duration // when it was heard of first, by the machine's clock
}

// New returns the machine of a detector that starts now. Others are left out when
// they are silent, or do not reach each other, for as long as patience, which
// spans at least three greetings. The first event should be the newest Close of
// the log, if there is one.
func New(self wire.Member, patience time.Duration, now time.Time) *Machine {
	return &Machine{self: self, patience: patience, heardMS: now.UnixMilli(), peers: map[string]*peer{}, gone: map[string]Missed{}}
}

// Step takes an event. It returns an error when a detector that greets cannot be
// in one ring with this one; the ring goes on without one of them.
func (m *Machine) Step(e Event) error {
	if e.Close != nil && e.At > m.at && len(e.Close.Members) > 0 {
		m.follow(e.At, *e.Close)
	}
	if e.Greeting != nil {
		return m.greet(*e.Greeting)
	}
	return nil
}

// follow takes a newer Close. Its members count as heard just now: this detector
// may have started after they last greeted.
func (m *Machine) follow(at uint64, c wire.Close) {
	m.at, m.newest, m.owned = at, c, map[string]int{}
	for _, i := range c.Owners {
		m.owned[c.Members[i].Name]++
	}
	for _, member := range c.Members {
		if p := m.peers[member.Name]; p == nil || p.Member != member {
			m.peers[member.Name] = m.newPeer(member)
		}
	}
	m.trust()
}

// trust lets members of the newest Close reach each other until their greetings
// have had the time to say that they do not.
func (m *Machine) trust() {
	for _, a := range m.newest.Members {
		for _, b := range m.newest.Members {
			if p := m.peers[a.Name]; p != nil && m.peers[b.Name] != nil {
				if _, known := p.reached[b.Name]; !known {
					p.reached[b.Name] = m.clock
				}
			}
		}
	}
}

func (m *Machine) newPeer(x wire.Member) *peer {
	return &peer{Greeting: wire.Greeting{Member: x}, reached: map[string]time.Duration{}, since: m.clock}
}

func (m *Machine) greet(g wire.Greeting) error {
	if g.Member == m.self {
		m.tick(g.AtMS)
	}
	p := m.peers[g.Name]
	if p == nil {
		p = m.newPeer(g.Member)
		m.peers[g.Name] = p
		m.trust()
	}
	if p.Member != g.Member {
		return fmt.Errorf("the name %q is in use by the detector at %s: give the detector at %s another name", g.Name, p.Address, g.Address)
	}
	delete(m.gone, g.Name)
	p.Greeting = g
	p.reached[g.Name] = m.clock
	for _, name := range g.Reaches {
		p.reached[name] = m.clock
	}
	return fits(g)
}

// tick moves the clock on and forgets who is silent. After a pause all that this
// detector knows of the others is old, and it begins anew.
func (m *Machine) tick(atMS int64) {
	passed, paused := since(m.heardMS, atMS), m.pause(atMS)
	if m.heardMS = atMS; paused {
		clear(m.peers)
		m.follow(m.at, m.newest)
		return
	}
	m.clock += passed
	maps.DeleteFunc(m.gone, func(_ string, x Missed) bool { return x.Since.Before(time.UnixMilli(atMS).Add(-remember)) })
	for name, p := range m.peers {
		if m.clock-p.reached[name] < m.patience {
			continue
		}
		m.miss(p)
		delete(m.peers, name)
		for _, other := range m.peers {
			delete(other.reached, name)
		}
	}
}

// pause reports whether there was a pause between the newest greeting of its own that this
// detector heard and a time by its clock. If that was set back meanwhile, nobody knows.
func (m *Machine) pause(untilMS int64) bool {
	passed := since(m.heardMS, untilMS)
	return passed < 0 || passed > m.patience/2
}

func since(fromMS, toMS int64) time.Duration { return time.Duration(toMS-fromMS) * time.Millisecond }

// Ready returns what follows from the events so far.
func (m *Machine) Ready(now time.Time) (r Ready) {
	peers := slices.SortedFunc(maps.Values(m.peers), func(a, b *peer) int { return cmp.Compare(a.Name, b.Name) })
	for _, p := range peers {
		r.Greeted = append(r.Greeted, p.Greeting)
	}
	r.Close = m.newest
	if m.pause(now.UnixMilli()) || slices.ContainsFunc(peers, func(p *peer) bool { return p.Weight == 0 }) {
		return r // a member that was not heard yet greets soon, or will be silent
	}
	peers = m.choose(staying(peers))
	next := members(peers)
	if !slices.Contains(next, m.self) {
		return r
	}
	weights, ranked := make([]uint64, len(peers)), flow.Slice(0)
	for i, p := range peers {
		weights[i], ranked = p.Weight, max(ranked, p.Ranked)
	}
	r.Members, r.Owners = next, place(m.newest, next, weights)
	r.Oldest = m.oldestThatFits(peers)
	lost := slices.ContainsFunc(m.newest.Members, func(old wire.Member) bool {
		p := m.peers[old.Name]
		return !slices.Contains(next, old) && (p == nil || !p.Leaves) // who leaves ranks until the next slice
	})
	r.Again = lost && ranked < m.newest.Slice
	return r
}

// oldestThatFits returns the oldest slice for which all of some peers have room. A newcomer has no
// say: it may still hold the graph that it had alone.
func (m *Machine) oldestThatFits(peers []*peer) (oldest flow.Slice) {
	for _, p := range peers {
		if m.owned[p.Name] > 0 {
			oldest = max(oldest, p.Oldest)
		}
	}
	return oldest
}

// staying returns the peers that do not leave, or all if none would stay.
func staying(peers []*peer) []*peer {
	stay := slices.DeleteFunc(slices.Clone(peers), func(p *peer) bool { return p.Leaves })
	if len(stay) == 0 {
		return peers
	}
	return stay
}

func members(peers []*peer) (ms []wire.Member) {
	for _, p := range peers {
		ms = append(ms, p.Member)
	}
	return ms
}
