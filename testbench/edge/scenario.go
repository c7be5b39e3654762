package edge

import (
	"cmp"
	"context"
	"fmt"
	"iter"
	"net/netip"
	"slices"
	"time"

	"github.com/flowhound/flowhound/collector"
	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/publish"
	"github.com/flowhound/flowhound/collector/seeds"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/detector/score"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/internal/truth"
	"github.com/flowhound/flowhound/testbench/sampled"
	"github.com/flowhound/flowhound/testbench/subscriber"
	"github.com/flowhound/flowhound/testbench/traffic"
)

// The slices of a [Scenario].
const (
	SliceLength            = sliceMS * time.Millisecond
	FirstSlice  flow.Slice = beginMS / sliceMS
)

// The families of a [Scenario]'s bots.
const (
	P2P    = "p2p"
	Single = "single"
)

// singleKinds are the single bots beside the scanning customers.
var singleKinds = []string{"scanner", "scanner", "spammer", "spammer", "guess-many", "guess-many", "c2-beacon", "c2-beacon"}

// The botnet of sampled traffic has one of so many subscribers, and at least fewestBusyBots.
const (
	subscribersPerBusyBot = 1000
	fewestBusyBots        = 30
)

// Scenario is the traffic of the setup [Prefixes] with single bots, for detectors that read a log.
// Sampling leaves next to nothing of a botnet of package botnet, so sampled traffic has a busy one
// like ZeroAccess instead. A Scenario is not safe for concurrent use.
type Scenario struct {
	config  Config
	span    traffic.Span
	network *traffic.Network
	planted []flow.Record // of the bots that the network does not have, in the order of their ends
	labels  *truth.Truth
	names   *pseudonym.Permuter

	sessions *subscribers.Table // nil without accounting
}

// NewScenario draws the traffic of a number of slices. It ignores the hours and setups of c.
func NewScenario(c Config, length flow.Slice) (*Scenario, error) {
	grace := collector.DefaultConfig().Grace
	lasts := time.Duration(length)*SliceLength + grace
	s := &Scenario{config: c, span: traffic.Span{FromMS: beginMS, ToMS: beginMS + lasts.Milliseconds()}}
	s.config.Sparse = true
	isSampled := c.Sampling > 1
	if isSampled {
		s.config.Botnet = ""
	}
	var err error
	if s.names, err = newNames(); err != nil {
		return nil, err
	}
	if s.network, err = s.config.network(); err != nil {
		return nil, err
	}
	s.labelNetwork()
	s.plantSingles()
	if isSampled {
		if err := s.plantBusyBotnet(); err != nil {
			return nil, err
		}
	}
	s.sortPlanted()
	return s, nil
}

func (s *Scenario) sortPlanted() {
	slices.SortStableFunc(s.planted, func(a, b flow.Record) int { return cmp.Compare(a.EndMS, b.EndMS) })
}

// Add lets n subscribers, from the one with the number first on, also act together as a kind. It changes
// no label, so [Scenario.Judge] does not know of them. It must be called before [Scenario.Play].
func (s *Scenario) Add(kind subscriber.Kind, first, n int) {
	group := make([]netip.Addr, n)
	for i := range group {
		group[i] = s.network.Addr(uint32(first + i))
	}
	seed := s.config.Seed<<32 + uint64(first)
	view := subscriber.View{Sampling: uint32(max(1, s.config.Sampling))}
	router := subscriber.NewRouter(view, seed, s.plant)
	kind.ActTogether(router, group, time.UnixMilli(s.span.FromMS), time.UnixMilli(s.span.ToMS), seed)
	s.sortPlanted()
}

// Overlay returns the bots of the network's botnet, customers or not, as the log names them. It must be
// called before [Scenario.Play].
func (s *Scenario) Overlay() []wire.Seed {
	var bots []wire.Seed
	for _, h := range s.network.Bots {
		address := flow.AddrFrom(s.network.Addr(h))
		bots = append(bots, wire.Seed{Host: s.names.Host(address), Generation: generation})
	}
	return bots
}

// labelNetwork labels the subscribers. They are the network's first hosts.
func (s *Scenario) labelNetwork() {
	n := s.network
	s.labels = truth.New()
	for h := uint32(0); n.Subscriber(h); h++ {
		s.labels.Set(n.Addr(h), truth.Label{Class: truth.Benign})
	}
	for _, h := range n.Bots {
		if n.Subscriber(h) {
			s.labels.Set(n.Addr(h), truth.Label{Class: truth.Bot, Name: P2P})
		}
	}
}

// plant adds a record that ends within the span.
func (s *Scenario) plant(r *flow.Record) {
	if r.EndMS <= s.span.ToMS {
		s.planted = append(s.planted, *r)
	}
}

// plantSingles infects the subscribers before the scanning customers.
func (s *Scenario) plantSingles() {
	c := s.config
	view := subscriber.View{Sampling: uint32(max(1, c.Sampling))}
	router := subscriber.NewRouter(view, c.Seed, s.plant)
	from := time.UnixMilli(s.span.FromMS)
	to := time.UnixMilli(s.span.ToMS)
	hosts := traffic.Edge{Scanning: c.Scanning + len(singleKinds)}.ScanningCustomers(s.network)
	for i, h := range hosts {
		address := s.network.Addr(h)
		s.labels.Set(address, truth.Label{Class: truth.Bot, Name: Single})
		if i < c.Scanning {
			continue
		}
		kind, _ := subscriber.Named(singleKinds[i-c.Scanning])
		kind.Act(router, address, from, to, c.Seed<<16+uint64(i))
	}
}

// plantBusyBotnet infects the first subscribers.
func (s *Scenario) plantBusyBotnet() error {
	c := s.config
	bots := max(fewestBusyBots, c.Subscribers/subscribersPerBusyBot)
	days := (s.span.ToMS - s.span.FromMS + traffic.DayMS - 1) / traffic.DayMS
	botnet, err := sampled.New(sampled.Config{
		Cell:      sampled.Cell{Bots: bots, Sampling: c.Sampling, Days: int(days)},
		Customers: bots,
		Seed:      c.Seed,
		Botnets:   sampled.Botnets[:1],
		Benign:    []sampled.Program{},
	})
	if err != nil {
		return fmt.Errorf("botnet: %w", err)
	}
	botnet.Draw(time.UnixMilli(s.span.FromMS), s.plant)
	for i := range bots {
		s.labels.Set(sampled.Address(i).NetIP(), truth.Label{Class: truth.Bot, Name: P2P})
	}
	return nil
}

// feeds returns [c2Feed] with the C2 servers of the single bots.
func feeds() seeds.Loaded {
	loaded := c2Feed()
	for _, server := range subscriber.C2Servers() {
		entry := seeds.Entry{Prefix: netip.PrefixFrom(server.Addr(), 32), Role: wire.C2, Port: server.Port()}
		loaded.Lists["c2"] = append(loaded.Lists["c2"], entry)
	}
	return loaded
}

// steps yields the time of each export with its records, which are valid until the next. It releases the
// traffic, so it works only once.
func (s *Scenario) steps() iter.Seq2[int64, []flow.Record] {
	network, planted := s.network, s.planted
	s.network, s.planted = nil, nil
	return func(yield func(int64, []flow.Record) bool) {
		var records []flow.Record
		for nowMS, step := range s.config.Steps(network, s.span) {
			records = append(records[:0], step...)
			for len(planted) > 0 && planted[0].EndMS <= nowMS {
				records = append(records, planted[0])
				planted = planted[1:]
			}
			if !yield(nowMS, records) {
				return
			}
		}
	}
}

// Play takes the traffic through a collector into a log, without waiting, and returns the number of
// flow records. The last commit ends the last slice. Play releases the traffic, so it works only once.
//
// Up to the slice mergeUntil, the contacts of all flushes of a slice are written together. They are
// the same contacts in a thirtieth of the messages.
func (s *Scenario) Play(ctx context.Context, log publish.Log, mergeUntil flow.Slice) (records uint64, err error) {
	p, err := startPipeline(ctx, s.config, s.network.Prefixes(), s.names, log)
	if err != nil {
		return 0, err
	}
	defer p.stop()
	p.intake.Subscribers = s.sessions
	if err := p.known.UseFeeds(ctx, feeds(), s.names); err != nil {
		return 0, err
	}
	graceMS := collector.DefaultConfig().Grace.Milliseconds()
	for nowMS, step := range s.steps() {
		if err := p.export(step, nowMS); err != nil {
			return 0, err
		}
		records += uint64(len(step))
		over := flow.SliceOf(nowMS-graceMS, sliceMS) - 1
		endsSlice := over > p.over
		p.over = over
		p.merging = over < mergeUntil && !endsSlice
		if err := p.flush(ctx, nowMS); err != nil {
			return 0, err
		}
	}
	return records, nil
}

// export hands records to the router.
func (p *pipeline) export(records []flow.Record, nowMS int64) error {
	for i := range records {
		if err := p.router.Add(&records[i], nowMS, p.receive); err != nil {
			return err
		}
	}
	return nil
}

// Listed is the infected list and the watch list beside the truth.
type Listed struct {
	P2P     truth.Count `json:"p2p_bots"`
	Singles truth.Count `json:"single_bots"`
	Benign  truth.Count `json:"benign"`
}

// Judge compares a detector's lists with the truth. scores has the bot score of each pseudonym on them.
func (s *Scenario) Judge(scores map[string]int) (Listed, error) {
	said := &truth.Report{Entries: map[netip.Addr]score.Entry{}}
	for text, points := range scores {
		name, _, err := flow.ParsePseudonym(text)
		if err != nil {
			return Listed{}, err
		}
		address, err := s.addressOf(name)
		if err != nil {
			return Listed{}, err
		}
		said.Entries[address] = score.Entry{Score: points}
	}
	counts := s.labels.Score(said)
	return Listed{P2P: counts.Families[P2P], Singles: counts.Families[Single], Benign: counts.Benign}, nil
}
