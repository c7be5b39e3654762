package seeds

import (
	"cmp"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/cidr"
	"github.com/flowhound/flowhound/internal/config"
	"github.com/flowhound/flowhound/internal/flow"
)

// Exempt has, by the kind of a finding, the hosts that it never accuses. The collector passes any
// kind on to the detector, because only the detector's rules define the kinds. The program that
// reads the configuration must reject unknown kinds. An item is a prefix or a subscriber.
type Exempt map[string][]config.Prefix

// ExemptKinds are the findings that a host could be exempt from in release 0.4.0, ascending.
//
// Deprecated: use Exemptions of package detector/finding/all.
var ExemptKinds = []string{"brute-force", "c2", "flood", "scan", "spam"}

// maxExempt leaves room for two pseudonyms of each host.
const maxExempt = wire.MaxSeeds / 2

// CheckKind returns an error unless a kind is one of [ExemptKinds].
//
// Deprecated: use CheckExemption of package detector/finding/all.
func CheckKind(kind string) error {
	if !slices.Contains(ExemptKinds, kind) {
		return fmt.Errorf("kind %q: want one of %s", kind, strings.Join(ExemptKinds, ", "))
	}
	return nil
}

// Validate reports a kind that is not one of [ExemptKinds].
//
// Deprecated: use CheckExemption of package detector/finding/all.
func (e Exempt) Validate(_ int) error {
	for _, kind := range slices.Sorted(maps.Keys(e)) {
		if err := CheckKind(kind); err != nil {
			return err
		}
	}
	return nil
}

// Add exempts an address, a prefix or subscriber:NAME from a kind of finding.
func (e Exempt) Add(kind, item string) error {
	host, err := config.ParseHost(item)
	if err != nil {
		return err
	}
	if len(host.Subscriber) > subscribers.MaxText {
		return fmt.Errorf("a subscriber's name of %d bytes, want at most %d", len(host.Subscriber), subscribers.MaxText)
	}
	e[kind] = append(e[kind], host)
	return nil
}

// checkNames reports more names than the log has room for beside the prefixes.
func (e Exempt) checkNames() error {
	const maxNames = maxExempt / 2
	names := 0
	for kind, items := range e {
		names += len(items) - len(e.Prefixes(kind))
	}
	if names > maxNames {
		return fmt.Errorf("exempt: %d subscribers, want at most %d", names, maxNames)
	}
	return nil
}

// Subscribers returns the subscribers that are exempt from a kind of finding by name.
func (e Exempt) Subscribers(kind string, namer pseudonym.Namer) (named []flow.Addr) {
	for _, host := range e[kind] {
		if host.Subscriber != "" {
			named = append(named, namer.Subscriber(subscribers.Canonical(host.Subscriber)))
		}
		if subscribers.Canonical(host.Subscriber) != host.Subscriber { // as a table of 0.5.0 has it
			named = append(named, namer.Subscriber(host.Subscriber))
		}
	}
	return named
}

// Prefixes returns the prefixes that are exempt from a kind of finding.
func (e Exempt) Prefixes(kind string) []config.Prefix {
	isName := func(host config.Prefix) bool { return host.Subscriber != "" }
	return slices.DeleteFunc(slices.Clone(e[kind]), isName)
}

func (e Exempt) add(kind string, p netip.Prefix) { e[kind] = append(e[kind], config.Prefix{Prefix: p}) }

// split returns the prefixes whose hosts are all named in the log, the others with their kinds, and
// how many hosts of those the log has room for. If not all prefixes fit, the smallest ones get up to
// half of the room, and so they do if subscribers need room. Hosts are told apart by so many bits of an
// IPv6 address. A named subscriber becomes a whole prefix of one host.
func (e Exempt) split(ipv6Prefix int, s Subscribers) (whole Exempt, watched *cidr.Table[[]string], room int) {
	type exemption struct {
		kind   string
		prefix netip.Prefix
		hosts  int
	}
	var all []exemption
	needed := 0
	whole, watched, room = Exempt{}, new(cidr.Table[[]string]), maxExempt
	for _, kind := range slices.Sorted(maps.Keys(e)) {
		for _, subscriber := range e.Subscribers(kind, s.Namer) {
			whole.add(kind, alone(subscriber.NetIP()))
			room--
		}
		for _, p := range e.Prefixes(kind) {
			hosts := 1 << min(hostBits(p.Prefix, ipv6Prefix), 30)
			all = append(all, exemption{kind, p.Prefix, hosts})
			needed += hosts
		}
	}
	reserved := 0
	if needed > room || s.Table != nil {
		reserved = maxExempt / 2
	}
	slices.SortStableFunc(all, func(a, b exemption) int { return cmp.Compare(a.hosts, b.hosts) })
	for _, x := range all {
		if room-x.hosts >= reserved {
			whole.add(x.kind, x.prefix)
			room -= x.hosts
			continue
		}
		network := Cut(x.prefix, ipv6Prefix)
		kinds, _ := watched.Get(network)
		watched.Insert(network, append(kinds, x.kind))
	}
	return whole, watched, room
}

// hosts returns the exempt hosts by the names that each permuter gives them. After a key rotation
// the window has a host by its former pseudonym for a day, and a mail relay would be a spammer.
func (e Exempt) hosts(permuters []*pseudonym.Permuter) map[string][]wire.Host {
	all := map[string][]wire.Host{}
	for kind := range e {
		prefixes := e.Prefixes(kind)
		for _, p := range permuters {
			if len(prefixes) > 0 {
				all[kind] = append(all[kind], hostsOf(prefixes, p)...)
			}
		}
	}
	return all
}
