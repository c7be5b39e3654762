package lines

import (
	"slices"
	"strings"
	"unicode"
)

// The titles by which a header names its columns, the preferred one first. Case, spaces and
// punctuation do not count. Other columns may have addresses too, such as a gateway's, and are not read.
var (
	// The basic titles are those of release 0.5.0. They come first, so that its files keep their names.
	basicAddressTitles = []string{"prefix", "address", "ip", "ip address", "network", "subnet", "cidr"}
	basicNameTitles    = []string{"name", "subscriber"}

	addressTitles = slices.Concat(basicAddressTitles, []string{
		"ipv4", "ipv4 address", "ip4", "ip addr", "ips", "ip addresses", "ipv4 addresses", "addresses", "prefixes",
		"static ip", "fixed ip", "wan ip", "framed ip", "framed ip address",
		"ipv4 prefix", "ipv4 route", "ipv4 routes", "route", "routes", "framed route",
		"routed prefix", "routed subnet", "routed network", "ipv4 subnet", "ipv4 network",
		"ipv6", "ipv6 address", "ip6", "ipv6 addresses", "ipv6 prefix", "ipv6 subnet", "ipv6 network", "ipv6 route",
		"ipv6 delegated", "ipv6 pd", "delegated prefix", "delegated ipv6 prefix", "framed ipv6 prefix",
	})
	// A login comes before a number, as RADIUS knows the subscriber by it.
	nameTitles = slices.Concat(basicNameTitles, []string{"login", "user name", "user", "circuit id"}, customerTitles,
		[]string{"customer", "client", "circuit name", "customer name", "client name", "subscriber name", "holder"})
	// customerTitles are those of columns that differ for two customers of one name.
	customerTitles = []string{
		"subscriber", "subscriber id", "customer id", "customer number", "client id", "account", "account id", "account number",
	}
	// networkTitles are those of columns that may have a routed prefix, or the pool of an address.
	networkTitles = []string{"prefix", "network", "subnet", "cidr", "ipv4 prefix", "ipv4 subnet", "ipv4 network", "ipv6 subnet", "ipv6 network"}
	// sessionTitles show a table of sessions or leases, whose addresses are held only for a time.
	sessionTitles = []string{"valid lifetime", "acct start time", "acct stop time", "acct session id", "session id", "lease time"}
	statusTitles  = []string{"status", "state", "service status"}
	nasTitles     = []string{"nas", "nas ip address", "nas ip", "nas identifier", "nas id", "bng", "bras", "router"}
	lengthTitles  = []string{"acct session time", "session time"}
	causeTitles   = []string{"acct terminate cause", "terminate cause"}
	onTitles      = []string{"enabled", "active", "is enabled", "is active", "in use"}
	offTitles     = []string{"disabled", "deleted", "inactive", "is disabled", "is deleted", "released", "archived"}
)

// endedStatuses say that a service no longer has its addresses. A blocked or suspended one keeps them.
var endedStatuses = []string{"terminated", "cancelled", "canceled", "ended", "closed", "archived", "deleted", "disabled", "inactive", "released"}

// activeStatuses say that it has them now.
var activeStatuses = []string{"active", "enabled", "online", "aktiv", "ativo", "activo"}

var unsetFlags = []string{"0", "false", "f", "no", "n", "off"}

// placeholders stand in exports for no value.
var placeholders = []string{"", "-", "null", `\n`, "n/a", "none", "dynamic", "dhcp"}

func isPlaceholder(cell string) bool { return slices.Contains(placeholders, strings.ToLower(cell)) }

// columnsOf returns the columns with the wanted titles, in the order of wanted. Those with a basic
// title come first.
func columnsOf(titles, wanted []string) (columns []int) {
	for _, spell := range []func(string) string{basicSpelling, lettersOf} {
		byTitle := map[string][]int{}
		for column, title := range titles {
			if !slices.Contains(columns, column) {
				byTitle[spell(title)] = append(byTitle[spell(title)], column)
			}
		}
		for _, want := range wanted {
			want = strings.ReplaceAll(want, " ", "")
			columns = append(columns, byTitle[want]...)
		}
	}
	return columns
}

// columnOf returns the first of [columnsOf], or -1.
func columnOf(titles, wanted []string) int {
	if columns := columnsOf(titles, wanted); len(columns) > 0 {
		return columns[0]
	}
	return -1
}

// basicSpelling is [lettersOf] for a basic title, and "" for any other.
func basicSpelling(title string) string {
	if !isBasic(title) {
		return ""
	}
	return lettersOf(title)
}

func isBasic(title string) bool {
	return slices.Contains(basicAddressTitles, title) || slices.Contains(basicNameTitles, title)
}

// lettersOf returns the letters and digits of a title.
func lettersOf(title string) string {
	return strings.Map(func(r rune) rune {
		if unicode.IsLetter(r) || unicode.IsDigit(r) {
			return r
		}
		return -1
	}, title)
}
