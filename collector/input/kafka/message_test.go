package kafka

import (
	"bytes"
	"math/rand/v2"
	"net/netip"
	"testing"

	flowpb "github.com/netsampler/goflow2/v2/pb"
	"google.golang.org/protobuf/encoding/protodelim"
	"google.golang.org/protobuf/encoding/protowire"
	"google.golang.org/protobuf/proto"

	"github.com/flowhound/flowhound/internal/flow"
)

func delimited(t testing.TB, m *flowpb.FlowMessage) []byte {
	t.Helper()
	var b bytes.Buffer
	if _, err := protodelim.MarshalTo(&b, m); err != nil {
		t.Fatal(err)
	}
	return b.Bytes()
}

func full() *flowpb.FlowMessage {
	return &flowpb.FlowMessage{
		Type: flowpb.FlowMessage_IPFIX, TimeReceivedNs: 1_700_000_009_999_000_000, SequenceNum: 5, SamplingRate: 100,
		SamplerAddress:  []byte{192, 0, 2, 1},
		TimeFlowStartNs: 1_700_000_001_234_567_890, TimeFlowEndNs: 1_700_000_002_345_678_901,
		Bytes: 1 << 40, Packets: 77, SrcAddr: []byte{198, 51, 100, 7}, DstAddr: []byte{203, 0, 113, 9},
		Etype: 0x800, Proto: 6, SrcPort: 1234, DstPort: 65535, InIf: 7, OutIf: 1<<32 - 1, TcpFlags: 0x1b,
		ObservationDomainId: 42, SrcMac: 1 << 47, NextHop: []byte{10, 0, 0, 1}, AsPath: []uint32{64496, 64497},
		MplsIp: [][]byte{{1, 2, 3, 4}}, LayerStack: []flowpb.FlowMessage_LayerStack{flowpb.FlowMessage_IPv4, flowpb.FlowMessage_TCP},
	}
}

var fullRecord = flow.Record{
	Src: flow.AddrFrom(netip.MustParseAddr("198.51.100.7")), Dst: flow.AddrFrom(netip.MustParseAddr("203.0.113.9")),
	Packets: 77, Bytes: 1 << 40, StartMS: 1_700_000_001_234, EndMS: 1_700_000_002_345, Sampling: 100, Domain: 42,
	InIf: 7, OutIf: 1<<32 - 1, SrcPort: 1234, DstPort: 65535, Proto: 6, TCPFlags: 0x1b, Direction: flow.DirectionUnknown, Version: 10,
}

// goflow2's own type of the message is the reference.
func TestRead(t *testing.T) {
	f := func(change func(*flowpb.FlowMessage), want func(*Message), fault Fault) {
		t.Helper()
		pb, m := full(), Message{Record: fullRecord, Exporter: netip.MustParseAddr("192.0.2.1"), ReceivedMS: 1_700_000_009_999}
		change(pb)
		if want(&m); fault != Fine {
			m = Message{}
		}
		bare, err := proto.Marshal(pb)
		if err != nil {
			t.Fatal(err)
		}
		for _, b := range [][]byte{delimited(t, pb), bare} {
			if got, bad := Read(b); got != m || bad != fault {
				t.Errorf("got %+v, %v\nwant %+v, %v", got, bad, m, fault)
			}
		}
	}
	same := func(*Message) {}
	f(func(*flowpb.FlowMessage) {}, same, Fine)
	f(func(p *flowpb.FlowMessage) {
		p.SrcAddr, p.DstAddr = bytes.Repeat([]byte{0x20}, 16), bytes.Repeat([]byte{0x30}, 16)
		p.SamplerAddress = netip.MustParseAddr("2001:db8::1").AsSlice()
	}, func(m *Message) {
		m.Record.Src = flow.AddrFrom(netip.AddrFrom16([16]byte(bytes.Repeat([]byte{0x20}, 16))))
		m.Record.Dst = flow.AddrFrom(netip.AddrFrom16([16]byte(bytes.Repeat([]byte{0x30}, 16))))
		m.Exporter = netip.MustParseAddr("2001:db8::1")
	}, Fine)
	f(func(p *flowpb.FlowMessage) {
		p.Type = flowpb.FlowMessage_SFLOW_5
		p.TimeFlowStartNs, p.TimeFlowEndNs = 0, 0
	}, func(m *Message) {
		m.Record.Version, m.Record.StartMS, m.Record.EndMS = flow.VersionSFlow, 1_700_000_009_999, 1_700_000_009_999
	}, Fine)
	f(func(p *flowpb.FlowMessage) {
		p.Type, p.Bytes = flowpb.FlowMessage_SFLOW_5, 1518
		p.LayerStack = []flowpb.FlowMessage_LayerStack{flowpb.FlowMessage_Ethernet, flowpb.FlowMessage_Dot1Q, flowpb.FlowMessage_IPv4, flowpb.FlowMessage_TCP}
		p.LayerSize = []uint32{14, 4, 20, 20}
	}, func(m *Message) { m.Record.Version, m.Record.Bytes = flow.VersionSFlow, 1500 }, Fine)
	f(func(p *flowpb.FlowMessage) { p.Type = 99; p.SamplingRate = 0 }, func(m *Message) { m.Record.Version, m.Record.Sampling = 0, 0 }, Fine)
	f(func(p *flowpb.FlowMessage) { p.SrcAddr = nil }, func(m *Message) { m.Record.Src, m.Record.Dst = flow.Addr{}, flow.Addr{} }, Fine)
	f(func(p *flowpb.FlowMessage) { p.SamplerAddress = nil }, func(m *Message) { m.Exporter = netip.Addr{} }, Fine)
	f(func(p *flowpb.FlowMessage) { p.DstAddr = make([]byte, 16); p.DstAddr[0] = 0x20 }, same, BadAddress)
	f(func(p *flowpb.FlowMessage) { p.DstAddr = make([]byte, 5) }, same, BadAddress)
	f(func(p *flowpb.FlowMessage) { p.SamplerAddress = []byte{1} }, same, BadAddress)
	f(func(p *flowpb.FlowMessage) { p.SrcPort = 65536 }, same, BadRange)
	f(func(p *flowpb.FlowMessage) { p.Proto = 256 }, same, BadRange)
	for _, b := range [][]byte{nil, {0}, []byte(`{"type":"IPFIX"}`), delimited(t, full())[:50], {0xff}} {
		if _, bad := Read(b); bad != BadMessage {
			t.Errorf("%q: %v", b, bad)
		}
	}
	b := delimited(t, full())
	if n := testing.AllocsPerRun(100, func() { _, _ = Read(b) }); n != 0 {
		t.Errorf("%v allocations", n)
	}
}

// FuzzRead holds Read to goflow2's type: what one takes, the other takes, but
// for what our records have no room for.
func FuzzRead(f *testing.F) {
	b := delimited(f, full())
	f.Add(b)
	f.Add([]byte{0})
	f.Add(withTimes(f, numbers{2: 1_700_000_009, 38: 1_700_000_001, 5: 1 << 63, 64: 1_700_000_002_345}))
	icmp := full()
	icmp.Proto, icmp.IcmpType = 1, 3
	f.Add(delimited(f, icmp))
	sampled := full()
	sampled.Type = flowpb.FlowMessage_SFLOW_5
	sampled.LayerStack = []flowpb.FlowMessage_LayerStack{flowpb.FlowMessage_Ethernet, flowpb.FlowMessage_IPv4}
	sampled.LayerSize = []uint32{14, 20}
	f.Add(delimited(f, sampled))
	for range 20 {
		b = bytes.Clone(b)
		b[rand.New(rand.NewPCG(1, uint64(len(b)))).IntN(len(b))] ^= 0x55
		f.Add(b)
	}
	f.Fuzz(func(t *testing.T, b []byte) {
		m, fault := Read(b)
		var pb flowpb.FlowMessage
		in := bytes.NewReader(b)
		if err := protodelim.UnmarshalFrom(in, &pb); err != nil || in.Len() != 0 || proto.Size(&pb) == 0 {
			return // no message of the whole length, or an empty one
		}
		if fault == BadMessage {
			t.Fatalf("goflow2 reads %+v", &pb)
		}
		if fault != Fine {
			return
		}
		got := m.Record
		lacksFrameHeader := got.Version == flow.VersionSFlow && got.Bytes < pb.Bytes
		sameSize := got.Packets == pb.Packets && (got.Bytes == pb.Bytes || lacksFrameHeader)
		hasICMPType := (got.Proto == 1 || got.Proto == 58) && pb.IcmpType != 0 // it replaces the ports
		samePort := uint32(got.SrcPort) == pb.SrcPort || hasICMPType
		if !sameSize || !samePort || uint32(got.Proto) != pb.Proto || got.Domain != pb.ObservationDomainId {
			t.Fatalf("got %+v, want %+v", got, &pb)
		}
	})
}

func BenchmarkRead(b *testing.B) {
	msg := delimited(b, full())
	b.SetBytes(int64(len(msg)))
	for b.Loop() {
		if _, fault := Read(msg); fault != Fine {
			b.Fatal(fault)
		}
	}
}

func TestICMPType(t *testing.T) {
	f := func(name string, protocol, icmpType, code, port uint32, want uint16) {
		t.Run(name, func(t *testing.T) {
			pb := full()
			pb.Proto, pb.IcmpType, pb.IcmpCode = protocol, icmpType, code
			pb.SrcPort, pb.DstPort = 0, port
			if got, fault := Read(delimited(t, pb)); fault != Fine || got.Record.DstPort != want {
				t.Errorf("got port %#x and %v, want %#x", got.Record.DstPort, fault, want)
			}
		})
	}
	f("ICMP", 1, 3, 3, 0, 0x0303)
	f("ICMPv6", 58, 128, 0, 0, 0x8000)
	f("in the port", 1, 0, 0, 0x0800, 0x0800)
	f("UDP", 17, 3, 3, 53, 53)
}

type numbers map[protowire.Number]uint64

// withTimes returns a message that has some fields in place of the times of version 2.
func withTimes(t testing.TB, fields numbers) []byte {
	var b []byte
	for field, v := range fields {
		b = protowire.AppendTag(b, field, protowire.VarintType)
		b = protowire.AppendVarint(b, v)
	}
	pb := full()
	pb.TimeReceivedNs, pb.TimeFlowStartNs, pb.TimeFlowEndNs = 0, 0, 0
	pb.ProtoReflect().SetUnknown(b)
	return delimited(t, pb)
}

// The field numbers are those of pb/flow.proto in goflow2 1.3.7.
func TestVersion1Times(t *testing.T) {
	f := func(name string, fields numbers, want [3]int64, wantUntimed bool) {
		t.Run(name, func(t *testing.T) {
			m, fault := Read(withTimes(t, fields))
			got := [3]int64{m.Record.StartMS, m.Record.EndMS, m.ReceivedMS}
			if fault != Fine || got != want || m.Record.Untimed != wantUntimed {
				t.Errorf("got %v, untimed %t, %v, want %v, %t", got, m.Record.Untimed, fault, want, wantUntimed)
			}
		})
	}
	const s, ms = 1_700_000_000, 1_700_000_000_000
	f("seconds", numbers{38: s, 5: s + 2, 2: s + 9}, [3]int64{ms, ms + 2000, ms + 9000}, false)
	f("milliseconds", numbers{38: s, 5: s + 2, 2: s + 9, 63: ms + 234, 64: ms + 2345}, [3]int64{ms + 234, ms + 2345, ms + 9000}, false)
	f("only received", numbers{2: s}, [3]int64{ms, ms, ms}, true)
	f("IP flags of version 2", numbers{38: 2, 110: s * 1e9}, [3]int64{ms, ms, ms}, true)
}
