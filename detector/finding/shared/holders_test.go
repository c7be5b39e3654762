package shared_test

import (
	"slices"
	"testing"

	"github.com/flowhound/flowhound/detector/result"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/federation/wire"
)

// hold says that a host is an address of a subscriber.
func (e *edge) hold(address, subscriber int) {
	name := wire.Name{Pseudonym: host(address).Pseudonym, Generation: 1}
	e.tenures = append(e.tenures, wire.Tenure{Question: wire.Question{Host: name, Source: name}, Subscriber: wire.Host{Host: host(subscriber), Generation: 1}})
}

// Each line is in the graph twice, and its hosts are on different nodes.
func TestCampaignCountsSubscribers(t *testing.T) {
	campaigns := func(scanners, nodes int) []result.Group {
		e := newEdge(1000, false)
		e.run(oneServer)
		e.scan(0, 2*scanners)
		for line := range oneServer.users / 2 {
			e.hold(2*line, 2*line+1)
		}
		return slices.DeleteFunc(e.compute(nodes)[0].Groups, func(g result.Group) bool { return g.Campaign == nil })
	}
	got := campaigns(8, 3)
	if len(got) != 1 {
		t.Fatalf("got %d campaigns, want one", len(got))
	}
	if c := got[0].Campaign; c.Bots != 8 || c.Clients != 20 || c.AllBots != 8 || len(got[0].Members) != 41 {
		t.Errorf("got %+v with %d hosts, want 8 of 20 clients, 8 bots in all, and all 41 hosts", c, len(got[0].Members))
	}
	if got := campaigns(2, 1); len(got) > 0 {
		t.Errorf("two bots: got %+v, want no campaign", got[0].Campaign)
	}
}

// One bot that has had five addresses convicts no other user of its program.
func TestSharedPeersCountABotOnce(t *testing.T) {
	e := newEdge(1000, false)
	e.run(botnet)
	e.scan(0, 5)
	for address := 1; address < 5; address++ {
		e.hold(address, 0)
	}
	if got := score.Compute(e.compute(1)[0], nil).Of(host(39).Pseudonym); got.List() == score.Infected {
		t.Errorf("got %+v, want no conviction", got)
	}
}
