package decode

import (
	"cmp"
	"hash/maphash"
	"net/netip"

	"github.com/flowhound/flowhound/internal/flow"
)

// inside is whose a port of a shared address is while he talks to one peer.
type inside struct {
	outside, customer flow.Addr // outside is zero where only ports were told
	port              uint16
}

// Translations gives both halves of a translated flow to the customer. A NAT changes his
// address in what he sends, and changes it back in what he gets. Most exporters tell the
// addresses as they came in, and what the NAT made of them: then the customer is the
// source as it came in, or the destination as it went out. Where that is not told, what he
// sent tells it.
//
// E tells exporters apart. The zero value is ready, and is not safe for concurrent use.
type Translations[E comparable] struct {
	insides  recent[inside]   // by peerKey
	outsides recent[struct{}] // by addressKey: addresses that a NAT puts in place of others
}

func (s *dataSet) undoNAT(flows []flow.Record) {
	made := s.scratch[:len(flows)]
	s.read(made, s.template.Translated)
	for i := range flows {
		if s.translations.Learn(s.exporter, &flows[i], &made[i]) {
			s.exporter.translates = true
		}
	}
	for i := range flows {
		s.translations.Undo(s.exporter, &flows[i], &made[i])
	}
}

// Learn notes what a NAT made of the source of a record, and reports whether that differs.
// made has the translated addresses and ports, zero for those that are not told.
func (t *Translations[E]) Learn(exporter E, r, made *flow.Record) bool {
	outside, port := made.Src, cmp.Or(made.SrcPort, r.SrcPort)
	changed := outside != r.Src
	if unspecified(&outside) {
		outside, changed = flow.Addr{}, port != r.SrcPort
	}
	if !changed || unspecified(&r.Src) {
		return false
	}
	t.outsides.put(addressKey(exporter, &outside), struct{}{})
	t.insides.put(peerKey(exporter, &r.Dst, r.DstPort, port, r.Proto), inside{outside, r.Src, r.SrcPort})
	return true
}

// Undo gives a record the destination that a NAT made of it, if that is the customer's.
func (t *Translations[E]) Undo(exporter E, r, made *flow.Record) {
	if !unspecified(&made.Dst) && made.Dst != r.Dst && t.isInside(exporter, &made.Dst, &r.Dst) {
		r.Dst, r.DstPort = made.Dst, cmp.Or(made.DstPort, r.DstPort)
	}
}

// isInside reports whether a is the customer's address, and not b, which a NAT made of it
// or it of a. FortiGates tell them the other way round.
func (t *Translations[E]) isInside(exporter E, a, b *flow.Addr) bool {
	if _, outside := t.outsides.get(addressKey(exporter, a)); outside {
		return false
	}
	return isPrivate(a) || !isPrivate(b)
}

// isPrivate reports whether an address is one of those behind NATs (RFC 1918, RFC 4193,
// RFC 6598).
func isPrivate(a *flow.Addr) bool {
	ip := a.NetIP()
	return ip.IsPrivate() || carrier.Contains(ip)
}

var carrier = netip.MustParsePrefix("100.64.0.0/10")

// FindInside puts the customer in place of the shared address that a record is sent to,
// if what he sent told that it is his.
func (t *Translations[E]) FindInside(exporter E, r *flow.Record) {
	v, ok := t.insides.get(peerKey(exporter, &r.Src, r.SrcPort, r.DstPort, r.Proto))
	if ok && (v.outside.IsZero() || v.outside == r.Dst) {
		r.Dst, r.DstPort = v.customer, v.port
	}
}

// addressKey returns a hash of an address of the exporter's network.
func addressKey[E comparable](exporter E, a *flow.Addr) uint64 {
	type key struct {
		exporter E
		addr     flow.Addr
	}
	return maphash.Comparable(flowSeed, key{exporter, *a})
}

// peerKey returns a hash of a peer outside and the port behind which a customer talks to
// it.
func peerKey[E comparable](exporter E, peer *flow.Addr, peerPort, port uint16, proto uint8) uint64 {
	type key struct {
		exporter       E
		peer           flow.Addr
		peerPort, port uint16
		proto          uint8
	}
	return maphash.Comparable(flowSeed, key{exporter, *peer, peerPort, port, proto})
}
