package result

import (
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/internal/flow"
)

// Member is a host of a group. Every node knows its first fields from the search or the rule that
// found the group. The rest is observed by the nodes that have its links.
type Member struct {
	flow.Host
	Generation flow.Generation
	Listed     bool         // it was among [Result.Listed] when the group was found
	Role       finding.Role // its part if the group is a botnet
	// Rank is the PageRank that the host gets from the known bots of its group. It is zero unless the
	// group has more known bots than chance explains.
	Rank group.Rank
	Observed

	joins *[]*Join // see [Member.Joins]; a pointer keeps members comparable
}

// Observed is what the links of a host show. Package epoch sets the fields in members.go, where each
// node observes the links that it holds, and all add up the parts.
//
// A listed host outside all groups has only the ranks and Customer. A [Suspect] embeds the
// fields of its first group. So a field with a JSON name appears in /api/v1/suspects, and needs an
// entry under Suspect in docs/openapi.yaml.
type Observed struct {
	// ClientRank and ServerRank are multiples of the average host's rank.
	ClientRank float64 `json:"client_rank"`
	ServerRank float64 `json:"server_rank"`
	// ClientShare and ServerShare are the fractions of all hosts that have a rank at least as high.
	ClientShare float64 `json:"-"`
	ServerShare float64 `json:"-"`
	// Customer says that it is within the customer prefixes. It is false if none are known.
	Customer bool `json:"-"`

	// Partners counts the members that it is linked with, in either direction.
	Partners int `json:"partners"`
	// ListedPeers counts the listed hosts that it is linked with, in the group or not.
	ListedPeers int `json:"-"`
	// Peering is not set in the group of a rule, nor in a group with a centre.
	Peering Peering `json:"-"`

	// Flow is the newest known flow that it sent in the group, and LastSent is the last slice in which it
	// sent there. Both are zero if the group is probably harmless and has no confirmed bot.
	Flow     flow.OwnFlow `json:"-"`
	LastSent flow.Slice   `json:"-"`
	// UsesProposed says that it is linked with a server that its campaign proposes.
	UsesProposed bool `json:"-"`
}

// Peering says how a host takes part in a group without a centre. The zero value means that it sent
// to none of the others. In a group that exchanges little data, only links that are like the group's count.
type Peering uint8

// The other values of a Peering.
const (
	OnePartner   Peering = iota + 1 // it sent to one other host of the group
	ManyPartners                    // to two or more
	Serving                         // it is one of the servers that the group's clients share
)
