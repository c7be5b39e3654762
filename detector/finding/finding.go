// Package finding is the interface between an epoch and the detections, which are the packages
// below it. A detection reads a frozen [Window] and returns groups of hosts. It is a [Rule] if
// it can judge each host alone, else a [Search]. Package all lists them.
//
// Each group is of a [Kind], which says in words how sure it is that the group is a botnet. That
// its hosts are linked so often is no accident, as the gain tells, but who shares files or uses the same
// services is linked as well. So a person looks for signs: what speaks for a botnet, and what
// explains the group without one. Each has a reason in a protocol or in what people do, and none
// is guessed: what nobody has seen is no sign.
package finding

import (
	"slices"
	"time"

	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/detector/group"
	"github.com/flowhound/flowhound/detector/round"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Window is all that a detection may read. It is the same for files and for the appliance, and
// frozen, so that every detector of a log finds the same.
//
// A node of a ring has all links of the customers that it [Window.Owns], or of all its hosts if no customers
// are known. The links of an outside host are spread over the nodes: see [graph.View.InRing].
type Window struct {
	// View is the host graph: [graph.Rows.Of] lists a host's peers, each with its directions and one
	// [graph.Layer], that of the newest service they used. Ports and bytes are frozen
	// only in Activity: see [Window.Link], which holds for [graph.View.Link] too.
	View *graph.View
	// Chains are the access chains of the pairs that recur. Only a [Preparer] sees them.
	Chains []graph.Chain
	// Usual reports whether beacons to a server are in the baseline; nil if there is no baseline.
	Usual func(server flow.Host) bool
	Ring  *round.Ring
	// Activity has the outbound links of this node's customers, with ports and counters: see
	// [Window.Links]. Only a [Rule] and a [Reader] see it.
	Activity *graph.Activity
	Slice    flow.Slice                 // the last of the window
	End      func(flow.Slice) time.Time // tells when a slice ended; nil if the window has no times
	// Exempt has the collectors' exemptions from rules.
	Exempt map[string]wire.Rules
	// Families are those that the operator confirmed, as far as this node knows.
	Families []Family
	Verdicts Verdicts // as far as this node knows them
	// Witnesses are the hosts at which reporters saw bots, as far as this node knows them.
	Witnesses Witnesses
	Holders   Holders // as far as this node knows them

	// The nodes have agreed on these.
	Hosts   int             // on all nodes
	Seeds   []graph.Vertex  // the known bots in View, ascending
	Bots    []flow.Host     // the known bots on all nodes
	Probing []graph.Probing // by vertex; nil if it is not known. Only a [Search] sees it
	// IsWebPeer is [graph.View.IsWebPeer] by vertex; nil if Probing is.
	IsWebPeer []bool
	League    wire.League // what operators found together
	// ListedHosts are the hosts in View that a feed lists, ascending: the known bots, and those whose
	// entries give only hints or come from verdicts.
	ListedHosts []graph.Vertex
	// Feeds has what the feeds say of each listed host, ordered by the feed's name. An entry that has
	// ended within the window has no doubt: judge it at the time of a flow, with [wire.Seed.At].
	Feeds map[flow.Pseudonym][]wire.Seed

	// Popular are the listed and the proposed servers that customers use like legitimate ones, in canonical order. A rule
	// sets them.
	Popular []flow.Host

	// Deprecated: Roles and SharedPeers have no effect, because all nodes of a ring run the same release.
	Roles, SharedPeers bool

	network // what the nodes tell each other before they apply rules
}

// Listed returns what the feeds say of a host. A seed that was given by hand has its source as Feed.
func (w *Window) Listed(h flow.Host) []wire.Seed { return w.Feeds[h.Pseudonym] }

// IsSeed reports whether a host is a known bot.
func (w *Window) IsSeed(x graph.Vertex) bool {
	_, ok := slices.BinarySearch(w.Seeds, x)
	return ok
}

// IsListed reports whether a feed lists a host.
func (w *Window) IsListed(x graph.Vertex) bool {
	if w.listed != nil { // since the rules began
		return w.listed.Has(x)
	}
	_, ok := slices.BinarySearch(w.ListedHosts, x)
	return ok
}

// Acquit takes listed hosts out of the known bots. Only [Rule.Prepare] may call it, with the same
// hosts on all nodes.
func (w *Window) Acquit(hosts map[flow.Host]bool) {
	w.Seeds = slices.DeleteFunc(slices.Clone(w.Seeds), func(x graph.Vertex) bool { return hosts[w.View.Host(x)] })
	w.Bots = slices.DeleteFunc(slices.Clone(w.Bots), func(h flow.Host) bool { return hosts[h] })
}

// Owns reports whether this node owns a host.
func (w *Window) Owns(x graph.Vertex) bool { return w.View.Owns(x) }

// Member returns a host as the member of a group.
func (w *Window) Member(x graph.Vertex) group.Member {
	return group.Member{Host: w.View.Host(x), Generation: w.View.Generation(x)}
}

// Link returns what is known of the links between two hosts, and whether the first one
// calls. It is not frozen: it may describe a group, but must not decide who is in one.
func (w *Window) Link(x, y graph.Vertex) (l graph.Link, calls bool) {
	l, ok := w.View.Link(x, y)
	if ok {
		return l, l.Called
	}
	l, _ = w.View.Link(y, x)
	return l, !l.Called
}

// Search finds groups by how their hosts relate to each other. A value serves one window.
//
// All nodes of a ring must reach the same groups, by the same calls of [round.Gather] in the same
// order. A new call is a new form of the ring's messages, and takes a new ring.Release.
type Search interface {
	Kinds() []Kind
	// Find adds its groups to those of the searches before it, by [group.Result.With].
	Find(w *Window, found *Result) error
}

// Preparer is a Search that reads the access chains, which are freed before hosts are ranked.
type Preparer interface {
	Prepare(w *Window) error
}

// Reader is a Search that reads the activity and what the rules found, before the activity is freed. That has no
// flows, and bursts only of the customers that it flags.
type Reader interface {
	Read(w *Window, subjects []Subject) error
}

// Result is what the detections found in a window.
type Result struct {
	group.Result
	// Servers are those that many hosts beacon to, in a group or not: the baseline learns them.
	Servers []group.Member
}
