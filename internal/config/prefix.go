package config

import (
	"fmt"
	"net/netip"
	"strings"
)

// Prefix is an IP prefix that the file may name by a single address.
type Prefix struct {
	netip.Prefix
	// Subscriber is the name that stands in place of a prefix, which is then not valid. Only
	// [ParseHost] sets it.
	Subscriber string
}

// subscriberMark tells a name from a mistyped address.
const subscriberMark = "subscriber:"

// ParseHost reads what [Prefix.UnmarshalText] reads, or a name such as subscriber:alice@example.net.
func ParseHost(text string) (p Prefix, err error) {
	name, isName := strings.CutPrefix(text, subscriberMark)
	if !isName {
		if err := p.UnmarshalText([]byte(text)); err != nil {
			return p, fmt.Errorf("%w; write a subscriber as %sNAME", err, subscriberMark)
		}
		return p, nil
	}
	p.Subscriber = strings.TrimSpace(name)
	if p.Subscriber == "" {
		return p, fmt.Errorf("want a name after %q", subscriberMark)
	}
	return p, nil
}

// MarshalText writes what [ParseHost] reads.
func (p Prefix) MarshalText() ([]byte, error) {
	if p.Subscriber != "" {
		return []byte(subscriberMark + p.Subscriber), nil
	}
	return p.Prefix.MarshalText()
}

// UnmarshalText reads 192.0.2.0/24, 192.0.2.1, 2001:db8::/32 or 2001:db8::1.
func (p *Prefix) UnmarshalText(text []byte) error {
	s := string(text)
	if !strings.Contains(s, "/") {
		a, err := netip.ParseAddr(s)
		if err != nil || a.Zone() != "" {
			return fmt.Errorf("want an address such as 192.0.2.1 or a prefix such as 192.0.2.0/24, got %q", s)
		}
		p.Prefix = netip.PrefixFrom(a.Unmap(), a.Unmap().BitLen())
		return nil
	}
	q, err := netip.ParsePrefix(s)
	if err != nil || q != q.Masked() || q.Addr().Is4In6() {
		return fmt.Errorf("want a prefix without host bits such as 192.0.2.0/24, got %q", s)
	}
	p.Prefix = q
	return nil
}
