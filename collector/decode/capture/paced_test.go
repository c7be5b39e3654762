package capture_test

import (
	"bytes"
	"net/netip"
	"testing"

	"github.com/flowhound/flowhound/collector/decode/capture"
	"github.com/flowhound/flowhound/internal/flow"
)

func TestCorrectClocks(t *testing.T) {
	const start = 1_800_000_000
	// The router sends a flow in each second from start on. capturedAt and want map these seconds.
	f := func(name string, datagrams uint32, capturedAt, want func(uint32) uint32) {
		t.Run(name, func(t *testing.T) {
			file := pcap(be, 0xa1b2c3d4, 1)
			for i := range datagrams {
				m := message5(1)
				be.PutUint32(m[4:], 1000) // uptime
				be.PutUint32(m[8:], start+i)
				be.PutUint32(m[24+24:], 1000) // first
				be.PutUint32(m[24+28:], 1000) // last
				frame := frames(1, ipUDP(m))
				for _, v := range []uint32{capturedAt(start + i), 0, uint32(len(frame)), uint32(len(frame))} {
					file = be.AppendUint32(file, v)
				}
				file = append(file, frame...)
			}
			var got []flow.Record
			_, err := capture.Reader{CorrectClocks: true}.Read(bytes.NewReader(file), name, func(_ netip.Addr, records []flow.Record) error {
				got = append(got, records...)
				return nil
			})
			if err != nil || len(got) != int(datagrams) {
				t.Fatalf("got %d records and %v, want %d", len(got), err, datagrams)
			}
			for i, r := range got {
				if wantMS := int64(want(start+uint32(i))) * 1000; r.EndMS != wantMS || r.Untimed {
					t.Fatalf("record %d: got %+v, want a trusted end at %d", i, r, wantMS)
				}
			}
		})
	}
	later := func(by int) func(uint32) uint32 {
		return func(s uint32) uint32 { return uint32(int(s) + by) }
	}
	asExported := later(0)
	f("router behind", 100, later(7200), later(7200))
	f("router ahead", 100, later(-240), later(-240))
	f("replay of last week", 100, later(7*86400), asExported)
	f("fast replay", 100, func(s uint32) uint32 { return start + 7200 + (s-start)/10 }, asExported)
	f("one timestamp for all", 100, func(uint32) uint32 { return start + 7200 }, asExported)
	f("too short to tell", 3, later(7200), asExported)
}
