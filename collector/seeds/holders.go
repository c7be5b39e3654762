package seeds

import (
	"cmp"
	"iter"
	"maps"
	"net/netip"
	"slices"
	"time"

	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/cidr"
	"github.com/flowhound/flowhound/internal/flow"
)

// holder is a subscriber that a feed lists by an address.
type holder struct {
	subscriber flow.Addr
	*listing
}

// SubscriberSeeds returns the seeds of the subscribers that the entries list by their addresses, in
// canonical order and without a host. An entry lists the subscriber that held the address at its
// time. One without a time lists a subscriber only if the table knows no other holder.
func (x *Index) SubscriberSeeds(table *subscribers.Table) map[flow.Addr][]wire.Seed {
	seeds := map[flow.Addr][]wire.Seed{}
	for _, h := range x.holders(table, soleHolders{}, time.Now()) {
		seeds[h.subscriber] = canonical(append(seeds[h.subscriber], h.seed))
	}
	return seeds
}

// soleHolders has the only subscriber that was known for listed addresses, or [flow.Ambiguous] if there
// were several. The table forgets a lease after a day, and its next holder would then seem the only one.
type soleHolders map[netip.Prefix]flow.Addr

// note adds a holder of some addresses.
func (s soleHolders) note(addresses netip.Prefix, subscriber flow.Addr) {
	if first, known := s[addresses]; known && first != subscriber {
		subscriber = flow.Ambiguous
	}
	s[addresses] = subscriber
}

// of returns the only holder of some addresses, among the listed leases and those from before.
func (s soleHolders) of(addresses netip.Prefix, listed *cidr.Table[[]subscribers.Lease]) (subscriber flow.Addr, ok bool) {
	for _, leases := range overlapping(listed, addresses) {
		for _, l := range leases {
			s.note(addresses, l.Subscriber)
		}
	}
	return s[addresses], s[addresses] != flow.Ambiguous
}

// holders returns the subscribers that the entries list, each once for a listing. It adds to sole.
func (x *Index) holders(table *subscribers.Table, sole soleHolders, now time.Time) []holder {
	if !x.listsHolders {
		return nil
	}
	var listed cidr.Table[[]subscribers.Lease]
	for l := range table.Leases() {
		if x.table.OverlapsPrefix(l.Prefix) {
			network := Cut(l.Prefix, x.ipv6Prefix)
			others, _ := listed.Get(network)
			listed.Insert(network, append(others, l))
		}
	}
	found := map[holder]bool{}
	for leased := range listed.All() {
		for entry, listings := range overlapping(&x.table, leased) {
			common := leased
			if entry.Bits() > leased.Bits() {
				common = entry
			}
			for _, l := range listings {
				if l.isReport {
					continue
				}
				var subscriber flow.Addr
				var ok bool
				if l.seed.Since == 0 {
					subscriber, ok = sole.of(common, &listed)
				} else {
					subscriber, ok = holderAt(time.Unix(int64(l.seed.Since), 0), common, &listed, table, now)
				}
				if ok {
					found[holder{subscriber, l}] = true
				}
			}
		}
	}
	return slices.Collect(maps.Keys(found))
}

// holderAt returns the subscriber that alone can have held some addresses at the time of an entry.
func holderAt(at time.Time, addresses netip.Prefix, listed *cidr.Table[[]subscribers.Lease], table *subscribers.Table, now time.Time) (subscriber flow.Addr, ok bool) {
	entry := subscribers.Sighting{Addr: addresses.Addr(), Time: at, IsReport: true}
	if isDate := at.Truncate(24 * time.Hour).Equal(at); isDate {
		entry.Precision = wire.ToTheDay
	}
	holding := table.Attribute(entry, now)
	if holding.Proof < flow.Assumed {
		return flow.Addr{}, false
	}
	from, until := entry.Span(now)
	isRival := func(l subscribers.Lease) bool {
		return l.Subscriber != holding.Subscriber && !l.Until.Before(from) && !l.From.After(until)
	}
	for _, leases := range overlapping(listed, addresses) {
		if slices.ContainsFunc(leases, isRival) {
			return flow.Addr{}, false
		}
	}
	return holding.Subscriber, true
}

// overlapping returns the prefixes of a table that share an address with p.
func overlapping[V any](table *cidr.Table[V], p netip.Prefix) iter.Seq2[netip.Prefix, V] {
	return func(yield func(netip.Prefix, V) bool) {
		for wider, v := range table.Supernets(p) {
			if !yield(wider, v) {
				return
			}
		}
		for narrower, v := range table.Subnets(p) {
			if narrower != p && !yield(narrower, v) {
				return
			}
		}
	}
}

// heldSeed is the seed of a subscriber.
type heldSeed struct {
	wire.Seed
	priority priority
}

// listHolders finds the subscribers that the feeds list. Accounting may come late, and an address
// may get a second holder, so it is done for each message. The caller holds telling.
func (k *Known) listHolders() {
	if k.subscribers == nil {
		return
	}
	k.mu.Lock()
	whole, watched, p := k.whole, k.watched, k.permuter
	k.mu.Unlock()

	maps.DeleteFunc(k.sole, func(addresses netip.Prefix, _ flow.Addr) bool {
		return !whole.table.OverlapsPrefix(addresses) && !watched.table.OverlapsPrefix(addresses)
	})
	var held []heldSeed
	now := k.allowlist.subscribers.Now()
	holders := map[flow.Addr]bool{}
	for _, h := range slices.Concat(whole.holders(k.subscribers, k.sole, now), watched.holders(k.subscribers, k.sole, now)) {
		s := heldSeed{h.seed, h.priority()}
		s.Host = p.Host(h.subscriber)
		s.Generation = p.Generation()
		held = append(held, s)
		holders[h.subscriber] = true
	}
	slices.SortFunc(held, func(a, b heldSeed) int {
		return cmp.Or(a.Host.Compare(b.Host), wire.CompareEntries(a.Seed, b.Seed), cmp.Compare(a.priority, b.priority))
	})

	k.mu.Lock()
	defer k.mu.Unlock()
	k.stale = k.stale || !slices.Equal(held, k.held)
	k.held = held
	k.holders = holders
}
