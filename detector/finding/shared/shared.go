// Package shared finds customers who share outside hosts: the C2 servers that known bots lead to, and the
// peers or the unusual port of a P2P botnet as an ISP's edge shows it, sampled or in one direction.
//
// For servers, the leader asks for the clients of those with the most known bots (walk.go), and package campaign
// tests them against chance. For peers it reads only what customers send, and takes three steps:
//
//  1. PageRank from the known bots, computed across the ring, finds the customers near them (near.go).
//  2. The nodes send their leader the links of those customers, and of all whose links are sampled or one-way
//     (gather.go). Where every packet is seen, package p2p needs no help.
//  3. On the leader, communities of these grow into groups (find.go, package bipartite), which replace the
//     overlays that they explain (merge.go).
package shared

import (
	"fmt"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/p2p"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/round"
)

// Names of the kinds.
const (
	Name    = "shared-peers"
	Servers = "shared-servers"
)

// Search implements [finding.Search] and [finding.Reader].
type Search struct {
	// Both are the leader's, from Read until Find.
	*network
	campaigns []campaignGroup
}

// Kinds implements [finding.Search].
func (*Search) Kinds() []finding.Kind {
	k := p2p.Kind(Name, "customers who share outside peers or an unusual port more than expected by chance")
	k.Title = "P2P botnet, by shared peers"
	k.More = "Shared peers show a peer-to-peer program, which need not be a botnet. The case raises an alert only with a second indicator."
	k.Clears = "The case clears after an hour in which its customers do not form a group."
	k.Says, k.Signs, k.ByHints, k.Evidence, k.BotDoes, k.Convicts = says, indicators, finding.Unclear, evidence, botDoes, convicts
	return []finding.Kind{k, serversKind}
}

// Read implements [finding.Reader].
func (s *Search) Read(w *finding.Window, subjects []finding.Subject) error {
	own := newNode(w, subjects)
	var err error
	if s.campaigns, err = own.walk(); err != nil {
		return fmt.Errorf("shared servers: %w", err)
	}
	own.bots.countOnce(w, subjects)         // the walk has merged them
	w.Activity = w.Activity.WithoutUnsure() // the next steps need the memory, and no later search reads it
	near, err := own.near()
	if err != nil {
		return err
	}
	s.network, err = gather(&collection{node: own, near: near})
	if err != nil {
		return fmt.Errorf("shared peers: %w", err)
	}
	return nil
}

// Find implements [finding.Search].
func (s *Search) Find(w *finding.Window, found *finding.Result) error {
	groups := group.Portable(found.Groups)
	if len(s.clients) > 0 {
		groups = s.merge(groups)
	}
	groups = withCampaigns(groups, s.campaigns, w.Verdicts.Bots)
	*s = Search{}
	groups, err := round.Announce(w.Ring, w.Ring.Leader, groups, group.Check)
	if err != nil {
		return fmt.Errorf("shared peers: %w", err)
	}
	found.Result = group.NewResult(w.View, group.Located(w.View, groups))
	return nil
}
