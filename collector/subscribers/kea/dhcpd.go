package kea

import (
	"cmp"
	"errors"
	"net/netip"
	"regexp"
	"slices"
	"strings"

	"github.com/flowhound/flowhound/collector/subscribers"
)

var (
	// dhcpdStart matches the lines with which a file of ISC dhcpd can begin.
	dhcpdStart = regexp.MustCompile(`^\x{feff}?(#.*dhcpd\.leases\(5\)|authoring-byte-order [a-z-]+;|server-duid \S.*;$|` +
		`(lease [0-9.]+|ia-(na|ta|pd) \S.*|failover peer ".*" state|host \S+)\s*\{)`)

	errCutLease = errors.New("the lease above has no end")
)

// isDhcpd reports whether a file that begins with head is a lease file of ISC dhcpd.
func isDhcpd(head []byte) bool {
	for line := range strings.Lines(string(head)) {
		line = strings.TrimSpace(line)
		if dhcpdStart.MatchString(line) {
			return true
		}
		if line != "" && !isComment(line) {
			return false
		}
	}
	return false
}

func isComment(line string) bool { return strings.HasPrefix(strings.TrimPrefix(line, "\ufeff"), "#") }

// dhcpdParser reads the declarations of dhcpd.leases(5), of which dhcpd appends one for each change:
//
//	lease 192.0.2.1 { starts DATE; ends DATE; binding state active; hardware ethernet MAC; }
//	ia-pd "IAID and DUID" { cltt DATE; iaprefix 2001:db8::/56 { binding state active; ends DATE; } }
type dhcpdParser struct {
	name  string // as Config.Name
	times *timeline
	skip  func(error)

	client *declaration // the open lease or identity association, nil outside of one
	inner  *declaration // the open address or prefix of an identity association
	other  int          // open blocks within those that do not matter, such as "on expiry"
}

// declaration is a block in braces.
type declaration struct {
	keyword, subject string            // before the brace
	values           map[string]string // of the statements in dhcpdKeys
	isRepeated       bool              // one of them came twice, so two declarations are mixed up
}

// dhcpdKeys begin the statements that matter.
var dhcpdKeys = []string{"starts", "ends", "cltt", "binding state", "hardware", "option agent.circuit-id", "option agent.remote-id"}

// takeLine takes the statements of a line. dhcpd breaks none that matters.
func (p *dhcpdParser) takeLine(line string, add func(subscribers.Update)) {
	line = strings.TrimPrefix(line, "\ufeff")
	for {
		text, end, rest := cutStatement(line)
		switch end {
		case '{':
			p.open(text)
		case ';':
			p.state(text)
		case '}':
			p.close(add)
		default:
			return
		}
		line = rest
	}
}

// cutStatement returns the text before the first semicolon or brace outside of quotes and comments, and
// that character, which is 0 if there is none.
func cutStatement(line string) (text string, end byte, rest string) {
	isQuoted := false
	for i := 0; i < len(line); i++ {
		switch c := line[i]; {
		case c == '"':
			isQuoted = !isQuoted
		case isQuoted && c == '\\':
			i++
		case isQuoted:
		case c == '#':
			return "", 0, ""
		case c == ';' || c == '{' || c == '}':
			return strings.TrimSpace(line[:i]), c, line[i+1:]
		}
	}
	return "", 0, ""
}

func (p *dhcpdParser) open(text string) {
	keyword, subject, _ := strings.Cut(text, " ")
	d := &declaration{keyword: keyword, subject: strings.TrimSpace(subject), values: map[string]string{}}
	switch {
	case slices.Contains([]string{"lease", "ia-na", "ia-ta", "ia-pd"}, keyword):
		p.abandon()
		p.client = d
	case p.client == nil:
	case (keyword == "iaaddr" || keyword == "iaprefix") && p.inner == nil && p.other == 0:
		p.inner = d
	default:
		p.other++
	}
}

// abandon drops a declaration that is still open.
func (p *dhcpdParser) abandon() {
	if p.client != nil {
		p.skip(errCutLease)
	}
	p.client, p.inner, p.other = nil, nil, 0
}

func (p *dhcpdParser) state(text string) {
	d := cmp.Or(p.inner, p.client)
	if d == nil || p.other > 0 {
		return
	}
	for _, key := range dhcpdKeys {
		if value, ok := strings.CutPrefix(text, key+" "); ok {
			_, isKnown := d.values[key]
			d.isRepeated = d.isRepeated || isKnown
			d.values[key] = strings.TrimSpace(value)
		}
	}
}

func (p *dhcpdParser) close(add func(subscribers.Update)) {
	var err error
	switch {
	case p.other > 0:
		p.other--
	case p.inner != nil:
		err = p.addIPv6(add)
		p.inner = nil
	case p.client != nil && p.client.keyword == "lease":
		err = p.addIPv4(add)
		p.client = nil
	default:
		p.client = nil
	}
	if err != nil {
		p.skip(err)
	}
}

func (p *dhcpdParser) addIPv4(add func(subscribers.Update)) error {
	d := p.client
	a, err := netip.ParseAddr(d.subject)
	if err != nil || !a.Is4() {
		return errors.New("lease: want an IPv4 address")
	}
	b, err := bindingOf(d, d.values["starts"])
	if err != nil {
		return err
	}
	b.prefix = netip.PrefixFrom(a, a.BitLen())
	_, b.client, _ = strings.Cut(d.values["hardware"], " ") // after its type
	switch p.name {
	case RemoteID, CircuitID:
		b.name = idName(dhcpdBytes(d.values["option agent."+p.name]))
	default:
		b.name = hexName(dhcpdBytes(b.client))
	}
	b.tell(add)
	return nil
}

func (p *dhcpdParser) addIPv6(add func(subscribers.Update)) error {
	d := p.inner
	d.isRepeated = d.isRepeated || p.client.isRepeated
	if d.keyword == "iaaddr" {
		d.subject += "/128"
	}
	prefix, err := netip.ParsePrefix(d.subject)
	if err != nil || !prefix.Addr().Is6() || prefix.Addr().Is4In6() || prefix != prefix.Masked() || prefix.Bits() == 0 {
		return errors.New(d.keyword + ": want an IPv6 address or prefix")
	}
	b, err := bindingOf(d, p.client.values["cltt"])
	if err != nil {
		return err
	}
	b.prefix = prefix
	if p.name != RemoteID && p.name != CircuitID { // dhcpd keeps no relay options of DHCPv6
		b.name = hexName(hardwareOfDUID(dhcpdBytes(p.client.subject)))
	}
	if b.state == "released" { // unlike in DHCPv4, its end stays as it was granted
		b.ends = p.times.releaseTime(b.starts)
	}
	if b.isActive() {
		p.times.previous = b.starts
	}
	b.tell(add)
	return nil
}
