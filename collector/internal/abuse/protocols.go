package abuse

import (
	"strconv"
	"strings"
)

// IP protocol numbers.
const (
	icmp  = 1
	tcp   = 6
	udp   = 17
	gre   = 47
	icmp6 = 58
	sctp  = 132
)

var (
	transports = map[string]uint8{
		"icmp": icmp, "tcp": tcp, "udp": udp, "gre": gre, "icmp6": icmp6, "icmpv6": icmp6, "ipv6-icmp": icmp6, "sctp": sctp,
		"1": icmp, "6": tcp, "17": udp, "47": gre, "58": icmp6,
	}
	// applications have the transport that they mostly use.
	applications = map[string]uint8{
		"http": tcp, "https": tcp, "ssh": tcp, "sshd": tcp, "telnet": tcp, "smtp": tcp, "ftp": tcp, "smb": tcp,
		"dns": udp, "domain": udp, "mdns": udp, "ntp": udp, "snmp": udp, "ssdp": udp, "sip": udp, "asterisk": udp,
		"tftp": udp, "chargen": udp, "isakmp": udp, "coap": udp,
	}
)

// lacksHandshake reports whether a protocol is stated, and has none.
func lacksHandshake(protocol uint8) bool { return protocol != 0 && protocol != tcp && protocol != sctp }

// protocolOf returns the number of a protocol, or of an application's protocol, and 0 if it is unknown.
func protocolOf(text string) uint8 {
	if number, known := transports[strings.ToLower(text)]; known || text == "" {
		return number
	}
	if name := weakestProtocol(wordsOf(text)); name != "" { // as in udp/53, or tcp,udp
		return max(transports[name], applications[name])
	}
	number, err := strconv.ParseUint(strings.TrimSuffix(text, ".0"), 10, 8)
	if err != nil {
		return 0
	}
	return uint8(number)
}

// weakestProtocol returns the one of some protocols that proves least, in lower case, and "" if none is known.
// A transport overrules the applications.
func weakestProtocol(names []string) (weakest string) {
	for _, known := range []map[string]uint8{transports, applications} {
		for _, name := range names {
			name = strings.ToLower(name)
			if lacksHandshake(known[name]) {
				return name
			}
			if known[name] != 0 {
				weakest = name
			}
		}
		if weakest != "" {
			return weakest
		}
	}
	return ""
}
