package keyholder

import (
	"fmt"
	"math/bits"
	"net/netip"
	"strings"

	"github.com/flowhound/flowhound/cmd/internal/xarf"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/internal/flow"
)

// maxLookupBits bounds the hosts of a prefix to 65,536: a /48 of /64s, or an IPv4 /16. Each is a request.
const maxLookupBits = 16

// parseHosts reads an address or a prefix.
func parseHosts(text string) (netip.Prefix, error) {
	p, err := netip.ParsePrefix(text)
	if a, errAddr := netip.ParseAddr(text); errAddr == nil {
		p, err = netip.PrefixFrom(a, a.BitLen()), nil
	}
	if err != nil {
		return p, fmt.Errorf("%q: want an IP address or a prefix", text)
	}
	const mapped = 96
	if p.Addr().Is4In6() && p.Bits() >= mapped {
		p = netip.PrefixFrom(p.Addr().Unmap(), p.Bits()-mapped)
	}
	return p.Masked(), nil
}

// hostsOf returns the hosts that lookup is asked for: a subscriber, or the hosts of a prefix and their present
// holders. several says whether that is a prefix of more than one host.
func (g register) hostsOf(text string) (hosts []lookedUp, several bool, err error) {
	named := lookedUp{Subscriber: text, addr: g.keys.Namer().Subscriber(text)}
	isKnown := g.table.Name(named.addr) != "" // a name may look like an address
	prefix, err := parseHosts(text)
	if err != nil && (isKnown || !isMistyped(text)) {
		return []lookedUp{named}, false, nil
	}
	if err != nil {
		return nil, false, err
	}
	addresses, err := hostsIn(g.keys, prefix)
	if err != nil {
		return nil, false, err
	}
	seen := map[flow.Addr]bool{named.addr: isKnown}
	if isKnown {
		hosts = append(hosts, named)
	}
	for _, p := range addresses {
		hosts = append(hosts, lookedUp{Host: xarf.Name(p), addr: flow.AddrFrom(p.Addr())})
		if h := g.table.Holder(p.Addr(), 0, 0, g.now); h.Name != "" && !seen[h.Subscriber] {
			seen[h.Subscriber] = true
			hosts = append(hosts, lookedUp{Host: xarf.Name(p), Subscriber: h.Name, addr: h.Subscriber})
		}
	}
	return hosts, len(addresses) > 1, nil
}

// isMistyped reports whether a text that is no address or prefix was hardly meant as a name.
func isMistyped(text string) bool {
	address, _, _ := strings.Cut(text, "/")
	_, err := netip.ParseAddr(address)
	_, _, errPseudonym := flow.ParsePseudonym(text)
	return text == "" || err == nil || errPseudonym == nil
}

// hostsIn returns the hosts of a prefix in their order, or the one host that contains it.
func hostsIn(keys *pseudonym.Keys, p netip.Prefix) ([]netip.Prefix, error) {
	first := hostOf(keys, p.Addr())
	open := max(first.Bits()-p.Bits(), 0)
	if open > maxLookupBits {
		return nil, fmt.Errorf("%s has too many hosts: want a /%d or longer; flowhound reveal --infected lists all infected customers", p, first.Bits()-maxLookupBits)
	}
	hosts := make([]netip.Prefix, 1<<open)
	for n := range uint(len(hosts)) {
		b := first.Addr().AsSlice()
		for rest := n; rest != 0; rest &= rest - 1 {
			bit := first.Bits() - 1 - bits.TrailingZeros(rest)
			b[bit/8] |= 0x80 >> (bit % 8)
		}
		a, _ := netip.AddrFromSlice(b)
		hosts[n] = netip.PrefixFrom(a, first.Bits())
	}
	return hosts, nil
}
