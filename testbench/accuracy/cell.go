// Package accuracy measures how much of a hidden botnet the detector finds. It draws
// a network, plants an overlay in it, hides the links that a router would not see,
// computes an epoch and compares its groups with the truth.
package accuracy

import (
	"fmt"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/detector/league"
	"github.com/flowhound/flowhound/testbench/botnet"
	"github.com/flowhound/flowhound/testbench/traffic"
)

// Cell is one measurement: a network, what is planted in it, and what of it is seen.
// It is comparable, and equal cells have equal results.
type Cell struct {
	Background string `json:"background,omitempty"` // one of traffic.Names
	Hosts      int    `json:"hosts,omitempty"`      // of the background
	Edges      string `json:"edges,omitempty"`      // file of an edge list, in place of a background
	// Random draws all links anew: each host keeps only its number of peers.
	Random bool `json:"random,omitempty"`
	// Quiet leaves out the subscribers' web traffic and the background scanning. Edge lists and
	// leagues have neither.
	Quiet bool `json:"quiet,omitempty"`

	Overlay botnet.Family `json:"overlay,omitempty"` // of the bots; empty for a clean network
	Bots    float64       `json:"bots,omitempty"`    // their number; below 1 their share of all hosts
	Swarm   float64       `json:"swarm,omitempty"`   // harmless hosts in a DHT of their own, as Bots
	Calls   int           `json:"calls,omitempty"`   // random hosts that each bot talks to besides
	Victims int           `json:"victims,omitempty"` // hosts that get flows from 40 bots each and answer none

	// POPs is 0 if every link is seen. Otherwise the links of subscribers are, of
	// those at one of so many POPs; 1 stands for all POPs merged.
	POPs     int `json:"pops,omitempty"`
	Sampling int `json:"sampling"`        // one link of so many is seen
	Seeds    int `json:"seeds,omitempty"` // bots that are known
	// Operators is 0 if one detector sees all that is seen. Otherwise the subscribers are those
	// of so many operators, who look for groups together.
	Operators int    `json:"operators,omitempty"`
	Draw      uint64 `json:"draw"` // the number that everything is drawn from

	Ranks bool `json:"ranks,omitempty"` // also judge hosts by BotCloud's ranks
}

// BotCloud's accuracy subset (François et al. 2011 §V).
const (
	usualHosts = 323_000
	usualBots  = .01
)

// Validate returns an error for a cell that nobody can measure.
func (c Cell) Validate() error {
	if c.Overlay != "" && !slices.Contains(botnet.Families, c.Overlay) {
		return fmt.Errorf("overlay %q: unknown, want one of %q", c.Overlay, botnet.Families)
	}
	if c.Edges == "" {
		if _, err := traffic.Background(c.Background, c.Hosts); err != nil {
			return err
		}
	} else if c.POPs > 0 {
		return fmt.Errorf("%s: an edge list does not say who is a subscriber", c.Edges)
	}
	if c.Bots < 0 || c.Swarm < 0 || min(c.Calls, c.Victims, c.POPs, c.Sampling, c.Seeds) < 0 {
		return fmt.Errorf("%v: a number is negative", c)
	}
	if c.Operators > 0 && (c.Operators == 1 || c.Operators > league.MostOperators || c.Edges != "" || c.POPs != 1 || c.Seeds > 0) {
		return fmt.Errorf("%v: want 2 to %d operators, a background, and no seeds", c, league.MostOperators)
	}
	return nil
}

// String says in a few words what is measured, but not from which draw.
func (c Cell) String() string {
	var b strings.Builder
	add := func(is bool, format string, args ...any) {
		if is {
			fmt.Fprintf(&b, format, args...)
		}
	}
	add(c.Overlay != "", "%s on ", c.Overlay)
	add(c.Overlay == "", "no botnet on ")
	add(c.Random, "a random graph like ")
	b.WriteString(c.Background + c.Edges)
	add(c.Edges == "" && c.Hosts != usualHosts, ", %d hosts", c.Hosts)
	add(c.Overlay != "" && c.Bots >= 1, ", %.0f bots", c.Bots)
	add(c.Overlay != "" && c.Bots < 1 && c.Bots != usualBots, ", %.3g %% bots", 100*c.Bots)
	add(c.Quiet, ", no scanning or web traffic")
	add(c.Swarm > 0, ", beside a DHT")
	add(c.Calls > 0, ", each bot calls %d others", c.Calls)
	add(c.Victims > 0, ", %d victims", c.Victims)
	add(c.POPs == 1 && c.Operators == 0, ", subscribers' links")
	add(c.POPs > 1, ", subscribers' links at 1 of %d POPs", c.POPs)
	add(c.Sampling > 1, ", sampled 1:%d", c.Sampling)
	add(c.Seeds > 0, ", %d seeds", c.Seeds)
	add(c.Operators > 0, ", %d operators", c.Operators)
	return b.String()
}
