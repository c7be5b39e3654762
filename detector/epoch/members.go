package epoch

import (
	"errors"
	"fmt"
	"math"
	"runtime"
	"slices"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/detector/finding/p2p"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/result"
	"github.com/flowhound/flowhound/detector/round"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/parallel"
)

// observeHost returns the facts of an own host that do not depend on a group.
func (e *computation) observeHost(x graph.Vertex) (o result.Observed) {
	o.ClientRank, o.ServerRank = e.Multiples(x)
	o.ClientShare, o.ServerShare = shares(e.standings, o.ClientRank, o.ServerRank)
	o.Customer = e.View.Has(x, graph.Customer)
	return o
}

// observeMember returns this node's part of the facts of a host in a group. Several goroutines call it at once.
func (e *computation) observeMember(g *observedGroup, x graph.Vertex) (o result.Observed) {
	if e.View.Owns(x) {
		o = e.observeHost(x)
	}
	o.Partners = e.partners(g.draft, x)
	o.ListedPeers = e.listedPeers(x)
	o.Peering = e.peering(g, x)
	o.UsesProposed = e.usesAny(x, g.proposed)
	if g.HasEvidence {
		o.Flow, o.LastSent = e.evidence(g, x)
	}
	return o
}

// addObserved adds a node's part to the facts of a member. Only the host's owner sends ranks.
func (e *computation) addObserved(sum *result.Observed, part result.Observed) {
	sum.ClientRank += part.ClientRank
	sum.ServerRank += part.ServerRank
	sum.ClientShare += part.ClientShare
	sum.ServerShare += part.ServerShare
	sum.Customer = sum.Customer || part.Customer
	sum.UsesProposed = sum.UsesProposed || part.UsesProposed
	sum.Partners += part.Partners
	sum.ListedPeers += part.ListedPeers
	if sum.Peering == result.OnePartner && part.Peering == result.OnePartner {
		sum.Peering = result.ManyPartners
	}
	sum.Peering = max(sum.Peering, part.Peering)
	sum.Flow = sum.Flow.Newer(part.Flow)
	sum.LastSent = max(sum.LastSent, part.LastSent)
	if sum.Flow.Known() && e.End != nil {
		sum.LastSent = sum.Flow.Slice(e.End, e.Slice)
	}
}

// partners counts the members of a group that a host is linked with.
func (e *computation) partners(g *draft, x graph.Vertex) (n int) {
	for _, p := range e.View.Of(x) {
		if g.has(p.Vertex()) {
			n++
		}
	}
	return n
}

// listedPeers counts the listed hosts that a host is linked with.
func (e *computation) listedPeers(x graph.Vertex) (n int) {
	for _, p := range e.View.Of(x) {
		if e.in.IsListed(p.Vertex()) && e.IsSeed(p.Vertex()) { // the first is quicker
			n++
		}
	}
	return n
}

// peering returns how a host takes part in a search's group without a centre.
func (e *computation) peering(g *observedGroup, x graph.Vertex) result.Peering {
	if g.Facts.IsRule() || g.Centre() != nil {
		return 0
	}
	var found result.Peering
	for _, p := range e.View.Of(x) {
		if !g.has(p.Vertex()) {
			continue
		}
		if g.hasServers && e.serves(x, p.Vertex()) {
			return result.Serving
		}
		// Bots browse too, so a group can take in some of their web servers, and other visitors of these.
		onlyVisits := p.Layer().Everyday() && !g.isOrdinary
		// What a host receives does not count: bots keep sending to an address after it has a new holder.
		if !p.Has(graph.Out) || onlyVisits {
			continue
		}
		if g.hasLittleData && !e.isControlLink(g, x, p.Vertex()) {
			continue
		}
		if found == 0 {
			found = result.OnePartner
			continue
		}
		found = result.ManyPartners
		if !g.hasServers { // no further link can change the answer
			break
		}
	}
	return found
}

// isControlLink reports whether a link is like those of a group with little data. A swarm may have grown into
// the group, and its handshakes and failed connections are small too.
func (e *computation) isControlLink(g *observedGroup, x, peer graph.Vertex) bool {
	mayBeOfSwarm := e.View.Has(x, graph.Bulk) && e.View.Has(peer, graph.Bulk)
	if mayBeOfSwarm {
		return false
	}
	pair := e.in.Pair(x, peer, [2]uint32{}, finding.Service{})
	failsUnlikeOthers := pair.Reply() == finding.AnswerNo && !g.Facts.Most(g.Facts.Dead)
	return pair.HasSmallFlows() == finding.AnswerYes && !failsUnlikeOthers
}

// serves reports whether a peer connects to a port of a host.
func (e *computation) serves(x, peer graph.Vertex) bool {
	l, isClient := e.in.Link(x, peer)
	return !isClient && l.Port != 0
}

// observedGroup is a draft with what the observation of each of its members needs to know.
type observedGroup struct {
	*draft
	result        *result.Group // that the draft becomes
	hasServers    bool          // its clients connect to nearly the same servers
	isOrdinary    bool          // most of its links use common services
	hasLittleData bool          // most of its links look like control traffic
	campaignServers
}

// membersMessage is what a node sends in the second round.
type membersMessage struct {
	Groups [][]placed[result.Observed] // by group
	Listed []result.Member
}

// gatherMembers takes the second round, and completes the result.
func (e *computation) gatherMembers(drafts []draft) error {
	e.At = e.Slice
	e.OldestSlice = e.Oldest
	e.EndOf = e.End
	e.Entries = e.feeds
	e.CustomersKnown = e.in.Customers() > 0
	e.Groups = make([]result.Group, len(drafts))
	own := membersMessage{Groups: make([][]placed[result.Observed], len(drafts)), Listed: e.ownListed()}
	confirmed := e.confirmedBots()
	for i := range drafts {
		g := &drafts[i]
		e.Groups[i] = newGroup(g)
		if g.isRepeated {
			continue
		}
		g.HasEvidence = mayBeReported(g, confirmed)
		own.Groups[i] = e.ownMembers(&observedGroup{
			draft:         g,
			result:        &e.Groups[i],
			hasServers:    g.judgement.Has(p2p.SameServers),
			isOrdinary:    g.Facts.Most(g.Facts.Ordinary),
			hasLittleData: p2p.LittleData.Holds(&g.Facts),

			campaignServers: serversOf(g.Campaign),
		})
	}
	messages, err := round.Gather(&e.ring, own)
	if err != nil {
		return err
	}
	if err := round.CheckOthers(&e.ring, messages, e.checkMembers); err != nil {
		return err
	}
	for i := range e.Groups {
		sent := column(messages, func(m membersMessage) []placed[result.Observed] { return m.Groups[i] })
		if err := e.takeObserved(&drafts[i], sent); err != nil {
			return fmt.Errorf("members of group %d: %w", i+1, err)
		}
		e.setMembers(&e.Groups[i], &drafts[i])
	}
	for _, m := range messages {
		for _, host := range m.Listed {
			e.Listed = append(e.Listed, result.Listed{Member: host, Feeds: e.Feeds(host.Host)})
		}
	}
	slices.SortFunc(e.Listed, func(a, b result.Listed) int { return a.Compare(b.Host) })
	return nil
}

// newGroup returns a group of the result, without its members.
func newGroup(g *draft) result.Group {
	r := result.Group{Facts: g.Facts, Pairs: g.pairsOf(g.Group)}
	if centre := g.Centre(); centre != nil {
		r.Centre = centre.Pseudonym
	}
	return r
}

// newMembers returns those of a group that is observed.
func newMembers(g *draft) []result.Member {
	members := make([]result.Member, len(g.Members))
	kind, centre := all.KindOf(g.Kind), g.Centre()
	for i, m := range g.Members {
		members[i] = result.Member{Host: m.Host, Generation: m.Generation, Listed: m.Seed, Role: kind.Others, Observed: g.Observed[i]}
		if centre != nil && m.Host == centre.Host {
			members[i].Role = kind.Centre.Role
		}
		if g.Campaign.IsServer(m.Host) {
			members[i].Role = finding.Server
		}
		if g.Ranks != nil {
			members[i].Rank = g.Ranks[i]
		}
	}
	return members
}

// ownMembers observes the members of a group that this node has.
func (e *computation) ownMembers(g *observedGroup) []placed[result.Observed] {
	own := g.located(e.View)
	observed := make([]placed[result.Observed], len(own))
	parallel.For(len(own), runtime.GOMAXPROCS(0), func(_, i int) {
		observed[i] = placed[result.Observed]{own[i].Place, e.observeMember(g, own[i].Value)}
	})
	return slices.DeleteFunc(observed, func(o placed[result.Observed]) bool { return o.Value == result.Observed{} })
}

// ownListed observes the listed hosts that this node owns.
func (e *computation) ownListed() (own []result.Member) {
	for _, x := range e.Seeds {
		if e.View.Owns(x) {
			own = append(own, result.Member{Host: e.View.Host(x), Generation: e.View.Generation(x), Listed: true, Observed: e.observeHost(x)})
		}
	}
	return own
}

// takeObserved adds up what each node observed of a group's members.
func (e *computation) takeObserved(g *draft, sent [][]placed[result.Observed]) error {
	if g.isRepeated {
		return nil
	}
	g.Observed = make([]result.Observed, len(g.Members))
	return addUp(g.Observed, sent, e.addObserved)
}

// setMembers gives a group the members of its draft, and counts the customers.
func (e *computation) setMembers(g *result.Group, d *draft) {
	if d.members == nil {
		d.members = newMembers(d)
	}
	g.Members = d.members
	customers := 0
	for _, o := range d.Observed {
		if o.Customer {
			customers++
		}
	}
	if e.CustomersKnown {
		g.SetCustomers(customers)
		g.AllCustomers = e.in.Customers()
	}
}

// isValidAt reports whether the epoch of a slice can have observed something.
func isValidAt(o *result.Observed, s flow.Slice) bool {
	hasRanks := round.InBounds(o.ClientRank, o.ServerRank, o.ClientShare, o.ServerShare)
	hasCounts := min(o.Partners, o.ListedPeers) >= 0 && max(o.Partners, o.ListedPeers) <= math.MaxInt32
	return hasRanks && hasCounts && o.Peering <= result.Serving && o.LastSent <= s
}

func (e *computation) checkMembers(m membersMessage) error {
	if len(m.Groups) != len(e.Groups) {
		return fmt.Errorf("members of %d groups, want %d", len(m.Groups), len(e.Groups))
	}
	isInvalid := func(o result.Observed) bool { return !isValidAt(&o, e.Slice) }
	for i, members := range m.Groups {
		if slices.ContainsFunc(members, func(m placed[result.Observed]) bool { return isInvalid(m.Value) }) {
			return fmt.Errorf("a member of group %d is out of bounds", i+1)
		}
	}
	if slices.ContainsFunc(m.Listed, func(l result.Member) bool { return isInvalid(l.Observed) }) {
		return errors.New("a listed host is out of bounds")
	}
	return nil
}
