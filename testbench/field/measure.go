package field

import (
	"context"
	"errors"
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/testbench/botnet"
	"github.com/flowhound/flowhound/testbench/internal/truth"
)

// Config says what is measured, and by which program.
type Config struct {
	Captures string // directory of captures with their truth
	Program  string // a flowhound
	Temp     string // directory for files that are made of the captures

	Overlays []botnet.Family // of botnets that are planted in large captures
	Draws    uint            // of each
	// Operators is 0 if one detector sees all. Otherwise so many operators share the watched hosts of
	// large captures, and look for planted botnets together.
	Operators int
}

// Measure judges each capture with and without its bots, small captures also inside the
// large ones, and botnets that are planted in these. It calls done after each network.
func Measure(ctx context.Context, c Config, done func(Result)) error {
	captures, err := open(c.Captures)
	if err != nil {
		return err
	}
	networks, large, err := c.networks(captures)
	if err != nil {
		return err
	}
	if c.Operators > 0 {
		networks = nil
	}
	for _, n := range networks {
		r, err := n.measure(ctx, c)
		if err != nil {
			return err
		}
		done(r)
	}
	for _, n := range large {
		for _, p := range n.plantings(c.Overlays, c.Draws) {
			if p.Operators = c.Operators; p.Operators > 0 && !p.Edge {
				continue
			}
			infected, err := n.plant(p, c.Temp)
			if err != nil {
				return err
			}
			r, err := infected.measure(ctx, c)
			if err != nil {
				return err
			}
			r.Planted = &p
			done(r)
		}
	}
	return nil
}

// crowd is the number of watched hosts from which a capture is a network that hides others.
const crowd = 100

// networks returns what is made of the captures, and again the large ones without their bots.
func (c Config) networks(captures []capture) (all, large []network, err error) {
	var small []capture
	var infected []network
	add := func(n network, failed error) network {
		all, err = append(all, n), errors.Join(err, failed)
		return n
	}
	for _, x := range captures {
		n := add(x.network())
		hasBots := len(x.truth.Bots()) > 0
		clean, failed := n, error(nil)
		if hasBots {
			clean, failed = x.clean(c.Temp)
		}
		if err = errors.Join(err, failed); err != nil {
			return nil, nil, err
		}
		harmless := len(clean.watched)
		if hasBots && harmless > 0 {
			add(clean, nil)
		}
		if harmless < crowd {
			small = append(small, x)
			continue
		}
		add(clean.edges(c.Temp))
		add(clean.asExports(), nil)
		large, infected = append(large, clean), append(infected, n)
	}
	for _, n := range infected {
		for _, x := range small {
			add(x.inside(n))
		}
	}
	return all, large, err
}

func (n *network) measure(ctx context.Context, c Config) (r Result, err error) {
	var said *truth.Report
	var d *detected
	switch {
	case c.Operators > 0:
		said, err = n.together(c.Operators)
	case n.live:
		said, err = n.watchLive(ctx)
	default:
		if d, err = n.detect(ctx, c.Program); err == nil {
			said, err = n.report(d)
		}
	}
	if err != nil {
		return r, err
	}
	s := n.truth.Score(said)
	r = n.result(s)
	if d == nil { // only detect lists beacons and ranks
		return r, nil
	}
	if err := n.countBeats(&r, s, d); err != nil {
		return r, err
	}
	if r.Bots > 0 && !n.planted { // the traffic of planted bots is made up
		if r.Orders, err = n.orders(d, said.Cases); err == nil {
			r.Families, err = n.families(ctx, c)
		}
	}
	return r, err
}

// countBeats counts the watched hosts that are listed for a clock alone.
func (n *network) countBeats(r *Result, s *truth.Score, d *detected) error {
	seen := make(hosts)
	for _, c := range s.Cases {
		for _, h := range c.Hosts {
			seen[h] = seen[h] || !c.Dismissed() && c.IsTrue()
		}
	}
	for _, b := range d.Beats {
		h, err := n.host(b.Client)
		if err != nil {
			return err
		}
		if seen[h] || !slices.Contains(n.watched, h) {
			continue
		}
		seen[h] = true
		r.Beats++
		if n.truth.IsBot(h) {
			r.BeatBots++
		}
	}
	return nil
}

// report returns the cases that detect lists.
func (n *network) report(d *detected) (*truth.Report, error) {
	cases := make([]truth.Case, len(d.Groups))
	for i, g := range d.Groups {
		cases[i].Summary.Level = finding.Level(g.Level)
		for _, m := range g.Members {
			h, err := n.host(m)
			if err != nil {
				return nil, err
			}
			cases[i].Hosts = append(cases[i].Hosts, h)
		}
	}
	return &truth.Report{Cases: cases}, nil
}
