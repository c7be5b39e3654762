package holder

import (
	"errors"
	"fmt"
	"math/bits"
	"net/netip"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/internal/flow"
)

// maxLookupBits bounds the hosts of a prefix to 65,536: a /48 of /64s, or an IPv4 /16. Each is a request.
const maxLookupBits = 16

// ErrNoPrefix occurs when a text is neither an address nor a prefix.
var ErrNoPrefix = errors.New("want an IP address or a prefix")

// Match is a host that a search stands for, under one of its pseudonyms.
type Match struct {
	Host       netip.Prefix // invalid for a subscriber that was asked for by name
	Subscriber string       // its name, if the pseudonym is a subscriber's
	Addr       flow.Addr    // that the pseudonym stands for
	Pseudonym  string

	holding subscribers.Attribution // of a subscriber that was found by its address
}

// Found is what a search stands for.
type Found struct {
	// Matches has each host once for each generation of the keys, the newest first.
	Matches []Match
	Prefix  netip.Prefix // that was asked for; invalid for a name
	Several bool         // the prefix has more than one host
	// Translated says that the matches are those behind a port of a NAT.
	Translated bool
	// Shared says that the text is the public address of a NAT, and has no port with a known holder.
	// Ambiguous says that two holders fit the address. In both cases the matches lack the subscriber.
	Shared, Ambiguous bool
	// Unread tells of a file of former holders that could not be read.
	Unread error
}

// Has reports whether a pseudonym is that of a match.
func (f Found) Has(pseudonym string) bool {
	return pseudonym != "" && slices.ContainsFunc(f.Matches, func(m Match) bool { return m.Pseudonym == pseudonym })
}

// Doubt says why the matches may not be whom the text means, "" if they are.
func (f Found) Doubt() string {
	switch {
	case f.Ambiguous:
		return "two subscribers fit this address at that time: ask for the subscriber's name"
	case f.Unread != nil:
		return "some former holders cannot be read: " + f.Unread.Error()
	case f.Shared:
		return "customers share this address behind a CGNAT: ask for the subscriber's name, the inside address, or ADDRESS:PORT with a port that was in use at that time"
	}
	return ""
}

// Find returns the hosts that a text stands for: a subscriber, or the hosts of an address or a prefix
// with their holders. A port after an address selects the holder of a NAT's port block. No error
// repeats the text.
func (g Register) Find(text string) (found Found, err error) {
	named := Match{Subscriber: text, Addr: g.Table.Subscriber(text)}
	isKnown := g.Table.Name(named.Addr) != "" // a name may look like an address
	prefix, port, err := parseSearch(text)
	isAddress := err == nil
	if !isAddress && !isKnown && isMistyped(text) {
		return found, err
	}
	if isAddress {
		if found, err = g.findHosts(prefix, port); err != nil {
			return found, err
		}
	}
	if isKnown || !isAddress {
		isNamed := func(m Match) bool { return m.Addr == named.Addr }
		if i := slices.IndexFunc(found.Matches, isNamed); i >= 0 {
			named.holding = found.Matches[i].holding
		}
		found.Matches = slices.DeleteFunc(found.Matches, isNamed)
		found.Matches = slices.Insert(found.Matches, 0, named)
	}
	found.Matches, err = withPseudonyms(found.Matches, g.Keys)
	return found, err
}

// FindName is [Register.Find] for a text that is a subscriber's name, even if it looks like an address.
func (g Register) FindName(name string) (Found, error) {
	named := Match{Subscriber: name, Addr: g.Table.Subscriber(name)}
	matches, err := withPseudonyms([]Match{named}, g.Keys)
	return Found{Matches: matches}, err
}

// TopicOf returns what [Register.Find] asks its table about, for a text and the register's time.
func TopicOf(text string, at time.Time) subscribers.Topic {
	topic := subscribers.Topic{Name: text, At: at}
	if prefix, port, err := parseSearch(text); err == nil {
		topic.Prefix, topic.Port = prefix, port
	}
	return topic
}

// findHosts returns the hosts of a prefix, each followed by its holder.
func (g Register) findHosts(prefix netip.Prefix, port uint16) (Found, error) {
	found := Found{Prefix: prefix}
	hosts, err := hostsIn(g.Keys, prefix)
	if err != nil {
		return found, err
	}
	found.Several = len(hosts) > 1
	var ofPort subscribers.Attribution
	if !found.Several {
		public := hosts[0]
		hasBlocks := g.Table.Shares(public.Addr())
		g.Table, found.Unread = g.Table.At(public.Addr(), port, g.Now)
		ofPort = g.holderOfPort(public.Addr(), port)
		switch behind := g.behindPort(public.Addr(), port); {
		case behind == flow.Ambiguous:
			found.Ambiguous = true
		case behind.IsSubscriber():
			found.Translated = true
			found.Matches = []Match{{Host: public, Subscriber: g.Table.Name(behind), Addr: behind, holding: ofPort}}
			return found, nil
		case !behind.IsZero():
			found.Translated = true
			hosts[0] = HostOf(g.Keys, behind.NetIP())
		default:
			found.Shared = hasBlocks
		}
	}
	seen := map[flow.Addr]bool{}
	for _, host := range hosts {
		found.Matches = append(found.Matches, Match{Host: host, Addr: flow.AddrFrom(host.Addr())})
		h := g.Table.Attribute(subscribers.Sighting{Addr: host.Addr(), Time: g.Now}, g.Due)
		if found.Translated { // it is no surer than the port block
			h = ofPort
		}
		if h.Holders > 1 && !found.Several {
			found.Ambiguous = true
		}
		if h.Name != "" && !seen[h.Subscriber] {
			seen[h.Subscriber] = true
			found.Matches = append(found.Matches, Match{Host: host, Subscriber: h.Name, Addr: h.Subscriber, holding: h})
		}
	}
	return found, nil
}

// holderOfPort returns the holder of a port for TCP, or else for UDP.
func (g Register) holderOfPort(a netip.Addr, port uint16) subscribers.Attribution {
	s := subscribers.Sighting{Addr: a, Proto: finding.TCP, Port: port, Time: g.Now}
	if held := g.Table.Attribute(s, g.Due); held.Holders > 0 {
		return held
	}
	s.Proto = finding.UDP
	return g.Table.Attribute(s, g.Due)
}

// behindPort returns the host that a collector takes a port of a NAT's address for: a subscriber, an
// inside address, or [flow.Ambiguous], also if the holders for TCP and UDP differ. It is zero if no block
// has the port.
func (g Register) behindPort(a netip.Addr, port uint16) (behind flow.Addr) {
	if port == 0 {
		return behind
	}
	public, at := flow.AddrFrom(a), g.Now.UnixMilli()
	for _, proto := range []uint8{finding.TCP, finding.UDP} {
		sent := []flow.Record{{Src: public, SrcPort: port, Proto: proto, StartMS: at, EndMS: at}}
		g.Table.Resolve(sent)
		switch sender := sent[0].Src; {
		case sender == public:
		case behind.IsZero():
			behind = sender
		case behind != sender:
			return flow.Ambiguous
		}
	}
	return behind
}

// withPseudonyms returns each host with its pseudonyms by all generations of the keys, the newest first.
func withPseudonyms(hosts []Match, keys *pseudonym.Keys) ([]Match, error) {
	generations := keys.Generations()
	slices.Reverse(generations)
	matches := make([]Match, len(hosts)*len(generations))
	for i, g := range generations {
		p, err := keys.Permuter(g)
		if err != nil {
			return nil, err
		}
		for j, h := range hosts {
			h.Pseudonym = p.Host(h.Addr).Pseudonym.Text(g)
			matches[j*len(generations)+i] = h
		}
	}
	return matches, nil
}

// ParsePrefix reads an address or a prefix. The error is [ErrNoPrefix].
func ParsePrefix(text string) (netip.Prefix, error) {
	p, err := netip.ParsePrefix(text)
	if a, errAddr := netip.ParseAddr(text); errAddr == nil {
		p, err = netip.PrefixFrom(a, a.BitLen()), nil
	}
	if err != nil {
		return p, ErrNoPrefix
	}
	const mapped = 96
	if p.Addr().Is4In6() && p.Bits() >= mapped {
		p = netip.PrefixFrom(p.Addr().Unmap(), p.Bits()-mapped)
	}
	return p.Masked(), nil
}

var (
	// Only spaces beside a separator are dropped: "10.0.0.1 23" is not 10.0.0.123.
	spacedSeparator = regexp.MustCompile(`\s*([./])\s*`)
	spacedPort      = regexp.MustCompile(`^(\S+)\s+(?:port\s+)?(\d+)$`)
	// fourNumbers begins what was meant as an IPv4 address.
	fourNumbers = regexp.MustCompile(`^\d{1,4}([.,\s]+\d{1,4}){3}([\s:/.]|$)`)
)

// parseSearch reads a prefix, or an address with or without a port, as people type and paste them.
func parseSearch(text string) (p netip.Prefix, port uint16, err error) {
	text = spacedSeparator.ReplaceAllString(strings.TrimSpace(text), "$1")
	if socket, err := netip.ParseAddrPort(text); err == nil {
		text, port = socket.Addr().String(), socket.Port()
	}
	if parts := spacedPort.FindStringSubmatch(text); parts != nil {
		number, err := strconv.ParseUint(parts[2], 10, 16)
		if err != nil {
			return p, 0, ErrNoPrefix
		}
		text, port = parts[1], uint16(number)
	}
	p, err = ParsePrefix(strings.Trim(text, "[]"))
	return p, port, err
}

// isMistyped reports whether a text that is no address or prefix was hardly meant as a name.
func isMistyped(text string) bool {
	address, _, _ := strings.Cut(text, "/")
	_, err := netip.ParseAddr(address)
	_, _, errPseudonym := flow.ParsePseudonym(text)
	return text == "" || err == nil || errPseudonym == nil || fourNumbers.MatchString(text)
}

// hostsIn returns the hosts of a prefix in their order, or the one host that contains it.
func hostsIn(keys *pseudonym.Keys, p netip.Prefix) ([]netip.Prefix, error) {
	first := HostOf(keys, p.Addr())
	open := max(first.Bits()-p.Bits(), 0)
	if open > maxLookupBits {
		return nil, fmt.Errorf("too many hosts: want a /%d or longer; flowhound reveal --infected lists all infected customers", first.Bits()-maxLookupBits)
	}
	hosts := make([]netip.Prefix, 1<<open)
	for n := range uint(len(hosts)) {
		b := first.Addr().AsSlice()
		for rest := n; rest != 0; rest &= rest - 1 {
			bit := first.Bits() - 1 - bits.TrailingZeros(rest)
			b[bit/8] |= 0x80 >> (bit % 8)
		}
		a, _ := netip.AddrFromSlice(b)
		hosts[n] = netip.PrefixFrom(a, first.Bits())
	}
	return hosts, nil
}
