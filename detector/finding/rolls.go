package finding

import (
	"math"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/internal/chance"
	"github.com/flowhound/flowhound/detector/round"
	"github.com/flowhound/flowhound/internal/flow"
)

// A daily report may name a tenth of all customers, so every group has some listed members. They speak against a
// group only if chance does not explain them.

// Roll is a set of listed hosts that is weighed by itself, so that a long report does not hide three hosts from a
// honeypot. Without a Feed it has all listed customers, or all listed outside hosts.
type Roll struct {
	Feed, Family string
	OfCustomers  bool
}

// Rolls counts the hosts on each roll.
type Rolls map[Roll]int

// rollsOf returns the rolls that a known bot is on.
func (w *Window) rollsOf(h flow.Host, isCustomer bool) map[Roll]bool {
	rolls := map[Roll]bool{{OfCustomers: isCustomer}: true}
	for _, e := range w.Listed(h) {
		if e.Doubt == "" {
			rolls[Roll{e.Feed, e.Family, isCustomer}] = true
		}
	}
	return rolls
}

// OwnRolls counts the known bots that this node owns. A customer counts if it sends.
func (w *Window) OwnRolls() Rolls {
	own := Rolls{}
	for _, x := range w.Seeds {
		isCustomer := w.View.Has(x, graph.Customer)
		if !w.Owns(x) || isCustomer && !w.Sends(x) {
			continue
		}
		for roll := range w.rollsOf(w.View.Host(x), isCustomer) {
			own[roll]++
		}
	}
	return own
}

// ListedShare returns the share of the customers that are known bots, 0 without prefixes. It takes one round.
func (w *Window) ListedShare() (float64, error) {
	own := 0
	for _, x := range w.Seeds {
		if w.Owns(x) && w.View.Has(x, graph.Customer) && w.Sends(x) {
			own++
		}
	}
	all, err := round.Gather(w.Ring, own)
	listed := 0
	for _, n := range all {
		listed += n
	}
	return float64(listed) / float64(max(1, w.Customers())), err
}

// Drawn is a member of a group that chance may have listed.
type Drawn struct {
	flow.Host
	IsListed, IsCustomer bool
}

// AreBeyondChance reports whether more of some members are on one roll than chance explains, in any of so many
// groups. all is what all nodes have counted.
func (w *Window) AreBeyondChance(members []Drawn, all Rolls, groups int) bool {
	const epochsPerAccident = 100
	found := Rolls{}
	drawn := map[bool]int{}
	for _, m := range members {
		drawn[m.IsCustomer]++
		if !m.IsListed {
			continue
		}
		for roll := range w.rollsOf(m.Host, m.IsCustomer) {
			found[roll]++
		}
	}
	hosts := map[bool]int{true: w.Customers(), false: w.Hosts - int(w.totals.Customers)}
	for roll, listed := range found {
		tests := epochsPerAccident * groups
		if roll.Feed != "" {
			tests *= len(all)
		}
		surprise := chance.Overlap(listed, drawn[roll.OfCustomers], max(listed, all[roll]), hosts[roll.OfCustomers])
		if surprise >= math.Log(float64(tests)) {
			return true
		}
	}
	return false
}
