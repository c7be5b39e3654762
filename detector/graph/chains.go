package graph

import (
	"cmp"
	"math"
	"runtime"
	"slices"

	"github.com/flowhound/flowhound/detector/chain"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/huge"
	"github.com/flowhound/flowhound/internal/parallel"
	"github.com/flowhound/flowhound/internal/prefetch"
)

// Most pairs are seen once and never again. So a pair gets an access chain in the third
// slice in which it calls; until then it counts them. Calls wait for the end of the slice
// and are taken in their order in time, so that the order of arrival does not matter.

// recurring is the number of slices that a pair called in before it has a chain.
const recurring = 2

// chains are the access chains of a shard's pairs. A pair has the number of its own, from
// 1 on, in pair.chain.
type chains struct {
	states []accessChain
	free   []uint32 // numbers
	calls  []call   // of pairs that recur, since the last Expire
	called []uint32 // places of the other pairs that called since then
}

// accessChain is all that a pair keeps of its calls.
type accessChain struct {
	chain.State
	period chain.Period
}

// call is a call of the pair at a place.
type call struct {
	pair uint32
	chain.Call
	exchange uint8 // see [chain.ExchangeSize]
}

// compare puts the calls of one pair in order.
func (c call) compare(o call) int {
	return cmp.Or(c.Compare(o.Call), cmp.Compare(c.exchange, o.exchange))
}

// slices returns in how many slices the pair called, up to recurring; see also irregular.
func (p *pair) slices() uint8 { return p.bits >> slicesShift & slicesMask }

// note notes the call that a contact is of the pair at a place, if it is one.
func (cs *chains) note(p *pair, local uint32, c *flow.Contact) {
	switch made, ok := chain.CallOf(c); {
	case !ok:
	case p.slices() >= recurring:
		cs.calls = append(cs.calls, call{local, made, chain.ExchangeSize(c)})
	case p.bits&calledBit == 0:
		p.bits |= calledBit
		cs.called = append(cs.called, local)
	}
}

// state returns the chain with a number, the zero chain for 0.
func (cs *chains) state(number uint32) accessChain {
	if number == 0 {
		return accessChain{}
	}
	return cs.states[number-1]
}

// add keeps a chain and returns its number, 0 for the zero chain.
func (cs *chains) add(s accessChain) (number uint32) {
	if s == (accessChain{}) {
		return 0
	}
	if n := len(cs.free); n > 0 {
		number = cs.free[n-1]
		cs.free = cs.free[:n-1]
		cs.states[number-1] = s
		return number
	}
	cs.states = append(grow(cs.states), s)
	return uint32(len(cs.states))
}

// remove forgets a pair's chain.
func (cs *chains) remove(number uint32) {
	if number > 0 {
		cs.states[number-1] = accessChain{}
		cs.free = append(cs.free, number)
	}
}

// takeCalls adds the calls of a slice to the chains of their pairs.
func (g *Graph) takeCalls() {
	const worthWorker = 1 << 12 // calls
	calls := 0
	for s := range g.pairs {
		calls += len(g.pairs[s].chains.calls) + len(g.pairs[s].chains.called)
	}
	rooms := make([]callsByPair, min(1+calls/worthWorker, runtime.GOMAXPROCS(0)))
	parallel.For(flow.Shards, len(rooms), func(worker, s int) { g.pairs[s].takeCalls(&rooms[worker]) })
}

// takeCalls takes time by the number of calls, not of pairs: a long file has many quiet slices.
func (ps *pairs) takeCalls(room *callsByPair) {
	ps.prefetchCalls()
	for _, local := range ps.chains.called {
		if p := &ps.entries[local]; p.bits&calledBit != 0 {
			p.bits = p.bits&^calledBit + 1<<slicesShift
		}
	}
	for calls := room.sorted(ps.chains.calls, len(ps.entries)); len(calls) > 0; {
		local := calls[0].pair
		for room.one = room.one[:0]; len(calls) > 0 && calls[0].pair == local; calls = calls[1:] {
			room.one = append(room.one, calls[0])
		}
		if p := &ps.entries[local]; p.bits&liveBits != 0 { // the degree cap may have dropped it since
			ps.extend(p, room.one)
			ps.touch(local)
			ps.checkBeacon(local)
		}
	}
	ps.takePending()
	ps.chains.calls, ps.chains.called = emptied(ps.chains.calls), emptied(ps.chains.called)
}

// prefetchCalls asks for the pairs that called and for their chains, so that the cache misses overlap.
func (ps *pairs) prefetchCalls() {
	const most = 1 << 12 // more would leave the cache before their turn
	calls := ps.chains.calls[:min(most, len(ps.chains.calls))]
	for _, c := range calls {
		prefetch.Value(&ps.entries[c.pair])
	}
	for _, c := range calls {
		if number := ps.entries[c.pair].chain(); number > 0 {
			prefetch.Value(&ps.chains.states[number-1])
		}
	}
}

// emptied returns a list without elements, and without its memory if a burst is over.
func emptied[T any](list []T) []T {
	if 4*len(list) < cap(list) && cap(list) > 1<<8 {
		return nil
	}
	return list[:0]
}

// callsByPair is the memory in which the calls of a shard are sorted.
type callsByPair struct {
	calls []call
	next  []uint32 // by the place of a pair, where its next call goes
	one   []call   // of one pair
}

// sorted returns the calls of a shard with so many pairs, by pair. They are valid until the next
// call. Many are sorted by counting.
func (by *callsByPair) sorted(calls []call, pairs int) []call {
	if 32*len(calls) <= pairs {
		slices.SortFunc(calls, func(a, b call) int { return cmp.Compare(a.pair, b.pair) })
		return calls
	}
	by.calls, by.next = slices.Grow(by.calls[:0], len(calls))[:len(calls)], slices.Grow(by.next[:0], pairs)[:pairs]
	clear(by.next)
	for _, c := range calls {
		by.next[c.pair]++
	}
	begins(by.next, 0)
	for _, c := range calls {
		by.calls[by.next[c.pair]] = c
		by.next[c.pair]++
	}
	return by.calls
}

// extend adds the calls of one slice to a pair's chain, which may be a new one.
func (ps *pairs) extend(p *pair, calls []call) {
	s := ps.chains.state(p.chain())
	slices.SortFunc(calls, call.compare)
	for _, c := range calls {
		s.period.Add(s.State, c.Call, c.exchange)
		s.Add(c.Call)
	}
	if p.chain() == 0 {
		p.setChain(ps.chains.add(s))
	} else {
		ps.chains.states[p.chain()-1] = s
	}
}

// Chain is the access chain of a pair of hosts that recurs.
type Chain struct {
	Caller, Server Vertex
	Port           uint16 // of the server
	Proto          uint8
	Inbound        bool // an outside host calls a customer
	// SampledBytes is the mean size of the sampled packets in one flow record, before it was multiplied by
	// the sampling rate. It is at least 1 if the pair is sampled, and 0 if it is not. It saturates.
	SampledBytes uint16
	chain.State
}

// FreezeChains returns the graph as [Graph.Freeze] does, and the chains of all pairs that
// have a pace, in no particular order.
func (g *Graph) FreezeChains() (*View, []Chain) {
	g.mu.RLock()
	defer g.mu.RUnlock()
	v, n, _ := g.freeze(nil)
	return v, g.pacedChains(n)
}

// pacedChains returns the chains that have a pace, by the vertices of a new view.
func (g *Graph) pacedChains(n *numbers) []Chain {
	var first [flow.Shards + 1]uint32 // by shard, the place of its first chain
	inParallel(flow.Shards, func(s int) {
		for i := range g.pairs[s].chains.states {
			if g.pairs[s].chains.states[i].Recurs() {
				first[s]++
			}
		}
	})
	begins(first[:], 0)
	all := huge.Make[Chain](int(first[flow.Shards]))
	inParallel(flow.Shards, func(s int) {
		ps, next := &g.pairs[s], first[s]
		for i := 0; next < first[s+1]; i++ {
			if p := &ps.entries[i]; p.chain() != 0 && p.bits&liveBits != 0 && ps.chains.state(p.chain()).Recurs() {
				all[next] = p.asChain(ps.chains.state(p.chain()).State, n)
				next++
			}
		}
	})
	return all
}

// asChain returns a pair with its chain.
func (p *pair) asChain(state chain.State, n *numbers) Chain {
	caller, server := p.ordered(p.calling())
	return Chain{
		Caller: n.of(caller), Server: n.of(server), Port: p.port, Proto: p.proto,
		Inbound: isOutside(p.ends, p.calling()), SampledBytes: p.sampledBytes(), State: state,
	}
}

// sampledBytes returns the [Chain.SampledBytes] of a pair.
func (p *pair) sampledBytes() uint16 {
	rate := p.sampling()
	if rate == 0 {
		return 0
	}
	flows, bytes := p.unpack()
	perFlow := bytes / rate.N() / uint64(max(1, flows))
	return uint16(min(max(1, perFlow), math.MaxUint16))
}
