package seeds

import (
	"cmp"
	"maps"
	"slices"

	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// priority says which seeds come first if a message has no room for all. A C2 server accuses any
// number of customers. A host whose own address is listed comes before one in a listed network, of
// which forged flows can show any number.
type priority uint8

const (
	c2Host priority = iota
	c2Network
	otherHost
	otherNetwork
	unlisted
)

func (l listing) priority() priority {
	p := otherHost
	if l.seed.Role == wire.C2 {
		p = c2Host
	}
	if l.network {
		p++
	}
	return p
}

// priority returns that of a host's first seed.
func (x *Index) priority(a flow.Addr) priority {
	p := unlisted
	for l := range x.listings(a) {
		p = min(p, l.priority())
	}
	return p
}

// room is a part of a message.
type room struct{ seeds, bytes int }

var wholeMessage = room{wire.MaxSeeds, wire.MaxSeedBytes}

func roomOf(s wire.Seed) room { return room{1, s.Size()} }

func (r *room) add(more room) { r.seeds, r.bytes = r.seeds+more.seeds, r.bytes+more.bytes }

// take takes a part out of r, and reports whether there was room for it.
func (r *room) take(part room) bool {
	if part.seeds > r.seeds || part.bytes > r.bytes {
		return false
	}
	r.add(room{-part.seeds, -part.bytes})
	return true
}

// toldWhole returns the feeds whose hosts are seeds before they are seen: all if the log has room
// for them, else those that fit into half of it, the ones with C2 servers and the smallest first.
func toldWhole(lists Lists, ipv6Prefix int) map[string]bool {
	var sum room
	needs, first := map[string]room{}, map[string]priority{}
	for name, list := range lists {
		need, p := room{}, otherHost
		for _, e := range list {
			if s := e.seed(name); hostBits(e.Prefix, ipv6Prefix) == 0 {
				need.add(roomOf(s))
				p = min(p, listing{seed: s}.priority())
			}
		}
		needs[name], first[name] = need, p
		sum.add(need)
	}
	left, whole := wholeMessage, map[string]bool{}
	if all := wholeMessage; !all.take(sum) {
		left = room{left.seeds / 2, left.bytes / 2}
	}
	for _, name := range slices.SortedFunc(maps.Keys(lists), func(a, b string) int {
		return cmp.Or(cmp.Compare(first[a], first[b]), cmp.Compare(needs[a].seeds, needs[b].seeds), cmp.Compare(a, b))
	}) {
		whole[name] = left.take(needs[name])
	}
	return whole
}

// sighting is a listed host that was in a flush.
type sighting struct {
	host     flow.Host
	addr     flow.Addr
	priority priority
	flush    uint64 // the last one that had it; 0 for one before the start
}

// newestFirst orders sightings.
func newestFirst(a, b sighting) int {
	if a.flush != b.flush {
		return cmp.Compare(b.flush, a.flush)
	}
	return a.host.Compare(b.host)
}

// choose returns the seeds that fit into a message, in canonical order: by priority, then the
// listed ones, then subscribers, then those that were seen last. all says that none was left out.
func choose(listed []wire.Seed, held []heldSeed, seen []sighting, x *Index, g flow.Generation) (seeds []wire.Seed, all bool) {
	slices.SortFunc(seen, newestFirst)
	left := wholeMessage
	for p := range unlisted {
		for _, s := range listed {
			if (listing{seed: s}).priority() != p {
				continue
			}
			if !left.take(roomOf(s)) {
				return canonical(seeds), false
			}
			seeds = append(seeds, s)
		}
		for _, s := range held {
			if s.priority != p {
				continue
			}
			if !left.take(roomOf(s.Seed)) {
				return canonical(seeds), false
			}
			seeds = append(seeds, s.Seed)
		}
		for _, h := range seen {
			for l := range x.listings(h.addr) {
				s := l.seed
				if s.Host, s.Generation = h.host, g; l.priority() != p {
					continue
				}
				if !left.take(roomOf(s)) {
					return canonical(seeds), false
				}
				seeds = append(seeds, s)
			}
		}
	}
	return canonical(seeds), true
}
