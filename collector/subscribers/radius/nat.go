package radius

import (
	"cmp"
	"net/netip"
	"regexp"
	"slices"

	"github.com/flowhound/flowhound/collector/subscribers"
)

var (
	// addressText finds what may be an address in a name.
	addressText = regexp.MustCompile(`\d{1,3}(\.\d{1,3}){3}|[[:xdigit:]]{4}:[[:xdigit:]:]+`)
	// natLabel matches a kind of translation before an address, as in Nokia's LSN44@, DS-lite@ and NAT64@.
	natLabel = regexp.MustCompile(`(?i)^(lsn|cgn|cgnat|nat44|nat64|ds-?lite)\d*[^a-z\d]$`)
	// softwireEnds are the inner addresses of DS-Lite and 464XLAT, which all lines have (RFC 7335).
	softwireEnds = netip.MustParsePrefix("192.0.0.0/29")
)

// recogniseNAT marks the record of a NAT that knows an inside address, and no login. Such a NAT does not give
// the address out, so its record says nothing about who holds it.
func recogniseNAT(u *subscribers.Update, userName string) {
	name := cmp.Or(u.Name, userName)
	inside := insideAddress(name, u)
	if !isAssigned(inside) || softwireEnds.Contains(inside) {
		return
	}
	u.Name = cmp.Or(name, inside.String())
	u.Inside = inside
	u.Prefixes = nil
}

// insideAddress returns the address that a record has in place of a login, or the zero Addr.
func insideAddress(name string, u *subscribers.Update) netip.Addr {
	// Without ports it is the record of a BNG, which may well use addresses as logins.
	hasPorts := len(u.Ports) > 0
	if name == "" && hasPorts && len(u.Prefixes) == 1 {
		return u.Prefixes[0].Addr()
	}
	span := addressText.FindStringIndex(name)
	if span == nil {
		return netip.Addr{}
	}
	label, spelt := name[:span[0]], name[span[0]:span[1]]
	a, _ := netip.ParseAddr(spelt)
	// Any other address in a name may be a realm or a switch, as in alice@192.0.2.1.
	isOwn := slices.ContainsFunc(u.Prefixes, func(p netip.Prefix) bool { return p.Contains(a) })
	isOnlyAddress := spelt == name && len(u.Prefixes) == 0
	if natLabel.MatchString(label) || hasPorts && (isOwn || isOnlyAddress) {
		return a
	}
	return netip.Addr{}
}
