package contact

import (
	"bytes"
	"fmt"
	"math"
	"math/big"
	"math/rand/v2"
	"net/netip"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

// plainHosts lets tests see the addresses that a drained contact is of.
type plainHosts struct{}

func (plainHosts) Name(h *flow.Host, a *flow.Addr) { *h = flow.Host{Pseudonym: flow.Pseudonym(*a)} }

type pairSlice struct {
	a, b  flow.Pseudonym
	slice flow.Slice
}

// twin is the definition of a contact with Go's own map, big numbers for the
// sums and no regard for speed.
type twin map[pairSlice]*twinContact

type twinContact struct {
	first, last  int64
	flows        [2]uint32
	sums         [2][2]*big.Int // packets and bytes by sender
	took         [2]bool        // sent something that is no refusal
	port, other  uint16
	uncounted    bool
	told         bool // a record told who called
	proto, flags uint8
	begins       bool
	session      bool // a TCP connection lasts and has data
	server       int  // whose port it is: 0 the lower address, 1 the higher
	sampling     uint32
	syns         uint32
	sockets      map[uint16]bool  // both ports, XORed
	own          [2][]flow.Record // by sender, those that are evidence
}

func (w twin) add(r flow.Record, s flow.Slice) {
	k, from := pairSlice{flow.Pseudonym(r.Src), flow.Pseudonym(r.Dst), s}, 0
	if bytes.Compare(k.a[:], k.b[:]) > 0 {
		k.a, k.b, from = k.b, k.a, 1
	}
	c := w[k]
	if c == nil {
		c = &twinContact{first: r.StartMS, last: r.EndMS, proto: r.Proto, sockets: map[uint16]bool{}}
		for i := range c.sums {
			c.sums[i] = [2]*big.Int{new(big.Int), new(big.Int)}
		}
		w[k] = c
	}
	c.judge(r, from)
	if ms, ok := r.SentMS(); ok && ms >= 1000 {
		c.own[from] = append(c.own[from], r)
	}
	c.first, c.last = min(c.first, r.StartMS), max(c.last, r.EndMS)
	c.flows[from]++
	c.sampling, c.sockets[r.SrcPort^r.DstPort] = max(c.sampling, r.Sampling), true
	if r.TCPFlags&0x02 != 0 && r.DstPort == c.port {
		c.syns++
	}
	c.sums[from][0].Add(c.sums[from][0], new(big.Int).SetUint64(r.Packets))
	c.sums[from][1].Add(c.sums[from][1], new(big.Int).SetUint64(r.Bytes))
	refusal := r.Proto == 6 && r.TCPFlags&0x0f == 0x04 && r.Bytes <= 60*max(r.Packets, 1)
	if refusal {
		r.TCPFlags &^= 0x10
	}
	c.took[from] = c.took[from] || !refusal && !r.ICMPError() && !r.Bare() && (r.Packets > 0 || r.Bytes > 0 || r.Uncounted)
	c.uncounted = c.uncounted || r.Uncounted
	c.begins = c.begins || !r.Continues
	c.flags |= r.TCPFlags
	if r.Proto == 6 && r.TCPFlags&0x08 != 0 {
		c.session = c.session || r.Continues || r.EndMS-r.StartMS >= 30_000 && r.Bytes > 8000
	}
}

// newest returns the newest flow that a side sent, and its public address.
func (c *twinContact) newest(from int) (flow.LastFlow, flow.Addr4) {
	if len(c.own[from]) == 0 {
		return flow.LastFlow{}, flow.Addr4{}
	}
	order := func(r flow.Record) []int64 {
		return []int64{(r.EndMS - int64(r.IdleMS)) / 1000, int64(r.Proto), int64(r.SrcPort), int64(r.DstPort)}
	}
	r := slices.MaxFunc(c.own[from], func(a, b flow.Record) int { return slices.Compare(order(a), order(b)) })
	if r.Proto != 6 && r.Proto != 17 {
		r.SrcPort, r.DstPort = 0, 0
	}
	return flow.LastFlow{Second: uint32(order(r)[0]), SrcPort: r.SrcPort, DstPort: r.DstPort, Proto: r.Proto, Translated: r.Public != flow.Addr4{}}, r.Public
}

// setFlows gives a contact its flows. Of two translated ones the client's stays.
func (c *twinContact) setFlows(f *flow.Contact) {
	flows := [2]*flow.LastFlow{&f.OutFlow, &f.InFlow}
	for _, from := range []int{1 - c.server, c.server} {
		switch last, public := c.newest(from); {
		case !last.Translated:
			*flows[from] = last
		case f.Public == flow.Pseudonym{}:
			*flows[from], f.Public = last, flow.Pseudonym(public.Addr())
		}
	}
}

// judge says who called, by the rules one after the other.
func (c *twinContact) judge(r flow.Record, from int) {
	destination := func() { c.server, c.port, c.other = 1-from, r.DstPort, r.SrcPort }
	source := func() { c.server, c.port, c.other = from, r.SrcPort, r.DstPort }
	port, other := r.DstPort, r.SrcPort // of the server, and of the client
	if from == c.server {
		port, other = other, port
	}
	lower := destination
	if r.SrcPort < r.DstPort {
		lower = source
	}
	tcp := r.Proto == 6
	first, answer := c.flows == [2]uint32{}, c.flows[from] == 0
	if c.proto == 1 && r.Proto != 1 {
		c.proto, first, c.told = r.Proto, true, false
	}
	switch {
	case c.told:
	case r.Direction == flow.ToCaller:
		c.told = true
		source()
	case r.Direction == flow.FromCaller || tcp && r.TCPFlags&0x12 == 0x02:
		c.told = true
		destination()
	case first && r.SrcPort == 0:
		destination()
	case first && tcp && r.TCPFlags&0x14 != 0, first && r.SrcPort < 1024 && r.DstPort >= 1024:
		lower()
	case first:
		destination()
	case !answer || r.StartMS > c.first && c.port == r.SrcPort:
	case other == c.other && port != c.port && other < port && other < c.port:
		lower()
	case port != c.port || other != c.other || max(r.StartMS-c.first, c.first-r.StartMS) > 30_000:
	case r.StartMS == c.first || r.Sampling > 1 || tcp && r.TCPFlags != 0 && r.TCPFlags&0x02 == 0:
		lower()
	case r.StartMS < c.first:
		destination()
	default:
		source()
	}
}

func (c *twinContact) contact(k pairSlice) flow.Contact {
	sum := func(i int) flow.Counters {
		n := func(b *big.Int) uint64 {
			if !b.IsUint64() {
				return math.MaxUint64
			}
			return b.Uint64()
		}
		return flow.Counters{Flows: c.flows[i], Packets: min(n(c.sums[i][0]), math.MaxUint32), Bytes: n(c.sums[i][1])}
	}
	f := flow.Contact{
		Local: flow.Host{Pseudonym: k.a}, Remote: flow.Host{Pseudonym: k.b}, Slice: k.slice,
		FirstMS: c.first, LastMS: c.last, Out: sum(0), In: sum(1), Port: c.port, Proto: c.proto, Flags: c.flags,
	}
	flagless := c.proto == 6 && c.flags == 0
	if flagless && c.flows[0] > 0 && c.flows[1] > 0 && c.took == [2]bool{} && !c.told && c.other < c.port {
		c.server, c.port, c.other, f.Port = 1-c.server, c.other, c.port, c.other
	}
	if flagless && c.took != [2]bool{} && f.Out.Bytes|f.In.Bytes > 0 {
		f.Bits |= flow.BitAnswered
	}
	if c.flows[0] > 0 {
		f.Bits |= flow.BitOut
	}
	if c.flows[1] > 0 {
		f.Bits |= flow.BitIn
	}
	if c.took[c.server] && (c.flows[1-c.server] > 0 || c.proto == 6 && c.flags&0x10 != 0) {
		f.Bits |= flow.BitAnswered
	}
	refused := c.flows[c.server] > 0 && !c.took[c.server]
	if c.uncounted && !refused && f.Out.Packets|f.Out.Bytes|f.In.Packets|f.In.Bytes == 0 {
		f.Bits |= flow.BitAnswered
	}
	if c.server == 0 {
		f.Bits |= flow.BitServes
	}
	if c.proto == 1 {
		f.Port = 0
	}
	if !c.begins {
		f.Bits |= flow.BitContinues
	}
	for f.Rate < flow.MaxRate && f.Rate.N() < uint64(c.sampling) {
		f.Rate++
	}
	f.Opened = c.opened(&f)
	f.Burst = c.burst(&f)
	f.Traits.LoggedIn = c.session && flow.RemoteLogin(c.port)
	c.setFlows(&f)
	return f
}

func (w twin) diff(got []flow.Contact) error {
	if len(got) != len(w) {
		return fmt.Errorf("%d contacts, want %d", len(got), len(w))
	}
	for _, c := range got {
		k := pairSlice{c.Local.Pseudonym, c.Remote.Pseudonym, c.Slice}
		if w[k] == nil {
			return fmt.Errorf("contact %v that was never added", k)
		}
		if want := w[k].contact(k); c != want {
			return fmt.Errorf("contact %v:\ngot  %+v\nwant %+v", k, c, want)
		}
	}
	return nil
}

func drawRecord(t *rapid.T) (flow.Record, flow.Slice) {
	addr := rapid.Custom(func(t *rapid.T) flow.Addr {
		n := rapid.ByteRange(0, 6).Draw(t, "host")
		if rapid.Bool().Draw(t, "v4") {
			return flow.AddrFrom(netip.AddrFrom4([4]byte{10, 0, 0, n}))
		}
		return flow.AddrFrom(netip.AddrFrom16([16]byte{0x20, 1, 7: n >> 1, 15: n & 1}))
	})
	ports := []uint16{1, 2, 22, 2000, 2048, 37_777, 40_000}
	start := 1_700_000_000_000 + rapid.SampledFrom([]int64{0, 1, 2, 100_000}).Draw(t, "start")
	r := flow.Record{
		Src: addr.Draw(t, "src"), Dst: addr.Draw(t, "dst"),
		StartMS: start, EndMS: start + rapid.Int64Range(0, 1e6).Draw(t, "took"),
		Packets: rapid.Uint64().Draw(t, "packets"), Bytes: rapid.OneOf(rapid.Uint64(), rapid.SampledFrom([]uint64{0, 40})).Draw(t, "bytes"),
		SrcPort: rapid.SampledFrom(ports).Draw(t, "sport"), DstPort: rapid.SampledFrom(ports).Draw(t, "dport"),
		Proto:    rapid.SampledFrom([]uint8{6, 17, 1}).Draw(t, "proto"),
		TCPFlags: rapid.Uint8().Draw(t, "flags"), Direction: rapid.SampledFrom([]uint8{flow.Ingress, flow.DirectionUnknown, flow.FromCaller, flow.ToCaller}).Draw(t, "direction"),
		Marks:    flow.Marks{Continues: rapid.Bool().Draw(t, "continues")},
		Sampling: rapid.SampledFrom([]uint32{0, 1, 1, 1, 100, 1000, math.MaxUint32}).Draw(t, "sampling"),
	}
	r.IdleMS = rapid.SampledFrom([]uint32{0, 0, 5000, flow.NeverSure}).Draw(t, "idle")
	r.Public = rapid.SampledFrom([]flow.Addr4{{}, {}, {203, 0, 113, 1}, {203, 0, 113, 2}}).Draw(t, "public")
	if rapid.IntRange(0, 3).Draw(t, "counters") == 0 {
		r.Packets, r.Bytes, r.Uncounted = 0, 0, true
	}
	return r, flow.Slice(rapid.Uint32Range(5, 7).Draw(t, "slice"))
}

func TestTableEqualsItsTwin(t *testing.T) {
	peer.SeedRapid(t)
	rapid.Check(t, func(t *rapid.T) {
		table := New(Config{Seed: [2]uint64{rapid.Uint64().Draw(t, "seed"), 7}})
		for range rapid.IntRange(1, 3).Draw(t, "flushes") {
			want := make(twin)
			for range rapid.IntRange(0, 4).Draw(t, "calls") {
				var records []flow.Record
				var slices []flow.Slice
				for range rapid.IntRange(0, 70).Draw(t, "records") {
					r, s := drawRecord(t)
					records, slices = append(records, r), append(slices, s)
				}
				n := table.Add(records, slices)
				for i := range records[:n] {
					want.add(records[i], slices[i])
				}
			}
			if table.Len() != len(want) {
				t.Fatalf("Len: %d, want %d", table.Len(), len(want))
			}
			if err := want.diff(table.Drain(nil, plainHosts{})); err != nil {
				t.Fatal(err)
			}
			if table.Len() != 0 || table.Records() != 0 {
				t.Fatalf("after Drain: %d contacts of %d records", table.Len(), table.Records())
			}
		}
	})
}

// A table takes every record until an eighth of it is free, asks for the flush
// before that, and what it refuses it has not counted.
func TestFullTableTakesAPrefix(t *testing.T) {
	for _, v6 := range []bool{false, true} {
		table := New(Config{IPv4: 1024, IPv6: 1024, Seed: [2]uint64{1, 2}})
		records, slices := traffic(2000, 1<<20, v6), make([]flow.Slice, 2000)
		want, added, asked := make(twin), 0, 0
		for added < len(records) {
			n := table.Add(records[added:min(added+7, len(records))], slices)
			for _, r := range records[added : added+n] {
				want.add(r, 0)
			}
			added += n
			if table.Full() && asked == 0 {
				asked = table.Len()
			}
			if n == 0 {
				break
			}
		}
		if asked < 768 || asked > 775 {
			t.Errorf("v6 %v: Full at %d of 1024 slots, want at 768", v6, asked)
		}
		if table.Len() < 1024/8*7-7 || table.Len() > 1024/8*7 {
			t.Errorf("v6 %v: stopped at %d of 1024 slots, want at 896", v6, table.Len())
		}
		if table.Records() != uint64(added) {
			t.Errorf("v6 %v: Records %d, want %d", v6, table.Records(), added)
		}
		if err := want.diff(table.Drain(nil, plainHosts{})); err != nil {
			t.Errorf("v6 %v: %v", v6, err)
		}
	}
}

// A table that grows keeps its contacts and takes what it had no room for.
func TestGrow(t *testing.T) {
	for _, v6 := range []bool{false, true} {
		table := New(Config{Seed: [2]uint64{1, 2}})
		records, slices := traffic(20_000, 1<<10, v6), make([]flow.Slice, 20_000)
		for i := 0; i < len(records); i += 3 {
			records[i].Public = flow.Addr4{203, 0, 113, byte(i)}
		}
		want, grown := make(twin), 0
		for added := 0; added < len(records); {
			n := table.Add(records[added:], slices[added:])
			for _, r := range records[added : added+n] {
				want.add(r, 0)
			}
			if added += n; added < len(records) {
				grown++
				if !table.Grow() {
					t.Fatalf("v6 %v: does not grow at %d contacts", v6, table.Len())
				}
			}
		}
		if grown < 3 {
			t.Errorf("v6 %v: %d contacts made it grow %d times only", v6, len(want), grown)
		}
		if err := want.diff(table.Drain(nil, plainHosts{})); err != nil {
			t.Errorf("v6 %v: %v", v6, err)
		}
	}
}

// Hostile times far apart stay within 24 days of the first record's.
func TestTimesSaturate(t *testing.T) {
	table := New(Config{})
	a, b := flow.AddrFrom(netip.MustParseAddr("10.0.0.1")), flow.AddrFrom(netip.MustParseAddr("10.0.0.2"))
	table.Add([]flow.Record{
		{Src: a, Dst: b, StartMS: 1e12, EndMS: 1e12},
		{Src: a, Dst: b, StartMS: 0, EndMS: 1e15},
	}, []flow.Slice{1, 1})
	c := table.Drain(nil, plainHosts{})[0]
	if c.FirstMS != 1e12+math.MinInt32 || c.LastMS != 1e12+math.MaxInt32 {
		t.Errorf("first %d, last %d, want ±2³¹ ms around 10¹²", c.FirstMS, c.LastMS)
	}
}

// traffic returns n records between hosts whose popularity is a power law.
func traffic(n int, hosts uint64, v6 bool) []flow.Record {
	rng := rand.New(rand.NewPCG(1, 2))
	zipf := rand.NewZipf(rng, 1.2, 1, hosts-1)
	addr := func(h uint64) flow.Addr {
		a := [4]byte{byte(h >> 24), byte(h >> 16), byte(h >> 8), byte(h)}
		if v6 {
			return flow.AddrFrom(netip.AddrFrom16([16]byte{0x20, 1, 4: a[0], 5: a[1], 6: a[2], 7: a[3]}))
		}
		return flow.AddrFrom(netip.AddrFrom4(a))
	}
	records := make([]flow.Record, n)
	for i := range records {
		r := &records[i]
		r.Src, r.Dst = addr(1<<31|rng.Uint64N(hosts)), addr(zipf.Uint64())
		if rng.IntN(2) == 0 {
			r.Src, r.Dst = r.Dst, r.Src
		}
		r.Packets, r.Bytes, r.StartMS, r.EndMS = 3, 1000, 1e12, 1e12+int64(rng.IntN(1000))
		r.SrcPort, r.DstPort, r.Proto, r.TCPFlags = 40000, 443, 6, 0x1b
	}
	return records
}

func TestAddDoesNotAllocate(t *testing.T) {
	table := New(Config{})
	records, s := traffic(100, 50, false), make([]flow.Slice, 100)
	dst := make([]flow.Contact, 0, 256)
	n := testing.AllocsPerRun(50, func() {
		table.Add(records, s)
		dst = table.Drain(dst[:0], plainHosts{})
	})
	if n != 0 {
		t.Errorf("%v allocations per flush, want 0", n)
	}
}

// BenchmarkAdd adds records of which three of four begin a contact, and such as
// have twelve to a contact. As in a worker, the records themselves are in the
// cache.
func BenchmarkAdd(b *testing.B) {
	f := func(name string, n int, repeat int, v6 bool) {
		b.Run(name, func(b *testing.B) {
			table := New(Config{IPv4: 1 << 20, IPv6: 1 << 20, Seed: [2]uint64{3, 4}})
			distinct := traffic(n/repeat, 1<<22, v6)
			order := make([]uint32, n)
			for i := range order {
				order[i] = uint32(i % len(distinct))
			}
			rand.New(rand.NewPCG(5, 6)).Shuffle(n, func(i, j int) { order[i], order[j] = order[j], order[i] })
			pairs := make([][2]flow.Addr, n)
			for i, o := range order {
				pairs[i] = [2]flow.Addr{distinct[o].Src, distinct[o].Dst}
			}
			records, s := distinct[:768:768], make([]flow.Slice, 768)
			var dst []flow.Contact
			b.ReportAllocs()
			done := 0
			for b.Loop() {
				if done+len(records) > n {
					b.StopTimer()
					dst = table.Drain(dst[:0], plainHosts{})
					done = 0
					b.StartTimer()
				}
				for i := range records {
					records[i].Src, records[i].Dst = pairs[done+i][0], pairs[done+i][1]
				}
				table.Add(records, s)
				done += len(records)
			}
			b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*len(records)), "ns/record")
		})
	}
	f("v4/new", 700_000, 1, false)
	f("v4/12-per-contact", 6_000_000, 12, false)
	f("v6/12-per-contact", 1_200_000, 12, true)
}

func BenchmarkDrain(b *testing.B) {
	table := New(Config{IPv4: 1 << 19})
	records := traffic(500_000, 1<<22, false)
	s := make([]flow.Slice, len(records))
	var dst []flow.Contact
	n := 0
	for b.Loop() {
		b.StopTimer()
		table.Add(records, s)
		b.StartTimer()
		dst = table.Drain(dst[:0], plainHosts{})
		n += len(dst)
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(n), "ns/contact")
}

// A record without weight tells who sent, when and how, and adds to no
// counter, whether it comes first or last.
func TestWithoutWeight(t *testing.T) {
	a, b := flow.AddrFrom(netip.MustParseAddr("10.0.0.1")), flow.AddrFrom(netip.MustParseAddr("10.0.0.2"))
	there := flow.Record{Src: a, Dst: b, SrcPort: 40000, DstPort: 80, Proto: 6, TCPFlags: 2, Packets: 3, Bytes: 300, StartMS: 1000, EndMS: 2000}
	back := flow.Record{Src: b, Dst: a, SrcPort: 80, DstPort: 40000, Proto: 6, TCPFlags: 0x12, Packets: 4, Bytes: 400, StartMS: 1500, EndMS: 2500, Marks: flow.Marks{Duplicate: true}}
	for _, records := range [][]flow.Record{{there, back}, {back, there}} {
		table := New(Config{})
		table.Add(records, []flow.Slice{1, 1})
		got := table.Drain(nil, mirror{})
		if len(got) != 1 {
			t.Fatalf("%d contacts, want 1", len(got))
		}
		c := got[0]
		c.Local, c.Remote = flow.Host{}, flow.Host{}
		want := flow.Contact{Slice: 1, FirstMS: 1000, LastMS: 2500, Out: flow.Counters{Flows: 1, Packets: 3, Bytes: 300},
			Port: 80, Proto: 6, Flags: 0x12, Bits: flow.BitOut | flow.BitIn | flow.BitAnswered, Opened: true,
			OutFlow: flow.LastFlow{Second: 2, SrcPort: 40000, DstPort: 80, Proto: 6}, InFlow: flow.LastFlow{Second: 2, SrcPort: 80, DstPort: 40000, Proto: 6}}
		if c != want {
			t.Errorf("got %+v, want %+v", c, want)
		}
	}
}

// A contact has the mark of strangers as long as nobody else tells of it, in
// whichever order they come; its counters are the same.
func TestStrangers(t *testing.T) {
	a, b := flow.AddrFrom(netip.MustParseAddr("10.0.0.1")), flow.AddrFrom(netip.MustParseAddr("10.0.0.2"))
	there := flow.Record{Src: a, Dst: b, SrcPort: 40000, DstPort: 80, Proto: 17}
	for _, strangers := range [][]bool{{true}, {false}, {true, true}, {true, false}, {false, true}} {
		table := New(Config{})
		want := flow.Contact{Port: 80, Proto: 17, Bits: flow.BitOut | flow.BitStranger}
		for _, s := range strangers {
			table.Strangers(s)
			table.Add([]flow.Record{there}, []flow.Slice{0})
			want.Out.Flows++
			if !s {
				want.Bits = flow.BitOut
			}
		}
		got := table.Drain(nil, mirror{})[0]
		got.Local, got.Remote = flow.Host{}, flow.Host{}
		if got != want {
			t.Errorf("strangers %v: got %+v, want %+v", strangers, got, want)
		}
	}
}

// mirror takes an address for its pseudonym.
type mirror struct{}

func (mirror) Name(h *flow.Host, a *flow.Addr) { *h = flow.Host{Pseudonym: flow.Pseudonym(*a)} }

// Who called, at which port, and whether that was answered, of records as exporters send
// them: a is the lower address.
func TestWhoCalled(t *testing.T) {
	a, b := flow.AddrFrom(netip.MustParseAddr("10.0.0.1")), flow.AddrFrom(netip.MustParseAddr("10.0.0.2"))
	half := func(proto, flags uint8, ms int64, from, to uint16) flow.Record { // a sent it
		return flow.Record{Src: a, Dst: b, SrcPort: from, DstPort: to, Proto: proto, TCPFlags: flags, Packets: 1, Bytes: 40, StartMS: ms, EndMS: ms, Direction: flow.DirectionUnknown}
	}
	back := func(r flow.Record) flow.Record { r.Src, r.Dst = r.Dst, r.Src; return r }
	told := func(r flow.Record, direction uint8) flow.Record { r.Direction = direction; return r }
	long := func(r flow.Record) flow.Record { r.Bytes = 900; return r }
	f := func(what string, port uint16, server flow.Addr, answered bool, records ...flow.Record) {
		t.Helper()
		for _, order := range [][]flow.Record{records, {records[len(records)-1], records[0]}} {
			table := New(Config{})
			table.Add(order, make([]flow.Slice, len(order)))
			c := table.Drain(nil, mirror{})[0]
			serves, got := flow.Addr(c.Remote.Pseudonym), c.Bits&flow.BitAnswered != 0
			if c.Bits&flow.BitServes != 0 {
				serves = flow.Addr(c.Local.Pseudonym)
			}
			if c.Port != port || serves != server || got != answered {
				t.Errorf("%s: got port %d of %v, answered %t; want %d of %v, %t", what, c.Port, serves.NetIP(), got, port, server.NetIP(), answered)
			}
		}
	}
	const udp, tcp, syn, all, rst = 17, 6, flow.TCPSyn, flow.TCPSyn | flow.TCPAck | flow.TCPPsh | flow.TCPFin, flow.TCPRst | flow.TCPAck
	f("the earlier one called", 6881, b, true, half(udp, 0, 1000, 1025, 6881), back(half(udp, 0, 1030, 6881, 1025)))
	f("the same over TCP", 6881, b, true, half(tcp, all, 1000, 1025, 6881), back(half(tcp, all, 1030, 6881, 1025)))
	f("in the same millisecond", 1025, a, true, half(udp, 0, 1000, 1025, 6881), back(half(udp, 0, 1000, 6881, 1025)))
	f("parts of a long connection", 1025, a, true, half(tcp, flow.TCPAck, 1000, 1025, 6881), back(half(tcp, flow.TCPAck, 1030, 6881, 1025)))
	f("alone", 6881, b, false, half(udp, 0, 1000, 1025, 6881))
	f("only answers are seen", 53, a, false, half(udp, 0, 1000, 53, 6881))
	f("SYN", 6881, b, false, half(tcp, syn, 1000, 80, 6881))
	f("told", 1025, a, true, told(half(udp, 0, 1000, 1025, 6881), flow.ToCaller), told(back(half(udp, 0, 1030, 6881, 1025)), flow.FromCaller))
	f("refused", 6881, b, false, half(tcp, syn, 1000, 1025, 6881), back(half(tcp, rst, 1030, 6881, 1025)))
	f("reset after data", 6881, b, true, half(tcp, syn, 1000, 1025, 6881), back(long(half(tcp, rst, 1030, 6881, 1025))))
	f("backscatter", 80, a, false, half(tcp, rst, 1000, 80, 6881))
	f("the end of a connection", 80, b, false, half(tcp, flow.TCPRst, 1000, 6881, 80))
	nothing := back(half(udp, 0, 1030, 161, 5000))
	nothing.Packets, nothing.Bytes = 0, 0
	f("a half without packets", 161, b, false, half(udp, 0, 1000, 5000, 161), nothing)
	f("the answer of one connection, and the request of the next", 443, b, true, back(long(half(tcp, 0, 1000, 443, 40000))), half(tcp, 0, 3000, 40001, 443))
	f("data without flags, one way", 443, b, true, long(half(tcp, 0, 1000, 40000, 443)))
	f("a probe and its reset without flags, whichever is first", 3389, b, false, half(tcp, 0, 1400, 50000, 3389), back(half(tcp, 0, 1000, 3389, 50000)))
	f("the same with a high port", 8080, b, true, back(half(udp, 0, 1000, 8080, 40000)), half(udp, 0, 3000, 40001, 8080))
	f("the same ports five minutes later", 53, b, true, back(half(udp, 0, 1000, 53, 5000)), half(udp, 0, 301_000, 5000, 53))
	uncounted := func(r flow.Record) flow.Record { r.Packets, r.Bytes, r.Uncounted = 0, 0, true; return r }
	session := uncounted(half(tcp, 0, 1000, 40000, 443))
	f("a NAT's session may be answered", 443, b, true, session)
	f("unless a router shows the call alone", 443, b, false, session, half(tcp, syn, 1000, 40000, 443))
	f("or it is refused", 443, b, false, session, uncounted(back(half(tcp, rst, 1030, 443, 40000))))
}
