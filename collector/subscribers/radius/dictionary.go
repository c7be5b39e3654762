package radius

import (
	"encoding/binary"
	"encoding/hex"
	"errors"
	"fmt"
	"net/netip"
	"strconv"
	"strings"

	"github.com/flowhound/flowhound/collector/subscribers"
)

// field is an attribute: its form in a detail file, and what it says that a session holds.
type field struct {
	number number
	tlv    byte                         // its type within the attribute, 0 for the whole
	parse  func(string) ([]byte, error) // returns the value as a packet has it
	role   role
}

// role is what an attribute says about the addresses and ports of a session.
type role uint8

const (
	noRole role = iota
	framedIPv4
	framedIPv6
	framedPrefix
	framedRoute
	framedNetmask
	framedProtocol
	// One port block is in three attributes, or several are in one text.
	blockAddress
	blockFirst
	blockLast
	blockText
	// These say whether a record tells of blocks that are given back.
	huaweiUpdate
	nokiaReason
)

// Vendors, by their enterprise numbers.
const (
	huawei     = 2011
	nokia      = 6527
	h3c        = 25506
	netElastic = 54268
)

func ofVendor(vendor uint32, sub byte) number { return number{typeVendorSpecific, vendor, sub} }

// fields are the attributes that a record is made of, by FreeRADIUS's names in lower case.
var fields = map[string]field{
	"acct-status-type":  {number: number{typ: typeStatus}, parse: parseStatus},
	"acct-session-id":   {number: number{typ: typeSessionID}, parse: parseOctets},
	"acct-session-time": {number: number{typ: typeSessionTime}, parse: parseInteger},
	"acct-delay-time":   {number: number{typ: typeDelayTime}, parse: parseInteger},
	"nas-ip-address":    {number: number{typ: typeNASIPAddress}, parse: parseIPv4},
	"nas-ipv6-address":  {number: number{typ: typeNASIPv6Address}, parse: parseIPv6},
	"nas-identifier":    {number: number{typ: typeNASIdentifier}, parse: parseOctets},

	"framed-ip-address":     {number{typ: typeFramedIPAddress}, 0, parseIPv4, framedIPv4},
	"framed-ipv6-address":   {number{typ: typeFramedIPv6Address}, 0, parseIPv6, framedIPv6},
	"framed-ipv6-prefix":    {number{typ: typeFramedIPv6Prefix}, 0, parsePrefix, framedPrefix},
	"delegated-ipv6-prefix": {number{typ: typeDelegatedIPv6Prefix}, 0, parsePrefix, framedPrefix},
	"framed-route":          {number{typ: typeFramedRoute}, 0, parseOctets, framedRoute},
	"framed-ipv6-route":     {number{typ: typeFramedIPv6Route}, 0, parseOctets, framedRoute},
	"framed-ip-netmask":     {number{typ: typeFramedIPNetmask}, 0, parseIPv4, framedNetmask},
	"framed-protocol":       {number{typ: typeFramedProtocol}, 0, parseValue("PPP", ppp), framedProtocol},

	"ip-port-range":               {ipPortRange, 0, parseOctets, noRole}, // see portRanges
	"ip-port-range-type":          {ipPortRange, tlvProtocol, parseInteger, noRole},
	"ip-port-range-ext-ipv4-addr": {ipPortRange, tlvExternal, parseIPv4, noRole},
	"ip-port-range-alloc":         {ipPortRange, tlvAlloc, parseAlloc, noRole},
	"ip-port-range-range-start":   {ipPortRange, tlvStart, parseInteger, noRole},
	"ip-port-range-range-end":     {ipPortRange, tlvEnd, parseInteger, noRole},

	"huawei-nat-public-address":    {ofVendor(huawei, 161), 0, parseIPv4, blockAddress},
	"huawei-nat-start-port":        {ofVendor(huawei, 162), 0, parseInteger, blockFirst},
	"huawei-nat-end-port":          {ofVendor(huawei, 163), 0, parseInteger, blockLast},
	"huawei-nat-port-range-update": {ofVendor(huawei, 165), 0, parseInteger, huaweiUpdate},
	"h3c-nat-ip-address":           {ofVendor(h3c, 32), 0, parseIPv4, blockAddress},
	"h3c-nat-start-port":           {ofVendor(h3c, 33), 0, parseInteger, blockFirst},
	"h3c-nat-end-port":             {ofVendor(h3c, 34), 0, parseInteger, blockLast},
	"alc-nat-port-range":           {ofVendor(nokia, 121), 0, parseOctets, blockText},
	"alc-acct-triggered-reason":    {ofVendor(nokia, 163), 0, parseValue("Nat-Free", nokiaFree), nokiaReason},

	"netelastic-nat-public-address":    {ofVendor(netElastic, 161), 0, parseIPv4, blockAddress},
	"netelastic-nat-start-port":        {ofVendor(netElastic, 162), 0, parseInteger, blockFirst},
	"netelastic-nat-end-port":          {ofVendor(netElastic, 163), 0, parseInteger, blockLast},
	"netelastic-nat-port-range-update": {ofVendor(netElastic, 165), 0, parseInteger, huaweiUpdate},
}

// roles has the fields that have one, by number.
var roles = func() map[number]role {
	all := map[number]role{}
	for _, f := range fields {
		if f.role != noRole {
			all[f.number] = f.role
		}
	}
	return all
}()

// fieldOf returns the field with a name in lower case. FreeRADIUS writes an attribute that it does not
// know, or whose value is invalid, by number and in hexadecimal.
func fieldOf(name string) (field, bool) {
	if f, ok := fields[name]; ok {
		return f, true
	}
	if n, ok := lineNames[name]; ok {
		return field{number: n, parse: parseOctets}, true
	}
	if !strings.HasPrefix(name, "attr-") {
		return field{}, false
	}
	if rest, ok := strings.CutPrefix(name, "attr-241.6."); ok {
		tlv, err := strconv.ParseUint(rest, 10, 8)
		return field{ipPortRange, byte(tlv), parseOctets, noRole}, err == nil
	}
	n, ok := parseNumber(name)
	return field{number: n, parse: parseOctets}, ok
}

// statuses are FreeRADIUS's names for the keys of [kinds].
var statuses = map[string]uint32{"start": 1, "stop": 2, "interim-update": 3, "alive": 3, "accounting-on": 7, "accounting-off": 8}

// parseStatus reads a status type. Other names, which vendors' dictionaries add to, give 0.
func parseStatus(value string) ([]byte, error) {
	value = strings.Trim(value, `"`)
	if b, err := parseInteger(value); err == nil {
		return b, nil
	}
	if !attributeName.MatchString(value) {
		return nil, errors.New("want Start, Interim-Update, Stop or another status type")
	}
	return binary.BigEndian.AppendUint32(nil, statuses[strings.ToLower(value)]), nil
}

// parseValue returns the parser of a number of which one named value matters. Other names give 0.
func parseValue(name string, n uint32) func(string) ([]byte, error) {
	return func(value string) ([]byte, error) {
		if strings.EqualFold(value, name) {
			return binary.BigEndian.AppendUint32(nil, n), nil
		}
		if b, err := parseInteger(value); err == nil {
			return b, nil
		}
		return binary.BigEndian.AppendUint32(nil, 0), nil
	}
}

func parseAlloc(value string) ([]byte, error) {
	for n, name := range []string{"Reserved", allocation: "Allocation", deallocation: "Deallocation"} {
		if strings.EqualFold(value, name) {
			return binary.BigEndian.AppendUint32(nil, uint32(n)), nil
		}
	}
	return parseInteger(value)
}

func parseInteger(value string) ([]byte, error) {
	n, err := strconv.ParseUint(value, 10, 32)
	if err != nil {
		return nil, errors.New("want a number from 0 to 4294967295")
	}
	return binary.BigEndian.AppendUint32(nil, uint32(n)), nil
}

func parseIPv4(value string) ([]byte, error) {
	a, _ := netip.ParseAddr(value)
	if !a.Is4() {
		return nil, errors.New("want an IPv4 address")
	}
	return a.AsSlice(), nil
}

func parseIPv6(value string) ([]byte, error) {
	a, _ := netip.ParseAddr(value)
	if !a.Is6() {
		return nil, errors.New("want an IPv6 address")
	}
	return a.AsSlice(), nil
}

func parsePrefix(value string) ([]byte, error) {
	p, _ := netip.ParsePrefix(value)
	if !p.Addr().Is6() {
		return nil, errors.New("want an IPv6 prefix")
	}
	return append([]byte{0, byte(p.Bits())}, p.Addr().AsSlice()...), nil
}

// parseOctets reads a string in quotes, bytes in hexadecimal, or a bare word.
func parseOctets(value string) (b []byte, err error) {
	switch {
	case strings.HasPrefix(value, `"`):
		b, err = unquote(value)
	case strings.HasPrefix(value, "0x"):
		b, err = hex.DecodeString(value[2:])
	default:
		b = []byte(value)
	}
	if err != nil {
		return nil, errors.New("want a string in quotes, or 0x and pairs of hexadecimal digits")
	}
	if len(b) > subscribers.MaxText {
		return nil, fmt.Errorf("%d bytes, want at most %d", len(b), subscribers.MaxText)
	}
	return b, nil
}

// unquote reads a string with FreeRADIUS's escapes, which are among Go's. Unlike [strconv.Unquote] it
// keeps bytes that are no UTF-8.
func unquote(value string) ([]byte, error) {
	var b []byte
	rest := value[1:]
	for rest != `"` {
		if rest == "" || rest[0] == '"' {
			return nil, strconv.ErrSyntax
		}
		if rest[0] != '\\' {
			b = append(b, rest[0])
			rest = rest[1:]
			continue
		}
		c, isRune, tail, err := strconv.UnquoteChar(rest, '"')
		if err != nil || isRune {
			return nil, strconv.ErrSyntax
		}
		b = append(b, byte(c))
		rest = tail
	}
	return b, nil
}
