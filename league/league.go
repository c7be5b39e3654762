// Package league lets operators look for botnets together that none of them sees alone. Once a
// day their machines meet for a round: they give outside hosts joint names, and tell a searcher,
// a machine without customers, which nameless customers talk with these. Each gets back the
// groups that its own customers are in, and writes them into its own log.
//
//	operator            partners             searcher
//	greets ────────────────────────────────► says who is in the round
//	blinded points ───► raise them
//	names ─────────────────────────────────► says which of them customers share
//	links to these ────────────────────────► looks for groups
//	the own customers in them ◄─────────────
//
// The messages are those of detector/league and collector/blind. Nothing else of FlowHound needs
// this package.
package league

import (
	"log/slog"
	"time"

	"github.com/flowhound/flowhound/collector/pseudonym"
	joint "github.com/flowhound/flowhound/detector/league"
	"github.com/flowhound/flowhound/federation/identity"
)

// Config is what a member of a league needs.
type Config struct {
	Identity *identity.Identity
	Cards    func() ([]*identity.Card, error) // the own first, as they are now
	Rule     joint.Rule
	Patience time.Duration // how long another member may say nothing
	Wait     time.Duration // how long a searcher waits for more operators once one has come
	Memory   uint64        // bytes that a searcher's search may take; 0 for no limit
	Logger   *slog.Logger

	// Of an operator.
	Keys     func() (*pseudonym.Keys, error) // as they are now: generations come and go between rounds
	Detector Detector
	Names    int // that one partner may have made in a day (UTC), in all its rounds
	Journal  Journal
}

// Report says what a member did in a round. It names no host.
type Report struct {
	Time      time.Time      `json:"time"`
	With      []string       `json:"with"` // the other operators; at the searcher all
	Searcher  string         `json:"searcher,omitempty"`
	Told      joint.Told     `json:"told"`
	Asked     map[string]int `json:"asked,omitempty"` // names that partners had made here
	Groups    int            `json:"groups"`
	Customers int            `json:"customers"`          // of this operator in them
	LeftOut   int            `json:"left_out,omitempty"` // groups for which the log's message had no room
	Failed    string         `json:"failed,omitempty"`
	// Refused counts the messages of others that this member refused, by reason.
	Refused  map[joint.Reason]int `json:"refused,omitempty"`
	UnderWay bool                 `json:"under_way,omitempty"`
}

// count counts a message that was refused.
func (r *Report) count(reason joint.Reason) {
	if r.Refused == nil {
		r.Refused = map[joint.Reason]int{}
	}
	r.Refused[reason]++
}
