package feed

import (
	"encoding/binary"
	"math/bits"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"unicode"

	"go4.org/netipx"

	"github.com/flowhound/flowhound/collector/internal/abuse"
)

// splitWords returns what stands between blanks, quotes and the separators of CSV. A URL
// stays whole: an address in its path or query is not its host.
func splitWords(text string) (words []string) {
	blank := func(c rune) bool { return unicode.IsSpace(c) || strings.ContainsRune("\"'`<>\u200b\ufeff“”", c) }
	separator := func(c rune) bool { return strings.ContainsRune(",;|{}()", c) }
	for field := range strings.FieldsFuncSeq(abuse.Arm(text), blank) {
		url := len(field)
		if scheme := strings.Index(field, "://"); scheme >= 0 {
			url = strings.LastIndexFunc(field[:scheme], separator) + 1
		}
		words = slices.AppendSeq(words, strings.FieldsFuncSeq(field[:url], separator))
		if url < len(field) {
			words = append(words, field[url:])
		}
	}
	return words
}

// value returns the addresses that a field consists of. One more word may follow them,
// such as MISP's port; a sentence with an address in it has none.
func value(text string) (all []Entry, why reason) {
	if !strings.ContainsAny(text, ".:") && !strings.Contains(text, "dot") {
		return nil, noAddress
	}
	if a, err := netip.ParseAddr(text); err == nil && a.Is4() && check(netip.PrefixFrom(a, a.BitLen())) == fine { // most values
		return []Entry{{Prefix: netip.PrefixFrom(a, a.BitLen())}}, fine
	}
	text, _, _ = strings.Cut(text, " #")
	words := splitWords(text)
	for len(words) > 0 {
		entries, used, why := read(words)
		switch {
		case why == fine:
			all = append(all, entries...)
		case len(words) == 1 && len(all) > 0 && why >= noAddress:
			if len(all) == 1 && strings.HasSuffix(text, "|"+words[0]) {
				all[0].Port = port(words[0])
			}
		case len(words) > used+1 && why != hostName:
			return nil, noAddress
		case why != hostName || len(words) != 2 || !strings.Contains(text, "|"): // else MISP's domain|ip
			return nil, why
		}
		words = words[used:]
	}
	if len(all) == 0 {
		return nil, noAddress
	}
	return all, fine
}

// read returns the addresses that the first words are, and how many words these are.
func read(words []string) (entries []Entry, used int, why reason) {
	word := words[0]
	if len(words) > 1 {
		if first, ok := address(word); ok {
			if entries, used, why := withNext(first, words[1:]); used > 0 {
				return entries, 1 + used, why
			}
		}
	}
	if from, to, ok := strings.Cut(word, "-"); ok {
		if first, ok := address(from); ok {
			entries, why = span(first, to)
			return entries, 1, why
		}
	}
	e, why := single(word)
	if why != fine {
		return nil, 1, why
	}
	return []Entry{e}, 1, fine
}

// withNext reads the words after an address that make it a range or a network; used is 0
// if they do not.
func withNext(first netip.Addr, next []string) (entries []Entry, used int, why reason) {
	word := next[0]
	if len(next) > 1 && (word == "-" || word == "–" || word == "to") && (nearAddress(next[1]) || port(next[1]) > 0 && word != "to") {
		entries, why = span(first, next[1])
		return entries, 2, why
	}
	if len(next) > 1 && (word == "/" || strings.EqualFold(word, "mask") || strings.EqualFold(word, "netmask")) {
		e, why := network(first, next[1])
		return []Entry{e}, 2, why
	}
	last, ok := address(word)
	if !ok {
		return nil, 0, fine
	}
	if last.Is4() && !last.IsUnspecified() && (last.As4()[0] == 255 || last.As4()[0] == 0) {
		e, why := network(first, word)
		return []Entry{e}, 1, why
	}
	// DShield: first address, last address, prefix length. Without the length, only the
	// ends of a whole /24 or more are no two hosts.
	p, ok := netipx.IPRangeFrom(first, last).Prefix()
	switch {
	case ok && len(next) > 1 && next[1] == strconv.Itoa(p.Bits()):
		return []Entry{{Prefix: p}}, 2, check(p)
	case ok && first.BitLen()-p.Bits() >= 8:
		return []Entry{{Prefix: p}}, 1, check(p)
	}
	return nil, 0, fine
}

// defaultPorts are those of URLs that state none.
var defaultPorts = map[string]uint16{"http": 80, "https": 443, "ftp": 21, "tftp": 69}

// single reads an address, a service, a network or a URL.
func single(word string) (e Entry, why reason) {
	scheme, rest, isURL := strings.Cut(word, "://")
	if isURL {
		word = rest[:strings.IndexAny(rest+"/", "/?#,;|)")]
		word = word[strings.LastIndexByte(word, '@')+1:]
		e.Port = defaultPorts[strings.ToLower(scheme)]
	}
	host, path, hasPath := strings.Cut(word, "/")
	a, ok := address(host)
	if ok && hasPath && path != "" && unicode.IsDigit(rune(path[0])) {
		return network(a, path)
	}
	if colon := strings.LastIndexByte(host, ':'); !ok && colon > 0 {
		a, ok = address(host[:colon])
		e.Port = port(host[colon+1:])
		ok = ok && (e.Port > 0 || host[colon+1:] == "0") && (a.Is4() || host[0] == '[')
	}
	switch {
	case ok:
		e.Prefix = netip.PrefixFrom(a, a.BitLen())
		return e, check(e.Prefix)
	case isDomain(host):
		return e, hostName
	case nearAddress(word):
		return e, mistyped
	case isURL:
		return e, hostName
	}
	return e, noAddress
}

var (
	nearlyAddress = regexp.MustCompile(`^\[?([0-9]+(\.[0-9]+){3}|[0-9a-fA-F:]*::[0-9a-fA-F:]*)([^0-9.].*)?$`)
	domain        = regexp.MustCompile(`^(\*\.)?([\w-]+\.)+[a-zA-Z][a-zA-Z0-9-]+\.?(:[0-9]+)?$`)
)

// nearAddress reports whether people mean a word as an address.
func nearAddress(word string) bool {
	return (strings.Count(word, ".") >= 3 || strings.Contains(word, "::")) && nearlyAddress.MatchString(word)
}

func isDomain(word string) bool { return strings.Contains(word, ".") && domain.MatchString(word) }

// address reads an address, as [abuse.ParseAddr] does.
func address(word string) (netip.Addr, bool) { return abuse.ParseAddr(word) }

// port reads a port, 0 if the text is none.
func port(text string) uint16 {
	n, err := strconv.ParseUint(strings.TrimSuffix(text, ".0"), 10, 16) // pandas writes columns with gaps so
	if err != nil {
		return 0
	}
	return uint16(n)
}

// network returns the network of an address by a prefix length, a netmask, or the
// inverted mask of an access list.
func network(a netip.Addr, size string) (Entry, reason) {
	length, err := strconv.Atoi(size)
	if m, ok := address(size); ok && m.Is4() && a.Is4() {
		mask := binary.BigEndian.Uint32(m.AsSlice())
		if mask != 0 && mask>>31 == 0 {
			mask = ^mask
		}
		if length = bits.OnesCount32(mask); length == bits.LeadingZeros32(^mask) {
			err = nil
		}
	}
	p, wrong := a.Prefix(length)
	if err != nil || wrong != nil {
		return Entry{}, badMask
	}
	return Entry{Prefix: p}, check(p)
}

// check returns why a network cannot be listed.
func check(p netip.Prefix) reason {
	switch a := p.Addr(); {
	case p.Bits() < leastBits:
		return tooLarge
	case !a.IsGlobalUnicast(), a.Is4() && (a.As4()[0] == 0 || a.As4()[0] >= 240):
		return noHost
	}
	return fine
}

// mostHosts is up to how many hosts of a range are listed each for itself. Of larger ones
// the networks are, whose hosts count once they are seen.
const mostHosts = 255

// span returns the addresses from one to another, of which the last number may stand
// alone: 203.0.113.0-9.
func span(first netip.Addr, to string) (entries []Entry, why reason) {
	if from := first.String(); len(to) <= 3 && first.Is4() {
		to = from[:strings.LastIndexByte(from, '.')+1] + to
	}
	last, ok := address(to)
	if !ok || first.Is4() != last.Is4() {
		return nil, mistyped
	}
	r := netipx.IPRangeFrom(first, last)
	if !r.IsValid() {
		return nil, backwards
	}
	var hosts []netip.Prefix
	for a := first; a.IsValid() && a.Compare(last) <= 0 && len(hosts) <= mostHosts; a = a.Next() {
		hosts = append(hosts, netip.PrefixFrom(a, a.BitLen()))
	}
	if len(hosts) > mostHosts {
		hosts = r.Prefixes()
	}
	for _, p := range hosts {
		if why := check(p); why != fine {
			return nil, why
		}
		entries = append(entries, Entry{Prefix: p})
	}
	return entries, fine
}

// without returns the entries less the excluded addresses.
func without(entries, excluded []Entry) (rest []Entry) {
	if len(excluded) == 0 {
		return entries
	}
	var b netipx.IPSetBuilder
	for _, x := range excluded {
		b.AddPrefix(x.Prefix)
	}
	out, _ := b.IPSet() // fails for invalid prefixes only
	for _, e := range entries {
		if !out.OverlapsPrefix(e.Prefix) {
			rest = append(rest, e)
			continue
		}
		var b netipx.IPSetBuilder
		b.AddPrefix(e.Prefix)
		b.RemoveSet(out)
		left, _ := b.IPSet()
		for _, e.Prefix = range left.Prefixes() {
			if rest = append(rest, e); len(rest) > MaxEntries {
				return rest // the feed is refused
			}
		}
	}
	return rest
}
