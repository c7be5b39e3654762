package filter

import (
	"net/netip"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/flowhound/flowhound/collector/pseudonym"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

const nowMS = 1_700_000_000_000

func testFilter(t testing.TB) *Filter {
	t.Helper()
	p, err := pseudonym.NewPermuter([16]byte{1}, [16]byte{2}, 1, 64)
	if err != nil {
		t.Fatal(err)
	}
	return New(Config{Slice: 5 * time.Minute, Host: p.Cut})
}

func apply(s *Filter, src, dst string, startMS, endMS int64) (r flow.Record, kept bool, slice flow.Slice) {
	records := []flow.Record{{Src: flow.AddrFrom(netip.MustParseAddr(src)), Dst: flow.AddrFrom(netip.MustParseAddr(dst)),
		StartMS: startMS, EndMS: endMS}}
	out, slices := s.Apply(records, []flow.Span{{End: len(records)}}, nil, nowMS)
	if len(out) == 0 {
		return r, false, 0
	}
	return out[0], true, slices[0]
}

func TestReasons(t *testing.T) {
	f := func(src, dst string, want Reason) {
		t.Helper()
		for _, pair := range [][2]string{{src, dst}, {dst, src}} {
			s := testFilter(t)
			s.cfg.Ignore = []netip.Prefix{netip.MustParsePrefix("10.53.0.0/16"), netip.MustParsePrefix("2001:db8:53::/48")}
			_, kept, _ := apply(s, pair[0], pair[1], nowMS, nowMS)
			if kept != (want == none) || want != none && s.counts.Dropped[want] != 1 {
				t.Errorf("%s → %s: kept %v, counts %v, want %v", pair[0], pair[1], kept, s.counts.Dropped, want)
			}
		}
	}
	const host, host6 = "10.0.0.1", "2001:db8::1"
	f(host, "10.0.0.2", none)
	f(host, "169.253.0.1", none)
	f(host, "255.255.255.254", none)
	f(host, "223.255.255.255", none)
	f(host, "240.0.0.1", none)
	f(host, "0.0.0.0", Unspecified)
	f(host, "0.1.2.3", Unspecified)
	f(host, "127.0.0.1", Loopback)
	f(host, "169.254.1.1", LinkLocal)
	f(host, "224.0.0.5", Multicast)
	f(host, "239.255.255.250", Multicast)
	f(host, "255.255.255.255", Broadcast)
	f(host, "10.53.1.2", Ignored)
	f(host, host, SameHost)
	f(host6, "2001:db8:0:1::1", none)
	f(host6, "::", Unspecified)
	f(host6, "::1", Loopback)
	f(host6, "fe80::1", LinkLocal)
	f(host6, "febf::1", LinkLocal)
	f(host6, "fec0::1", none)
	f(host6, "ff02::1", Multicast)
	f(host6, "2001:db8:53::53", Ignored)
	f(host6, "2001:db8::2", SameHost) // one /64 is one host
}

func TestKeepLoopback(t *testing.T) {
	s := testFilter(t)
	s.cfg.KeepLoopback = true
	if _, kept, _ := apply(s, "127.0.0.1", "127.0.0.2", nowMS, nowMS); !kept {
		t.Error("127.0.0.1 → 127.0.0.2 was dropped")
	}
}

func TestTimesAreCorrected(t *testing.T) {
	const day, fiveMin = 24 * 3600_000, 300_000
	f := func(startMS, endMS, wantStart, wantEnd int64, why ...Correction) {
		t.Helper()
		s := testFilter(t)
		r, _, slice := apply(s, "10.0.0.1", "10.0.0.2", startMS, endMS)
		if r.StartMS != wantStart || r.EndMS != wantEnd || slice != flow.SliceOf(wantEnd, 300_000) {
			t.Errorf("[%d, %d]: got [%d, %d] in slice %d, want [%d, %d]", startMS, endMS, r.StartMS, r.EndMS, slice, wantStart, wantEnd)
		}
		var want [Corrections]uint64
		for _, c := range why {
			want[c]++
		}
		if s.counts.Corrected != want {
			t.Errorf("[%d, %d]: corrections %v, want %v", startMS, endMS, s.counts.Corrected, want)
		}
	}
	f(nowMS-5, nowMS, nowMS-5, nowMS)
	f(nowMS-day, nowMS-day, nowMS-day, nowMS-day)
	f(nowMS, nowMS+fiveMin, nowMS, nowMS+fiveMin)
	f(nowMS, nowMS+fiveMin+1, nowMS-fiveMin-1, nowMS, EndFuture)
	f(nowMS-day-1, nowMS-day-1, nowMS, nowMS, EndPast)
	f(nowMS-day-60_000, nowMS-day-1, nowMS-59_999, nowMS, EndPast)
	f(nowMS-40*day, nowMS, nowMS-40*day, nowMS) // an old connection keeps its start
	f(nowMS+1, nowMS, nowMS, nowMS, Start)
	// Without times, nothing says that a call begins.
	f(0, 0, nowMS-flow.PartMS, nowMS, EndPast)
	f(0, nowMS, nowMS-flow.PartMS, nowMS, Start)
	f(-1<<63, 1<<63-1, nowMS, nowMS, EndFuture, Start)
	f(1<<62, -1<<62, nowMS-flow.PartMS, nowMS, EndPast, Start)
	f(nowMS+20*day, nowMS, nowMS-flow.PartMS, nowMS, Start) // open for 30 days, by an uptime of 32 bits
}

func corrected(f *Filter, r flow.Record, nowMS int64) flow.Record {
	records := []flow.Record{r}
	f.correctTimes(records, nowMS)
	return records[0]
}

// A record from the middle of a TCP connection lasts as long as a part of one, whatever the
// active timeout is. A SYN begins one, unless the exporter repeats it for hours.
func TestParts(t *testing.T) {
	f := func(why string, want flow.Record, r flow.Record) {
		t.Helper()
		r.Src, r.Dst = flow.AddrFrom(netip.MustParseAddr("10.0.0.1")), flow.AddrFrom(netip.MustParseAddr("10.0.0.2"))
		r.StartMS, r.EndMS, r.Sampling = nowMS-r.EndMS, nowMS, max(r.Sampling, 1)
		r = corrected(testFilter(t), r, nowMS)
		if r.EndMS-r.StartMS != want.EndMS || r.TCPFlags != want.TCPFlags {
			t.Errorf("%s: took %d ms with flags %#x, want %d and %#x", why, r.EndMS-r.StartMS, r.TCPFlags, want.EndMS, want.TCPFlags)
		}
	}
	const syn, rst, ack, hour = flow.TCPSyn, flow.TCPRst, flow.TCPAck, 3600_000
	f("a call", flow.Record{EndMS: 5, TCPFlags: syn | ack}, flow.Record{Proto: 6, EndMS: 5, TCPFlags: syn | ack})
	f("a part", flow.Record{EndMS: flow.PartMS, TCPFlags: ack}, flow.Record{Proto: 6, EndMS: 5, TCPFlags: ack})
	f("a long part", flow.Record{EndMS: 60_000, TCPFlags: ack}, flow.Record{Proto: 6, EndMS: 60_000, TCPFlags: ack})
	f("a refusal", flow.Record{EndMS: 5, TCPFlags: rst | ack}, flow.Record{Proto: 6, EndMS: 5, TCPFlags: rst | ack})
	f("sampled", flow.Record{EndMS: 5, TCPFlags: ack}, flow.Record{Proto: 6, EndMS: 5, TCPFlags: ack, Sampling: 100})
	f("without flags", flow.Record{EndMS: 5}, flow.Record{Proto: 6, EndMS: 5})
	f("UDP", flow.Record{EndMS: 5}, flow.Record{Proto: 17, EndMS: 5})
	f("a SYN repeated", flow.Record{EndMS: 3 * hour, TCPFlags: ack}, flow.Record{Proto: 6, EndMS: 3 * hour, TCPFlags: syn | ack})
}

// The filter keeps order, conserves records, and what it keeps is credible.
func TestApplyConserves(t *testing.T) {
	peer.SeedRapid(t)
	rapid.Check(t, func(t *rapid.T) {
		p, _ := pseudonym.NewPermuter([16]byte{1}, [16]byte{2}, 1, 64)
		s := New(Config{Slice: 5 * time.Minute, Host: p.Cut})
		var records []flow.Record
		for i := range rapid.IntRange(0, 50).Draw(t, "n") {
			a := netip.AddrFrom4([4]byte{rapid.SampledFrom([]byte{0, 10, 127, 169, 224, 255}).Draw(t, "a"), 254, 0, 1})
			b := netip.AddrFrom4([4]byte{10, 254, 0, rapid.ByteRange(0, 2).Draw(t, "b")})
			records = append(records, flow.Record{Src: flow.AddrFrom(a), Dst: flow.AddrFrom(b), Domain: uint32(i),
				StartMS: nowMS + rapid.Int64Range(-1e9, 1e9).Draw(t, "start"), EndMS: nowMS + rapid.Int64Range(-1e9, 1e9).Draw(t, "end")})
		}
		n := len(records)
		kept, slices := s.Apply(records, []flow.Span{{End: len(records)}}, nil, nowMS)
		dropped := uint64(0)
		for _, c := range s.counts.Dropped {
			dropped += c
		}
		if uint64(len(kept))+dropped != uint64(n) || len(slices) != len(kept) {
			t.Fatalf("%d records: %d kept with %d slices, %d dropped", n, len(kept), len(slices), dropped)
		}
		for i, r := range kept {
			if i > 0 && kept[i-1].Domain >= r.Domain {
				t.Fatalf("order changed at %d", i)
			}
			if r.StartMS > r.EndMS || r.EndMS < nowMS-24*3600_000 || r.EndMS > nowMS+300_000 || slices[i] != flow.SliceOf(r.EndMS, 300_000) {
				t.Fatalf("kept [%d, %d] in slice %d", r.StartMS, r.EndMS, slices[i])
			}
		}
	})
}

func TestFlagsImplyTCP(t *testing.T) {
	a, b := flow.AddrFrom(netip.MustParseAddr("10.0.0.1")), flow.AddrFrom(netip.MustParseAddr("10.0.0.2"))
	records := []flow.Record{{Src: a, Dst: b, TCPFlags: flow.TCPAck}, {Src: a, Dst: b}, {Src: a, Dst: b, Proto: 17, TCPFlags: flow.TCPAck}}
	out, _ := testFilter(t).Apply(records, []flow.Span{{End: len(records)}}, nil, nowMS)
	if out[0].Proto != 6 || out[1].Proto != 0 || out[2].Proto != 17 {
		t.Errorf("got the protocols %d, %d and %d, want 6, 0 and 17", out[0].Proto, out[1].Proto, out[2].Proto)
	}
}
