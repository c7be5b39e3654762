package story

import (
	"errors"
	"fmt"
	"net/netip"

	"github.com/flowhound/flowhound/collector/subscribers"
)

// A NAT gives each subscriber one block of ports, from the second block of an address on.
const (
	portsPerBlock = 2048
	blocksEach    = 1<<16/portsPerBlock - 1
)

// largestPool is the length of the shortest IPv4 prefix of a pool.
const largestPool = 14

// pool hands out what has been free for the longest time, so an address soon has another holder.
type pool struct{ free []share }

// share is an address or prefix, or a block of a NAT's ports.
type share struct {
	prefix    netip.Prefix
	firstPort uint16
}

var errPoolEmpty = errors.New("its pool has nothing left")

// addressPool returns the pool of a list of addresses and IPv4 prefixes. An IPv6 prefix is one share.
func (n *network) addressPool(list string) (*pool, error) {
	return n.pool("address "+list, list, func(p netip.Prefix) []share { return []share{{prefix: p}} })
}

// natPool returns the pool of the port blocks of such a list.
func (n *network) natPool(list string) (*pool, error) {
	return n.pool("nat "+list, list, func(p netip.Prefix) (blocks []share) {
		for i := range uint16(blocksEach) {
			blocks = append(blocks, share{p, (i + 1) * portsPerBlock})
		}
		return blocks
	})
}

// pool returns the same pool for the same key.
func (n *network) pool(key, list string, sharesOf func(netip.Prefix) []share) (*pool, error) {
	if p := n.pools[key]; p != nil {
		return p, nil
	}
	items, err := expand(list)
	if err != nil {
		return nil, err
	}
	p := new(pool)
	for _, item := range items {
		hosts, err := hostsOf(item)
		if err != nil {
			return nil, err
		}
		for _, host := range hosts {
			p.free = append(p.free, sharesOf(host)...)
		}
	}
	n.pools[key] = p
	return p, nil
}

// hostsOf returns an address, an IPv6 prefix, or each address of an IPv4 prefix but the first.
func hostsOf(text string) (hosts []netip.Prefix, err error) {
	if a, err := netip.ParseAddr(text); err == nil {
		return []netip.Prefix{netip.PrefixFrom(a, a.BitLen())}, nil
	}
	p, err := netip.ParsePrefix(text)
	if err != nil || p.Bits() < largestPool {
		return nil, fmt.Errorf("%q: want an address, or a prefix of at least /%d", text, largestPool)
	}
	if p.Addr().Is6() {
		return []netip.Prefix{p}, nil
	}
	for a := p.Masked().Addr().Next(); p.Contains(a); a = a.Next() {
		hosts = append(hosts, netip.PrefixFrom(a, a.BitLen()))
	}
	return hosts, nil
}

// take returns the zero share of a nil pool.
func (p *pool) take() (share, error) {
	if p == nil {
		return share{}, nil
	}
	if len(p.free) == 0 {
		return share{}, errPoolEmpty
	}
	first := p.free[0]
	p.free = p.free[1:]
	return first, nil
}

func (p *pool) giveBack(s share) {
	if p != nil {
		p.free = append(p.free, s)
	}
}

// lease takes the session's address and port block from their pools.
func (s *session) lease() error {
	own, errAddress := s.addresses.take()
	public, errNAT := s.nat.take()
	s.prefix = own.prefix
	if public.prefix.IsValid() {
		s.block = subscribers.Ports{Addr: public.prefix.Addr(), First: public.firstPort, Last: public.firstPort + portsPerBlock - 1}
	}
	return errors.Join(errAddress, errNAT)
}

// release gives them back.
func (s *session) release() {
	s.addresses.giveBack(share{prefix: s.prefix})
	s.nat.giveBack(share{netip.PrefixFrom(s.block.Addr, s.block.Addr.BitLen()), s.block.First})
}
