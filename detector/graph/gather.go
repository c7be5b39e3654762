package graph

import (
	"cmp"
	"math/bits"
	"slices"
	"sync/atomic"

	"github.com/flowhound/flowhound/internal/bitset"
	"github.com/flowhound/flowhound/internal/flow"
)

// gatherer makes the [Activity] of a view, in two further passes over the pairs: only the view shows
// which links are visits. One chooses and counts the links, so that the other needs no memory but theirs.
type gatherer struct {
	*Activity
	numbers *numbers
	oldest  flow.Slice
	visited bitset.Set[Vertex] // servers to which a link may be a visit

	chosen  [flow.Shards][]uint64 // a bit for each pair that is a link
	links   dealer[Outbound]
	chains  dealer[Recurring]
	mails   [flow.Shards][]mail      // by the shard of the pair
	called  [flow.Shards][]intake    // likewise
	replies [flow.Shards][]lastReply // likewise

	chosenUnsure [flow.Shards][]uint32 // places of pairs
	unsure       dealer[Unsure]
}

// mail is a link on which a host receives mail.
type mail struct {
	to Vertex
	Inbound
}

func (g *Graph) activity(v *View, n *numbers, watched []Vertex) *Activity {
	all := !v.hasCustomers()
	a := newActivity(v, func(yield func(Vertex) bool) {
		for x := range v.OwnedVertices() {
			if (all || v.Has(x, Customer)) && !yield(x) {
				return
			}
		}
	})
	a.flows = g.freezeFlows(v, n)
	a.oldest = g.oldest
	g.freezeFolded(a, n)
	for _, x := range watched {
		a.watched.Add(x)
	}
	in := &gatherer{Activity: a, numbers: n, oldest: g.oldest, visited: bitset.New[Vertex](v.Len())}
	for x := range Vertex(v.Len()) {
		if IsVisit(Web, a.Peers(v, x), a.Serves(v, x)) && !in.watched.Has(x) {
			in.visited.Add(x)
		}
	}
	for s := range g.pairs {
		in.gatherDetails(&g.pairs[s])
	}
	inParallel(flow.Shards, func(s int) { in.choose(s, &g.pairs[s]) })
	in.gatherInboxes()
	in.gatherIntakes()
	in.links.makeRoom()
	in.chains.makeRoom()
	in.unsure.makeRoom()
	inParallel(flow.Shards, func(s int) {
		in.gatherLinks(s, &g.pairs[s])
		in.gatherUnsure(s, &g.pairs[s])
	})
	in.gatherReplies()
	a.unsure = in.unsure.byHost(a, func(u *Unsure) *Outbound { return &u.Outbound })
	a.links = in.links.byHost(a, func(l *Outbound) *Outbound { return l })
	a.chains = in.chains.byHost(a, func(r *Recurring) *Outbound { return &r.Outbound })
	for _, sent := range a.details {
		slices.SortFunc(sent, func(a, b Sent) int { return cmp.Compare(a.Peer, b.Peer) })
	}
	return a
}

// choose counts a shard's pairs for their hosts, and chooses those that are links.
func (in *gatherer) choose(s int, ps *pairs) {
	in.chosen[s] = make([]uint64, len(ps.entries)/64+1)
	for i := range ps.entries {
		in.numbers.fetch(&ps.entries[min(i+group, len(ps.entries)-1)])
		p := &ps.entries[i]
		if p.bits&liveBits == 0 {
			continue
		}
		dir := p.calling()
		caller, server := p.ordered(dir)
		x, peer := uint32(in.numbers.of(caller)), in.numbers.of(server)
		if IsSMTP(p.port) && p.proto == tcp && p.answered() && in.hosts.has(uint32(peer)) {
			flows, _ := p.unpack()
			in.mails[s] = append(in.mails[s], mail{peer, Inbound{p.first(in.oldest), flows}})
		}
		if in.hosts.has(uint32(peer)) {
			in.noteIntake(s, p, peer)
			if p.mayBeReversed() {
				in.chooseUnsure(s, i, p, server)
			}
		}
		if !in.hosts.has(x) {
			continue
		}
		in.counts[in.hosts.of(x)].addWays(p)
		if IsVisit(LayerOf(p.proto, p.port), Popular, in.visited.Has(peer)) {
			continue
		}
		if !p.live(dir) {
			if p.isConversation() {
				in.chooseUnsure(s, i, p, caller)
			}
			continue
		}
		in.chosen[s][i/64] |= 1 << (i % 64)
		if in.links.next[s][caller.shard()]++; ps.chains.state(p.chain).Recurs() {
			in.chains.next[s][caller.shard()]++
		}
	}
}

// gatherInboxes gives each host the mail that choose has found.
func (in *gatherer) gatherInboxes() {
	for _, mails := range in.mails {
		for _, m := range mails {
			in.inboxes[m.to] = append(in.inboxes[m.to], m.Inbound)
		}
	}
	for x, inbox := range in.inboxes {
		slices.SortFunc(inbox, func(a, b Inbound) int { return cmp.Or(cmp.Compare(a.First, b.First), cmp.Compare(a.Flows, b.Flows)) })
		in.counts[in.hosts.of(uint32(x))].MailClients = uint32(len(inbox))
	}
}

// gatherLinks gathers the chosen pairs of a shard.
func (in *gatherer) gatherLinks(s int, ps *pairs) {
	for i, set := range in.chosen[s] {
		for ahead := set; ahead != 0; ahead &= ahead - 1 {
			in.numbers.fetch(&ps.entries[64*i+bits.TrailingZeros64(ahead)])
		}
		for ; set != 0; set &= set - 1 {
			p := &ps.entries[64*i+bits.TrailingZeros64(set)]
			caller, server := p.ordered(p.calling())
			host, l := in.hosts.of(uint32(in.numbers.of(caller))), p.outbound(p.calling(), in.numbers.of(server), in.oldest)
			*in.links.place(s, caller.shard(), host) = l
			if in.watched.Has(l.Peer) {
				in.noteReply(s, p, in.numbers.of(caller), &l)
			}
			if state := ps.chains.state(p.chain); state.Recurs() {
				*in.chains.place(s, caller.shard(), host) = Recurring{l, state}
			}
		}
	}
}

// gatherDetails gathers those of a shard's pairs.
func (in *gatherer) gatherDetails(ps *pairs) {
	for local, d := range ps.details {
		p := &ps.entries[local]
		for dir := forward; dir <= backward; dir++ {
			x := in.numbers.of(p.source(dir))
			if !p.live(dir) || !in.hosts.has(uint32(x)) {
				continue
			}
			if s, some := d.sent(p.outbound(dir, in.numbers.of(p.source(1-dir)), in.oldest), dir, in.oldest); some {
				in.details[x] = append(in.details[x], s)
			}
		}
	}
}

// calling returns the direction from the host that calls.
func (p *pair) calling() int { return int(p.bits & loServesBit / loServesBit) }

// ordered returns the hosts at which a direction starts and ends. It has no branch.
func (p *pair) ordered(dir int) (from, to ref) {
	ends := [2]ref{p.lo, p.hi}
	return ends[dir&1], ends[^dir&1]
}

// sampledBoth is the number of sampled flows from which those of a TCP link are in both directions, but for
// one link in a hundred.
const sampledBoth = 6

// addWays counts a pair as two-way or one-way, if it tells: an ACK flood does not. Many may add at
// the same time.
func (c *Counts) addWays(p *pair) {
	flows, bytes := p.unpack()
	isSparse := p.sampling() > 0 && flows < sampledBoth
	switch {
	case !p.established() || p.ends&detailBit != 0 || bytes == 0:
	case isSparse && p.live(1-p.calling()):
		atomic.AddUint32(&c.Heard, 1)
	case isSparse:
		atomic.AddUint32(&c.Unheard, 1)
	case p.bits&liveBits == liveBits:
		atomic.AddUint32(&c.TwoWay, 1)
	case p.live(p.calling()):
		atomic.AddUint32(&c.OneWay, 1)
	}
}
