package holder

import (
	"cmp"
	"net/netip"
	"slices"
	"time"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/internal/flow"
)

// Register finds the subscribers of addresses, and the addresses of subscribers.
type Register struct {
	Keys  *pseudonym.Keys
	Table *subscribers.Table
	Now   time.Time // decides who holds an address where no flow does
	// Due is the present, by which [Register.Find] tells awaited records from overdue ones. If it is zero,
	// none is overdue.
	Due time.Time
}

// Subject is a host to reveal, with an evidence flow or none.
type Subject struct {
	Pseudonym string
	Flow      *flow.Evidence
}

// Identity is who a [Subject] is.
type Identity struct {
	// Host is the address, or the prefix that is one IPv6 host. That of a subscriber is the one of
	// its flow, or else one that it holds now, or none.
	Host   netip.Prefix
	Public netip.Addr     // that a NAT gave the flow
	Flow   *flow.Evidence // the subject's, less what cannot be placed
	Named  flow.Addr      // the subscriber that the pseudonym stands for, zero if that is an address
	Answer
	// Added is the subscriber or address that the table has added, and that has no audit line yet.
	// Pass it to [Note] before it is shown.
	Added flow.Addr
	Err   error // why the keys cannot reveal the pseudonym; the other fields are zero then
}

// Reveal returns the identity of each subject, after it has written their audit lines. With ofFlows
// the source addresses of their flows get lines too.
func (g Register) Reveal(audit string, r pseudonym.Request, subjects []Subject, ofFlows bool) ([]Identity, error) {
	var places map[string]int
	r.Pseudonyms, places = namesOf(subjects, ofFlows)
	answers, err := pseudonym.Reveal(g.Keys, audit, r)
	if err != nil {
		return nil, err
	}
	identities := make([]Identity, len(subjects))
	for i, s := range subjects {
		answer := answers[places[s.Pseudonym]]
		if answer.Err != nil {
			identities[i].Err = answer.Err
			continue
		}
		identities[i] = g.identify(answer.Address, s.Flow)
	}
	return identities, nil
}

// namesOf returns the pseudonyms of subjects, also those of their flows' addresses, each once, and their places.
func namesOf(subjects []Subject, ofFlows bool) (names []string, places map[string]int) {
	places = make(map[string]int, len(subjects))
	add := func(name string) {
		if _, ok := places[name]; !ok {
			places[name] = len(names)
			names = append(names, name)
		}
	}
	for _, s := range subjects {
		add(s.Pseudonym)
		if ofFlows && s.Flow != nil && s.Flow.Public != "" {
			add(s.Flow.Public)
		}
	}
	return names, places
}

// identify returns the identity of what a pseudonym stands for.
func (g Register) identify(host netip.Addr, f *flow.Evidence) Identity {
	public, f := g.publicAddress(f)
	if IsSubscriber(host) {
		return g.identifySubscriber(host, public, f)
	}
	id := Identity{Host: HostOf(g.Keys, host), Public: public, Flow: f}
	hasSource := f != nil && (f.Public == "" || public.IsValid())
	if hasSource {
		id.Answer = Check(g.Table, id.Host.Addr(), cmp.Or(public, id.Host.Addr()), f, g.Now)
		id.Added = id.Subscriber
	}
	return id
}

// publicAddress returns the address that a flow names. If its generation is erased the flow loses its
// source port, which is no port of the host's own address.
func (g Register) publicAddress(f *flow.Evidence) (netip.Addr, *flow.Evidence) {
	if f == nil || f.Public == "" {
		return netip.Addr{}, f
	}
	if p, generation, err := flow.ParsePseudonym(f.Public); err == nil {
		if public, err := g.Keys.Reveal(p, generation); err == nil {
			return public, f
		}
	}
	portless := *f
	portless.SrcPort = 0
	return netip.Addr{}, &portless
}

func (g Register) identifySubscriber(host, source netip.Addr, f *flow.Evidence) Identity {
	named := flow.AddrFrom(host)
	if !source.IsValid() { // without its address the flow would seem to be one of the present address
		return g.presentIdentity(named)
	}
	id := Identity{Host: HostOf(g.Keys, source), Flow: f, Named: named, Answer: Check(g.Table, host, source, f, g.Now)}
	if inside := Inside(g.Table, named, source, f); inside.IsValid() {
		id.Host = HostOf(g.Keys, inside)
		id.Public = source
		id.Added = flow.AddrFrom(inside)
	}
	return id
}

// presentIdentity gives a subscriber its name and an address that it holds now, IPv4 before IPv6.
func (g Register) presentIdentity(named flow.Addr) Identity {
	id := Identity{Named: named, Answer: Answer{Name: g.Table.Name(named)}}
	if held := g.Held(named); len(held) > 0 {
		id.Host = held[0]
		id.Added = flow.AddrFrom(id.Host.Addr())
	}
	return id
}

// Held returns the prefixes that a subscriber alone holds now, in ascending order.
func (g Register) Held(subscriber flow.Addr) []netip.Prefix {
	held := g.Table.Addresses(subscriber, g.Now)
	slices.SortFunc(held, func(a, b netip.Prefix) int { return a.Addr().Compare(b.Addr()) })
	return held
}

// HostOf returns the addresses that are one host with an address: itself, or an IPv6 prefix.
func HostOf(keys *pseudonym.Keys, a netip.Addr) netip.Prefix {
	if a.Is6() {
		return netip.PrefixFrom(a, keys.IPv6Prefix()).Masked()
	}
	return netip.PrefixFrom(a, a.BitLen())
}

// Note leaves an audit line for each address or subscriber that is about to be shown.
func Note(keys *pseudonym.Keys, audit string, r pseudonym.Request, hosts []flow.Addr) error {
	if len(hosts) == 0 {
		return nil
	}
	newest, err := keys.Permuter(keys.Newest())
	if err != nil {
		return err
	}
	r.Pseudonyms = nil
	for _, h := range hosts {
		r.Pseudonyms = append(r.Pseudonyms, newest.Host(h).Pseudonym.Text(newest.Generation()))
	}
	slices.Sort(r.Pseudonyms)
	r.Pseudonyms = slices.Compact(r.Pseudonyms)
	_, err = pseudonym.Reveal(keys, audit, r)
	return err
}
