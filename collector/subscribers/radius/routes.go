package radius

import (
	"net"
	"net/netip"
	"slices"
	"strings"
)

// ppp is a value of Framed-Protocol (RFC 2865 §5.7).
const ppp = 1

// shortestRoute returns the length of the largest prefix that is routed to one line. Behind a larger one
// are other people's customers, or it is a mistake.
func shortestRoute(a netip.Addr) int {
	if a.Is4() {
		return 22
	}
	return 44
}

// routes returns the prefixes that are routed to a session. assigned are its other ones, and framed is its
// IPv4 address, if it has one.
func (r *record) routes(held holdings, assigned []netip.Prefix, framed netip.Addr) (routes []netip.Prefix) {
	for _, value := range held.values(framedRoute) {
		p, gateway := parseRoute(text(value))
		isOwnGateway := slices.ContainsFunc(assigned, func(own netip.Prefix) bool { return own.Contains(gateway) })
		leadsElsewhere := isAssigned(gateway) && !isOwnGateway
		if !p.IsValid() || !isAssigned(p.Addr()) || p.Bits() < shortestRoute(p.Addr()) || leadsElsewhere {
			r.invalid = true
			continue
		}
		routes = append(routes, p)
	}
	for _, value := range held.values(framedNetmask) {
		bits, ok := maskLength(address(value, 4))
		p := netip.PrefixFrom(framed, bits)
		if ok && isAssigned(p.Masked().Addr()) && isOwnNetwork(p, held.says(framedProtocol, ppp)) {
			routes = append(routes, p.Masked())
		}
	}
	return routes
}

// parseRoute reads "PREFIX GATEWAY METRIC" (RFC 2865 §5.22, RFC 3162 §2.5), or Cisco's "ADDRESS NETMASK
// GATEWAY". What is missing is the zero value. Without a length it returns one address: the RFC means its
// whole class A, B or C network, and routers differ.
func parseRoute(route string) (p netip.Prefix, gateway netip.Addr) {
	words := strings.Fields(route)
	addressAt := func(i int) netip.Addr {
		if i >= len(words) {
			return netip.Addr{}
		}
		a, _ := netip.ParseAddr(words[i])
		return a.WithZone("")
	}
	if len(words) == 0 {
		return p, gateway
	}
	if p, err := netip.ParsePrefix(words[0]); err == nil {
		return p.Masked(), addressAt(1)
	}
	network := addressAt(0)
	if bits, ok := maskLength(addressAt(1)); ok && network.Is4() {
		return netip.PrefixFrom(network, bits).Masked(), addressAt(2)
	}
	return netip.PrefixFrom(network, network.BitLen()), addressAt(1)
}

// maskLength returns the length of an IPv4 netmask other than 0.0.0.0.
func maskLength(mask netip.Addr) (bits int, ok bool) {
	if !mask.Is4() {
		return 0, false
	}
	bits, _ = net.IPMask(mask.AsSlice()).Size()
	return bits, bits > 0
}

// isOwnNetwork reports whether Framed-IP-Address with Framed-IP-Netmask is a network of the line. With IPoE
// the mask is that of a subnet that many lines share, and many servers send 255.255.255.0 to all.
func isOwnNetwork(p netip.Prefix, isPPP bool) bool {
	const (
		tooSmallToShare = 29
		smallerThanPool = 27
	)
	isNetworkAddress := p == p.Masked() // which no host of a shared subnet has
	return p.Bits() >= tooSmallToShare || p.Bits() >= smallerThanPool && (isPPP || isNetworkAddress)
}
