package edge

import (
	"context"
	"net/netip"
	"runtime"
	"slices"
	"time"

	"golang.org/x/sys/unix"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/internal/truth"
	"github.com/flowhound/flowhound/testbench/traffic"
)

const (
	beginMS    = 20_000 * traffic.DayMS // a midnight
	generation = 1

	// What the graph counts for a host and a pair, and its half of an appliance with 8 GB.
	hostBytes, pairBytes = 165, 127
	graphMemory          = 4e9
)

// store is a log that keeps nothing but applies its batches to a graph.
type store struct {
	graph    *graph.Graph
	bytes    uint64
	contacts []flow.Contact
}

// Append implements the collector's log. Collectors take turns.
func (s *store) Append(_ context.Context, last uint64, messages ...wire.Message) (uint64, error) {
	for _, m := range messages {
		if _, ok := m.Shard(); ok {
			if err := s.apply(m); err != nil {
				panic("BUG: a batch of the collector: " + err.Error())
			}
			s.bytes += uint64(len(m.Payload))
		}
	}
	return last + 1, nil
}

// apply applies the batches of a message to the graph.
func (s *store) apply(m wire.Message) error {
	batches, err := wire.Unpack(m)
	if err != nil {
		return err
	}
	for _, b := range batches {
		shard, _ := b.Shard()
		if s.contacts, err = wire.ReadBatch(b.Payload, shard, s.contacts[:0]); err != nil {
			return err
		}
		s.graph.Apply(generation, s.contacts)
	}
	return nil
}

// Last implements the collector's log.
func (*store) Last(_ context.Context, key string) (wire.Entry, error) { return Newest(key), nil }

// Newest returns the newest message under a key for a log that keeps none: nothing but a
// Close, by which collectors write as they do for running detectors of this release.
func Newest(key string) wire.Entry {
	if key != wire.CloseKey {
		return wire.Entry{}
	}
	return wire.Entry{Seq: 1, Message: wire.Close{Packs: true}.Message()}
}

func usage() (u unix.Rusage) {
	if err := unix.Getrusage(unix.RUSAGE_SELF, &u); err != nil {
		panic("BUG: getrusage: " + err.Error())
	}
	return u
}

// cpu returns the CPU seconds that the process has used.
func cpu() float64 {
	u := usage()
	return float64(u.Utime.Nano()+u.Stime.Nano()) / 1e9
}

// hoursSince returns the hours of the day that lie between the beginnings of two slices.
func hoursSince(first, last flow.Slice) float64 {
	return float64(last-max(first, flow.SliceOf(beginMS, sliceMS))) * sliceMS / float64(time.Hour.Milliseconds())
}

// newNames returns the pseudonyms of all setups.
func newNames() (*pseudonym.Permuter, error) {
	return pseudonym.NewPermuter([pseudonym.KeySize]byte{1}, [pseudonym.KeySize]byte{2}, generation, pseudonym.DefaultIPv6Prefix)
}

// play plays the day of one setup and ranks its end.
func play(ctx context.Context, c Config, n *traffic.Network, s Setup) (Row, error) {
	runtime.GC() // the graph of the setup before
	row := Row{Setup: s}
	names, err := newNames()
	if err != nil {
		return row, err
	}
	bounds := graph.DefaultConfig()
	bounds.MaxBytes = graphMemory
	log := &store{graph: graph.New(bounds)}
	last, err := row.ingest(ctx, c, n, names, log)
	if err != nil {
		return row, err
	}
	stats := log.graph.Stats()
	row.Hosts, row.Pairs, row.LogBytes = stats.Hosts, stats.Pairs, log.bytes
	row.GraphBytes = hostBytes*stats.Hosts + pairBytes*stats.Pairs + stats.FoldedBytes
	row.HoursHeld = hoursSince(log.graph.Oldest(), last)
	row.VisitHours = row.HoursHeld
	if row.HoursHeld == 24 && row.GraphBytes > 0 {
		row.Fit = int(graphMemory * float64(c.Subscribers) / float64(row.GraphBytes))
	}
	begun, clock := cpu(), time.Now()
	w := epoch.Window{Slice: last, Usual: func(flow.Host) bool { return true }}
	w.Freeze(log.graph, nil)
	said, err := truth.Analyse(w, truth.Revealed(names))
	if err != nil {
		return row, err
	}
	row.EpochSeconds, row.EpochWallSeconds, row.PeakBytes = cpu()-begun, time.Since(clock).Seconds(), uint64(usage().Maxrss)<<10
	scanning := c.ScanningCustomers(n)
	if s.scanned() && len(scanning) > 0 {
		row.follow(w.View, names, n.Addr(scanning[0]))
	}
	row.judge(said, n, scanning)
	return row, nil
}

// ingest takes the day's records into the log, and returns the last slice.
func (row *Row) ingest(ctx context.Context, c Config, n *traffic.Network, names *pseudonym.Permuter, log *store) (last flow.Slice, err error) {
	edge, prefixes, collectors := c.Edge, n.Prefixes(), make([]*pipeline, 1)
	if !row.Setup.scanned() {
		edge = edge.WithoutScanning()
	}
	if row.Setup.baseline() == QuietSplit {
		collectors = make([]*pipeline, 2)
	}
	if row.Setup == NoPrefixes {
		prefixes = nil
	}
	for i := range collectors {
		if collectors[i], err = startPipeline(ctx, c, prefixes, names, log); err != nil {
			return 0, err
		}
		defer collectors[i].stop()
	}
	subscribers := n.Prefixes()[0]
	for nowMS, records := range edge.Steps(n, traffic.Span{FromMS: beginMS, ToMS: beginMS + int64(c.Hours)*time.Hour.Milliseconds()}) {
		for i := range records {
			via := collectors[0]
			if len(collectors) == 2 && subscribers.Contains(records[i].Src.NetIP()) {
				via = collectors[1]
			}
			if err := via.router.Add(&records[i], nowMS, via.receive); err != nil {
				return 0, err
			}
		}
		row.Records += uint64(len(records))
		begun := cpu()
		for _, p := range collectors {
			if err := p.flush(ctx, nowMS); err != nil {
				return 0, err
			}
		}
		if now := flow.SliceOf(nowMS, sliceMS); now != last {
			log.graph.Expire(log.graph.Oldest()) // as after each slice: it holds the graph to its bounds
			last = now
		}
		row.IngestSeconds += cpu() - begun
	}
	for _, p := range collectors {
		row.VisitBytes += uint64(p.intake.VisitBytes())
	}
	return last, nil
}

// follow notes what the graph has of a scanning customer.
func (row *Row) follow(v *graph.View, names *pseudonym.Permuter, customer netip.Addr) {
	x, ok := v.Find(names.Host(flow.AddrFrom(customer)))
	if !ok {
		return
	}
	row.ScannerPairs = int(v.Degree(x))
	if c2, ok := v.Find(names.Host(flow.AddrFrom(traffic.DeadC2()))); ok {
		_, row.C2Kept = v.Link(x, c2)
	}
}

// busy names the benign hosts that have a reason to be in a group: file sharers and scanning customers.
const busy = "busy"

// labels returns the truth about all hosts. Only customers count, and no scanning customer counts as benign.
func labels(n *traffic.Network, scanning []uint32) *truth.Truth {
	t := truth.New()
	t.AddRest()
	for h := range uint32(n.Config.Hosts) {
		if n.Subscriber(h) {
			t.Set(n.Addr(h), truth.Label{Class: truth.Benign})
		}
	}
	for _, c := range n.Calls {
		if c.Kind != traffic.Share {
			continue
		}
		for _, h := range []uint32{c.Client, c.Server} {
			t.Set(n.Addr(h), truth.Label{Class: truth.Benign, Name: busy, Uncounted: !n.Subscriber(h)})
		}
	}
	for _, h := range scanning {
		t.Set(n.Addr(h), truth.Label{Class: truth.Benign, Name: busy, Uncounted: true})
	}
	for _, h := range n.Bots {
		t.Set(n.Addr(h), truth.Label{Class: truth.Bot, Uncounted: !n.Subscriber(h)})
	}
	return t
}

// judge compares the cases with the truth. A case is one of scan victims if it has an
// outside scanner or the target of a customer's scan, and most of its hosts are neither bots nor
// file sharers nor scanning customers.
func (row *Row) judge(said *truth.Report, n *traffic.Network, scanning []uint32) {
	t := labels(n, scanning)
	s := t.Score(said)
	row.Infected = s.Bots.Hosts
	row.Found = len(s.Found)
	row.Benign = len(s.Suspected)
	for _, c := range s.Cases {
		hasScan := slices.ContainsFunc(c.Hosts, traffic.OutsideScanner) || slices.ContainsFunc(c.Hosts, traffic.ScanTarget)
		explained := c.Bots + t.Makeup(c.Hosts, truth.Benign)[busy]
		if hasScan && 2*explained < len(c.Hosts) {
			row.VictimCases++
		}
	}
}
