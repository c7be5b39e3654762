package traffic

import (
	"math"
	"slices"
	"testing"

	"github.com/flowhound/flowhound/internal/flow"
)

func smallEdge(t *testing.T) *Network {
	t.Helper()
	c, err := Background("isp", 2000)
	if err != nil {
		t.Fatal(err)
	}
	n, err := Generate(c, 1)
	if err != nil {
		t.Fatal(err)
	}
	return n.AtEdge()
}

// A day has the probes and web servers that the configuration promises.
func TestEdgeDose(t *testing.T) {
	n, e := smallEdge(t), DefaultEdge()
	e.Scanning, e.ScanRate = 1, 1
	var probes, targets, retries float64
	servers, kinds := map[[2]flow.Addr]bool{}, map[[2]uint8]bool{}
	for now, records := range e.Steps(n, Span{0, DayMS}) {
		for _, r := range records {
			src, dst := r.Src.NetIP(), r.Dst.NetIP()
			if r.EndMS > now || r.EndMS < now-stepMS {
				t.Fatalf("a record ends at %d in the step up to %d", r.EndMS, now)
			}
			switch {
			case OutsideScanner(src):
				probes++
			case OutsideScanner(dst):
				kinds[[2]uint8{r.Proto, r.TCPFlags}] = true
			case ScanTarget(dst):
				targets++
			case dst == DeadC2():
				retries++
			case dst.As4()[0] == webServers4>>24:
				servers[[2]flow.Addr{r.Src, r.Dst}] = true
			}
		}
	}
	f := func(what string, got, want, within float64) {
		if math.Abs(got/want-1) > within {
			t.Errorf("%s: got %v, want %v", what, got, want)
		}
	}
	f("probes per address", probes/100, 6600, .01)
	f("probes of the customer", targets, 86_400, .01)
	f("calls to the C2 server", retries, 1440, 0)
	f("web servers per subscriber", float64(len(servers))/100, 400, .1)
	for _, k := range [][2]uint8{{protoICMP, 0}, {protoTCP, flow.TCPRst}, {protoTCP, flow.TCPRst | flow.TCPAck}, {protoTCP, flow.TCPSyn | flow.TCPAck}, {protoTCP, wholeConnection}} {
		if !kinds[k] {
			t.Errorf("no answer of protocol %d with flags %#x", k[0], k[1])
		}
	}
}

// Scanning changes no other record, sampled or not, and sampling keeps the sum of packets.
func TestEdgeWithoutScanning(t *testing.T) {
	n := smallEdge(t)
	others := func(e Edge) (all []flow.Record, webPackets float64) {
		for _, records := range e.Steps(n, Span{0, DayMS / 24}) {
			all = append(all, records...)
		}
		return slices.DeleteFunc(all, func(r flow.Record) bool {
			a, b := r.Src.NetIP(), r.Dst.NetIP()
			if b.As4()[0] == webServers4>>24 {
				webPackets += float64(r.Packets)
			}
			return OutsideScanner(a) || OutsideScanner(b) || ScanTarget(a) || ScanTarget(b) || b == DeadC2()
		}), webPackets
	}
	for _, sampling := range []int{1, 100} {
		e := DefaultEdge()
		e.ScanRate, e.Sampling = 1, sampling
		got, packets := others(e)
		if want, _ := others(e.WithoutScanning()); !slices.Equal(got, want) {
			t.Errorf("1:%d: %d other records differ from the %d without scanning", sampling, len(got), len(want))
		}
		if want := 12 * 100 * e.Web / 24; math.Abs(packets/want-1) > .15 {
			t.Errorf("1:%d: %v packets to web servers, want %v", sampling, packets, want)
		}
	}
}

func TestPrefixesHoldTheSubscribers(t *testing.T) {
	c, err := Background("isp", 4000)
	if err != nil {
		t.Fatal(err)
	}
	c.IPv6 = .5
	n, err := Generate(c, 1)
	if err != nil {
		t.Fatal(err)
	}
	p := n.Prefixes()
	for h := range uint32(c.Hosts) {
		if a := n.Addr(h); (p[0].Contains(a) || p[1].Contains(a)) != n.Subscriber(h) {
			t.Fatalf("%v, subscriber %v: prefixes %v", a, n.Subscriber(h), p)
		}
	}
}
