package abuse

import (
	"net/netip"
	"regexp"
	"strconv"
	"strings"
)

// armed undoes what keeps people from clicking on addresses in a report.
var armed = strings.NewReplacer(
	"[.]", ".", "(.)", ".", "{.}", ".", "[dot]", ".", "(dot)", ".", "[:]", ":", "[://]", "://", "hxxp", "http", "hXXp", "http", `\.`, ".",
)

// Arm returns a text with 192.0.2.1 in place of 192[.]0[.]2[.]1.
func Arm(text string) string {
	if strings.ContainsAny(text, `[({\xX`) {
		return armed.Replace(text)
	}
	return text
}

var padded = regexp.MustCompile(`^0{0,2}([0-9]+)\.0{0,2}([0-9]+)\.0{0,2}([0-9]+)\.0{0,2}([0-9]+)$`)

// ParseAddr reads an address, also in brackets, or padded to 001.002.003.004 as DShield
// writes it. Other leading zeros may mean octal numbers, and are refused.
func ParseAddr(word string) (netip.Addr, bool) {
	if n := len(word); n > 2 && word[0] == '[' && word[n-1] == ']' {
		word = word[1 : n-1]
	}
	a, err := netip.ParseAddr(word)
	if err != nil && len(word) == 15 && word[3] == '.' && word[7] == '.' && word[11] == '.' {
		a, err = netip.ParseAddr(padded.ReplaceAllString(word, "$1.$2.$3.$4"))
	}
	return a.Unmap(), err == nil && a.Zone() == ""
}

// hostOf reads one host, with or without its port. An IPv6 host may be a /64.
func hostOf(text string) (host netip.AddrPort, ok bool) {
	const hostBits6 = 64
	text = Arm(text)
	a, ok := ParseAddr(text)
	port := uint16(0)
	if !ok {
		if withPort, err := netip.ParseAddrPort(text); err == nil {
			a, port = withPort.Addr().Unmap(), withPort.Port()
		} else if p, err := netip.ParsePrefix(text); err == nil && (p.IsSingleIP() || p.Bits() >= hostBits6 && !p.Addr().Is4In6()) {
			a = p.Addr().Unmap()
		}
	}
	return netip.AddrPortFrom(a, port), a.IsGlobalUnicast() && a.Zone() == ""
}

// addressLike finds what may be an address, also a malformed one.
var addressLike = regexp.MustCompile(`\d+\.\d+\.\d+\.\d+|[0-9a-fA-F]{1,4}(?:::|(?::[0-9a-fA-F]{1,4})+::|(?::[0-9a-fA-F]{1,4}){7})`)

// hasAddress reports whether there may be an address in a text.
func hasAddress(text string) bool {
	if strings.Count(text, ".") < 3 && strings.Count(text, ":") < 7 && !strings.Contains(text, "::") {
		return false
	}
	if _, err := netip.ParseAddr(text); err == nil {
		return true
	}
	return addressLike.MatchString(Arm(text))
}

// portOf reads a port, 0 if the text is none.
func portOf(text string) uint16 {
	n, err := strconv.ParseUint(strings.TrimSuffix(text, ".0"), 10, 16) // pandas writes columns with gaps so
	if err != nil {
		return 0
	}
	return uint16(n)
}
