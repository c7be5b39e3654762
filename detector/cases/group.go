package cases

import (
	"math"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/all"
	"github.com/flowhound/flowhound/internal/flow"
)

// Group is what one epoch found of hosts that belong together.
type Group struct {
	// Facts describe it. In groups of the release before there are few until they are seen again.
	finding.Facts
	// Members has its hosts in canonical order, or the first ones of very many.
	Members Members
	// Pairs are those that are linked, as places in Members, by the later place, then the earlier
	// one: what is cut off leaves all pairs among the first hosts.
	Pairs Pairs
	// Ports are the services that the Pairs use, the most used first.
	Ports []Port
	// Feeds are the names of the lists that have known bots among the hosts, ascending.
	Feeds []string `json:",omitempty"`
	// Centre is the host that all others are linked with, zero if the kind has none.
	Centre flow.Pseudonym `json:",omitzero"`
	// FoldedServers are the listed servers whose clients are folded into a group with the key
	// [finding.Others]. It is nil if they are too many.
	FoldedServers []flow.Pseudonym `json:",omitempty"`
	// ListedHosts are the first members that a feed lists, in the group of a search.
	ListedHosts []flow.Host `json:",omitempty"`
	// JoinedAddresses are those whose subscribers are members, in a group that rests on feed entries.
	JoinedAddresses []JoinedAddress `json:",omitempty"`
	// SearchedAt is the slice of the search that found it, 0 for the group of a rule.
	SearchedAt flow.Slice `json:",omitzero"`
}

// Role returns the name that the kind has for a host, "" unless it is the centre.
func (g *Group) Role(m Member) string {
	if m.Host.Pseudonym != g.Centre {
		return ""
	}
	return all.KindOf(g.Kind).Centre.Name
}

// ActsAs returns the role of a host.
func (g *Group) ActsAs(m Member) finding.Role { return g.roleIn(all.KindOf(g.Kind), m) }

// roleIn is ActsAs for a caller that has looked up the group's kind.
func (g *Group) roleIn(k *finding.Kind, m Member) finding.Role {
	switch {
	case m.Host.Pseudonym == g.Centre && k.Centre.Role != "":
		return k.Centre.Role
	case g.Campaign.IsServer(m.Host):
		return finding.Server
	}
	return k.Others
}

// anchor returns a host to look the group up by: its centre, as two fans may have all other hosts in
// common, or else its first host.
func (g *Group) anchor() flow.Host {
	isCentre := func(m Member) bool { return m.Host.Pseudonym == g.Centre }
	return g.Members[max(0, slices.IndexFunc(g.Members, isCentre))].Host
}

// isTarget reports whether a host is a server or the victim of the others.
func (g *Group) isTarget(m Member) bool {
	if m.Host.Pseudonym == g.Centre {
		return g.ActsAs(m) != finding.Bot
	}
	return g.Campaign.IsServer(m.Host)
}

// Members are hosts in canonical order.
type Members []Member

// Pairs are pairs of places.
type Pairs [][2]uint32

// Member is a host of a group.
type Member struct {
	Host       flow.Host
	Generation flow.Generation
	Customer   bool         // it is within the customer prefixes; false if none are known
	Since      flow.Slice   // when it joined; a case knows it, a group does not
	Last       flow.Slice   // of a host that left: when it was there last
	Contact    flow.Slice   // when it sent to the others last, as far as an epoch told
	First      flow.Slice   // the Contact with which it joined, 0 if no epoch told it
	Flow       flow.OwnFlow // the newest known one that it sent in the group, in the slice Contact
}

// Port is a service and the number of pairs that use it.
type Port struct {
	Proto  uint8 // IP protocol number: 6 is TCP, 17 UDP
	Number uint16
	Links  int
}

// MaxPairs is how many pairs are kept of one group.
const MaxPairs = 1 << 12

// Bounds of what else is kept of it.
const (
	maxMembers  = 1 << 18
	maxPorts    = 16
	maxEvidence = 16
	maxFeeds    = 16
	maxSentence = 256 // bytes
)

// cut returns the group within the bounds, with pairs, ports and evidence of its
// own: what is cut off must not stay in memory.
func (g Group) cut() Group {
	g.Hosts = max(g.Hosts, len(g.Members))
	g.Members = g.Members[:min(len(g.Members), maxMembers)]
	n, _ := slices.BinarySearchFunc(g.Pairs, len(g.Members), func(p [2]uint32, n int) int { return int(p[1]) - n })
	g.Pairs = slices.Clone(g.Pairs[:min(n, MaxPairs)])
	g.JoinedAddresses = slices.Clone(g.JoinedAddresses[:min(len(g.JoinedAddresses), maxMembers)])
	g.Ports = slices.Clone(g.Ports[:min(len(g.Ports), maxPorts)])
	g.Feeds = slices.Clone(g.Feeds[:min(len(g.Feeds), maxFeeds)])
	g.Evidence = slices.Clone(g.Evidence[:min(len(g.Evidence), maxEvidence)])
	for i, s := range g.Evidence {
		g.Evidence[i] = strings.ToValidUTF8(s[:min(len(s), maxSentence)], "")
	}
	if !(math.Abs(g.Gain) <= math.MaxFloat64) {
		g.Gain = math.MaxFloat64
	}
	return g
}

// weight is what a group takes of the memory for all, in hosts and pairs.
func (g *Group) weight() int { return len(g.Members) + len(g.Pairs) + len(g.JoinedAddresses) }

// comparable returns how many hosts of g the other group would name if it had
// them: all, or those up to its last if it names only its first hosts.
// Pseudonyms are random, so these are a fair sample.
func (g *Group) comparable(other *Group) int {
	if other.Hosts == len(other.Members) || len(other.Members) == 0 {
		return len(g.Members)
	}
	n, found := find(g.Members, other.Members[len(other.Members)-1].Host)
	if found {
		n++
	}
	return n
}

// customers returns how many of the hosts are customers.
func (ms Members) customers() (n int) {
	for _, m := range ms {
		if m.Customer {
			n++
		}
	}
	return n
}

// canonical reports whether hosts are in their order, each once.
func (ms Members) canonical() bool {
	for i := 1; i < len(ms); i++ {
		if ms[i-1].Host.Compare(ms[i].Host) >= 0 {
			return false
		}
	}
	return true
}

// find returns the place of a host in a list, or where it would stand.
func find(members []Member, h flow.Host) (place int, found bool) {
	return slices.BinarySearchFunc(members, h, func(m Member, h flow.Host) int { return m.Host.Compare(h) })
}
