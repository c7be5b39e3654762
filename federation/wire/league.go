package wire

import "slices"

// League tells the groups that operators found together in their newest round. It takes the
// place of the one before. The key holder makes it: nobody else knows which hosts it is about.
type League struct {
	AtMS   int64         `json:"at_ms"` // when the round ended, Unix milliseconds
	Groups []LeagueGroup `json:"groups"`
}

// LeagueGroup is a group that customers of this operator are in.
type LeagueGroup struct {
	// Hosts are the own customers, and then the outside hosts that they talk with.
	Hosts     []Host `json:"hosts"`
	Customers int    `json:"customers"` // how many of them are own customers
	// Of all operators together: how many have customers in the group, its hosts, the links
	// among these, and those that chance gives.
	Operators int     `json:"operators"`
	All       int     `json:"all"`
	Links     int     `json:"links"`
	Expected  float64 `json:"expected"`
	Gain      float64 `json:"gain"` // chance has one like it with a probability of at most e^−Gain
	// Words are the other operators: what the group is without what each one told.
	Words []Word `json:"words"`
}

// Word says what a group owes to the word of another operator.
type Word struct {
	Operator string `json:"operator"`
	// There says that most of the group is there without it, too. Alone counts the own
	// customers that would not be in it.
	There bool `json:"there"`
	Alone int  `json:"alone"`
}

// Message implements Control.
func (l League) Message() Message { return encode(leagueKey, l) }

// maxMeasure bounds a gain and a number of expected links: no graph has so many pairs, and
// products of them stay finite.
const maxMeasure = 1e20

// valid reports whether l can be shown.
func (l League) valid() bool {
	hosts := 0
	for _, g := range l.Groups {
		hosts += len(g.Hosts)
		bad := func(w Word) bool { return CheckName(w.Operator) != nil || w.Alone < 0 || w.Alone > g.Customers }
		if g.Customers < 1 || g.Customers > len(g.Hosts) || len(g.Hosts) > g.All || g.Operators < 1 || g.Links < 0 ||
			!(g.Gain > 0 && g.Gain <= maxMeasure) || !(g.Expected >= 0 && g.Expected <= maxMeasure) ||
			len(g.Words) > MaxWords || slices.ContainsFunc(g.Words, bad) {
			return false
		}
	}
	return hosts <= MaxSeeds
}
