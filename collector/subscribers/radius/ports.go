package radius

import (
	"math"
	"net/netip"
	"slices"

	"layeh.com/radius"

	"github.com/flowhound/flowhound/collector/subscribers"
)

// ipPortRange is the attribute of RFC 8045 §3.1.2.
var ipPortRange = number{typ: 241, sub: 6}

// The TLVs of IP-Port-Range (RFC 8045 §3.2).
const (
	tlvProtocol = 1
	tlvExternal = 3
	tlvAlloc    = 8
	tlvStart    = 9
	tlvEnd      = 10
)

// The values of IP-Port-Alloc.
const (
	allocation   = 1
	deallocation = 2
)

// portRanges returns the valid port ranges of a request. One without an external address is of framed.
func portRanges(attributes radius.Attributes, framed netip.Addr) (ports []subscribers.Ports, allValid bool) {
	ranges, allValid := groupTLVs(attributes)
	for _, tlvs := range ranges {
		p, ok := portRange(tlvs, framed)
		if !ok {
			allValid = false
			continue
		}
		ports = append(ports, p)
	}
	return ports, allValid
}

// groupTLVs returns the TLVs of each range.
func groupTLVs(attributes radius.Attributes) (ranges []radius.Attributes, allValid bool) {
	allValid = true
	var parts []radius.Attributes
	for value := range ipPortRange.values(attributes) {
		tlvs, err := radius.ParseAttributes(value)
		if err != nil || len(tlvs) == 0 {
			allValid = false
			continue
		}
		parts = append(parts, tlvs)
	}
	// FreeRADIUS keeps a flat list of TLVs. What it sends or writes has lost the attributes' borders.
	isFragment := func(tlvs radius.Attributes) bool { return !has(tlvs, tlvAlloc) }
	if slices.ContainsFunc(parts, isFragment) {
		parts = []radius.Attributes{slices.Concat(parts...)}
	}
	for _, tlvs := range parts {
		ranges = append(ranges, splitAtRepeats(tlvs)...)
	}
	return ranges, allValid
}

// splitAtRepeats begins a range at each TLV that the range before has already.
func splitAtRepeats(tlvs radius.Attributes) []radius.Attributes {
	var ranges []radius.Attributes
	first := 0
	for i, tlv := range tlvs {
		if has(tlvs[first:i], tlv.Type) {
			ranges = append(ranges, tlvs[first:i])
			first = i
		}
	}
	return append(ranges, tlvs[first:])
}

func has(attributes radius.Attributes, typ radius.Type) bool {
	return slices.ContainsFunc(attributes, func(a *radius.AVP) bool { return a.Type == typ })
}

// portRange reads the TLVs of one range.
func portRange(tlvs radius.Attributes, framed netip.Addr) (subscribers.Ports, bool) {
	valid := true
	integer := func(typ radius.Type, absent, most uint32) uint32 {
		value, ok := tlvs.Lookup(typ)
		if !ok {
			return absent
		}
		n, err := radius.Integer(value)
		valid = valid && err == nil && n <= most
		return n
	}
	alloc := integer(tlvAlloc, allocation, deallocation)
	p := subscribers.Ports{
		Addr:     framed,
		First:    uint16(integer(tlvStart, 0, math.MaxUint16)),
		Last:     uint16(integer(tlvEnd, math.MaxUint16, math.MaxUint16)),
		Proto:    uint8(integer(tlvProtocol, 0, math.MaxUint8)),
		Released: alloc == deallocation,
	}
	if external, ok := tlvs.Lookup(tlvExternal); ok {
		p.Addr = address(external, 4)
	}

	hasBounds := has(tlvs, tlvStart) && has(tlvs, tlvEnd) && p.First <= p.Last
	releasesAll := p.Released && !has(tlvs, tlvStart) && !has(tlvs, tlvEnd)
	return p, valid && alloc != 0 && isAssigned(p.Addr) && (hasBounds || releasesAll)
}
