package seeds

import (
	"fmt"
	"net/netip"
	"sync"

	"github.com/flowhound/flowhound/collector/seeds/feed"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/cidr"
)

// Entry is a host or a network of a feed, with the fields of its [wire.Seed].
type Entry struct {
	Prefix       netip.Prefix
	Role         wire.Role
	Port         uint16 // of a C2 server only
	Family       string
	Doubt        wire.Doubt
	Since, Until uint32
	// IsReport says that the entry lists only its address: [Reports] finds the subscribers of its rows.
	IsReport bool
	// isOutside says that a report is about no customer, so that its host becomes a seed only when it is seen.
	isOutside bool
}

// entries gives what a file states its role in this feed. What cannot be a C2 server is left out of
// a C2 feed and counted in skipped, and has no role in a feed without one; warn is told how many these are.
func (f Feed) entries(stated []feed.Entry, skipped map[string]int, warn func(error)) []Entry {
	entries, families := make([]Entry, 0, len(stated)), map[string]string{}
	var refused [len(objections)]int
	unreadablePorts := 0
	for _, s := range stated {
		if f.Role == wire.Shared {
			entries = append(entries, Entry{Prefix: s.Prefix, Role: wire.Shared})
			continue
		}
		e := Entry{Prefix: s.Prefix, Role: f.roleOf(s.Role), Doubt: s.Doubt, Since: s.Since, Until: s.Until}
		if e.Doubt == wire.UncertainPort && e.Role != wire.C2 { // only a C2 server's port counts
			e.Doubt = ""
		}
		if e.Doubt == wire.UncertainPort {
			unreadablePorts++
		}
		if e.Role == wire.C2 {
			if why, ok := objection(e.Prefix); !ok {
				e.Port = s.Port
			} else if refused[why]++; f.Role == wire.C2 {
				skipped[objections[why].reason]++
				continue
			} else {
				e.Role = ""
			}
		}
		var known bool
		if e.Family, known = families[s.Family]; !known {
			e.Family = feed.FamilyOf(s.Family)
			families[s.Family] = e.Family
		}
		entries = append(entries, e)
	}
	for why, n := range refused {
		if n > 0 {
			warn(fmt.Errorf("%s: not used as a C2 server: %s (%d in all)", f.Path, objections[why].text, n))
		}
	}
	if unreadablePorts > 0 {
		warn(fmt.Errorf("%s: a port that cannot be read, so the entry gives only hints: want a number, a list or a range (%d in all)", f.Path, unreadablePorts))
	}
	return entries
}

// roleOf returns the role of an entry that states one, or none. A host that serves malware is often
// shared hosting or a CDN: a connection to it proves nothing.
func (f Feed) roleOf(stated feed.Role) wire.Role {
	switch {
	case f.Role == wire.Infected, stated == feed.Bot, stated == feed.Attacker:
		return wire.Infected
	case stated == feed.Distribution:
		return ""
	case stated == feed.C2:
		return wire.C2
	}
	return f.Role
}

// The shortest prefixes of a network of C2 servers. A wider one is a provider, whose other servers
// have innocent clients.
const (
	leastC2Bits4 = 20
	leastC2Bits6 = 48
)

// objections are the reasons why an entry is no C2 server. One such mistake in a feed would accuse
// thousands of customers.
var objections = [...]struct {
	reason  string // in the state of a feed
	text    string
	applies func(netip.Prefix) bool
}{
	{"too-large", fmt.Sprintf("a prefix shorter than /%d, or /%d for IPv6", leastC2Bits4, leastC2Bits6), func(p netip.Prefix) bool {
		return p.Bits() < leastC2Bits4 || p.Addr().Is6() && p.Bits() < leastC2Bits6
	}},
	// RFC 6890, less those that no feed can list and those for documentation and benchmarks, with
	// which operators test.
	{"special-purpose", "a private, shared or other special-purpose address", overlaps(
		"10.0.0.0/8", "100.64.0.0/10", "172.16.0.0/12", "192.0.0.0/24", "192.88.99.0/24", "192.168.0.0/16",
		"::/8", "100::/64", "2001::/23", "fc00::/7")},
	// Malware uses them as everybody does, so sandboxes report them.
	{"public-resolver", "a public DNS resolver", overlaps(
		"1.0.0.1/32", "1.1.1.1/32", "8.8.4.4/32", "8.8.8.8/32", "9.9.9.9/32", "149.112.112.112/32", "208.67.220.220/32", "208.67.222.222/32",
		"2001:4860:4860::/64", "2606:4700:4700::/64", "2620:fe::/64")},
}

// objection returns the place of the first of the objections that applies.
func objection(p netip.Prefix) (why int, ok bool) {
	for why, o := range objections {
		if o.applies(p) {
			return why, true
		}
	}
	return 0, false
}

func overlaps(networks ...string) func(netip.Prefix) bool {
	table := sync.OnceValue(func() *cidr.Set {
		t := new(cidr.Set)
		for _, text := range networks {
			t.Insert(netip.MustParsePrefix(text))
		}
		return t
	})
	return func(p netip.Prefix) bool { return table().OverlapsPrefix(p) }
}
