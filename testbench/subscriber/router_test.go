package subscriber

import (
	"math"
	"slices"
	"testing"
	"time"

	"github.com/flowhound/flowhound/internal/flow"
)

var ends = socket{flow.AddrFrom(Address(0)), webServers.host(0), 40_000, 443}

func exported(v View, n int64, s shape) (records []flow.Record) {
	r := NewRouter(v, 1, func(r *flow.Record) { records = append(records, *r) })
	r.connections(n, &s, func(int64) (socket, int64) { return ends, 1000 })
	return records
}

// Each packet is sampled independently (RFC 5475 §5.2.2.1), so packets, SYNs and records follow
// binomial distributions. A record of one packet has only that packet's flags.
func TestSampling(t *testing.T) {
	f := func(rate uint32, n int64, s shape) {
		t.Helper()
		p, each := 1/float64(rate), float64(s.out.packets())
		var packets, syns, records float64
		for _, r := range exported(View{Sampling: rate, Outbound: true}, n, s) {
			records, packets, syns = records+1, packets+float64(r.Packets)*p, syns+float64(r.TCPFlags&syn/syn)
			if r.Sampling != rate || r.Src != ends.self || r.Packets == uint64(rate) && r.TCPFlags&(syn|ack) == syn|ack {
				t.Fatalf("1:%d: record %+v", rate, r)
			}
		}
		near := func(what string, got, want float64) {
			if math.Abs(got-want) > 4*math.Sqrt(want) {
				t.Errorf("1:%d, %d connections of %v packets: got %v %s, want about %.0f", rate, n, each, got, what, want)
			}
		}
		near("packets", packets, float64(n)*each*p)
		near("SYNs", syns, float64(n)*p)
		near("records", records, float64(n)*(1-math.Pow(1-p, each)))
	}
	f(1000, 2_000_000, session(500, 400, 2, 1))
	f(100, 20_000, session(500, 400_000, 2, 1))
	f(100, 5000, session(50_000_000, 400, 2, 50))
}

// A long connection is cut each minute. Only its first part has the SYN, and only its last the FIN.
func TestActiveTimeout(t *testing.T) {
	s := session(1_000_000, 5000, 4, 150)
	var flags []uint8
	var packets int64
	for _, r := range exported(View{Sampling: 1, Outbound: true}, 1, s) {
		flags, packets = append(flags, r.TCPFlags), packets+int64(r.Packets)
		if r.EndMS-r.StartMS > defaultActiveMS {
			t.Errorf("a record of %d ms", r.EndMS-r.StartMS)
		}
	}
	if want := []uint8{syn | psh | ack, psh | ack, fin | psh | ack}; !slices.Equal(flags, want) || packets != s.out.packets() {
		t.Errorf("got flags %v and %d packets, want %v and %d", flags, packets, want, s.out.packets())
	}
}

// Unsampled, a record of a connection log keeps its packets, and gets the flags that they had.
func TestForward(t *testing.T) {
	f := func(direction, flags uint8, packets, bytes uint64, want uint8) {
		t.Helper()
		var got []flow.Record
		in := flow.Record{Proto: tcp, Direction: direction, TCPFlags: flags, Packets: packets, Bytes: bytes, StartMS: 5000, EndMS: 9000}
		NewRouter(View{Sampling: 1}, 1, func(r *flow.Record) { got = append(got, *r) }).Forward(&in, false)
		if len(got) != 1 || got[0].TCPFlags != want || got[0].Packets != packets || bytes-got[0].Bytes > packets || got[0].Direction != flow.Ingress {
			t.Errorf("%+v: got %+v, want flags %#x", in, got, want)
		}
	}
	f(flow.FromCaller, syn, 3, 180, syn)
	f(flow.FromCaller, syn|rst, 2, 80, syn|rst)
	f(flow.ToCaller, rst, 1, 40, rst|ack)
	f(flow.ToCaller, syn|ack, 4, 240, syn|ack)
	f(flow.FromCaller, syn|ack|fin, 10, 4000, syn|ack|psh|fin)
	f(flow.DirectionUnknown, ack, 50, 2600, ack)
}

// Every kind's records are between its subscriber and a public address, within the day, and the
// same for the same seed.
func TestKinds(t *testing.T) {
	if testing.Short() {
		t.Skip("plays a day of every kind of subscriber")
	}
	from := time.Unix(1_800_000_000, 0)
	to, self := from.Add(24*time.Hour), flow.AddrFrom(Address(7))
	for _, k := range slices.Concat(Bots, Benign) {
		play := func(seed uint64) (records []flow.Record) {
			k.Play(NewRouter(View{Sampling: 100}, seed, func(r *flow.Record) { records = append(records, *r) }), Address(7), from, to, seed)
			return records
		}
		for seed := range uint64(8) {
			records := play(seed)
			if len(records) == 0 || !slices.Equal(records, play(seed)) {
				t.Fatalf("%s, seed %d: %d records, or others the second time", k.Name, seed, len(records))
			}
			for _, r := range records {
				peer := r.Dst.NetIP()
				if r.Dst == self {
					peer = r.Src.NetIP()
				}
				if r.Src != self && r.Dst != self || !peer.IsGlobalUnicast() || peer.IsPrivate() || Network.Contains(peer) ||
					r.StartMS < from.UnixMilli() || r.EndMS < r.StartMS || r.EndMS > to.UnixMilli()+answerMS || r.Bytes < 28*r.Packets {
					t.Fatalf("%s, seed %d: peer %s in %+v", k.Name, seed, peer, r)
				}
			}
		}
	}
}
