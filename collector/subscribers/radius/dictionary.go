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

// field is an attribute as a detail file has it.
type field struct {
	number number
	tlv    byte                         // its type within the attribute, 0 for the whole
	parse  func(string) ([]byte, error) // returns the value as a packet has it
}

// fields are the attributes that a record is made of, by FreeRADIUS's names in lower case.
var fields = map[string]field{
	"acct-status-type":            {number{typ: typeStatus}, 0, parseStatus},
	"acct-session-id":             {number{typ: typeSessionID}, 0, parseOctets},
	"acct-session-time":           {number{typ: typeSessionTime}, 0, parseInteger},
	"acct-delay-time":             {number{typ: typeDelayTime}, 0, parseInteger},
	"nas-ip-address":              {number{typ: typeNASIPAddress}, 0, parseIPv4},
	"nas-ipv6-address":            {number{typ: typeNASIPv6Address}, 0, parseIPv6},
	"nas-identifier":              {number{typ: typeNASIdentifier}, 0, parseOctets},
	"framed-ip-address":           {number{typ: typeFramedIPAddress}, 0, parseIPv4},
	"framed-ipv6-address":         {number{typ: typeFramedIPv6Address}, 0, parseIPv6},
	"framed-ipv6-prefix":          {number{typ: typeFramedIPv6Prefix}, 0, parsePrefix},
	"delegated-ipv6-prefix":       {number{typ: typeDelegatedIPv6Prefix}, 0, parsePrefix},
	"ip-port-range":               {ipPortRange, 0, parseOctets},
	"ip-port-range-type":          {ipPortRange, tlvProtocol, parseInteger},
	"ip-port-range-ext-ipv4-addr": {ipPortRange, tlvExternal, parseIPv4},
	"ip-port-range-alloc":         {ipPortRange, tlvAlloc, parseAlloc},
	"ip-port-range-range-start":   {ipPortRange, tlvStart, parseInteger},
	"ip-port-range-range-end":     {ipPortRange, tlvEnd, parseInteger},
}

// fieldOf returns the field with a name in lower case. FreeRADIUS writes an attribute that it does not
// know, or whose value is invalid, by number and in hexadecimal.
func fieldOf(name string) (field, bool) {
	if f, ok := fields[name]; ok {
		return f, true
	}
	if n, ok := lineNames[name]; ok {
		return field{n, 0, parseOctets}, true
	}
	if !strings.HasPrefix(name, "attr-") {
		return field{}, false
	}
	if rest, ok := strings.CutPrefix(name, "attr-241.6."); ok {
		tlv, err := strconv.ParseUint(rest, 10, 8)
		return field{ipPortRange, byte(tlv), parseOctets}, err == nil
	}
	n, ok := parseNumber(name)
	return field{n, 0, parseOctets}, ok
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
