package seeds

import (
	"iter"
	"net/netip"
	"slices"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/cidr"
	"github.com/flowhound/flowhound/internal/flow"
)

// Index finds the entries of feeds that list an address. It is safe for concurrent use.
type Index struct {
	ipv6Prefix int
	table      cidr.Table[[]*listing]
	alone      map[listing][]*listing // shared by all networks that have no other listing
	// listsHolders says that some entry is no report.
	listsHolders bool
}

// listing is what a feed says of a host or a network.
type listing struct {
	seed    wire.Seed // without a host
	network bool      // of several hosts
	// isReport is [Entry.IsReport].
	isReport bool
}

// NewIndex returns the index of all entries. IPv6 addresses that share ipv6Prefix leading bits are
// one host.
func NewIndex(lists Lists, ipv6Prefix int) *Index {
	x := &Index{ipv6Prefix: ipv6Prefix, alone: map[listing][]*listing{}}
	for name, list := range lists {
		for _, e := range list {
			x.add(name, e)
		}
	}
	return x
}

func (x *Index) add(feed string, e Entry) {
	l := listing{e.seed(feed), hostBits(e.Prefix, x.ipv6Prefix) > 0, e.IsReport}
	x.listsHolders = x.listsHolders || !e.IsReport
	alone, ok := x.alone[l]
	if !ok {
		shared := l
		alone = []*listing{&shared} // of capacity 1: an append copies it
		x.alone[l] = alone
	}
	network := Cut(e.Prefix, x.ipv6Prefix)
	if others, ok := x.table.Get(network); ok {
		alone = append(others, alone...)
	}
	x.table.Insert(network, alone)
}

// seed returns the seed of an entry, without a host.
func (e Entry) seed(feed string) wire.Seed {
	s := wire.Seed{Feed: feed, Role: e.Role, Port: e.Port, Family: e.Family, Since: e.Since, Until: e.Until}
	return s.Doubted(e.Doubt)
}

// Cut returns the network of the hosts that have an address in p.
func Cut(p netip.Prefix, ipv6Prefix int) netip.Prefix {
	return netip.PrefixFrom(p.Addr(), min(p.Bits(), ipv6Prefix)).Masked()
}

// Lists reports whether a feed lists a host by its address. For subscribers see [Index.SubscriberSeeds].
func (x *Index) Lists(a *flow.Addr) bool { return !a.IsSubscriber() && x.table.Contains(a.NetIP()) }

func (x *Index) listings(a flow.Addr) iter.Seq[*listing] {
	return func(yield func(*listing) bool) {
		if a.IsSubscriber() {
			return
		}
		ip := a.NetIP()
		for _, all := range x.table.Supernets(netip.PrefixFrom(ip, ip.BitLen())) {
			for _, l := range all {
				if !yield(l) {
					return
				}
			}
		}
	}
}

// Seeds returns the seeds of the host h, whose address is a, in canonical order.
func (x *Index) Seeds(h flow.Host, a flow.Addr) (seeds []wire.Seed) {
	for l := range x.listings(a) {
		s := l.seed
		s.Host = h
		seeds = append(seeds, s)
	}
	return canonical(seeds)
}

// canonical sorts seeds and leaves each once, so that equal lists make equal messages.
func canonical(seeds []wire.Seed) []wire.Seed {
	slices.SortFunc(seeds, func(a, b wire.Seed) int {
		if c := a.Host.Compare(b.Host); c != 0 {
			return c
		}
		return wire.CompareEntries(a, b)
	})
	return slices.Compact(seeds)
}
