package nffile

import (
	"encoding/binary"
	"net/netip"

	"github.com/flowhound/flowhound/internal/flow"
)

// Flow is a flow record as nfcapd has stored it. What the record lacks is zero.
type Flow struct {
	Ends
	Translated Ends // what a NAT made of the ends
	// StartMS, EndMS and EventMS are Unix milliseconds. Events of a NAT or a firewall may have only the last.
	StartMS, EndMS, EventMS uint64
	ReceivedMS              uint64 // by the collector
	// Packets and Bytes are the IN and the OUT counters. nfcapd has multiplied them by Rate.
	Packets, Bytes [2]uint64
	// Rate is the sampling rate 1:Rate, 0 if the file does not tell it.
	Rate          uint32
	Exporter      netip.Addr // the sender of the export packet
	InIf, OutIf   uint32
	Direction     uint8 // [flow.Ingress], [flow.Egress] or [flow.DirectionUnknown]
	Proto         uint8
	TCPFlags      uint8
	FirewallEvent uint8  // IPFIX element 233
	Flows         uint64 // that the record sums up; only one with OUT counters tells

	HasAddresses bool
	HasOut       bool // the record has OUT counters, which may be 0
	IsNATEvent   bool
	GoesOn       bool // its exporter has ended it by the active timeout
	IsSFlow      bool
	IsTranslated bool // the record has some part of Translated
	EndsSession  bool // it is the event of a NAT or a firewall that deletes a session
}

// Ends are the addresses and ports of a flow. ICMP has type × 256 + code in DstPort.
type Ends struct {
	Src, Dst         flow.Addr
	SrcPort, DstPort uint16
}

// Types of extensions.
const (
	genericExtension        = 1
	ipv4Extension           = 2
	ipv6Extension           = 3
	miscExtension           = 4
	replyExtension          = 5
	exporter4Extension      = 12
	exporter6Extension      = 13
	firewallExtension       = 19
	translated4Extension    = 20
	translated6Extension    = 21
	translatedPortExtension = 22
	natExtension            = 25
)

// leastSizes has the size of each extension that is read.
var leastSizes = [...]int{
	genericExtension: 48, ipv4Extension: 8, ipv6Extension: 32, miscExtension: 12, replyExtension: 24,
	exporter4Extension: 4, exporter6Extension: 16, firewallExtension: 16,
	translated4Extension: 8, translated6Extension: 32, translatedPortExtension: 4, natExtension: 16,
}

const (
	flowHeaderSize = 8
	flagSampled    = 2    // nfcapd has applied a sampler to the counts
	versionSFlow   = 0x80 // a bit of the version
	// natWithVRFsSize is the size of natExtension in early files, which have two VRFs before the pool.
	natWithVRFsSize = 24
	// activeTimeout is a value of IPFIX element 136.
	activeTimeout = 2
	// firewallDeleted is a value of IPFIX element 233.
	firewallDeleted = 2
)

// decode sets f to a flow record.
func (f *Flow) decode(body []byte, known samplers) error {
	if len(body) < flowHeaderSize {
		return unreadable("flow record of %d bytes", len(body))
	}
	*f = Flow{Direction: flow.DirectionUnknown}
	count := le.Uint16(body)
	exporter := le.Uint16(body[4:])
	isSampled := body[6]&flagSampled != 0
	f.IsSFlow = body[7]&versionSFlow != 0
	extensions := body[flowHeaderSize:]
	for range count {
		kind, b, rest, ok := cut(extensions)
		if !ok {
			return unreadable("an extension does not fit into its flow record")
		}
		if int(kind) < len(leastSizes) && len(b) < leastSizes[kind] {
			return unreadable("extension %d: %d bytes, want %d", kind, len(b), leastSizes[kind])
		}
		f.decodeExtension(kind, b)
		extensions = rest
	}
	if isSampled {
		f.Rate = known.rateOf(exporter, f)
	}
	return nil
}

// decodeExtension ignores the types that it does not know, as nfdump does.
func (f *Flow) decodeExtension(kind uint16, b []byte) {
	switch kind {
	case genericExtension:
		f.decodeGeneric(b)
	case ipv4Extension:
		f.decodeAddresses(address4(b), address4(b[4:]))
	case ipv6Extension:
		f.decodeAddresses(address6(b), address6(b[16:]))
	case miscExtension:
		f.InIf = le.Uint32(b)
		f.OutIf = le.Uint32(b[4:])
		f.Direction = directionOf(b[10])
		f.GoesOn = len(b) > 13 && b[13] == activeTimeout
	case replyExtension:
		f.HasOut = true
		f.Flows = le.Uint64(b)
		f.Packets[1] = le.Uint64(b[8:])
		f.Bytes[1] = le.Uint64(b[16:])
	case exporter4Extension:
		f.Exporter = netip.AddrFrom4([4]byte{b[3], b[2], b[1], b[0]})
	case exporter6Extension:
		f.Exporter = address6(b).NetIP()
	case firewallExtension:
		f.FirewallEvent = b[14]
		f.decodeEvent(b, b[14] == firewallDeleted)
	case natExtension:
		f.IsNATEvent = true
		f.decodeEvent(b, isNATDeletion(b))
	case translated4Extension:
		f.Translated.setAddresses(address4(b), address4(b[4:]))
		f.IsTranslated = true
	case translated6Extension:
		f.Translated.setAddresses(address6(b), address6(b[16:]))
		f.IsTranslated = true
	case translatedPortExtension:
		f.Translated.SrcPort = le.Uint16(b)
		f.Translated.DstPort = le.Uint16(b[2:])
		f.IsTranslated = true
	}
}

func (f *Flow) decodeGeneric(b []byte) {
	f.StartMS = le.Uint64(b)
	f.EndMS = le.Uint64(b[8:])
	f.ReceivedMS = le.Uint64(b[16:])
	f.Packets[0] = le.Uint64(b[24:])
	f.Bytes[0] = le.Uint64(b[32:])
	f.SrcPort = le.Uint16(b[40:])
	f.DstPort = le.Uint16(b[42:])
	f.Proto = b[44]
	f.TCPFlags = b[45]
}

func (f *Flow) decodeAddresses(src, dst flow.Addr) {
	f.setAddresses(src, dst)
	f.HasAddresses = true
}

func (f *Flow) decodeEvent(b []byte, isDeletion bool) {
	f.EventMS = max(f.EventMS, le.Uint64(b))
	f.EndsSession = f.EndsSession || isDeletion
}

// setAddresses keeps earlier addresses, unless they are unspecified. Some exporters have fields for both
// families in one template, and fill one pair with zeros.
func (e *Ends) setAddresses(src, dst flow.Addr) {
	if IsUnspecified(&e.Src) && IsUnspecified(&e.Dst) {
		e.Src = src
		e.Dst = dst
	}
}

// IsUnspecified reports whether an address is 0.0.0.0 or ::.
func IsUnspecified(a *flow.Addr) bool { return le.Uint32(a[12:]) == 0 && (a.Is4() || a.IsZero()) }

// isNATDeletion reports whether a NAT's extension deletes a translation, a session or a binding (RFC 8158).
func isNATDeletion(b []byte) bool {
	event := b[12]
	if len(b) == natWithVRFsSize {
		event = b[20]
	}
	switch event {
	case 2, 5, 7, 9, 11, 15:
		return true
	}
	return false
}

// directionOf reads IPFIX element 61.
func directionOf(value uint8) uint8 {
	switch value {
	case 0:
		return flow.Ingress
	case 1:
		return flow.Egress
	}
	return flow.DirectionUnknown
}

// address4 reads an IPv4 address, which is stored as a number.
func address4(b []byte) (a flow.Addr) {
	binary.BigEndian.PutUint64(a[8:], 0xffff<<32|uint64(le.Uint32(b)))
	return a
}

// address6 reads an IPv6 address, which is stored as two numbers.
func address6(b []byte) (a flow.Addr) {
	binary.BigEndian.PutUint64(a[:], le.Uint64(b))
	binary.BigEndian.PutUint64(a[8:], le.Uint64(b[8:]))
	return a
}
