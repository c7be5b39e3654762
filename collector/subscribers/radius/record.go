package radius

import (
	"errors"
	"net/netip"
	"time"

	"layeh.com/radius"

	"github.com/flowhound/flowhound/collector/subscribers"
)

// Attribute types.
const (
	typeUserName             = 1 // RFC 2865
	typeNASIPAddress         = 4
	typeFramedProtocol       = 7
	typeFramedIPAddress      = 8
	typeFramedIPNetmask      = 9
	typeFramedRoute          = 22
	typeVendorSpecific       = 26
	typeNASIdentifier        = 32
	typeProxyState           = 33
	typeStatus               = 40 // RFC 2866
	typeDelayTime            = 41
	typeSessionID            = 44
	typeSessionTime          = 46
	typeEventTimestamp       = 55 // RFC 2869
	typeMessageAuthenticator = 80
	typeNASIPv6Address       = 95 // RFC 3162
	typeFramedIPv6Prefix     = 97
	typeFramedIPv6Route      = 99
	typeDelegatedIPv6Prefix  = 123 // RFC 4818
	typeFramedIPv6Address    = 168 // RFC 6911
)

// kinds has the values of Acct-Status-Type that concern sessions (RFC 2866 §5.1).
var kinds = map[uint32]subscribers.Kind{
	1: subscribers.Start,
	2: subscribers.Stop,
	3: subscribers.Interim,
	7: subscribers.Restart,
	8: subscribers.Restart,
}

// shortestPrefix is the size of an ISP's whole IPv6 allocation. No line has more.
const shortestPrefix = 32

var (
	errNoStatus  = errors.New("no Acct-Status-Type")
	errNoSession = errors.New("no Acct-Session-Id")
)

// record is what one accounting request says.
type record struct {
	updates []subscribers.Update // none for another status type; a restart may have several
	unnamed bool                 // a session without the attribute that names its line
	invalid bool                 // an invalid attribute was left out (RFC 6929 §2.8)
}

// decoder turns the attributes of requests into updates. One goroutine at a time may use it.
type decoder struct {
	name    number
	routers routers
}

// decode reads a request that arrived from source, which may be the zero Addr. Its errors hold
// nothing of the request.
func (d *decoder) decode(attributes radius.Attributes, source netip.Addr, arrival time.Time) (record, error) {
	status, err := radius.Integer(attributes.Get(typeStatus))
	if err != nil {
		return record{}, errNoStatus
	}
	kind, ok := kinds[status]
	if !ok {
		return record{}, nil
	}

	var r record
	u := subscribers.Update{Kind: kind, Source: source}
	u.Time = arrival.Add(-r.seconds(attributes, typeDelayTime))
	if sinceEpoch := r.seconds(attributes, typeEventTimestamp); sinceEpoch > 0 {
		u.Reported = time.Unix(0, 0).Add(sinceEpoch)
	}
	if kind == subscribers.Restart {
		for _, u.NAS = range d.routers.ofRestart(attributes, source) {
			r.updates = append(r.updates, u)
		}
		return r, nil
	}

	u.Session = text(attributes.Get(typeSessionID))
	if u.Session == "" {
		return record{}, errNoSession
	}
	u.NAS = d.routers.ofSession(attributes, source)
	u.Name = d.name.first(attributes)
	u.Elapsed = r.seconds(attributes, typeSessionTime)
	u.Prefixes, u.Ports = r.holdings(attributes)
	recogniseNAT(&u, text(attributes.Get(typeUserName)))
	r.unnamed = u.Name == ""
	r.updates = []subscribers.Update{u}
	return r, nil
}

// seconds returns an attribute that counts seconds, or 0.
func (r *record) seconds(attributes radius.Attributes, typ radius.Type) time.Duration {
	value, ok := attributes.Lookup(typ)
	if !ok {
		return 0
	}
	n, err := radius.Integer(value)
	if err != nil {
		r.invalid = true
	}
	return time.Duration(n) * time.Second
}

// chosenByNAS stands for an address that is not assigned yet (RFC 2865 §5.8).
var chosenByNAS = netip.AddrFrom4([4]byte{255, 255, 255, 254})

// isAssigned reports whether a is the address of a line or router, rather than a placeholder.
func isAssigned(a netip.Addr) bool {
	return a.IsGlobalUnicast() && !a.Is4In6() && a != chosenByNAS
}

// address returns the address in a value of size bytes, or the zero Addr.
func address(value []byte, size int) netip.Addr {
	if len(value) != size {
		return netip.Addr{}
	}
	a, _ := netip.AddrFromSlice(value)
	return a
}

// ipv6Prefix reads a prefix (RFC 3162 §2.3), or returns the zero Prefix. Unlike the library it
// accepts bits beyond the length, which routers send, and refuses a value with too few bytes.
func ipv6Prefix(value []byte) netip.Prefix {
	if len(value) < 2 || len(value) > 18 {
		return netip.Prefix{}
	}
	bits, given := int(value[1]), value[2:]
	if bits > 8*len(given) {
		return netip.Prefix{}
	}
	var a [16]byte
	copy(a[:], given)
	return netip.PrefixFrom(netip.AddrFrom16(a), bits).Masked()
}
