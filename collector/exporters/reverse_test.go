package exporters

import (
	"math/rand/v2"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/decode"
	"github.com/flowhound/flowhound/internal/flow"
)

var routerA, routerB = netip.MustParseAddr("192.0.2.1"), netip.MustParseAddr("192.0.2.2")

// edge plays single sampled packets of 50,000 customers and 20,000 networks of servers. No packet
// is the reverse of another.
type edge struct {
	*Registry
	tap   *Tap
	rng   *rand.Rand
	nowMS int64
}

func newEdge(t *testing.T, prefixes bool) *edge {
	t.Helper()
	list, err := NewList(nil)
	if err != nil {
		t.Fatal(err)
	}
	r := New(list)
	tap := r.NewTap(func(a *flow.Addr) bool { return prefixes && a[12] == 100 })
	tap.rng = rand.New(rand.NewPCG(3, 4)) // it chooses the messages to look at
	return &edge{r, tap, rand.New(rand.NewPCG(1, 2)), 1_800_000_000_000}
}

// stream is what one router exports in one direction.
type stream struct {
	router  netip.Addr
	inbound bool
	flags   uint8
}

// play sends so many messages of each stream in each second.
func (e *edge) play(seconds, messages int, streams ...stream) {
	records := make([]flow.Record, 20)
	for range seconds {
		e.nowMS += 1000
		for i := range messages * len(streams) {
			s := streams[i%len(streams)]
			for i := range records {
				u, c := e.rng.Float64(), e.rng.IntN(50_000)
				n := int(20_000 * u * u * u * u)
				if s.flags == flow.TCPSyn {
					n = 20_000 + e.rng.IntN(40_000)
				}
				src, dst := netip.AddrFrom4([4]byte{100, 64, byte(c >> 8), byte(c)}), netip.AddrFrom4([4]byte{20, byte(n >> 8), byte(n), byte(c)})
				if s.inbound {
					src, dst = dst, src
				}
				records[i] = flow.Record{Src: flow.AddrFrom(src), Dst: flow.AddrFrom(dst), Proto: 6, TCPFlags: s.flags, Packets: 1000, Bytes: 500_000, Sampling: 1000}
			}
			e.tap.See(records, s.router, e.nowMS)
		}
	}
}

func (e *edge) status(sampling uint32) Status {
	return e.Status([]decode.Exporter{{Address: routerA, Records: 1, Sampling: sampling, LastSeenMS: e.nowMS}}, nil, e.nowMS)[0]
}

func TestDirections(t *testing.T) {
	out, in := stream{routerA, false, flow.TCPAck}, stream{routerA, true, flow.TCPAck}
	f := func(name string, prefixes bool, want Direction, advised bool, streams ...stream) {
		t.Helper()
		e := newEdge(t, prefixes)
		e.play(100, 1, streams...)
		if s := e.status(1); s.ReverseShare != nil || s.OneDirection != "" {
			t.Errorf("%s: judged after 100 s: %+v", name, s)
		}
		e.play(30, 1, streams...)
		s := e.status(1)
		said := strings.Contains(s.Advice+strings.Join(s.Notes, ""), "One direction only")
		if s.ReverseShare == nil || s.OneDirection != want || said != (want != "") || (s.Advice != "") != advised {
			t.Errorf("%s: got %+v, want the direction %q, advice: %t", name, s, want, advised)
		}
	}
	f("both", true, "", false, out, in)
	f("replies through another router", true, "", false, out, stream{routerB, true, flow.TCPAck})
	f("both, without flags", true, "", true, stream{routerA, false, 0}, stream{routerA, true, 0})
	scan := stream{routerA, false, flow.TCPSyn}
	f("both, mostly a scan", true, "", false, out, in, scan, scan, scan, scan, scan, scan, scan, scan, scan, scan)
	f("outbound", true, Outbound, false, out)
	f("inbound", true, Inbound, true, in)
	f("no prefixes", false, Unknown, true, out)
}

func TestDirectionsFollowTheRouters(t *testing.T) {
	e, out, in := newEdge(t, true), stream{routerA, false, flow.TCPAck}, stream{routerB, true, flow.TCPAck}
	f := func(when string, known bool, want Direction) {
		t.Helper()
		if s := e.status(1); (s.ReverseShare != nil) != known || s.OneDirection != want {
			t.Errorf("%s: got %+v, want %q, known: %t", when, s, want, known)
		}
	}
	e.play(130, 1, out, in)
	f("both", true, "")
	e.play(1800, 1, out)
	f("half an hour without replies", true, Outbound)
	e.play(60, 1, out, in)
	f("a minute with replies", true, "")
	e.play(900, 0)
	f("silent", false, "")
	e.play(130, 1, out)
	e.nowMS -= 24 * 3600_000
	f("clock set back", false, "")
}

// Of many messages few are looked at, and of each of two routers that take turns.
func TestTapIsBounded(t *testing.T) {
	e := newEdge(t, true)
	streams := []stream{{routerA, false, flow.TCPAck}, {routerB, true, flow.TCPAck}}
	e.play(2, 2500, streams...)
	a, b := e.reverse.watched[routerA], e.reverse.watched[routerB]
	a.added, b.added = 0, 0
	e.play(2, 2500, streams...)
	if a.added < tappedRecords/4 || b.added < tappedRecords/4 || a.added+b.added > 4*tappedRecords {
		t.Errorf("looked at %d and %d of 100,000 records each, want about %d", a.added, b.added, tappedRecords)
	}
}

func TestWindowSuitsTheRate(t *testing.T) {
	f := func(sampling uint32, window time.Duration, advice, note string) {
		t.Helper()
		e := newEdge(t, true)
		e.SetWindow(window)
		s := e.status(sampling)
		has := func(got, want string) bool { return strings.Contains(got, want) && (got == "") == (want == "") }
		if !has(s.Advice, advice) || !has(strings.Join(s.Notes, ""), note) {
			t.Errorf("1:%d, window %v: got %q and %q, want %q and %q", sampling, window, s.Advice, s.Notes, advice, note)
		}
	}
	f(100, time.Hour, "", "")
	f(1000, day, "", "a day suits")
	f(1024, week, "", "a day suits")
	f(2000, day, "keep their addresses that long, set window: 168h on all nodes", "")
	f(4096, week, "", "a week suits")
	f(8192, week, "most P2P botnets are not", "")
}
