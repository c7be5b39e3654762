package seeds

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"sync"

	"github.com/gaissmai/bart"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/publish"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// Known are the bots that a collector's feeds list. The hosts of a network become seeds
// when they are seen: few ever are, and feeds have networks of millions. Its methods are
// safe for concurrent use.
type Known struct {
	log       publish.Log
	collector string

	telling sync.Mutex // held while a message is written

	mu       sync.Mutex                 // guards all below
	used     bool                       // lists are in use
	listed   []wire.Seed                // hosts whose own address is listed
	networks *bart.Table[[]string]      // the names of the feeds that list each
	seen     map[wire.Seed]netip.Prefix // hosts in them, and the network of each
	all      *bart.Lite                 // every listed address and network
}

// NewKnown returns no bots, for which nothing is written.
func NewKnown(log publish.Log, collector string) *Known {
	return &Known{log: log, collector: collector, all: new(bart.Lite), networks: new(bart.Table[[]string]), seen: map[wire.Seed]netip.Prefix{}}
}

// Use makes what the lists have the seeds of the collector.
func (k *Known) Use(ctx context.Context, lists Lists, p *pseudonym.Permuter) error {
	last, err := k.log.Last(ctx, wire.SeedsKey(k.collector))
	if err != nil {
		return fmt.Errorf("read seeds: %w", err)
	}
	k.use(lists, p)
	if told, err := wire.ReadControl(last.Message); last.Seq > 0 && err == nil {
		k.recall(told.(wire.Seeds).Hosts, p)
	}
	return k.Tell(ctx)
}

// recall takes the hosts of listed networks that were seen before a restart.
func (k *Known) recall(told []wire.Seed, p *pseudonym.Permuter) {
	k.mu.Lock()
	defer k.mu.Unlock()
	for _, s := range told {
		a, err := p.Reveal(s.Host.Pseudonym)
		if err != nil || s.Generation != p.Generation() {
			continue
		}
		for network, feeds := range k.networks.Supernets(netip.PrefixFrom(a, a.BitLen())) {
			if slices.Contains(feeds, s.Feed) {
				k.seen[s] = network
			}
		}
	}
}

func (k *Known) use(lists Lists, p *pseudonym.Permuter) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.used, k.listed, k.networks = true, nil, new(bart.Table[[]string])
	k.all = new(bart.Lite)
	for name, list := range lists {
		for _, x := range list {
			k.all.Insert(netip.PrefixFrom(x.Addr(), min(x.Bits(), p.IPv6Prefix())).Masked())
			if hostBits(x, p.IPv6Prefix()) == 0 {
				k.listed = append(k.listed, wire.Seed{Host: p.Host(flow.AddrFrom(x.Addr())), Generation: p.Generation(), Feed: name})
				continue
			}
			if feeds, _ := k.networks.Get(x); !slices.Contains(feeds, name) {
				k.networks.Insert(x, append(feeds, name))
			}
		}
	}
	for s, network := range k.seen {
		if feeds, _ := k.networks.Get(network); !slices.Contains(feeds, s.Feed) {
			delete(k.seen, s)
		}
	}
}

// Tell writes the seeds into the log, unless they are there.
func (k *Known) Tell(ctx context.Context) error {
	k.telling.Lock()
	defer k.telling.Unlock()
	seeds, used := k.seeds()
	if !used {
		return nil
	}
	return tell(ctx, k.log, wire.Seeds{Source: k.collector, Hosts: seeds})
}

// seeds returns the seeds in canonical order, each once, so that equal lists make equal
// messages. If there is no room for all, those whose own address is listed come first:
// forged flows can show any number of hosts in a network.
func (k *Known) seeds() (seeds []wire.Seed, used bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	seeds = slices.Concat(k.listed, slices.SortedFunc(maps.Keys(k.seen), compare))
	seeds = seeds[:min(len(seeds), wire.MaxSeeds)]
	slices.SortFunc(seeds, compare)
	return slices.Compact(seeds), k.used
}

func compare(a, b wire.Seed) int {
	return cmp.Or(a.Host.Compare(b.Host), cmp.Compare(a.Feed, b.Feed))
}

// Len returns how many seeds there are, one for each feed that has a host.
func (k *Known) Len() int {
	seeds, _ := k.seeds()
	return len(seeds)
}

// Watch returns what names hosts as p does, for one goroutine, and notes those in the
// networks until done is called.
func (k *Known) Watch(p *pseudonym.Permuter) (w *Watch, done func()) {
	k.mu.Lock()
	defer k.mu.Unlock()
	w = &Watch{Permuter: p, all: k.all, networks: k.networks, some: k.networks.Size() > 0, seen: map[wire.Seed]netip.Prefix{}}
	return w, func() { k.note(w) }
}

// note adds the hosts that were seen. When there is no room for them, those from before
// are forgotten: who is still there will be seen again.
func (k *Known) note(w *Watch) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if w.networks != k.networks {
		return // other lists are in use since
	}
	if len(k.listed)+len(k.seen)+len(w.seen) > wire.MaxSeeds {
		clear(k.seen)
	}
	for s, network := range w.seen {
		k.seen[s] = network
	}
}

// Watch names hosts, and notes those in listed networks.
type Watch struct {
	*pseudonym.Permuter
	all      *bart.Lite
	networks *bart.Table[[]string]
	some     bool
	seen     map[wire.Seed]netip.Prefix
}

// Lists reports whether a feed lists a host.
func (w *Watch) Lists(a *flow.Addr) bool { return w.all.Contains(a.NetIP()) }

// Name sets h to the host of a.
func (w *Watch) Name(h *flow.Host, a *flow.Addr) {
	w.Permuter.Name(h, a)
	if w.some && w.networks.Contains(a.NetIP()) && len(w.seen) < wire.MaxSeeds {
		w.note(*h, a.NetIP())
	}
}

func (w *Watch) note(h flow.Host, a netip.Addr) {
	for network, feeds := range w.networks.Supernets(netip.PrefixFrom(a, a.BitLen())) {
		for _, name := range feeds {
			w.seen[wire.Seed{Host: h, Generation: w.Generation(), Feed: name}] = network
		}
	}
}
