package field

import (
	"net/netip"

	"github.com/flowhound/flowhound/detector/finding"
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

// found is a case as FlowHound lists it.
type found struct {
	hosts []netip.Addr
	level string // how sure it is
}

// dismissed is the level of what nobody has to look at.
const dismissed = string(finding.Harmless)

// judge compares the cases of a network, in their order, with the truth.
func (n *network) judge(cases []found, watched []netip.Addr) Result {
	r := Result{Network: n.name, Hosts: len(watched), Bots: len(n.bots)}
	bots, others, wrong, place := hosts{}, hosts{}, hosts{}, 0
	for _, c := range cases {
		is := n.isTrue(c)
		if c.level == dismissed {
			if !is {
				r.Dismissed++
			}
			continue
		}
		place++
		for _, h := range c.hosts {
			switch {
			case n.bots[h] != "":
				bots[h] = bots[h] || is
			case !n.outside[h]:
				others[h], wrong[h] = true, wrong[h] || !is
			}
		}
		switch {
		case !is && r.False == 0:
			r.FalseLevel = c.level
			fallthrough
		case !is:
			r.False++
		case r.Place == 0:
			r.Place, r.Ahead = place, wrong.count()
			fallthrough
		default:
			r.Cases++
		}
	}
	r.Found, r.FalseHosts, r.Others = bots.count(), wrong.count(), len(others)
	return r
}

// isTrue reports whether most of the watched hosts of a case are bots.
func (n *network) isTrue(c found) bool {
	bots, others := 0, 0
	for _, h := range c.hosts {
		if n.bots[h] != "" || n.outside[h] {
			bots++
		} else if n.isOwn(h) {
			others++
		}
	}
	return bots > others
}

type hosts map[netip.Addr]bool

// count returns how many hosts are in the set.
func (s hosts) count() (n int) {
	for _, in := range s {
		if in {
			n++
		}
	}
	return n
}
