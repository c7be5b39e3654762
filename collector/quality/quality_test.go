package quality

import (
	"math/rand/v2"
	"net/netip"
	"slices"
	"testing"

	"github.com/flowhound/flowhound/collector/decode/capture"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
)

const syn, ack, psh, fin, rst = flow.TCPSyn, flow.TCPAck, flow.TCPPsh, flow.TCPFin, flow.TCPRst

func host(block byte, n int) flow.Addr {
	return flow.AddrFrom(netip.AddrFrom4([4]byte{block, 64, byte(n >> 8), byte(n)}))
}

func isCustomer(a *flow.Addr) bool { return a[12] == 100 }

// sent returns a TCP record of the nth customer.
func sent(n int, flags uint8, packets, bytes uint64) flow.Record {
	return flow.Record{Src: host(100, n), Dst: host(11, n), SrcPort: 40000, DstPort: 443, Proto: tcp, TCPFlags: flags, Packets: packets, Bytes: bytes, Sampling: 1}
}

func reversed(r flow.Record) flow.Record {
	r.Src, r.Dst = r.Dst, r.Src
	return r
}

// times returns the records that f makes of 0 to n-1.
func times(n int, f func(i int) flow.Record) (records []flow.Record) {
	for i := range n {
		records = append(records, f(i))
	}
	return records
}

// connections returns whole connections with some flags.
func connections(n int, flags uint8) []flow.Record {
	return times(n, func(i int) flow.Record { return sent(i, flags, uint64(9+i%20), uint64(5001+7*i)) })
}

// samples returns single packets and a few pairs, with their counters multiplied by a rate.
func samples(n int, rate uint64) []flow.Record {
	return times(n, func(i int) flow.Record {
		packets := uint64(1 + i%5/4)
		return sent(i, ack, packets*rate, packets*uint64(501+i%900)*rate)
	})
}

func learnt(records ...[]flow.Record) *Profile {
	p := new(Profile)
	p.Learn(slices.Concat(records...), isCustomer, 0)
	return p
}

func TestFlagsAreCorrected(t *testing.T) {
	f := func(name string, r flow.Record, all, first uint8) {
		t.Run(name, func(t *testing.T) {
			for flags, want := range map[Flags]uint8{AllFlags: all, FirstFlags: first, UnknownFlags: first} {
				got := []flow.Record{r}
				reading := Reading{Flags: flags, SeesInbound: true}
				if reading.Apply(got); got[0].TCPFlags != want {
					t.Errorf("flags of %q packets: got %#x, want %#x", flags, got[0].TCPFlags, want)
				}
			}
		})
	}
	slow := sent(1, syn, 3, 152)
	slow.EndMS = 9000
	sampled := sent(1, syn, 1000, 1000*900)
	sampled.Sampling = 1000
	f("a SYN", sent(1, syn, 1, 60), syn, syn)
	f("its retries", sent(1, syn, 7, 420), syn, syn)
	f("the retries of Windows", slow, syn, syn)
	f("a flood from one socket", sent(1, syn, 500, 500*44), syn, syn|flow.TCPUnseen)
	f("one large sampled SYN", sampled, syn, syn)
	f("14,000 SYNs of 1,480 bytes", sent(1, syn, 14_000, 14_000*1480), 0, 0)
	f("a page view", sent(1, syn, 12, 1351), 0, syn|ack|psh)
	f("a download's ACKs", sent(1, syn, 7000, 60+500+6999*52), syn, syn|ack|psh)
	f("a connection without data", sent(1, syn, 4, 60+3*52), syn, syn|ack|psh)
	f("an upload's ACKs", sent(1, syn|ack, 7000, 60+6999*52), syn|ack, syn|ack|psh)
	f("repeated SYN-ACKs", sent(1, syn|ack, 5, 5*44), syn|ack, syn|ack)
	f("a half-open scan", sent(1, syn|rst, 2, 84), syn|rst, syn|rst)
	f("many SYNs without bytes", sent(1, syn, 900, 0), syn, 0)
	f("many SYNs without packets", sent(1, syn, 0, 90_000), syn, 0)
}

// Without the inbound flows, a packet of 40 bytes may answer a probe that another router reported.
func TestResetsOfOneDirection(t *testing.T) {
	for seesInbound, want := range map[bool][]uint8{true: {0, 0, 0}, false: {rst, rst, 0}} {
		records := []flow.Record{sent(1, 0, 1, 40), sent(1, 0, 2, 92), sent(1, 0, 1, 44)}
		reading := Reading{Flags: NoFlags, SeesInbound: seesInbound}
		reading.Apply(records)
		if got := []uint8{records[0].TCPFlags, records[1].TCPFlags, records[2].TCPFlags}; !slices.Equal(got, want) {
			t.Errorf("sees inbound %t: got the flags %v, want %v", seesInbound, got, want)
		}
	}
}

func TestLearnsFlags(t *testing.T) {
	f := func(name string, want Flags, records ...[]flow.Record) {
		t.Run(name, func(t *testing.T) {
			if got := learnt(records...).Reading().Flags; got != want {
				t.Errorf("got %q, want %q", got, want)
			}
		})
	}
	forged := times(5000, func(i int) flow.Record { return reversed(sent(i, syn|psh, 9, 5001)) })
	f("nothing", UnknownFlags)
	f("only a scan", UnknownFlags, times(5000, func(i int) flow.Record { return sent(i, syn, 1, 44) }))
	f("all packets", AllFlags, connections(50, syn|ack|psh|fin))
	f("all packets, beside a flood of large SYNs", AllFlags, connections(50, syn|ack|psh), times(5000, func(int) flow.Record { return sent(1, syn, 9, 9000) }))
	f("first packet", FirstFlags, connections(50, syn))
	f("first packet, whatever the Internet sends", FirstFlags, connections(50, syn), forged)
	f("none", NoFlags, connections(50, 0))
}

// Both real MikroTik captures have the flags of the first packet only.
func TestMikroTik(t *testing.T) {
	for _, names := range [][]string{{"netflow5_test_microtik.dat"}, {"ipfix_test_mikrotik_tpl.dat", "ipfix_test_mikrotik_data258.dat"}} {
		var paths []string
		for _, name := range names {
			paths = append(paths, peer.Data(t, "captures/logstash-codec-netflow/spec/codecs", name))
		}
		var records []flow.Record
		if _, err := capture.Decode(paths, func(_ netip.Addr, some []flow.Record) error { records = append(records, some...); return nil }, nil); err != nil {
			t.Fatal(err)
		}
		reading := learnt(records).Reading()
		reading.Apply(records)
		if reading.Flags == AllFlags || len(records) == 0 {
			t.Errorf("%s: %d records with the flags of %q packets", names[0], len(records), reading.Flags)
		}
		for _, r := range records {
			if r.Proto == tcp && r.TCPFlags == syn && r.CarriesData() {
				t.Errorf("%s: %d packets of %d bytes still pass for unanswered SYNs", names[0], r.Packets, r.Bytes)
			}
		}
	}
}

func TestFollowsTheRouter(t *testing.T) {
	p := learnt(connections(2000, syn|ack|psh))
	p.Learn(connections(500, syn), isCustomer, periodMS)
	if got := p.Reading().Flags; got != FirstFlags {
		t.Errorf("after a change to the flags of the first packet: got %q", got)
	}
}

func TestLearnsSampling(t *testing.T) {
	f := func(name string, unstated bool, multiplied uint32, records ...[]flow.Record) {
		t.Run(name, func(t *testing.T) {
			if g := learnt(records...).Reading(); g.Unstated != unstated || g.Multiplied != multiplied {
				t.Errorf("got unstated %t and the rate %d, want %t and %d", g.Unstated, g.Multiplied, unstated, multiplied)
			}
		})
	}
	stated := samples(500, 100)
	for i := range stated {
		stated[i].Sampling = 100
	}
	f("unsampled", false, 0, connections(500, syn|ack|psh))
	f("unsampled, without flags", false, 0, connections(500, 0))
	f("unsampled, with an ACK flood", false, 0, connections(50, syn|ack|psh), times(9000, func(int) flow.Record { return sent(1, ack, 1, 552) }))
	f("a flow for each value of the flags", false, 0, samples(500, 1), times(500, func(i int) flow.Record { return sent(i, fin|ack, 1, 52) }))
	f("stated", false, 0, stated)
	f("too few", false, 0, samples(10, 1))
	f("raw", true, 0, samples(500, 1))
	f("multiplied", true, 100, samples(500, 100))
}

func TestRateIsStated(t *testing.T) {
	raw, multiplied := []flow.Record{sent(1, ack, 1, 900)}, []flow.Record{sent(1, ack, 100, 90_000)}
	(&Reading{Unstated: true}).Apply(raw)
	(&Reading{Unstated: true, Multiplied: 100}).Apply(multiplied)
	if r := raw[0]; r.Rate() != flow.UnknownRate || !r.Single() || r.Bytes != 900*r.Packets {
		t.Errorf("raw: got %+v, want one sample of 900 bytes at an unknown rate", r)
	}
	if r := multiplied[0]; r.Sampling != 100 || r.RateAssumed || r.Packets != 100 {
		t.Errorf("multiplied: got %+v, want one sample at 1:100", r)
	}
}

func TestLearnsICMPTypes(t *testing.T) {
	pings := func(n int, typeAndCode uint16) []flow.Record {
		return times(n, func(i int) flow.Record {
			return flow.Record{Src: host(100, i), Dst: host(11, i), Proto: icmp, DstPort: typeAndCode}
		})
	}
	for want, p := range map[ICMPTypes]*Profile{
		UnknownTypes: learnt(pings(5, 0)), NoTypes: learnt(pings(500, 0)), AllTypes: learnt(pings(500, 0), pings(1, 8<<8)),
	} {
		if got := p.Reading().ICMPTypes; got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

// Interface 1 leads to the Internet, 2 to a core that carries both directions, and 10 to subscribers.
func TestUplinks(t *testing.T) {
	on := func(index uint32, inbound bool, records []flow.Record) []flow.Record {
		for i := range records {
			if records[i].InIf = index; inbound {
				records[i] = reversed(records[i])
			}
		}
		return records
	}
	const whole = syn | ack | psh
	spoofed := times(5000, func(int) flow.Record { return sent(1, syn, 1, 40) })
	p := learnt(on(1, true, connections(200, whole)), on(2, true, connections(200, whole)), on(2, false, connections(50, whole)),
		on(10, false, connections(200, whole)), on(0, true, connections(200, whole)), on(1, false, spoofed))
	if uplinks, n := p.Uplinks(); !slices.Equal(uplinks, []uint32{1}) || n != len(spoofed) {
		t.Errorf("got the uplinks %v with %d spoofed records, want [1] with %d", uplinks, n, len(spoofed))
	}
}

// No counters make the profile or a reading fail, and no reading lets a connection with data pass for
// unanswered SYNs.
func FuzzReading(f *testing.F) {
	f.Add(uint64(1), uint8(syn), uint64(14_000), uint64(21_000_000))
	f.Add(uint64(2), uint8(0), uint64(1<<62), uint64(0))
	f.Add(uint64(3), uint8(ack), uint64(0), uint64(1<<63))
	f.Fuzz(func(t *testing.T, seed uint64, flags uint8, packets, bytes uint64) {
		rng := rand.New(rand.NewPCG(seed, 0))
		records := times(100, func(i int) flow.Record { return sent(i, flags, packets>>rng.IntN(2), bytes>>rng.IntN(2)) })
		reading := learnt(records).Reading()
		reading.Apply(records)
		for _, r := range records {
			if r.TCPFlags == syn && r.Packets < 1<<32 && r.Bytes < 1<<62 && contradicts(&r) {
				t.Fatalf("%+v passed %+v", r, reading)
			}
		}
	})
}
