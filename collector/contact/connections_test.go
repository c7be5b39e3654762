package contact

import (
	"encoding/binary"
	"math/rand/v2"
	"testing"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

// The memory says the same as a map from addresses and ports to the last record.
func TestConnections(t *testing.T) {
	type connection struct {
		low, high         flow.Addr
		lowPort, highPort uint16
	}
	const silence = 1000
	rng := rand.New(rand.NewPCG(7, 1))
	c, seen := NewConnections(1<<16, silence*time.Second, [2]uint64{rng.Uint64(), rng.Uint64()}), map[connection]int64{}
	parts := []uint8{0x10, 0x18, 0x12, 0x1a, 0x11, 0x14, 0x1b, 0x02, 0x04, 0}
	for second := int64(1_766_000_000); second < 1_766_040_000; second += rng.Int64N(5) {
		x := connection{flow.Addr{15: 1}, flow.Addr{15: 2 + byte(rng.IntN(30))}, uint16(rng.IntN(40)), uint16(rng.IntN(2))}
		r := flow.Record{Src: x.low, Dst: x.high, SrcPort: x.lowPort, DstPort: x.highPort, Proto: []uint8{6, 6, 6, 17}[rng.IntN(4)],
			TCPFlags: parts[rng.IntN(len(parts))], EndMS: 1000 * second, Direction: []uint8{flow.DirectionUnknown, flow.Egress, flow.FromCaller}[rng.IntN(3)]}
		r.StartMS = r.EndMS - []int64{0, 29_999, 30_000}[rng.IntN(3)]
		if rng.IntN(2) == 0 {
			r.Src, r.Dst, r.SrcPort, r.DstPort = r.Dst, r.Src, r.DstPort, r.SrcPort
		}
		last, known := seen[x]
		want := false
		if r.Proto == 6 && r.TCPFlags&0x10 != 0 && r.TCPFlags != 0x1b {
			want = (known && second-last <= silence || r.EndMS-r.StartMS >= 30_000) && r.TCPFlags&0x02 == 0
			seen[x] = second
		}
		records := []flow.Record{r}
		if c.Mark(records); records[0].Continues != want || records[0].Leaves() != r.Leaves() || records[0].Tells() != r.Tells() {
			t.Fatalf("second %d: %+v became %+v, want one that goes on: %t", second, r, records[0], want)
		}
	}
}

// A full memory forgets the connections that were silent for longest.
func TestConnectionsForget(t *testing.T) {
	c := NewConnections(1<<10, time.Hour, [2]uint64{3, 4})
	mark := func(n uint32, second int64) bool {
		r := []flow.Record{{Proto: 6, TCPFlags: flow.TCPAck, EndMS: 1000 * second}}
		binary.BigEndian.PutUint32(r[0].Src[12:], n)
		c.Mark(r)
		return r[0].Continues
	}
	known := 0
	for second := range int64(100) {
		for n := range uint32(100) { // go on all the time, beside 100 new ones a second
			if mark(n, second) {
				known++
			}
			mark(1000+uint32(second)*100+n, second)
		}
	}
	if known < 99*99 {
		t.Errorf("%d of %d records went on with a connection", known, 99*100)
	}
}

func BenchmarkConnections(b *testing.B) {
	c := NewConnections(1<<19, time.Hour, [2]uint64{3, 4})
	records := traffic(1<<16, 1<<22, false)
	for i := range records {
		if records[i].TCPFlags = 0x1b; i%8 == 0 { // one in eight is a part
			records[i].TCPFlags = 0x18
		}
	}
	for b.Loop() {
		for at := 0; at < len(records); at += 512 {
			c.Mark(records[at : at+512])
		}
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*len(records)), "ns/record")
}
