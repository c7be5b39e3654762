// Package truth compares what FlowHound says of a network with what is known of its hosts. The
// tables about detection are printed from its counts.
//
//	generator or label file ─► Truth ──┐
//	                                   ├─► Score
//	window ─► epoch ─────────► Report ─┘
package truth

import (
	"maps"
	"net/netip"
	"slices"
	"strings"
)

// Class says whether a host is infected.
type Class int

// The classes. A host of the class Unknown was not watched.
const (
	Unknown Class = iota
	Benign
	Bot
)

// Label is what is known of one host. The zero value is the label of an unknown host.
type Label struct {
	Class Class
	// Name is the family of a bot. A benign host may be named after the program that it runs.
	Name string
	// Uncounted marks a host that FlowHound neither has to find nor is blamed for, such as a bot in a
	// feed or a bot outside the network. The host still helps to decide whether a case is true.
	Uncounted bool
}

// Harmless is the name that label files give to benign hosts.
const Harmless = "harmless"

// Named returns the label that a name in a label file stands for.
func Named(name string) Label {
	if strings.EqualFold(name, Harmless) {
		return Label{Class: Benign, Name: Harmless}
	}
	return Label{Class: Bot, Name: name}
}

// Truth holds the labels of single hosts and of whole networks. The label of a host takes precedence
// over the label of its network. Addresses are compared as they are given, so a caller with IPv6
// hosts cuts them as the collector does. A Truth is not safe for concurrent changes.
type Truth struct {
	hosts    map[netip.Addr]Label
	networks []network
}

type network struct {
	prefix netip.Prefix
	label  Label
}

// New returns a Truth in which all hosts are unknown.
func New() *Truth { return &Truth{hosts: map[netip.Addr]Label{}} }

// Set labels a host, and replaces any label that the host had.
func (t *Truth) Set(host netip.Addr, l Label) { t.hosts[host] = l }

// Add labels a network, or a single host unless the host is labelled as a bot already. Where networks
// overlap, the network that was added first decides.
func (t *Truth) Add(hosts netip.Prefix, l Label) {
	switch {
	case !hosts.IsSingleIP():
		t.networks = append(t.networks, network{hosts, l})
	case !t.IsBot(hosts.Addr()):
		t.Set(hosts.Addr(), l)
	}
}

// AddRest labels all hosts that have no other label as benign and uncounted. A case is then true only
// if bots are the majority of all its hosts.
func (t *Truth) AddRest() {
	rest := Label{Class: Benign, Uncounted: true}
	t.Add(netip.PrefixFrom(netip.IPv4Unspecified(), 0), rest)
	t.Add(netip.PrefixFrom(netip.IPv6Unspecified(), 0), rest)
}

// Of returns the label of a host.
func (t *Truth) Of(host netip.Addr) Label {
	if l, ok := t.hosts[host]; ok {
		return l
	}
	for _, n := range t.networks {
		if n.prefix.Contains(host) {
			return n.label
		}
	}
	return Label{}
}

// IsBot reports whether a host is a bot, counted or not.
func (t *Truth) IsBot(host netip.Addr) bool { return t.Of(host).Class == Bot }

// Names reports whether a host has a label of its own, and not only that of its network.
func (t *Truth) Names(host netip.Addr) bool {
	_, ok := t.hosts[host]
	return ok
}

// Prefixes returns the labelled hosts in their order, and then the labelled networks.
func (t *Truth) Prefixes() (all []netip.Prefix) {
	for _, host := range slices.SortedFunc(maps.Keys(t.hosts), netip.Addr.Compare) {
		all = append(all, netip.PrefixFrom(host, host.BitLen()))
	}
	for _, n := range t.networks {
		all = append(all, n.prefix)
	}
	return all
}

// Makeup counts the hosts of a class among some hosts, by name.
func (t *Truth) Makeup(hosts []netip.Addr, of Class) map[string]int {
	counts := map[string]int{}
	for _, host := range hosts {
		if l := t.Of(host); l.Class == of {
			counts[l.Name]++
		}
	}
	return counts
}
