package epoch

import (
	"errors"
	"fmt"
	"math"
	"slices"

	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/signs"
	"github.com/flowhound/flowhound/federation/wire"
)

// Members of a ring trust each other's findings, but one with a bug or bad memory must not crash
// the others, nor leave cases that cannot be saved. So places, sizes and floats in a message are
// checked before they are used, and an epoch with a bad one is given up. FuzzRingMessages finds
// what is missing here.

// checkAll checks what each other member said.
func checkAll[T any](e *Epoch, all []T, check func(T) error) error {
	for member, told := range all {
		if member == e.Ring.Self {
			continue
		}
		if err := check(told); err != nil {
			return fmt.Errorf("member %d: %w", member, err)
		}
	}
	return nil
}

// inBounds reports whether numbers are not negative, and small enough for their sums and products
// to be finite.
func inBounds(numbers ...float64) bool {
	return !slices.ContainsFunc(numbers, func(x float64) bool { return !(x >= 0 && x <= 1e30) })
}

// checkClocks checks stars and fans, before the epoch has added to them.
func checkClocks(groups []group.Group) error {
	for i, g := range groups {
		c := g.Clock
		if c == nil || signs.KindOf(g.Kind).Role == "" || len(g.Hosts) > 0 || g.League != nil ||
			!slices.Contains(g.Members, c.Centre) || !inBounds(math.Abs(g.Gain), g.Expected, c.Least, c.Most, c.Jitter, c.Share) {
			return fmt.Errorf("group %d is no star or fan", i+1)
		}
		for j := 1; j < len(g.Members); j++ {
			if g.Members[j-1].Host.Compare(g.Members[j].Host) >= 0 {
				return fmt.Errorf("group %d: hosts are out of order", i+1)
			}
		}
		var before [2]uint32
		for _, p := range g.Pairs {
			a, b := p.Members[0], p.Members[1]
			if a >= b || int(b) >= len(g.Members) || b < before[1] || b == before[1] && a < before[0] {
				return fmt.Errorf("group %d: pair %d, %d of %d hosts is out of place", i+1, a, b, len(g.Members))
			}
			before = p.Members
		}
	}
	return nil
}

func (p part) check() error {
	if p.Hosts < 0 || int64(p.Hosts) > math.MaxUint32 || p.Links < 0 || int64(p.Links) > math.MaxUint32 {
		return fmt.Errorf("%d hosts and %d links are out of bounds", p.Hosts, p.Links)
	}
	if p.League == nil {
		return nil
	}
	for _, g := range p.League.Groups {
		if !inBounds(g.Gain, g.Expected) { // or it does not even encode
			return errors.New("a number of the league is out of bounds")
		}
	}
	return wire.Check(p.League.Message())
}

// check checks what all members together see of a league's group of n hosts.
func (s seen) check(n int) error {
	named := make([]bool, n)
	for _, at := range s.Hosts {
		if int(at) >= n || named[at] {
			return fmt.Errorf("host %d of %d is not there, or has two owners", at, n)
		}
		named[at] = true
	}
	if slices.ContainsFunc(s.Pairs, func(p group.Pair) bool { return p.Members[0] == p.Members[1] }) {
		return errors.New("a host is linked with itself")
	}
	return nil
}

func (e *Epoch) checkSuspects(n named) error {
	for _, s := range n.Suspects {
		if s.Group < 0 || s.Group > len(e.Groups) || !inBounds(s.Score, s.ClientRank, s.ServerRank) {
			return fmt.Errorf("a suspect in group %d of %d is out of bounds", s.Group, len(e.Groups))
		}
	}
	return nil
}
