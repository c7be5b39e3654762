package lists

import (
	"cmp"
	"hash/fnv"
	"math/rand/v2"
	"net/netip"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/internal/truth"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// Population says who is in a generated network. Each situation with a fixed story is played once.
type Population struct {
	Kinds    []subscriber.Kind
	Each     int           // subscribers of each kind of [subscriber.Benign]
	EachBot  int           // subscribers of each kind of [subscriber.Bots]
	Duration time.Duration // for which the daily kinds act, at most [subscriber.Span]
	// Records, if set, keeps the network small: a subscriber of a daily kind who makes more flow records in
	// Duration draws its rates again.
	Records int
	Seed    uint64
}

// Small returns a population that takes seconds to judge.
func Small(kinds []subscriber.Kind, seed uint64) Population {
	return Population{Kinds: kinds, Each: 2, EachBot: 1, Duration: 30 * time.Minute, Records: 12_000, Seed: seed}
}

// households is the number of subscribers in a generated network who only browse.
const households = 300

// mostDraws bounds the draws for [Population.Records]. The last one counts, whatever its size.
const mostDraws = 20

// cast is a situation with its subscribers.
type cast struct {
	subscriber.Kind
	subscribers []netip.Addr
}

// Generate returns a network of [subscriber.Span] with the population and some households. All of them browse.
// The traffic of a situation does not depend on which others are there.
func Generate(p Population) (*Perfect, error) {
	n := newPerfect("generated", subscriber.Network)
	n.c2 = feedOf(c2Feed())
	for _, k := range p.withHouseholds() {
		n.addSituation(k, p)
	}
	return n, n.judgePerfect()
}

// withHouseholds returns the households, and then the kinds of the population.
func (p Population) withHouseholds() []subscriber.Kind {
	idle := subscriber.Idle
	idle.Together = households
	return append([]subscriber.Kind{idle}, p.Kinds...)
}

// addSituation adds the subscribers of a situation and their traffic.
func (n *Perfect) addSituation(k subscriber.Kind, p Population) {
	name := fnv.New64a()
	name.Write([]byte(k.Name))
	rng := rand.New(rand.NewPCG(p.Seed, name.Sum64()))
	router := subscriber.NewRouter(subscriber.View{Sampling: 1, Roles: true}, p.Seed, func(r *flow.Record) { n.records = append(n.records, *r) })
	c := cast{Kind: k}
	for range p.copies(k) {
		group := n.addSubscribers(k)
		c.subscribers = append(c.subscribers, group...)
		from, to := p.timeOf(k, rng)
		before := len(n.records)
		for range mostDraws {
			n.records = n.records[:before]
			k.ActTogether(router, group, from, to, rng.Uint64())
			if p.accepts(k, len(n.records)-before) {
				break
			}
		}
	}
	if k.Name != subscriber.Idle.Name {
		subscriber.Idle.ActTogether(router, c.subscribers, begin, begin.Add(subscriber.Span), rng.Uint64())
	}
	n.casts = append(n.casts, c)
}

// addSubscribers labels the next free addresses, as many as act together in a situation.
func (n *Perfect) addSubscribers(k subscriber.Kind) (group []netip.Addr) {
	for range k.Subscribers() {
		address := subscriber.Address(n.subscribers)
		n.subscribers++
		n.truth.Set(address, labelOf(k))
		group = append(group, address)
	}
	return group
}

// isDrawn reports whether each subscriber of a kind has rates of its own, and acts alone.
func isDrawn(k subscriber.Kind) bool { return k.Daily && k.Subscribers() == 1 }

// copies returns how often a situation is played.
func (p Population) copies(k subscriber.Kind) int {
	switch {
	case !isDrawn(k):
		return 1
	case k.IsBot():
		return p.EachBot
	}
	return p.Each
}

// timeOf returns when a situation is played.
func (p Population) timeOf(k subscriber.Kind, rng *rand.Rand) (from, to time.Time) {
	if !k.Daily {
		return begin, begin.Add(subscriber.Span)
	}
	duration := min(cmp.Or(k.Lasts, p.Duration), subscriber.Span)
	spareMS := (subscriber.Span - duration).Milliseconds()
	from = begin.Add(time.Duration(rng.Int64N(spareMS+1)) * time.Millisecond)
	return from, from.Add(duration)
}

// accepts reports whether a draw with so many records stays.
func (p Population) accepts(k subscriber.Kind, records int) bool {
	isBounded := p.Records > 0 && isDrawn(k) && k.Lasts == 0
	return !isBounded || records <= p.Records
}

func labelOf(k subscriber.Kind) truth.Label {
	if !k.IsBot() {
		return truth.Label{Class: truth.Benign, Name: k.Name}
	}
	return truth.Named(columnOf(k))
}

// columnOf returns the column of the table about exports in which a kind of bot is counted.
func columnOf(k subscriber.Kind) string {
	switch k.Name {
	case "scanner", "mirai":
		return scanLabel
	case "syn-flood":
		return floodLabel
	case subscriber.P2PBot.Name:
		return p2pLabel
	}
	return otherLabel
}
