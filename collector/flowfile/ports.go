package flowfile

import (
	"bytes"
	"math"
	"math/bits"
	"net"
	"strconv"

	"github.com/flowhound/flowhound/internal/flow"
)

// services are the ports that programs print by name, as IANA's registry and the files
// /etc/services of Debian and Red Hat have them.
var services = map[string]uint16{
	"echo": 7, "discard": 9, "daytime": 13, "chargen": 19, "ftp-data": 20, "ftp": 21, "ssh": 22, "telnet": 23, "smtp": 25,
	"time": 37, "whois": 43, "nicname": 43, "domain": 53, "dns": 53, "bootps": 67, "bootpc": 68, "tftp": 69, "finger": 79,
	"http": 80, "www": 80, "kerberos": 88, "pop3": 110, "sunrpc": 111, "auth": 113, "nntp": 119, "ntp": 123, "epmap": 135,
	"loc-srv": 135, "netbios-ns": 137, "netbios-dgm": 138, "netbios-ssn": 139, "imap": 143, "imap2": 143, "snmp": 161,
	"snmptrap": 162, "snmp-trap": 162, "bgp": 179, "irc": 194, "ldap": 389, "https": 443, "microsoft-ds": 445,
	"submissions": 465, "smtps": 465, "urd": 465, "isakmp": 500, "shell": 514, "syslog": 514, "dhcpv6-client": 546,
	"dhcpv6-server": 547, "rtsp": 554, "submission": 587, "ipp": 631, "ldaps": 636, "domain-s": 853, "rsync": 873, "ftps": 990,
	"imaps": 993, "pop3s": 995, "socks": 1080, "openvpn": 1194, "ms-sql-s": 1433, "ms-sql-m": 1434, "l2tp": 1701, "l2f": 1701,
	"pptp": 1723, "radius": 1812, "mqtt": 1883, "ssdp": 1900, "nfs": 2049, "mysql": 3306, "ms-wbt-server": 3389, "stun": 3478,
	"ipsec-nat-t": 4500, "sip": 5060, "sips": 5061, "sip-tls": 5061, "xmpp-client": 5222, "xmpp-server": 5269, "mdns": 5353,
	"llmnr": 5355, "hostmon": 5355, "postgresql": 5432, "postgres": 5432, "rfb": 5900, "x11": 6000, "redis": 6379,
	"ircd": 6667, "ircu": 6667, "ircs-u": 6697, "cwmp": 7547, "http-alt": 8080, "webcache": 8080,
}

// mostServices bounds the other names that are looked up for one file.
const mostServices = 1 << 14

// port returns the port that b is: a number, also a hexadecimal one, or the name of a service.
func (f *File) port(b []byte) (port uint16, ok bool) {
	if len(b) > 0 && b[0] <= '9' {
		if n, ok := parseCount(b); ok {
			return uint16(n), n <= math.MaxUint16
		}
	}
	name := string(bytes.ToLower(bytes.TrimSpace(b)))
	if n, err := strconv.ParseUint(name, 0, 16); err == nil || name == "" && f.program == argus { // which prints nothing for port 0
		return uint16(n), true
	}
	if port, ok = services[name]; ok {
		return port, true
	}
	if port, ok = f.services[name]; !ok && isSet(b) && len(name) < 32 && len(f.services) < mostServices {
		if f.services == nil {
			f.services = map[string]uint16{}
		}
		n, _ := net.LookupPort("ip", name) // in /etc/services, where the program found it
		port = uint16(n)
		f.services[name] = port
	}
	return port, port != 0
}

// icmpType returns the type and the code of an ICMP line as NetFlow has them in the destination port,
// 0 if the line has none.
func (f *File) icmpType(v *values) uint16 {
	number := func(b []byte) uint16 {
		n, _ := strconv.ParseUint(string(bytes.TrimSpace(b)), 0, 16) // 0 is none
		return uint16(n)
	}
	switch kind, code, dotted := bytes.Cut(v[destinationPort], []byte(".")); {
	case number(v[icmpTypeCode]) != 0:
		return number(v[icmpTypeCode])
	case v[icmpTypeAlone] != nil:
		return number(v[icmpTypeAlone])<<8 | number(v[icmpCodeAlone])&0xff
	case f.program == zeek:
		return number(v[sourcePort])<<8 | number(v[destinationPort])&0xff
	case f.program == argus:
		return bits.ReverseBytes16(number(v[sourcePort]))
	case dotted: // nfdump
		return number(kind)<<8 | number(code)&0xff
	}
	return number(v[destinationPort])
}

// flagLetters are the TCP flags by their first letters, as nfdump, SiLK and Argus write them.
var flagLetters = [256]uint8{'F': flow.TCPFin, 'S': flow.TCPSyn, 'R': flow.TCPRst, 'P': flow.TCPPsh, 'A': flow.TCPAck, 'U': flow.TCPUrg}

// inWords are the letters that only flags written as words have.
var inWords = func() (t [256]bool) {
	for _, c := range "INYTHKGinythkg" {
		t[c] = true
	}
	return t
}()

// tcpFlags returns the flags of a text: letters, a number, or words such as SYN,ACK.
func tcpFlags(text []byte) (flags uint8) {
	if digits(text) > 0 {
		if hex, ok := bytes.CutPrefix(text, []byte("0x")); ok {
			return hexFlags(hex)
		}
		return uint8(parseNumber(text))
	}
	words := false
	for _, c := range text {
		flags, words = flags|flagLetters[c], words || inWords[c]
	}
	if !words {
		return flags
	}
	flags, text = 0, bytes.ToUpper(text)
	for _, word := range []string{"FIN", "SYN", "RST", "PSH", "ACK", "URG"} {
		if bytes.Contains(text, []byte(word)) {
			flags |= flagLetters[word[0]]
		}
	}
	return flags
}

func hexFlags(text []byte) uint8 {
	n, _ := strconv.ParseUint(string(text), 16, 16) // 0 is none
	return uint8(n)
}
