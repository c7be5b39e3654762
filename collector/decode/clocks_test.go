package decode_test

import (
	"net/netip"
	"testing"

	"github.com/flowhound/flowhound/collector/decode"
	"github.com/flowhound/flowhound/collector/decode/clock"
	"github.com/flowhound/flowhound/internal/flow"
)

// Flows and port blocks move together, or a flow would meet another holder of its port. So do the
// records that waited for their template.
func TestClockCorrectsFlowsAndPortBlocks(t *testing.T) {
	const receivedMS, routerMS = 1_800_000_000_000, 1_800_000_000_000 - 1800_000
	var blockMS int64
	x := newTester(t, decode.Config{OnPortBlock: func(_ netip.Addr, b flow.PortBlock) { blockMS = b.AtMS }})
	x.d.SetReceipt(clock.Receipt{})
	addresses := []byte{10, 0, 0, 1, 192, 0, 2, 9}
	data := packet10(header{secs: routerMS / 1000},
		set(256, addresses, u64(routerMS-2000), u64(routerMS-1000)),
		set(257, addresses, u64(routerMS-5000), u16(1024)))
	templates := packet10(header{secs: routerMS/1000 + 30}, set(2,
		templateRecord(256, field{id: 8, length: 4}, field{id: 12, length: 4}, field{id: 152, length: 8}, field{id: 153, length: 8}),
		templateRecord(257, field{id: 8, length: 4}, field{id: 225, length: 4}, field{id: 323, length: 8}, field{id: 361, length: 2})))
	x.from(exporterA, data, receivedMS)
	got := x.from(exporterA, templates, receivedMS+30_000)
	if len(got) != 1 || got[0].StartMS != receivedMS-2000 || got[0].EndMS != receivedMS-1000 || got[0].Untimed {
		t.Errorf("got %+v, want one trusted flow that ends at %d", got, receivedMS-1000)
	}
	if blockMS != receivedMS-5000 {
		t.Errorf("got a port block at %d, want %d", blockMS, receivedMS-5000)
	}
}

// A record from Kafka is never moved, however long it was queued.
func TestRelayedTimes(t *testing.T) {
	const relayedMS, hourMS = 1_800_000_000_000, 3600_000
	for endMS, wantUntimed := range map[int64]bool{relayedMS - 15_000: false, relayedMS - hourMS: true, relayedMS + 60_000: true} {
		d := decode.New(decode.Config{})
		d.SetRelayed(relayedMS)
		r := flow.Record{Src: flow.AddrFrom(exporterA), Dst: flow.AddrFrom(exporterA.Next()), Packets: 1, StartMS: endMS, EndMS: endMS}
		got := d.Adopt(nil, exporterA, r, relayedMS+3*hourMS)
		if len(got) != 1 || got[0].EndMS != endMS || got[0].Untimed != wantUntimed {
			t.Errorf("end %d: got %+v, want the same end and Untimed %t", endMS, got, wantUntimed)
		}
	}
}
