package lists

import (
	"context"
	"fmt"
	"net/netip"
	"slices"

	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

// floodRates are those that [LeastFlood] tries, per second.
var floodRates = []int{200, 500, 1000, 2000, 3000, 5000, 7000, 10_000, 20_000}

// floodTrials is the number of attacks that must all be found.
const floodTrials = 3

// LeastFlood returns the lowest of some rates at which a flood puts all its bots on the infected list, in three
// attacks beside some households. It returns 0 if no rate up to 20,000 per second does.
func LeastFlood(ctx context.Context, f subscriber.Flood, v subscriber.View) (perSecond int, err error) {
	for _, rate := range floodRates {
		if err := ctx.Err(); err != nil {
			return 0, err
		}
		isFound, err := findsFlood(f.At(float64(rate)), v)
		if err != nil {
			return 0, fmt.Errorf("%s, %d per second at %s: %w", f.Name, rate, v, err)
		}
		if isFound {
			return rate, nil
		}
	}
	return 0, nil
}

func findsFlood(k subscriber.Kind, v subscriber.View) (bool, error) {
	homes := addresses(0, households)
	bots := addresses(households, floodTrials*k.Subscribers())
	said, err := judge(nil, func(emit func(*flow.Record)) {
		router := subscriber.NewRouter(v, 1, emit)
		subscriber.Idle.ActTogether(router, homes, begin, begin.Add(subscriber.Span), 1)
		var seed uint64
		for group := range slices.Chunk(bots, k.Subscribers()) {
			seed += uint64(len(group))
			k.ActTogether(router, group, begin, begin.Add(subscriber.Span), seed)
		}
	})
	if err != nil {
		return false, err
	}
	isMissed := func(bot netip.Addr) bool { return said.List(bot) != score.Infected }
	return !slices.ContainsFunc(bots, isMissed), nil
}

// addresses returns those of n subscribers from a number on.
func addresses(first, n int) (all []netip.Addr) {
	for i := range n {
		all = append(all, subscriber.Address(first+i))
	}
	return all
}
