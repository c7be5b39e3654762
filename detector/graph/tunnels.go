package graph

import "github.com/flowhound/flowhound/internal/flow"

// Firewalls let DNS and NTP pass, so malware runs tunnels on their ports. Such a link is no visit. Either its server
// takes no lookups at all, or the link uploads, which no lookup does.

// IsForLookups reports whether it is the layer of DNS or of NTP.
func (l Layer) IsForLookups() bool { return l == Names || l == Time }

// Offers reports whether a server may be what the ports of a layer say. Only DNS and NTP have a test: [TakesLookups].
func (v *View) Offers(server Vertex, l Layer) bool {
	return !l.IsForLookups() || v.Has(server, TakesLookups)
}

// isUpload reports whether a host sent too much for lookups, on a link with so many bytes.
func isUpload(b Balance, bytes uint64, rate flow.Rate) bool {
	const fullPayload = 900 // of one packet; a padded query has less
	return b.SentMost() && b.Surplus(bytes, rate) >= fullPayload
}

// uploads is [isUpload] for the host that calls in the pair at a place.
func (ps *pairs) uploads(local uint32) bool {
	p := &ps.entries[local]
	_, bytes := p.unpack()
	return isUpload(ps.balance(local, p.calling()), bytes, p.sampling())
}

// IsTunnel reports whether the host uploads on a port of DNS or NTP.
func (l *Outbound) IsTunnel() bool {
	return isUpload(l.Balance, uint64(l.Bytes), l.Rate) && LayerOf(l.Proto, l.Port).IsForLookups()
}

// isTunnel is [Outbound.IsTunnel] for the host that calls.
func (f *foundPair) isTunnel() bool { return f.peer.Layer().IsForLookups() && f.pairs.uploads(f.local) }

// markLookup adds the marks of the pair at a place, which is on a port of DNS or NTP.
func (ps *pairs) markLookup(to *dealtPair, local uint32) {
	const overTLS = 853 // RFC 7858
	p := &ps.entries[local]
	if p.proto != tcp || p.port == overTLS {
		to.marks[1-p.calling()] |= lookupMark
	}
	if ps.uploads(local) {
		to.marks[loEnd] |= tunnelMark
		to.marks[hiEnd] |= tunnelMark
	}
}
