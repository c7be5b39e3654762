package flowfile

import (
	"math"
	"net/netip"

	"github.com/flowhound/flowhound/collector/decode/packet"
	"github.com/flowhound/flowhound/internal/flow"
)

// undoNAT gives a record that is sent to a NAT's public address to the customer, as the decoder does
// with the export that the file was made of.
func (f *File) undoNAT(v *values, r *flow.Record, from netip.Addr) {
	if v[natSource] != nil || v[natDestination] != nil || v[natSourcePort] != nil {
		made := flow.Record{Src: translatedAddress(v[natSource]), Dst: translatedAddress(v[natDestination])}
		made.SrcPort = translatedPort(v[natSourcePort])
		made.DstPort = translatedPort(v[natDestinationPort])
		f.learnNAT(from, r, &made)
	}
	f.findInside(from, r)
}

// learnNAT takes what a NAT made of the addresses and ports of a record.
func (f *File) learnNAT(from netip.Addr, r, made *flow.Record) {
	if isICMP := r.Proto == packet.ICMP || r.Proto == packet.ICMP6; isICMP {
		made.SrcPort = 0
		made.DstPort = 0
	}
	if f.translations.Learn(from, r, made) {
		f.translates = true
	}
	f.translations.Undo(from, r, made)
}

// findInside gives a record to the customer whose earlier record had its public address and port.
func (f *File) findInside(from netip.Addr, r *flow.Record) {
	if f.translates {
		f.translations.FindInside(from, r)
	}
}

// translatedAddress returns the zero address if the field has none.
func translatedAddress(b []byte) (a flow.Addr) {
	if !isSet(b) || !parseAddress(b, &a) {
		return flow.Addr{}
	}
	return a
}

// translatedPort returns 0 if the field has none.
func translatedPort(b []byte) uint16 {
	if !isSet(b) {
		return 0
	}
	port, ok := parseCount(b)
	if !ok || port > math.MaxUint16 {
		return 0
	}
	return uint16(port)
}
