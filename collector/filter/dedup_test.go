package filter

import (
	"net/netip"
	"testing"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

var routerA, routerB = netip.MustParseAddr("192.0.2.1"), netip.MustParseAddr("192.0.2.2")

// settled returns a Dedup that has seen two routers but no duplicate since its start, and looks up few flows.
func settled() *Dedup {
	d := NewDedup(NewFirstCome(1<<16, time.Minute, 0x243f6a8885a308d3, 0x13198a2e03707344))
	d.records = startRecords
	d.Mark(nil, []flow.Span{{Exporter: routerA}, {Exporter: routerB}}, false, 0)
	return d
}

// counted returns the packets that count of the same records from two routers, which take turns.
func counted(d *Dedup, first, second []flow.Record) (packets uint64) {
	for i := range first {
		d.Mark(first[i:i+1], []flow.Span{{Exporter: routerA, End: 1}}, false, 1_700_000_000_000)
		d.Mark(second[i:i+1], []flow.Span{{Exporter: routerB, End: 1}}, false, 1_700_000_000_000)
		for _, r := range []flow.Record{first[i], second[i]} {
			if !r.Duplicate {
				packets += r.Packets
			}
		}
	}
	return packets
}

// sockets returns n flows between two hosts, from a source port on.
func sockets(n int, firstPort uint16, packets uint64, sampling uint32) (records []flow.Record) {
	for i := range uint16(n) {
		records = append(records, flow.Record{
			Src: addr4(10, 0, 0, 1), Dst: addr4(11, 0, 0, 1), SrcPort: firstPort + i, DstPort: 22, Proto: 6, Packets: packets, Sampling: sampling,
		})
	}
	return records
}

// A second router that appears later is noticed, although few flows are looked up until then.
func TestDedupNoticesOverlap(t *testing.T) {
	if got := counted(settled(), sockets(1000, 40_001, 1, 1), sockets(1000, 40_001, 1, 1)); got < 1000 || got >= 1000+watchedOneIn {
		t.Errorf("small flows: %d packets of 1000 count, want fewer than %d more", got, watchedOneIn)
	}
	if got := counted(settled(), sockets(1, 40_001, 1e6, 1), sockets(1, 40_001, 1e6, 1)); got != 1e6 {
		t.Errorf("one flood: %d packets of a million count", got)
	}
	if got := counted(settled(), sockets(1000, 40_000, 1, 1), sockets(1000, 50_000, 1, 1)); got != 2000 {
		t.Errorf("flows that two routers share out: %d packets of 2000 count", got)
	}
}

// Two routers sample other sockets of one flood, and each estimates all of it.
func TestDedupOfSamples(t *testing.T) {
	if got := counted(settled(), sockets(500, 40_000, 1000, 1000), sockets(500, 50_000, 1000, 1000)); got != 500_000 {
		t.Errorf("%d packets of 500,000 count", got)
	}
}

// A NAT's session log has no counters, and takes none from a router.
func TestDedupOfSessionLog(t *testing.T) {
	sessions := sockets(10, 40_000, 0, 1)
	for i := range sessions {
		sessions[i].Uncounted = true
	}
	d := settled()
	d.records = 0
	if got := counted(d, sessions, sockets(10, 40_000, 7, 1)); got != 70 {
		t.Errorf("%d packets of 70 count", got)
	}
}

// One router's flows are looked up once it meters on egress too.
func TestDedupOfOneRouter(t *testing.T) {
	for _, egress := range []bool{false, true} {
		d := NewDedup(NewFirstCome(1<<10, time.Minute, 0x243f6a8885a308d3, 0x13198a2e03707344))
		d.records = startRecords
		records := append(sockets(1, 40_000, 1e6, 1), sockets(1, 40_000, 1e6, 1)...)
		records[1].Direction = flow.Egress
		d.Mark(records, []flow.Span{{Exporter: routerA, End: 2}}, egress, 1_700_000_000_000)
		if records[0].Duplicate || records[1].Duplicate != egress {
			t.Errorf("egress seen %t: got the duplicates %t and %t", egress, records[0].Duplicate, records[1].Duplicate)
		}
	}
}
