package decode_test

import (
	"net/netip"
	"testing"

	"github.com/flowhound/flowhound/collector/decode"
	"github.com/flowhound/flowhound/internal/flow"
)

func TestICMPElements(t *testing.T) {
	f := func(name string, proto byte, ports, want [2]uint16, icmp []field, values ...byte) {
		t.Run(name, func(t *testing.T) {
			fields := []field{{id: 8, length: 4}, {id: 12, length: 4}, {id: 2, length: 1}, {id: 4, length: 1}, {id: 7, length: 2}, {id: 11, length: 2}}
			template := templateRecord(256, append(fields, icmp...)...)
			data := set(256, []byte{10, 0, 0, 1, 192, 0, 2, 9, 1, proto}, u16(ports[0]), u16(ports[1]), values)
			for _, p := range [][]byte{packet9(header{}, set(0, template), data), packet10(header{}, set(2, template), data)} {
				got := newTester(t, decode.Config{}).decode(p)
				if len(got) != 1 || [2]uint16{got[0].SrcPort, got[0].DstPort} != want {
					t.Errorf("version %d: got %+v, want ports %#x", p[1], got, want)
				}
			}
		})
	}
	type pair = [2]uint16
	joined4 := []field{{id: 32, length: 2}}
	joined6 := []field{{id: 139, length: 2}}
	split := []field{{id: 176, length: 1}, {id: 177, length: 1}, {id: 178, length: 1}, {id: 179, length: 1}}
	f("32", 1, pair{}, pair{0, 0x0303}, joined4, 3, 3)
	f("139", 58, pair{}, pair{0, 0x8000}, joined6, 128, 0)
	f("176 and 177", 1, pair{}, pair{0, 0x0b01}, split, 11, 1, 0, 0)
	f("178 and 179", 58, pair{}, pair{0, 0x0104}, split, 0, 0, 1, 4)
	f("type without code", 1, pair{}, pair{0, 0x0800}, split[:1], 8)
	f("ICMPv6 in 32", 58, pair{}, pair{0, 0x8100}, joined4, 129, 0)
	f("identifier in the ports", 1, pair{77, 77}, pair{0, 0x0800}, joined4, 8, 0)
	f("echo reply with an identifier", 1, pair{8, 0}, pair{}, joined4, 0, 0)
	f("empty field beside the port", 1, pair{0, 0x0800}, pair{0, 0x0800}, joined4, 0, 0)
	f("TCP keeps its ports", 6, pair{50000, 443}, pair{50000, 443}, joined4, 8, 0)
}

func TestICMPOfSFlow(t *testing.T) {
	src, dst := netip.MustParseAddr("10.0.0.1"), netip.MustParseAddr("192.0.2.9")
	frame := ethernet(0x0800, ip4(src, dst, 1, []byte{3, 1, 0, 0, 0, 0, 0, 0}))
	p := sflowPacket(exporterA, 0, 0, sflowSample(false, 100, headerRecord(1, uint32(len(frame)), frame)))
	got := newTester(t, decode.Config{}).decode(p)
	if len(got) != 1 || got[0].SrcPort != 0 || got[0].DstPort != 0x0301 {
		t.Errorf("got %+v, want type 3 and code 1 in the destination port", got)
	}
}

// A NAT's events have one time (RFC 8158). They are no flow records that lack a start.
func TestNATEventsAreNotUntimed(t *testing.T) {
	f := func(name string, event byte, fields []field, values []byte) {
		t.Run(name, func(t *testing.T) {
			x := newTester(t, decode.Config{OnPortBlock: func(netip.Addr, flow.PortBlock) {}})
			fields = append([]field{{id: 323, length: 8}, {id: 230, length: 1}, {id: 8, length: 4}}, fields...)
			x.decode(packet10(header{}, set(2, templateRecord(256, fields...)), set(256, u64(uint64(now)), []byte{event, 10, 0, 0, 1}, values)))
			if n := x.d.Stats().DataRecords; n != 1 {
				t.Fatalf("got %d data records, want 1", n)
			}
			if n := x.d.Exporters(nil)[0].Untimed; n != 0 {
				t.Errorf("got %d untimed records, want 0", n)
			}
		})
	}
	f("port block", 16, []field{{id: 225, length: 4}, {id: 361, length: 2}, {id: 362, length: 2}}, []byte{192, 0, 2, 1, 4, 0, 8, 0})
	f("end of a session", 5, []field{{id: 12, length: 4}}, []byte{192, 0, 2, 9})
}
