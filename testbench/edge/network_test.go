package edge

import (
	"cmp"
	"math/rand/v2"
	"net/netip"
	"slices"
	"testing"
	"time"

	"github.com/flowhound/flowhound/cmd/flowhound/replay"
	"github.com/flowhound/flowhound/collector/contact"
	"github.com/flowhound/flowhound/collector/exporters"
	"github.com/flowhound/flowhound/collector/filter"
	"github.com/flowhound/flowhound/collector/intake"
	"github.com/flowhound/flowhound/collector/probe"
	"github.com/flowhound/flowhound/collector/visit"
	"github.com/flowhound/flowhound/detector/epoch"
	"github.com/flowhound/flowhound/detector/graph"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/testbench/internal/truth"
)

// Times of a network are seconds since beginMS.
const minute, hour, flushSeconds = 60, 3600, 10

// network is a small edge whose traffic a test writes connection by connection.
type network struct {
	rng     *rand.Rand
	records []flow.Record
	lateMS  int64 // by which the records of replies end later

	restartAt int                    // of the collectors; 0 for never
	via       func(*flow.Record) int // the collector of a record, 0 or 1; nil for one collector
	c2        netip.Addr             // a feed lists it from listedAt on
	listedAt  int
}

func newNetwork() *network { return &network{rng: rand.New(rand.NewPCG(44, 2))} }

var customerPrefix = netip.MustParsePrefix("198.18.0.0/16")

func customerAt(i int) netip.Addr { return netip.AddrFrom4([4]byte{198, 18, byte(i >> 8), byte(i)}) }
func serverAt(i int) netip.Addr {
	return netip.AddrFrom4([4]byte{45, byte(i >> 16), byte(i >> 8), byte(i)})
}

func (n *network) request(from, to netip.Addr, proto uint8, port uint16, at int) flow.Record {
	ms := beginMS + 1000*int64(at)
	return flow.Record{
		Src: flow.AddrFrom(from), Dst: flow.AddrFrom(to), SrcPort: uint16(40_000 + n.rng.IntN(9000)), DstPort: port,
		Proto: proto, StartMS: ms, EndMS: ms + 200, Packets: 1, Bytes: 60, Sampling: 1,
	}
}

// fetch adds an HTTPS connection that loads so many bytes.
func (n *network) fetch(from, to netip.Addr, at int, bytes uint64) {
	r := n.request(from, to, 6, 443, at)
	r.TCPFlags = flow.TCPSyn | flow.TCPAck | flow.TCPPsh | flow.TCPFin
	r.Packets, r.Bytes = 12, 1500
	back := r
	back.Src, back.Dst, back.SrcPort, back.DstPort = r.Dst, r.Src, r.DstPort, r.SrcPort
	back.Packets, back.Bytes = 10+bytes/1400, bytes
	back.StartMS += 20
	back.EndMS += n.lateMS
	n.records = append(n.records, r, back)
}

// visit adds a page view.
func (n *network) visit(from, to netip.Addr, at int) { n.fetch(from, to, at, 30_000) }

// fail adds an HTTPS connection that nobody answers.
func (n *network) fail(from, to netip.Addr, at int) {
	r := n.request(from, to, 6, 443, at)
	r.TCPFlags, r.Packets, r.Bytes = flow.TCPSyn, 3, 180
	n.records = append(n.records, r)
}

// browse lets the customers 0 to 99 view 100 pages each until some time.
func (n *network) browse(until int) {
	for i := range 100 * 100 {
		n.visit(customerAt(i%100), serverAt(n.rng.IntN(300)), n.rng.IntN(until))
	}
}

// beacon lets a customer call a server at an interval, give or take a share of it.
func (n *network) beacon(from, to netip.Addr, interval, jitter float64, until int) {
	for at := interval * n.rng.Float64(); at < float64(until); at += interval * (1 + jitter*(2*n.rng.Float64()-1)) {
		n.visit(from, to, int(at))
	}
}

// mode says what the detector gets of the visits.
type mode string

const (
	allVisits     mode = "all visits"
	foldedVisits  mode = "folded visits"
	withoutCounts mode = "folded visits without their counts" // shows that a test needs the counts
)

// station is a collector without sockets.
type station struct {
	pipeline *intake.Pipeline
	lane     *intake.Lane
	table    *contact.Table
	c2       netip.Addr // once it is listed
}

func newStation(m mode, number int) *station {
	s := &station{table: contact.New(contact.Config{IPv4: 1 << 12})}
	s.pipeline = intake.NewPipeline(1, visit.Config{KeepAll: m == allVisits, Collector: uint8(number)})
	s.pipeline.Customers.Store(probe.NewCustomers([]netip.Prefix{customerPrefix}, replay.HostBits, nil))
	filtering := filter.Config{Slice: sliceMS * time.Millisecond, Host: replay.Cut}
	s.lane = s.pipeline.NewLane(intake.Config{Exporters: exporters.New(new(exporters.List)), Filter: filtering, Connections: 1 << 12}, s)
	return s
}

func (s *station) Add(records []flow.Record, slices []flow.Slice, _ []flow.Span, _ int64) {
	if s.table.Add(records, slices) < len(records) {
		panic("BUG: the table is too small")
	}
}

func (s *station) Name(h *flow.Host, a *flow.Addr) { *h = replay.Host(*a) }
func (s *station) Lists(a *flow.Addr) bool         { return a.NetIP() == s.c2 }

// flush takes the station's contacts into a graph.
func (s *station) flush(g *graph.Graph, m mode, split bool) {
	contacts := s.pipeline.Drain(nil, s, split, s.table)
	for i := range contacts {
		c := &contacts[i]
		if c.Remote.Less(&c.Local) {
			*c = c.Flip()
		}
		if m == withoutCounts {
			c.Folded = flow.Folded{}
		}
	}
	g.Apply(0, contacts)
}

// ingest takes the network through its collectors, and returns the graph with its last slice.
func (n *network) ingest(m mode) (*graph.Graph, flow.Slice) {
	records := slices.Clone(n.records)
	slices.SortStableFunc(records, func(a, b flow.Record) int { return cmp.Compare(a.EndMS, b.EndMS) })
	g := graph.New(graph.DefaultConfig())
	stations := []*station{newStation(m, 0), newStation(m, 1)}
	last := flow.SliceOf(records[len(records)-1].EndMS, sliceMS)
	for now := flushSeconds; len(records) > 0; now += flushSeconds {
		nowMS := beginMS + 1000*int64(now)
		for ; len(records) > 0 && records[0].EndMS < nowMS; records = records[1:] {
			s := stations[0]
			if n.via != nil {
				s = stations[n.via(&records[0])]
			}
			s.lane.Add(records[:1], []flow.Span{{End: 1}}, nowMS)
		}
		for i, s := range stations {
			s.flush(g, m, n.via != nil)
			if now == n.restartAt {
				stations[i] = newStation(m, i)
			}
			if now >= n.listedAt {
				stations[i].c2 = n.c2
			}
		}
		if nowMS%sliceMS == 0 {
			g.EndSlice()
		}
	}
	g.EndSlice()
	return g, last
}

// judge returns what FlowHound says of the network.
func (n *network) judge(t *testing.T, m mode) *truth.Report {
	t.Helper()
	g, last := n.ingest(m)
	w := epoch.Window{Slice: last, End: func(s flow.Slice) time.Time { return time.UnixMilli(int64(s+1) * sliceMS) }}
	w.Freeze(g, func(*graph.View) map[string][]wire.Seed {
		if !n.c2.IsValid() {
			return nil
		}
		since := uint32(beginMS/1000 + n.listedAt)
		return map[string][]wire.Seed{"edge": {{Host: replay.Host(flow.AddrFrom(n.c2)), Feed: "feed", Role: wire.C2, Port: 443, Since: since}}}
	})
	r, err := truth.Analyse(w, truth.Replayed)
	if err != nil {
		t.Fatal(err)
	}
	return r
}
