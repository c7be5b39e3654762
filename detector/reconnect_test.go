package detector

import (
	"net/http"
	"testing"

	"github.com/flowhound/flowhound/detector/cases"
	"github.com/flowhound/flowhound/federation/wire"
	"github.com/flowhound/flowhound/internal/flow"
)

// scan ends a slice in which some customers each try 60 new addresses on one port.
func (c *fakeCollector) scan(s flow.Slice, customers ...uint32) {
	byShard := map[flow.Shard][]flow.Contact{}
	for _, from := range customers {
		for i := range uint32(60) {
			k := flow.Contact{
				Local: host(from), Remote: host(10_000*from + 100*uint32(s-firstSlice) + i), Slice: s, Opened: true,
				Proto: 6, Port: 23, Flags: flow.TCPSyn, Bits: flow.BitOut | flow.BitCustomer,
				FirstMS: 1000 * int64(s), LastMS: 1000 * int64(s), Out: flow.Counters{Flows: 1, Packets: 1, Bytes: 60},
				OutFlow: flow.LastFlow{Second: uint32(s), SrcPort: 40_000, DstPort: 23, Proto: 6},
			}
			for _, half := range []flow.Contact{k, k.Flip()} {
				byShard[half.Local.Shard] = append(byShard[half.Local.Shard], half)
			}
		}
	}
	for shard, contacts := range byShard {
		c.batches = append(c.batches, wire.Message{Key: wire.BatchKey(shard), Payload: wire.AppendBatch(nil, shard, contacts)})
	}
	c.end(s)
}

// A benign program is judged harmless, and goes on from a new address. Nobody is accused until a second
// host does the same beside it.
func TestVerdictAfterReconnect(t *testing.T) {
	l, at := newMemLog(), firstSlice
	c := newFakeCollector(l, "pop")
	d := boot(t, l, t.TempDir(), testConfig())
	play := func(slices int, customers ...uint32) {
		for range slices {
			c.scan(at, customers...)
			closeAndRank(t, l, d, at)
			at++
		}
	}
	play(2, 1)
	mustAsk(t, d, http.StatusOK, "", http.MethodPost, "/api/v1/cases/1/verdict", `{"is": "harmless", "reason": "application"}`)
	play(1, 1)
	play(4, 2)
	if x := d.Cases().Find(1); x.Hosts != 2 || x.State() != cases.Harmless {
		t.Fatalf("got a case of %d hosts that is %s, want both addresses in a harmless one", x.Hosts, x.State())
	}
	wantInfected(t, d, "after the reconnect", 0)
	play(3, 2, 3)
	if got := d.Cases().Find(1).State(); got != cases.Open {
		t.Errorf("with a second host: the case is %s, want it open", got)
	}
}
