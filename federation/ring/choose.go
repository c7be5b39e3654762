package ring

import (
	"cmp"
	"slices"
	"time"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// choose returns those of the peers that can rank together, by name. While two
// cannot, one that cannot work with another leaves: first one that owns nothing
// yet, then the one that the others have missed most, then the one that owns the
// fewest shards, then the last by name. All detectors that hear the same greetings
// choose the same.
func (m *Machine) choose(peers []*peer) []*peer {
	for {
		var unfit []*peer
		missed := map[*peer]time.Duration{}
		for _, p := range peers {
			sum, fits := m.missed(p, peers)
			if missed[p] = sum; !fits {
				unfit = append(unfit, p)
			}
		}
		if len(unfit) == 0 {
			return peers[:min(len(peers), flow.Shards)] // each could own a shard
		}
		worst := slices.MinFunc(unfit, func(a, b *peer) int {
			return cmp.Or(
				cmp.Compare(min(m.owned[a.Name], 1), min(m.owned[b.Name], 1)),
				cmp.Compare(missed[b], missed[a]),
				cmp.Compare(m.owned[a.Name], m.owned[b.Name]),
				cmp.Compare(b.Name, a.Name),
			)
		})
		peers = slices.DeleteFunc(peers, func(p *peer) bool { return p == worst })
	}
}

// Together reports whether some detectors can still rank together, as far as this one
// has heard: none is silent, and no two have missed each other for too long.
func (m *Machine) Together(members []wire.Member) bool {
	var peers []*peer
	for _, x := range members {
		p := m.peers[x.Name]
		if p == nil || p.Member != x {
			return false
		}
		if p.Weight > 0 { // it has greeted
			peers = append(peers, p)
		}
	}
	return !slices.ContainsFunc(peers, func(p *peer) bool {
		_, fits := m.missed(p, peers)
		return !fits
	})
}

// missed returns for how long p and the others have missed each other, in sum. It
// fits unless p and one of them cannot work together.
func (m *Machine) missed(p *peer, others []*peer) (sum time.Duration, fits bool) {
	fits = true
	for _, other := range others {
		d := m.apart(p, other)
		sum += d
		fits = fits && d < m.patience
	}
	return sum, fits
}

// apart returns for how long one of two detectors has not reached the other, at
// most patience. That is also the answer if they never can work together.
func (m *Machine) apart(a, b *peer) time.Duration {
	switch {
	case a.Shards != b.Shards || a.Release != b.Release:
		return m.patience
	case m.quiet(a) || m.quiet(b): // soon silent: it is not the other's fault
		return 0
	}
	return max(m.missing(a, b), m.missing(b, a))
}

// quiet reports whether greetings of a are overdue.
func (m *Machine) quiet(a *peer) bool { return m.clock-a.reached[a.Name] > m.patience/2 }

// missing returns for how long a has not reached b by its own greetings.
func (m *Machine) missing(a, b *peer) time.Duration {
	at, ever := a.reached[b.Name]
	if !ever {
		return m.patience
	}
	return min(a.reached[a.Name]-at, m.patience)
}
