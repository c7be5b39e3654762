package league

import (
	"errors"
	"net/netip"

	"github.com/flowhound/flowhound/collector/pseudonym"
	joint "github.com/flowhound/flowhound/detector/league"
	"github.com/flowhound/flowhound/federation/identity"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// hosts tells whose the hosts behind pseudonyms are. It is the only part that sees addresses,
// and lets none out but to be blinded.
type hosts struct {
	keys      *pseudonym.Keys
	cards     []*identity.Card // the own first
	permuters map[flow.Generation]*pseudonym.Permuter
}

// newHosts reads cards and keys, for one round.
func newHosts(cfg Config) (*hosts, error) {
	cards, err := cfg.Cards()
	if err != nil {
		return nil, err
	}
	keys, err := cfg.Keys()
	if err != nil {
		return nil, err
	}
	h := &hosts{keys, cards, map[flow.Generation]*pseudonym.Permuter{}}
	for _, g := range keys.Generations() {
		p, err := keys.Permuter(g)
		if err != nil {
			return nil, err
		}
		h.permuters[g] = p
	}
	return h, nil
}

// address returns the address of a host, if there is a key for it.
func (h *hosts) address(x joint.Host) (netip.Addr, bool) {
	p := h.permuters[x.Generation]
	if p == nil {
		return netip.Addr{}, false
	}
	a, err := p.Reveal(x.Pseudonym)
	return a.Unmap(), err == nil
}

// kind says what a host is to the operator with the first card.
func (h *hosts) kind(x joint.Host) joint.Kind {
	a, ok := h.address(x)
	if !ok {
		return joint.Nobody
	}
	if host := flow.AddrFrom(a); host.IsSubscriber() {
		return joint.Customer
	}
	for i, c := range h.cards {
		switch {
		case !c.Has(a):
		case i == 0:
			return joint.Customer
		default:
			return joint.Nobody
		}
	}
	if everywhere(a) {
		return joint.Nobody
	}
	return joint.Outside
}

// cgnat is the space that operators share behind their translators (RFC 6598).
var cgnat = netip.MustParsePrefix("100.64.0.0/10")

// everywhere reports whether an address is another host elsewhere, or none: two operators who
// name it would speak of different hosts.
func everywhere(a netip.Addr) bool {
	return !a.IsGlobalUnicast() || a.IsPrivate() || cgnat.Contains(a) || a.Is4() && (a.As4()[0] == 0 || a.As4()[0] >= 240)
}

// errErased occurs when the key of a host was erased within the round.
var errErased = errors.New("the key generation of a host was erased during the round")

// named returns hosts as the log names them.
func (h *hosts) named(list []joint.Host) (named []wire.Host, err error) {
	for _, x := range list {
		a, ok := h.address(x)
		if !ok {
			return nil, errErased
		}
		named = append(named, wire.Host{Host: h.permuters[x.Generation].Host(flow.AddrFrom(a)), Generation: x.Generation})
	}
	return named, nil
}
