package field

import (
	"net/netip"

	"github.com/flowhound/flowhound/testbench/internal/truth"
)

// Result compares what was found in a network with the truth. A case is true if most of
// the watched hosts in it are bots.
type Result struct {
	Network string `json:"network"`
	// Planted is the botnet that was hidden in it, if it is no real one.
	Planted *Planting `json:"planted,omitempty"`
	Hosts   int       `json:"hosts"` // that were watched; nobody knows the truth about others
	Bots    int       `json:"bots"`
	Found   int       `json:"found"` // bots in true cases
	Cases   int       `json:"true_cases"`

	False      int    `json:"false_cases"`
	FalseHosts int    `json:"false_hosts"`           // in these, without bots, watched or not
	FalseLevel string `json:"false_level,omitempty"` // what the first of them is called
	Others     int    `json:"other_hosts"`           // hosts in all cases that are no bots

	// Dismissed are false cases that FlowHound itself calls probably harmless. They count
	// as no case, and neither do true ones that it calls so.
	Dismissed int `json:"dismissed"`

	Place int `json:"place"` // of the first true case, from 1; 0 for none
	Ahead int `json:"ahead"` // hosts in the cases before it that are no bots

	// Beats are the watched hosts that call a server on a clock alone, which detect lists
	// below the groups, and BeatBots the bots among them that no true case has.
	Beats    int `json:"beats"`
	BeatBots int `json:"beat_bots"`

	Orders   []Order  `json:"orders,omitempty"` // FlowHound's first
	Families Families `json:"families,omitzero"`
}

// String says what was judged.
func (r Result) String() string {
	if r.Planted != nil {
		return r.Planted.String() + " " + r.Network
	}
	return r.Network
}

// result counts the true and the false cases of a network, in their order.
func (n *network) result(s *truth.Score) Result {
	r := Result{Network: n.name, Hosts: len(n.watched), Bots: s.Bots.Hosts, Found: len(s.Found)}
	others := hosts{} // that are no bots, in any case
	inFalseCases := hosts{}
	for _, c := range s.Cases {
		switch {
		case c.Dismissed() && c.IsTrue():
			continue
		case c.Dismissed():
			r.Dismissed++
			continue
		case c.IsTrue():
			if r.Cases == 0 {
				r.Place = r.False + 1
				r.Ahead = len(inFalseCases)
			}
			r.Cases++
		default:
			if r.False == 0 {
				r.FalseLevel = string(c.Summary.Level)
			}
			r.False++
			n.addOthers(inFalseCases, c.Hosts)
		}
		n.addOthers(others, c.Hosts)
	}
	r.FalseHosts = len(inFalseCases)
	r.Others = len(others)
	return r
}

type hosts map[netip.Addr]bool

// addOthers adds the members that are no bots to a set.
func (n *network) addOthers(set hosts, members []netip.Addr) {
	for _, h := range members {
		if !n.truth.IsBot(h) {
			set[h] = true
		}
	}
}
