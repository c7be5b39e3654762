package flowfile_test

import (
	"fmt"
	"math/rand/v2"
	"net/netip"
	"strings"
	"testing"

	"github.com/flowhound/flowhound/collector/decode"
	"github.com/flowhound/flowhound/collector/flowfile"
)

// rates has the sampling rule of each exporter.
type rates map[netip.Addr]decode.SamplingRule

func (r rates) Sampling(exporter netip.Addr) decode.SamplingRule { return r[exporter] }

const countsHeader = "timestamp,src_ip,dst_ip,src_port,dst_port,protocol,packets,bytes,exporter\n"

// sampledLines returns n lines of an exporter whose counts are multiplied by factor, and the sum of
// the packets before that.
func sampledLines(n int, factor uint64, exporter string) (lines string, sampled uint64) {
	rng := rand.New(rand.NewPCG(1, 2))
	var b strings.Builder
	for range n {
		packets := 1 + uint64(rng.ExpFloat64()*2)
		bytes := packets * (40 + rng.Uint64N(1460))
		fmt.Fprintf(&b, "1767225600,10.0.0.1,203.0.113.5,40000,443,6,%d,%d,%s\n", packets*factor, bytes*factor, exporter)
		sampled += packets
	}
	return b.String(), sampled
}

// Whether or not a file's counts are multiplied, the records have the rate exactly once.
func TestSamplingOnce(t *testing.T) {
	f := func(name string, given uint32, factor uint64, wantRate uint32, says string) {
		for _, n := range []int{10, 3000} {
			t.Run(fmt.Sprint(name, " ", n), func(t *testing.T) {
				lines, sampled := sampledLines(n, factor, "")
				records, file := readAll(t, countsHeader+lines, func(f *flowfile.File) { f.SetSampling(rates{{}: {Rate: given}}) })
				var packets uint64
				for _, r := range records {
					packets += r.Packets
					if r.Sampling != wantRate || r.RateUnknown {
						t.Fatalf("got %+v, want the rate %d", r, wantRate)
					}
				}
				if want := sampled * uint64(wantRate); packets != want {
					t.Errorf("got %d packets, want %d", packets, want)
				}
				if got := file.Sampling(); len(got) != 1 || !strings.HasPrefix(got[0], fmt.Sprintf("%d flow records %s", n, says)) {
					t.Errorf("said %q, want %q", got, says)
				}
			})
		}
	}
	f("sampled", 100, 1, 100, "have sampled counts")
	f("sampled at 1:2", 2, 1, 2, "have sampled counts")
	f("multiplied", 100, 100, 100, "have counts that are already multiplied by 100, as nfdump")
	f("multiplied by 2", 2, 2, 2, "have counts that are already multiplied by 2, as nfdump")
	f("multiplied by another rate", 100, 128, 128, "have counts that are already multiplied by 128, which is not the given rate")
	f("unsampled", 1, 1, 1, "count as unsampled")
}

// nfcapd multiplies only after the router has told its rate, and each router is judged alone.
func TestSamplingMixed(t *testing.T) {
	before, _ := sampledLines(2000, 1, "192.0.2.1")
	after, _ := sampledLines(2000, 100, "192.0.2.1")
	other, sampled := sampledLines(500, 1, "192.0.2.2")
	first, second := netip.MustParseAddr("192.0.2.1"), netip.MustParseAddr("192.0.2.2")
	records, _ := readAll(t, countsHeader+before+other+after, func(f *flowfile.File) { f.SetSampling(rates{first: {Rate: 100}, second: {Rate: 10}}) })
	var ofSecond uint64
	for _, r := range records {
		if r.Packets >= 100*100 {
			t.Fatalf("multiplied twice: %+v", r)
		}
		if r.exporter == second {
			ofSecond += r.Packets
		}
	}
	if len(records) != 4500 || ofSecond != 10*sampled {
		t.Errorf("got %d records and %d packets of %v, want 4500 and %d", len(records), ofSecond, second, 10*sampled)
	}
}

func TestSamplingWithStatedRate(t *testing.T) {
	f := func(name, content string, rule decode.SamplingRule, want uint32) {
		t.Run(name, func(t *testing.T) {
			records, _ := readAll(t, content, func(f *flowfile.File) { f.SetSampling(rates{{}: rule}) })
			if r := records[0]; r.Sampling != want || r.Packets != 3*uint64(want) {
				t.Errorf("got %d packets at 1:%d, want the rate %d", r.Packets, r.Sampling, want)
			}
		})
	}
	const line = "timestamp,src_ip,dst_ip,dst_port,protocol,packets,sampling_rate\n1767225600,10.0.0.1,203.0.113.5,443,6,3,"
	f("stated", line+"64", decode.SamplingRule{Rate: 100}, 64)
	f("stated as 0", line+"0", decode.SamplingRule{Rate: 100}, 100)
	f("forced", line+"64", decode.SamplingRule{Rate: 100, Force: true}, 100)
	f("Zeek sees every packet", "#fields\tts\tid.orig_h\tid.resp_h\tproto\torig_pkts\tresp_pkts\n1767225600\t10.0.0.1\t203.0.113.5\ttcp\t3\t0\n", decode.SamplingRule{Rate: 100}, 1)
}
