package feed

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
)

// column is a field of an unknown record with the addresses in it.
type column struct {
	field
	entries []Entry
}

var (
	// subjectNames say that a field holds the listed host, whatever stands beside it.
	subjectNames = strings.Fields(`ip ips ipv4 ipv6 ipaddr ipaddress address addr ioc iocvalue indicator
		attacker attackerip bot botip c2 c2ip c2address cnc cncip`)
	// contextWords begin the names of fields whose address is that of an observer, or is a version.
	contextWords = strings.Fields(`sensor honeypot sinkhole agent useragent gateway router exporter collector nexthop resolver`)
)

func (c column) namesSubject() bool { return slices.Contains(subjectNames, c.key) }

func (c column) namesContext() bool {
	return slices.ContainsFunc(contextWords, func(word string) bool { return strings.HasPrefix(c.key, word) })
}

// isRouteOf reports whether a column is a network around the address of another one, as a BGP prefix is.
func (c column) isRouteOf(other column) bool {
	if len(c.entries) != 1 || len(other.entries) != 1 {
		return false
	}
	outer, inner := c.entries[0].Prefix, other.entries[0].Prefix
	return outer.Bits() < inner.Bits() && outer.Contains(inner.Addr())
}

// chooseColumn returns the column with the listed host. sure is false if that is a guess: the first
// of several that may be it.
func chooseColumn(columns []column) (chosen column, sure bool) {
	if len(columns) == 1 {
		return columns[0], true
	}
	candidates := slices.DeleteFunc(slices.Clone(columns), func(c column) bool {
		return c.namesContext() || slices.ContainsFunc(columns, c.isRouteOf)
	})
	if len(candidates) == 0 {
		return columns[0], false
	}
	if slices.ContainsFunc(candidates, column.namesSubject) {
		candidates = slices.DeleteFunc(candidates, func(c column) bool { return !c.namesSubject() })
	}
	chosen = candidates[0]
	differs := func(c column) bool { return !sameAddresses(c.entries, chosen.entries) }
	return chosen, !slices.ContainsFunc(candidates, differs)
}

// addressFields watches in which fields the unknown records of a feed have addresses.
type addressFields struct {
	first field
	keys  []string // of first, and of fields that had the same address as one of these
	// scattered says that records have their address in different fields.
	scattered bool
	// clash names the first two fields with different addresses.
	clash     string
	clashLine int
}

// families takes the address family out of a key: ipv4 and ipv6 are one field.
var families = strings.NewReplacer("v4", "", "v6", "", "4", "", "6", "")

// note notes the fields in which one record has its address.
func (a *addressFields) note(fields []field, line int) {
	const most = 16
	if len(fields) == 0 || len(fields) == 1 && fields[0].key == a.first.key && a.keys != nil {
		return
	}
	var keys []string
	for _, f := range fields {
		if strings.HasPrefix(f.key, "column") {
			keys = append(keys, f.key)
		} else {
			keys = append(keys, families.Replace(f.key))
		}
	}
	if a.keys == nil {
		a.first = fields[0]
	} else if !slices.ContainsFunc(keys, func(key string) bool { return slices.Contains(a.keys, key) }) {
		a.scattered = true
		a.noteClash(a.first, fields[0], line)
		return
	}
	for _, key := range keys {
		if len(a.keys) < most && !slices.Contains(a.keys, key) {
			a.keys = append(a.keys, key)
		}
	}
}

// noteClash notes two fields with different addresses, the one that is used first.
func (a *addressFields) noteClash(used, other field, line int) {
	if a.clash == "" {
		a.clash = fmt.Sprintf("an unknown structure with addresses in %s and in %s", used.title(), other.title())
		a.clashLine = line
	}
}

// plainName is a name that cannot have an address in it.
var plainName = regexp.MustCompile(`^[\pL_. -]{1,60}[0-9]{0,3}[\pL_. -]{0,20}$`)

func (f *field) title() string {
	if plainName.MatchString(f.name) {
		return fmt.Sprintf("%q", f.name)
	}
	return "another field"
}
