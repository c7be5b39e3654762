package seeds

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"net/netip"
	"slices"
	"sync"
	"sync/atomic"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/publish"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/cidr"
	"github.com/flowhound/flowhound/internal/flow"
)

// Known are the hosts that a collector's feeds list. The hosts of a network become seeds
// when they are seen: few ever are, and feeds have networks of millions. So do the hosts of
// a feed that is too large for the log. Its methods are safe for concurrent use.
type Known struct {
	log         publish.Log
	collector   string
	servers     atomic.Pointer[Servers]
	confirmed   atomic.Pointer[confirmed] // nil for none
	shared      atomic.Pointer[cidr.Set]  // the networks of the feeds with that role; nil for none
	allowlist   *allowlist
	subscribers *subscribers.Table // nil for none

	telling sync.Mutex   // held while a message is written; guards the next four
	told    []wire.Seed  // in message
	message wire.Message // the last one that was made
	states  []wire.Feed  // for the next message
	sole    soleHolders

	mu         sync.Mutex // guards all below
	used       bool       // lists are in use
	generation flow.Generation
	all        *cidr.Set   // every listed address and network
	listed     []wire.Seed // hosts that need not be seen, in canonical order
	watched    *Index      // the other entries
	seen       map[flow.Host]sighting
	flushes    uint64

	whole    *Index              // the entries of listed
	permuter *pseudonym.Permuter // names held; used only while telling is held
	held     []heldSeed          // of the subscribers that the entries list, in canonical order
	holders  map[flow.Addr]bool  // these subscribers; never changed, only replaced

	reported Reported // never changed, only replaced

	chosen  []wire.Seed // for the log; never changed, only replaced
	stale   bool        // chosen is outdated
	crowded bool        // not all were chosen
}

// NewKnown returns no bots, for which nothing is written.
func NewKnown(log publish.Log, collector string) *Known {
	return &Known{log: log, collector: collector, allowlist: newAllowlist(log, collector), all: new(cidr.Set), watched: new(Index), whole: new(Index), sole: soleHolders{}, seen: map[flow.Host]sighting{}}
}

// UseFeeds makes what the feeds have the seeds of the collector, named by p. Hosts that were seen
// before a restart stay seeds if p or one of the former permuters named them.
func (k *Known) UseFeeds(ctx context.Context, feeds Loaded, p *pseudonym.Permuter, former ...*pseudonym.Permuter) error {
	told, err := k.lastTold(ctx)
	if err != nil {
		return err
	}
	k.use(feeds.Lists, recall(told.Hosts, p, former), p)
	k.shared.Store(tableOf(feeds.shared))
	k.telling.Lock()
	k.states = feeds.States[:min(len(feeds.States), wire.MaxFeeds)]
	k.message = wire.Message{}
	k.telling.Unlock()
	return k.tellSeeds(ctx)
}

// UseInboxes is UseFeeds after [Loader.LoadInboxes]. It writes nothing: [Known.Tell] does, if the seeds have changed.
func (k *Known) UseInboxes(feeds Loaded, p *pseudonym.Permuter) {
	k.use(feeds.Lists, nil, p)
	k.telling.Lock()
	defer k.telling.Unlock()
	k.states = feeds.States[:min(len(feeds.States), wire.MaxFeeds)]
}

// Recall returns the feeds as the log has them from before a restart. The log lacks the hosts of
// networks and of very large feeds that were never seen.
func (k *Known) Recall(ctx context.Context, p *pseudonym.Permuter, former ...*pseudonym.Permuter) (Loaded, error) {
	told, err := k.lastTold(ctx)
	loaded := Loaded{Lists: Lists{}, States: told.Feeds}
	for s, a := range recall(told.Hosts, p, former) {
		if a.IsSubscriber() { // the entry of its address lists it again
			continue
		}
		ip := a.NetIP()
		e := Entry{Prefix: netip.PrefixFrom(ip, ip.BitLen()), Role: s.Role, Port: s.Port, Family: s.Family, Doubt: s.Doubt, Since: s.Since, Until: s.Until}
		e.IsReport = loaded.state(s.Feed).Inbox
		loaded.Lists[s.Feed] = append(loaded.Lists[s.Feed], e)
	}
	return loaded, err
}

// lastTold returns the collector's newest message in the log, the zero value if it has none.
func (k *Known) lastTold(ctx context.Context) (wire.Seeds, error) {
	last, err := k.log.Last(ctx, wire.SeedsKey(k.collector))
	if err != nil {
		return wire.Seeds{}, fmt.Errorf("read seeds: %w", err)
	}
	if told, err := wire.ReadControl(last.Message); last.Seq > 0 && err == nil {
		return told.(wire.Seeds), nil
	}
	return wire.Seeds{}, nil
}

// Orient is [Servers.Orient] with the lists in use, and the confirmed servers.
func (k *Known) Orient(records []flow.Record) {
	k.servers.Load().Orient(records)
	if c := k.confirmed.Load(); c != nil {
		c.servers.Orient(records)
	}
}

// recall returns the addresses of seeds, which it names by p.
func recall(told []wire.Seed, p *pseudonym.Permuter, former []*pseudonym.Permuter) map[wire.Seed]flow.Addr {
	seeds := map[wire.Seed]flow.Addr{}
	for _, key := range append(slices.Clip(former), p) {
		for _, s := range told {
			if a, err := key.Reveal(s.Host.Pseudonym); err == nil && s.Generation == key.Generation() {
				s.Host = p.Host(flow.AddrFrom(a))
				seeds[s] = flow.AddrFrom(a)
			}
		}
	}
	return seeds
}

func (k *Known) use(lists Lists, before map[wire.Seed]flow.Addr, p *pseudonym.Permuter) {
	// A million entries take a second, for which flushes must not wait.
	var listed []wire.Seed
	bits := p.IPv6Prefix()
	all, watched, whole := new(cidr.Set), NewIndex(nil, bits), toldWhole(lists, bits)
	ofListed := NewIndex(nil, bits)
	for name, list := range lists {
		for _, e := range list {
			all.Insert(Cut(e.Prefix, bits))
			if s := e.seed(name); whole[name] && hostBits(e.Prefix, bits) == 0 && !e.isOutside {
				s.Host, s.Generation = p.Host(flow.AddrFrom(e.Prefix.Addr())), p.Generation()
				listed = append(listed, s)
				ofListed.add(name, e)
			} else {
				watched.add(name, e)
			}
		}
	}
	listed = canonical(listed)
	k.servers.Store(NewServers(lists))
	maps.DeleteFunc(before, func(s wire.Seed, a flow.Addr) bool {
		return !slices.ContainsFunc(watched.Seeds(s.Host, a), func(now wire.Seed) bool { return now.Feed == s.Feed })
	})
	k.mu.Lock()
	defer k.mu.Unlock()
	k.used, k.stale, k.generation, k.all, k.listed, k.watched = true, true, p.Generation(), all, listed, watched
	k.whole, k.permuter = ofListed, p.Clone()
	for s, a := range before {
		if _, ok := k.seen[s.Host]; !ok {
			k.seen[s.Host] = sighting{host: s.Host, addr: a}
		}
	}
	for h, s := range k.seen {
		s.priority = watched.priority(s.addr)
		if k.seen[h] = s; s.priority == unlisted {
			delete(k.seen, h)
		}
	}
}

// Tell writes the seeds and the exempt hosts into the log, unless they are there.
func (k *Known) Tell(ctx context.Context) error {
	return errors.Join(k.tellSeeds(ctx), k.allowlist.tell(ctx))
}

func (k *Known) tellSeeds(ctx context.Context) error {
	k.telling.Lock()
	defer k.telling.Unlock()
	k.listHolders()
	seeds, used := k.seeds()
	if !used {
		return nil
	}
	if k.message.Key == "" || !slices.Equal(seeds, k.told) {
		m := wire.Seeds{Source: k.collector, Hosts: seeds, Feeds: k.states}.Message()
		if err := wire.Check(m); err != nil {
			return err
		}
		k.told, k.message = seeds, m
	}
	return tell(ctx, k.log, k.message)
}

// seeds returns the seeds for the log, which the caller must not change.
func (k *Known) seeds() (seeds []wire.Seed, used bool) {
	k.mu.Lock()
	defer k.mu.Unlock()
	if k.stale {
		chosen, all := choose(k.listed, k.held, slices.Collect(maps.Values(k.seen)), k.watched, k.generation)
		chosen = slices.DeleteFunc(chosen, k.reported.Names)
		k.chosen, k.crowded, k.stale = chosen, !all, false
	}
	return k.chosen, k.used
}

// Len returns how many seeds there are, one for each feed and port that lists a host.
func (k *Known) Len() int {
	seeds, _ := k.seeds()
	return len(seeds)
}

// Watch returns what names hosts as p does, for one goroutine, and notes the listed ones
// until done is called.
func (k *Known) Watch(p *pseudonym.Permuter) (w *Watch, done func()) {
	k.mu.Lock()
	defer k.mu.Unlock()
	w = &Watch{Permuter: p, all: k.all, watched: k.watched, some: k.watched.table.Size() > 0, seen: map[flow.Host]flow.Addr{}}
	if exempt := k.allowlist.prefixes(); exempt.Size() > 0 {
		w.exempt = exempt
		w.exemptSeen = map[netip.Addr]bool{}
	}
	w.holders = k.holders
	w.reported = k.reported.Subscribers
	w.confirmed = k.confirmed.Load()
	if ruled := k.allowlist.ruledPrefixes(); ruled.Size() > 0 {
		w.ruled = ruled
		w.tenants = map[tenant]bool{}
	}
	return w, func() {
		k.note(w)
		k.allowlist.noteTenants(w.tenants)
		k.allowlist.note(w.exemptHosts())
	}
}

// note adds the hosts that a flush had. Those that no message would have room for are forgotten:
// who is still there will be seen again.
func (k *Known) note(w *Watch) {
	k.mu.Lock()
	defer k.mu.Unlock()
	k.flushes++
	for h, a := range w.seen {
		if p := k.watched.priority(a); p != unlisted { // other lists may be in use by now
			_, known := k.seen[h]
			k.seen[h], k.stale = sighting{h, a, p, k.flushes}, k.stale || k.crowded || !known
		}
	}
	if len(k.seen) > 2*wire.MaxSeeds {
		order := func(a, b sighting) int { return cmp.Or(cmp.Compare(a.priority, b.priority), newestFirst(a, b)) }
		for _, s := range slices.SortedFunc(maps.Values(k.seen), order)[wire.MaxSeeds:] {
			delete(k.seen, s.host)
		}
	}
}

// Watch names hosts, and notes those that become seeds when they are seen.
type Watch struct {
	*pseudonym.Permuter
	all     *cidr.Set
	watched *Index
	some    bool
	seen    map[flow.Host]flow.Addr

	confirmed *confirmed // nil for none

	exempt     *cidr.Table[[]string] // nil if all exempt hosts are in the log
	exemptSeen map[netip.Addr]bool

	holders  map[flow.Addr]bool    // the subscribers that feeds list
	reported map[flow.Addr]bool    // likewise, by reports
	ruled    *cidr.Table[[]string] // nil if no subscriber can be a tenant
	tenants  map[tenant]bool
	replaced []netip.Addr // the addresses of these, if there are large exempt prefixes
}

// Lists reports whether a feed or a verdict lists a host.
func (w *Watch) Lists(a *flow.Addr) bool {
	if a.IsSubscriber() {
		return w.holders[*a] || w.reported[*a]
	}
	ip := a.NetIP()
	return w.all.Contains(ip) || w.confirmed != nil && w.confirmed.hosts.Contains(ip)
}

// Name sets h to the host of a.
func (w *Watch) Name(h *flow.Host, a *flow.Addr) {
	w.Permuter.Name(h, a)
	if a.IsSubscriber() { // it is in no prefix, whatever its bytes are
		return
	}
	if w.exempt != nil {
		w.noteExempt(a)
	}
	// Beyond what a message holds only C2 servers are noted.
	if w.some && w.watched.Lists(a) && (len(w.seen) < wire.MaxSeeds || w.watched.priority(*a) <= c2Network) {
		w.seen[*h] = *a
	}
}
