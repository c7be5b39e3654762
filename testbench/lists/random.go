package lists

import (
	"math/rand/v2"
	"slices"

	"github.com/flowhound/flowhound/cmd/flowhound/replay"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/finding"
	"github.com/flowhound/flowhound/detector/finding/shared"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/internal/truth"
)

// ListAtRandom lists customers that are drawn at random as infected, so many times: from 3 to a fifth of
// those that send. It returns the sentences of the searches' cases that a list makes critical, and of those that
// alert for a C2 server.
func (n *Perfect) ListAtRandom(draws int, seed uint64) (cases []string, err error) {
	r, err := replay.Run(replay.Config{Customers: n.customers}, func(add func([]flow.Record) error) error {
		return add(append([]flow.Record(nil), n.records...))
	})
	if err != nil {
		return nil, err
	}
	unlisted, err := truth.Analyse(r.Window, truth.Replayed)
	if err != nil {
		return nil, err
	}
	var senders []wire.Seed
	for x := range r.View.OwnedVertices() {
		if out, _ := r.View.Degrees(x); out > 0 && r.View.Has(x, graph.Customer) {
			senders = append(senders, wire.Seed{Host: r.View.Host(x), Role: wire.Infected})
		}
	}
	rng := rand.New(rand.NewPCG(seed, 0))
	for range draws {
		const least = 3
		rng.Shuffle(len(senders), func(i, j int) { senders[i], senders[j] = senders[j], senders[i] })
		listed := min(len(senders), least+rng.IntN(1+len(senders)/5))
		w := r.Window
		w.Ring.Seeds = map[string][]wire.Seed{"sinkhole": senders[:listed]}
		w.Seeds = epoch.FindSeeds(w.View, w.Ring.Seeds)
		said, err := truth.Analyse(w, truth.Replayed)
		if err != nil {
			return nil, err
		}
		for _, c := range said.Cases {
			isSame := func(before truth.Case) bool { return isCritical(before) && slices.Equal(before.Hosts, c.Hosts) }
			isRaised := isCritical(c) && !slices.ContainsFunc(unlisted.Cases, isSame)
			if isRaised || c.Summary.Kind == shared.Servers && c.Alerts() {
				cases = append(cases, c.Summary.Says)
			}
		}
	}
	return cases, nil
}

func isCritical(c truth.Case) bool { return !c.Summary.IsRule() && c.Summary.Alarm() == finding.Likely }
