package main

import (
	"context"
	"fmt"
	"time"

	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/federation/memlog"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/edge"
	"github.com/flowhound/flowhound/testbench/subscriber"
)

const (
	windowSubscribers = 1200
	// lastSlice begins a period of the cadence, after six hours. So no search is due in the next slice.
	lastSlice = edge.FirstSlice + 72
	// botsPerKnownBot says how much of the overlay a feed lists.
	botsPerKnownBot = 10
)

// cadence is that of a detector with a large graph.
var cadence = epoch.Cadence{Every: 6}

// groups act beside the Kademlia botnet, the single bots and the file sharers of an [edge.Scenario].
var groups = []struct {
	kind        string
	subscribers int
}{
	{"p2p", 60},
	{"c2-beacon", 20},
	{"metrics-agent", 12},
}

// window is what a collector wrote into the log.
type window struct {
	Flushes []flush
	Seeds   map[string][]wire.Seed // by source
}

// flush has the batches of one commit.
type flush struct {
	Batches []batch
	Ended   flow.Slice // the newest slice that is over
}

type batch struct {
	Shard   flow.Shard
	Payload []byte
}

// drawWindow takes six hours of an ISP's edge through a collector. Its keys and seeds are fixed.
func drawWindow(ctx context.Context, subscribers int) (*window, error) {
	c := edge.DefaultConfig()
	c.Subscribers = subscribers
	c.Edge = c.WithoutScanning() // half of the records, and next to none of the links
	scenario, err := edge.NewScenario(c, lastSlice-edge.FirstSlice+2)
	if err != nil {
		return nil, err
	}
	first := 0
	for _, g := range groups {
		kind, ok := subscriber.Named(g.kind)
		if !ok {
			return nil, fmt.Errorf("kind %q: unknown", g.kind)
		}
		scenario.Add(kind, first, g.subscribers)
		first += g.subscribers
	}
	w := &window{Seeds: map[string][]wire.Seed{}}
	for i, bot := range scenario.Overlay() {
		if i%botsPerKnownBot == 0 {
			w.Seeds["honeypot"] = append(w.Seeds["honeypot"], bot)
		}
	}
	log := memlog.New()
	if _, err := scenario.Play(ctx, log, lastSlice+1); err != nil {
		return nil, err
	}
	return w, w.read(log.Entries())
}

// read takes the flushes and the seeds of a log.
func (w *window) read(log []wire.Entry) error {
	var batches []batch
	for _, entry := range log {
		if _, hasContacts := entry.Shard(); hasContacts {
			unpacked, err := wire.Unpack(entry.Message)
			if err != nil {
				return err
			}
			for _, m := range unpacked {
				shard, _ := m.Shard()
				batches = append(batches, batch{Shard: shard, Payload: m.Payload})
			}
			continue
		}
		control, err := wire.ReadControl(entry.Message)
		if err != nil {
			return err
		}
		switch c := control.(type) {
		case wire.Seeds:
			w.Seeds[c.Source] = c.Hosts
		case wire.Commit:
			w.Flushes = append(w.Flushes, flush{Batches: batches, Ended: c.Ended})
			batches = nil
		}
	}
	return nil
}

// setUpEpochs builds the graph. The stages are the epochs of two slices: the first one searches, and the
// second one reads its contacts and takes the groups of that search.
func setUpEpochs(input, _ string) ([]stage, error) {
	var w window
	if err := load(input, &w); err != nil {
		return nil, err
	}
	n := newNode(&w)
	if err := n.readUntil(lastSlice); err != nil {
		return nil, err
	}
	withSearch := func() (int, error) { return n.analyse(lastSlice) }
	betweenSearches := func() (int, error) {
		if err := n.readUntil(lastSlice + 1); err != nil {
			return 0, err
		}
		return n.analyse(lastSlice + 1)
	}
	return []stage{withSearch, betweenSearches}, nil
}

// node is the part of a single detector that turns its graph into epochs.
type node struct {
	graph  *graph.Graph
	seeds  map[string][]wire.Seed
	unread []flush
	ended  flow.Slice
	newest *epoch.Epoch // nil before the first
}

func newNode(w *window) *node {
	cfg := graph.DefaultConfig()
	cfg.PairsOnce = true
	return &node{graph: graph.New(cfg), seeds: w.Seeds, unread: w.Flushes}
}

// readUntil applies the flushes until a slice is over.
func (n *node) readUntil(slice flow.Slice) (err error) {
	const generation = 1 // of a scenario's pseudonyms
	var contacts []flow.Contact
	for ; len(n.unread) > 0 && n.ended < slice; n.unread = n.unread[1:] {
		f := n.unread[0]
		for _, b := range f.Batches {
			if contacts, err = wire.ReadBatch(b.Payload, b.Shard, contacts[:0]); err != nil {
				return err
			}
			n.graph.Apply(generation, contacts)
		}
		if f.Ended > n.ended {
			n.graph.EndSlice() // builds the chains in which the search looks for beacons
			n.ended = f.Ended
		}
	}
	return nil
}

// analyse freezes the graph and computes the epoch of a slice. It returns the number of links.
func (n *node) analyse(slice flow.Slice) (links int, err error) {
	w := epoch.Window{Slice: slice, End: endOf}
	w.Usual = func(flow.Host) bool { return false }
	if n.newest != nil {
		w.Earlier = []*epoch.Searched{n.newest.Searched}
		w.LastDescribed = n.newest.Described
		w.Follow(n.newest, cadence)
	}
	w.Freeze(n.graph, func(*graph.View) map[string][]wire.Seed { return n.seeds })
	e, due, err := epoch.ComputeAt(cadence, w, epoch.DefaultConfig(), time.Now)
	if err != nil {
		return 0, err
	}
	searchedAsPlanned := due == nil && e.SearchedAt == lastSlice
	if !searchedAsPlanned {
		return 0, fmt.Errorf("epoch %d: want the groups of slice %d, and no search due", slice, lastSlice)
	}
	n.newest = e
	return e.Links, nil
}

func endOf(s flow.Slice) time.Time {
	return time.UnixMilli(int64(s+1) * edge.SliceLength.Milliseconds())
}
