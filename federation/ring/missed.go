package ring

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Missed is a detector that cannot take part, as this one hears the ring.
type Missed struct {
	wire.Member
	Since time.Time // by this detector's clock
	Why   string    // with what to do about it
}

const (
	// remember is how long a detector is missed that does not come back.
	remember = 24 * time.Hour
	// maxGone bounds how many are.
	maxGone = 256
)

const (
	whySilent = "no heartbeat: start the node, or restore its connection to the contact log; a node that stays away is removed after a day"
	whyAlone  = "no heartbeat from any other node: fix this node's network, or start the other nodes"
	whyApart  = "no connection with %s: open the port of detector.listen in both directions"
)

// miss remembers a peer that has been silent for too long. One that was to be stopped is
// not missed.
func (m *Machine) miss(p *peer) {
	if _, known := m.gone[p.Name]; !known && !p.Leaves && len(m.gone) < maxGone {
		m.gone[p.Name] = Missed{p.Member, m.time(p.reached[p.Name]), whySilent}
	}
}

// time returns when this detector's clock stood at a value, if it has not paused since.
func (m *Machine) time(clock time.Duration) time.Time {
	return time.UnixMilli(m.heardMS).Add(clock - m.clock).UTC()
}

// Missed returns who is silent for half of patience or longer, and who is left out
// because others do not reach it, by name.
func (m *Machine) Missed() (all []Missed) {
	for _, x := range m.gone {
		all = append(all, x)
	}
	var heard []*peer
	for _, p := range m.peers {
		switch _, gone := m.gone[p.Name]; {
		case gone: // a Close still names it
		case m.quiet(p):
			all = append(all, Missed{p.Member, m.time(p.reached[p.Name]), whySilent})
		case p.Weight > 0:
			heard = append(heard, p)
		}
	}
	if len(all) > 1 && len(heard) == 1 {
		last := slices.MaxFunc(all, func(a, b Missed) int { return a.Since.Compare(b.Since) })
		all = append(all, Missed{m.self, last.Since, whyAlone})
	}
	together := m.choose(staying(slices.Clone(heard)))
	for _, p := range heard {
		if !p.Leaves && !slices.Contains(together, p) {
			all = append(all, m.leftOut(p, heard))
		}
	}
	slices.SortFunc(all, func(a, b Missed) int { return cmp.Compare(a.Name, b.Name) })
	return all
}

// leftOut says with which of the others p cannot work.
func (m *Machine) leftOut(p *peer, others []*peer) Missed {
	if err := fits(p.Greeting); err != nil {
		return Missed{p.Member, m.time(p.since), err.Error()}
	}
	since, names := m.clock, []string(nil)
	for _, other := range others {
		if fits(other.Greeting) == nil && m.apart(p, other) >= m.patience {
			names = append(names, other.Name)
			since = min(since, m.reachedUntil(p, other), m.reachedUntil(other, p))
		}
	}
	if len(names) == 0 { // it is of this detector's release, and the ring is of another one
		for _, other := range others {
			if err := fits(other.Greeting); err != nil {
				return Missed{p.Member, m.time(p.since), err.Error()}
			}
		}
	}
	slices.Sort(names)
	return Missed{p.Member, m.time(since), fmt.Sprintf(whyApart, strings.Join(names, ", "))}
}

// reachedUntil returns when a reached b last, or when both were there first.
func (m *Machine) reachedUntil(a, b *peer) time.Duration {
	if at, ever := a.reached[b.Name]; ever {
		return at
	}
	return max(a.since, b.since)
}

// fits returns why a detector that greets cannot be in one ring with this one.
func fits(g wire.Greeting) error {
	switch {
	case g.Shards != flow.Shards:
		return fmt.Errorf("detector %q at %s has %d shards and this node has %d: they cannot share a ring", g.Name, g.Address, g.Shards, flow.Shards)
	case g.Release != Release:
		return fmt.Errorf("detector %q at %s uses protocol version %d and this node uses %d: upgrade a ring one release at a time, and all its detectors together", g.Name, g.Address, g.Release, Release)
	}
	return nil
}
