package exporters

import (
	"math"
	"net/netip"
	"strings"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/collector/subscribers"
	"github.com/flowhound/flowhound/collector/transition"
	"github.com/flowhound/flowhound/internal/flow"
)

// measure makes an edge measure its coverage, and returns the table of its subscribers, which is empty.
func (e *edge) measure(prefixes bool, rules *transition.Rules) *subscribers.Table {
	table := subscribers.New(pseudonym.Namer{}, pseudonym.DefaultIPv6Prefix)
	e.MeasureCoverage(Subscribers{Knows: table.Knows, HasPrefixes: func() bool { return prefixes }, Transition: rules})
	return table
}

func line(prefix string) []subscribers.Line {
	return []subscribers.Line{{Prefix: netip.MustParsePrefix(prefix), Name: "alice@example.net"}}
}

func TestCoverage(t *testing.T) {
	sent := stream{routerA, false, flow.TCPAck}
	received := stream{routerA, true, flow.TCPAck}
	scans := stream{routerA, true, flow.TCPSyn}
	for name, prefixes := range map[string]bool{"prefixes": true, "no prefixes": false} {
		t.Run(name, func(t *testing.T) {
			e := newEdge(t, prefixes)
			table := e.measure(prefixes, nil)
			f := func(want float64, advice string) {
				t.Helper()
				e.play(600, 1, sent, received, scans, scans)
				s := e.status(1)
				if s.SubscriberCoverage == nil {
					t.Fatalf("not measured, want %.2f", want)
				}
				if got := *s.SubscriberCoverage; math.Abs(got-want) > 0.03 {
					t.Errorf("got %.2f, want %.2f", got, want)
				}
				said := strings.Join(append(s.Notes, s.Advice), " ")
				if advised := strings.Contains(said, "known subscriber"); advised != (advice != "") || !strings.Contains(said, advice) {
					t.Errorf("at %.2f: got %q, want %q", want, said, advice)
				}
			}
			f(0, "No customer flow has a known subscriber")
			table.SetLines(line("100.64.0.0/17"), time.UnixMilli(e.nowMS))
			f(32_768.0/50_000, "Only 6")
			table.SetLines(line("100.64.0.0/16"), time.UnixMilli(e.nowMS))
			f(1, "")

			e.play(600, 1, scans)
			if got := e.status(1).SubscriberCoverage; got != nil {
				t.Errorf("after ten minutes of nothing but scans: got %.2f, want no measurement", *got)
			}
		})
	}
}

func TestNoCoverageWithoutSubscribers(t *testing.T) {
	e := newEdge(t, true)
	e.play(60, 1, stream{routerA, false, flow.TCPAck})
	if got := e.status(1).SubscriberCoverage; got != nil {
		t.Errorf("got %.2f, want no measurement", *got)
	}
}

// A customer of MAP sends from a shared IPv4 address, and the accounting has its IPv6 prefix. The
// resets of unused ports have no subscriber. The rule and the address are those of RFC 7597 appendix A.
func TestCoverageBehindMAP(t *testing.T) {
	var rule transition.Mapping
	if err := rule.UnmarshalText([]byte("2001:db8::/40 192.0.2.0/24 ea=16")); err != nil {
		t.Fatal(err)
	}
	e := newEdge(t, true)
	e.measure(true, transition.New(transition.Config{MAPRules: []transition.Mapping{rule}})).SetLines(line("2001:db8:12:3400::/56"), time.UnixMilli(e.nowMS))
	request := flow.Record{
		Src: flow.AddrFrom(netip.MustParseAddr("192.0.2.18")), Dst: flow.AddrFrom(netip.MustParseAddr("198.51.100.4")),
		SrcPort: 1232, DstPort: 80, Proto: 6, TCPFlags: flow.TCPAck, Packets: 10, Bytes: 900, EndMS: e.nowMS,
	}
	reset := request
	reset.SrcPort, reset.TCPFlags, reset.Packets, reset.Bytes = 5000, flow.TCPRst|flow.TCPAck, 1, 40
	for range leastFlows {
		e.Learn([]flow.Record{request, reset}, routerA, func(*flow.Addr) bool { return true }, e.nowMS)
	}
	if share, measured := e.Coverage(routerA, e.nowMS); !measured || share != 1 {
		t.Errorf("got %.2f, measured: %t, want 1", share, measured)
	}
}

// BenchmarkCoverage gives the time for a record that the tap takes. A worker takes about tappedRecords a second.
func BenchmarkCoverage(b *testing.B) {
	table := subscribers.New(pseudonym.Namer{}, pseudonym.DefaultIPv6Prefix)
	lines := make([]subscribers.Line, 1<<18)
	records := make([]flow.Record, len(lines))
	for i := range lines {
		a := netip.AddrFrom4([4]byte{10, byte(i >> 16), byte(i >> 8), byte(i)})
		lines[i] = subscribers.Line{Prefix: netip.PrefixFrom(a, 32), Name: a.String()}
		records[i*7919%len(records)] = flow.Record{Src: flow.AddrFrom(a), EndMS: 1_800_000_000_000}
	}
	table.SetLines(lines, time.UnixMilli(1_800_000_000_000))
	c := coverage{Subscribers: Subscribers{Knows: table.Knows, HasPrefixes: func() bool { return true }}}
	for b.Loop() {
		c.add(records, routerA, func(*flow.Addr) bool { return true }, 1_800_000_000_000)
	}
	b.ReportMetric(float64(b.N*len(records))/b.Elapsed().Seconds(), "records/s")
}
