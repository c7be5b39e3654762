package exporter

import (
	"encoding/binary"
	"fmt"
	"net/netip"
	"time"

	"layeh.com/radius"

	"github.com/flowhound/flowhound/collector/subscribers"
)

// statusTypes has the Acct-Status-Type of each kind (RFC 2866 §5.1).
var statusTypes = map[subscribers.Kind]uint32{subscribers.Start: 1, subscribers.Stop: 2, subscribers.Interim: 3, subscribers.Restart: 7}

// AccountingRequest returns the RADIUS Accounting-Request (RFC 2866) that a BNG sends for u at the
// time now. The name goes into User-Name. Acct-Delay-Time is the time since u.Time, or 0 if that is zero.
func AccountingRequest(u subscribers.Update, id byte, secret string, now time.Time) ([]byte, error) {
	p := &radius.Packet{Code: radius.CodeAccountingRequest, Identifier: id, Secret: []byte(secret)}
	addText := func(typ radius.Type, s string) {
		if s != "" {
			p.Add(typ, radius.Attribute(s))
		}
	}
	addSeconds := func(typ radius.Type, d time.Duration) {
		p.Add(typ, radius.NewInteger(uint32(max(d, 0)/time.Second)))
	}

	p.Add(40, radius.NewInteger(statusTypes[u.Kind])) // Acct-Status-Type
	addText(1, u.Name)                                // User-Name
	addText(44, u.Session)                            // Acct-Session-Id
	switch nas, _ := netip.ParseAddr(u.NAS); {
	case nas.Is4():
		p.Add(4, nas.AsSlice()) // NAS-IP-Address
	case nas.Is6():
		p.Add(95, nas.AsSlice()) // NAS-IPv6-Address
	default:
		addText(32, u.NAS) // NAS-Identifier
	}
	if !u.Time.IsZero() {
		addSeconds(41, now.Sub(u.Time)) // Acct-Delay-Time
	}
	if !u.Reported.IsZero() {
		addSeconds(55, u.Reported.Sub(time.Unix(0, 0))) // Event-Timestamp
	}
	if u.Elapsed > 0 {
		addSeconds(46, u.Elapsed) // Acct-Session-Time
	}
	for _, prefix := range u.Prefixes {
		if prefix.Addr().Is4() && !prefix.IsSingleIP() {
			return nil, fmt.Errorf("accounting for %s: Framed-IP-Address holds one address", prefix)
		}
		p.Add(framedAttribute(prefix))
	}
	for _, ports := range u.Ports {
		p.Add(241, portRangeAttribute(ports))
	}
	return p.Encode()
}

func framedAttribute(prefix netip.Prefix) (radius.Type, radius.Attribute) {
	address := prefix.Addr().AsSlice()
	short := append([]byte{0, byte(prefix.Bits())}, address[:(prefix.Bits()+7)/8]...)
	switch {
	case prefix.Addr().Is4():
		return 8, address // Framed-IP-Address
	case prefix.IsSingleIP():
		return 168, address // Framed-IPv6-Address
	case prefix.Bits() == 64:
		return 97, short // Framed-IPv6-Prefix
	}
	return 123, short // Delegated-IPv6-Prefix
}

// portRangeAttribute returns the value of an IP-Port-Range (RFC 8045 §3.1.2).
func portRangeAttribute(ports subscribers.Ports) radius.Attribute {
	b := []byte{6} // the extended type
	addTLV := func(typ byte, value uint32) {
		b = binary.BigEndian.AppendUint32(append(b, typ, 6), value)
	}
	if ports.Proto != 0 {
		addTLV(1, uint32(ports.Proto))
	}
	if ports.Addr.Is4() {
		addTLV(3, binary.BigEndian.Uint32(ports.Addr.AsSlice()))
	}
	alloc := uint32(1)
	if ports.Released {
		alloc = 2
	}
	addTLV(8, alloc)
	addTLV(9, uint32(ports.First))
	addTLV(10, uint32(ports.Last))
	return b
}
