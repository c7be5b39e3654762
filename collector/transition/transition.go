// Package transition tells hosts apart where IPv4 travels over IPv6. Behind NAT64 (RFC
// 6146) all IPv4 servers are in one /64, so each counts by the address that it embeds.
// With DS-Lite (RFC 6333), lw4o6 (RFC 7596) and MAP (RFC 7597, RFC 7599) customers share
// IPv4 addresses, so each counts by its IPv6 end of the softwire.
package transition

import (
	"encoding/binary"
	"net/netip"
	"slices"

	"github.com/flowhound/flowhound/internal/cidr"
	"github.com/flowhound/flowhound/internal/flow"
)

// Rules are those of one network. The nil value knows what needs no configuration. They
// are safe for concurrent use.
type Rules struct {
	nat64  cidr.Table[int] // the length of each prefix, in bytes
	relays []flow.Addr
	maps   cidr.Table[*Mapping] // by IPv4 prefix
}

// New returns the rules of a valid configuration.
func New(cfg Config) *Rules {
	if len(cfg.NAT64Prefixes)+len(cfg.BorderRelays)+len(cfg.MAPRules) == 0 {
		return nil
	}
	r := new(Rules)
	for _, p := range cfg.NAT64Prefixes {
		r.nat64.Insert(p, p.Bits()/8)
	}
	for _, a := range cfg.BorderRelays {
		r.relays = append(r.relays, flow.AddrFrom(a))
	}
	for _, m := range cfg.MAPRules {
		r.maps.Insert(m.ipv4, &m)
	}
	return r
}

// Apply gives the hosts of records their own addresses. It returns how many records have
// an address that all customers of DS-Lite share, because their tunnel was not seen.
func (r *Rules) Apply(records []flow.Record) (unresolved int) {
	mapped := r != nil && r.maps.Size() > 0
	for i := range records {
		x := &records[i]
		if !x.Src.Is4() || !x.Dst.Is4() {
			r.translate(&x.Src)
			r.translate(&x.Dst)
		}
		if isB4(&x.Src) || isB4(&x.Dst) {
			unresolved++
		}
		if mapped {
			r.resolve(&x.Src, x.SrcPort, x.Proto)
			r.resolve(&x.Dst, x.DstPort, x.Proto)
		}
	}
	return unresolved
}

// Unresolved explains the records that [Rules.Apply] counts.
const Unresolved = "have an address in 192.0.0.0/29, which all DS-Lite customers share, so these customers count as one host: " +
	"export sampled packets with both IP headers, or the AFTR's log with the IPv6 source"

// The first 64 bits of 64:ff9b::/96 (RFC 6052 §2.1), and the first 48 of 64:ff9b:1::/48
// (RFC 8215).
const (
	wellKnown = 0x0064_ff9b_0000_0000
	localUse  = 0x0064_ff9b_0001
)

// translate puts the IPv4 address in place of an IPv6 address that embeds it (RFC 6052 §2.2).
func (r *Rules) translate(a *flow.Addr) {
	at, ok := 0, false
	if r != nil && r.nat64.Size() > 0 && !a.Is4() {
		at, ok = r.nat64.Lookup(a.NetIP())
	}
	if !ok {
		// For local use any length is allowed, but only with 96 bits can the last three
		// bytes be set.
		high := binary.BigEndian.Uint64(a[:8])
		if (high != wellKnown || a[8]|a[9]|a[10]|a[11] != 0) && (high>>16 != localUse || a[13]|a[14]|a[15] == 0) {
			return
		}
		at = 12
	}
	ipv4 := flow.Addr{10: 0xff, 11: 0xff}
	for i := 12; i < 16; i, at = i+1, at+1 {
		if at == 8 { // bits 64 to 71 are reserved
			at++
		}
		ipv4[i] = a[at]
	}
	*a = ipv4
}

// resolve puts a customer of MAP in place of its IPv4 address.
func (r *Rules) resolve(a *flow.Addr, port uint16, proto uint8) {
	const tcp, udp = 6, 17
	if !a.Is4() {
		return
	}
	if m, ok := r.maps.Lookup(a.NetIP()); ok {
		if proto != tcp && proto != udp { // exporters put the type of ICMP there
			port = 0
		}
		m.resolve(a, port)
	}
}

// Softwire takes the addresses of an IPv4 packet and of the IPv6 packet around it, and puts
// the tunnel's end in place of a customer's IPv4 address. It reports whether it did: other
// tunnels are between routers, and the hosts are inside.
func (r *Rules) Softwire(src, dst, outerSrc, outerDst *flow.Addr) bool {
	if !src.Is4() || !dst.Is4() || outerSrc.Is4() || outerDst.Is4() {
		return false
	}
	from, to := r.isCustomer(src, outerSrc, dst, outerDst), r.isCustomer(dst, outerDst, src, outerSrc)
	if from {
		*src = *outerSrc
	}
	if to {
		*dst = *outerDst
	}
	return from || to
}

// home is where home routers number their hosts. Operators number no customers there,
// unlike in the other private ranges.
var home = netip.MustParsePrefix("192.168.0.0/16")

// isCustomer reports whether one side of a tunnel is a customer's.
func (r *Rules) isCustomer(inner, end, peer, peerEnd *flow.Addr) bool {
	switch {
	case end.IsZero() || r != nil && slices.Contains(r.relays, *end):
		return false
	case r != nil && slices.Contains(r.relays, *peerEnd):
		return true
	}
	return isB4(inner) || embeds(end, inner) || home.Contains(inner.NetIP()) && !peer.NetIP().IsPrivate()
}

// isB4 reports whether an address is a customer's in 192.0.0.0/29 (RFC 6333 §5.7, RFC 7335).
// The first one there is the AFTR's.
func isB4(a *flow.Addr) bool {
	return binary.BigEndian.Uint32(a[12:])-0xc0000002 < 6 && a.Is4()
}

// embeds reports whether the interface id of a tunnel's end has an IPv4 address, as those of
// MAP and lw4o6 have (RFC 7597 §6, RFC 7596 §5.1). Networks that follow an earlier draft of
// MAP have it one byte earlier.
func embeds(end, ipv4 *flow.Addr) bool {
	id, a := binary.BigEndian.Uint64(end[8:]), uint64(binary.BigEndian.Uint32(ipv4[12:]))
	return a != 0 && (id>>16 == a || id>>24 == a)
}
