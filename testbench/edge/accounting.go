package edge

import (
	"fmt"
	"net/netip"
	"time"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/internal/flow"
)

// StartSessions gives each subscriber a RADIUS session for all traffic. The log then names subscribers, and
// their evidence flows carry the address. It must be called before [Scenario.Play].
func (s *Scenario) StartSessions() {
	s.sessions = subscribers.New(pseudonym.Namer{}, pseudonym.DefaultIPv6Prefix)
	for h, address := range s.subscribers {
		s.sessions.Apply(subscribers.Update{
			Kind:     subscribers.Start,
			Name:     fmt.Sprintf("user%d", h),
			Session:  fmt.Sprintf("%08X", h),
			NAS:      routerAddr.String(),
			Prefixes: []netip.Prefix{netip.PrefixFrom(address, address.BitLen())},
			Time:     time.UnixMilli(s.span.FromMS).Add(-time.Hour),
		})
	}
}

// addressOf returns the address of a listed customer. With sessions, it is an error if that is no subscriber.
func (s *Scenario) addressOf(name flow.Pseudonym) (netip.Addr, error) {
	host, err := s.names.Reveal(name)
	if err != nil || s.sessions == nil {
		return host, err
	}
	held := s.sessions.Addresses(flow.AddrFrom(host), time.UnixMilli(s.span.ToMS))
	if len(held) == 0 {
		return host, fmt.Errorf("listed host %s: no subscriber with a session", host)
	}
	return held[0].Addr(), nil
}
