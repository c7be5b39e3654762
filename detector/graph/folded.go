package graph

import (
	"math"
	"slices"
	"unsafe"

	"github.com/flowhound/flowhound/internal/flow"
)

// Collectors leave most web visits out of the log, and send counts in their place. The owner of a host keeps
// these counts beside the pairs, whether or not the host has a link, until their slice leaves the window.

// Folded is what a graph knows of the visits of one host that are no links.
type Folded struct {
	Visits  []Visits  // of a customer, one for each slice, the oldest first
	Clients []Clients // of a server; each collector's highest count, and lower ones that are newer
}

// Visits is the sum of the [flow.Visits] that the log told in one slice.
type Visits struct {
	Slice                            flow.Slice
	Servers, InSlice, TwoWay, OneWay uint32
}

// Clients is how many clients one collector had counted for a server, as of one slice.
type Clients struct {
	Slice     flow.Slice
	Count     uint16
	Collector uint8
}

// foldedHostBytes is the memory of a Folded with its place in a map.
const foldedHostBytes = 96

// mostClientCounts bounds those of a server. A collector usually has one or two.
const mostClientCounts = 256

// bytes returns the memory that is counted against [Config.MaxBytes].
func (f *Folded) bytes() uint64 {
	if f.isEmpty() {
		return 0
	}
	visits := uint64(len(f.Visits)) * uint64(unsafe.Sizeof(Visits{}))
	clients := uint64(len(f.Clients)) * uint64(unsafe.Sizeof(Clients{}))
	return foldedHostBytes + visits + clients
}

func (f *Folded) isEmpty() bool { return len(f.Visits) == 0 && len(f.Clients) == 0 }

// addVisits adds a customer's counts. It changes no element but the last, so a [History] can share the others.
func (f *Folded) addVisits(s flow.Slice, v flow.Visits) {
	if n := len(f.Visits); n == 0 || f.Visits[n-1].Slice < s {
		f.Visits = append(grow(f.Visits), Visits{Slice: s})
	}
	sum := &f.Visits[len(f.Visits)-1]
	sum.Servers = satAdd32(sum.Servers, uint32(v.Servers))
	sum.InSlice = satAdd32(sum.InSlice, uint32(min(v.InSlice, v.Servers)))
	sum.TwoWay = satAdd32(sum.TwoWay, uint32(v.TwoWay))
	sum.OneWay = satAdd32(sum.OneWay, uint32(v.OneWay))
}

// addClients adds a server's count. A lower one, as after the restart of a collector, replaces no higher one.
func (f *Folded) addClients(told Clients) {
	outweighs := func(a, b Clients) bool { return a.Collector == b.Collector && a.Count >= b.Count && a.Slice >= b.Slice }
	if slices.ContainsFunc(f.Clients, func(known Clients) bool { return outweighs(known, told) }) {
		return
	}
	f.Clients = slices.DeleteFunc(f.Clients, func(known Clients) bool { return outweighs(told, known) })
	if len(f.Clients) < mostClientCounts {
		f.Clients = append(f.Clients, told)
	}
}

// clients returns the sum of each collector's highest count. It saturates.
func (f *Folded) clients() uint16 {
	sum := 0
	for _, c := range f.Clients {
		isHigher := func(other Clients) bool { return other.Collector == c.Collector && other.Count > c.Count }
		if !slices.ContainsFunc(f.Clients, isHigher) {
			sum += int(c.Count)
		}
	}
	return uint16(min(sum, math.MaxUint16))
}

// expire forgets the counts from before a slice.
func (f *Folded) expire(oldest flow.Slice) {
	for len(f.Visits) > 0 && f.Visits[0].Slice < oldest {
		f.Visits = f.Visits[1:]
	}
	f.Clients = slices.DeleteFunc(f.Clients, func(c Clients) bool { return c.Slice < oldest })
}

// noteFolded takes the counts of a contact for those of its hosts that the graph owns.
func (g *Graph) noteFolded(c *flow.Contact) {
	isOtherHalf := c.Remote.Less(&c.Local) && g.owned[c.Remote.Shard]
	if isOtherHalf {
		return
	}
	if reason := g.refuses(c); reason != Reasons {
		if c.OnlyCounts() { // a link is counted when it is refused itself
			g.stats.Drops[reason]++
		}
		return
	}
	customer, server := c.Ends()
	if c.Folded.Visits != (flow.Visits{}) && g.owned[customer.Shard] {
		g.changeFolded(*customer, func(f *Folded) { f.addVisits(c.Slice, c.Folded.Visits) })
	}
	if c.Folded.Clients > 0 && g.owned[server.Shard] {
		g.changeFolded(*server, func(f *Folded) { f.addClients(Clients{c.Slice, c.Folded.Clients, c.Folded.Collector}) })
	}
}

// changeFolded changes the counts of a host, and keeps the account of their memory.
func (g *Graph) changeFolded(h flow.Host, change func(*Folded)) {
	f := g.folded[h.Shard][h.Pseudonym]
	g.stats.FoldedBytes -= f.bytes()
	change(&f)
	g.stats.FoldedBytes += f.bytes()
	if f.isEmpty() {
		delete(g.folded[h.Shard], h.Pseudonym)
		return
	}
	if g.folded[h.Shard] == nil {
		g.folded[h.Shard] = map[flow.Pseudonym]Folded{}
	}
	g.folded[h.Shard][h.Pseudonym] = f
}

// expireFolded forgets the counts from before the window.
func (g *Graph) expireFolded() {
	isOld := func(c Clients) bool { return c.Slice < g.oldest }
	for s, hosts := range g.folded {
		for name, f := range hosts {
			hasOldVisits := len(f.Visits) > 0 && f.Visits[0].Slice < g.oldest
			if hasOldVisits || slices.ContainsFunc(f.Clients, isOld) {
				g.changeFolded(flow.Host{Pseudonym: name, Shard: flow.Shard(s)}, func(f *Folded) { f.expire(g.oldest) })
			}
		}
		if len(hosts) == 0 {
			g.folded[s] = nil // a map keeps its memory
		}
	}
}

// dropFolded forgets the counts of the shards that the graph does not own.
func (g *Graph) dropFolded() {
	for s, hosts := range g.folded {
		if g.owned[s] {
			continue
		}
		for _, f := range hosts {
			g.stats.FoldedBytes -= f.bytes()
		}
		g.folded[s] = nil
	}
}

// joinFolded copies the counts of another graph, but for the shards that this one had before.
func (g *Graph) joinFolded(part *Graph, had flow.ShardSet) {
	for s, hosts := range part.folded {
		if had[s] {
			continue
		}
		for name, f := range hosts {
			g.changeFolded(flow.Host{Pseudonym: name, Shard: flow.Shard(s)}, func(own *Folded) { *own = f.clone() })
		}
	}
}

func (f *Folded) clone() Folded { return Folded{slices.Clone(f.Visits), slices.Clone(f.Clients)} }
