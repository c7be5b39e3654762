package decode_test

import (
	"context"
	"encoding/binary"
	"math/rand"
	"net"
	"net/netip"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"testing"
	"time"

	"github.com/flowhound/flowhound/collector/decode"
	"github.com/flowhound/flowhound/internal/flow"
	"github.com/flowhound/flowhound/internal/peer"
	"github.com/flowhound/flowhound/testbench/exporter"
)

// softflowd returns the IPFIX messages in which softflowd, a real exporter,
// tells of n flows.
func softflowd(t *testing.T, n int) (messages [][]byte) {
	t.Helper()
	program := peer.Need(t, "softflowd")
	var flows []flow.Record
	for i := range n {
		r := flow.Record{Proto: 6, SrcPort: uint16(1024 + i), DstPort: 443, Packets: 1, Bytes: 100, EndMS: time.Now().UnixMilli() - int64(n-i)}
		r.Src, r.Dst = flow.AddrFrom(src4), flow.AddrFrom(dst4)
		if i%7 < 2 {
			r.Src, r.Dst = flow.AddrFrom(src6), flow.AddrFrom(dst6)
		}
		flows = append(flows, r)
	}
	file := filepath.Join(t.TempDir(), "traffic.pcap")
	if _, err := exporter.WriteTraffic(file, flows, 1); err != nil {
		t.Fatal(err)
	}
	sink, err := net.ListenUDP("udp4", net.UDPAddrFromAddrPort(netip.MustParseAddrPort("127.0.0.1:0")))
	if err != nil {
		t.Fatal(err)
	}
	defer sink.Close()
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	// Why these options: see testbench/exporter's test of softflowd.
	out, err := exec.CommandContext(ctx, program, "-r", file, "-n", sink.LocalAddr().String(), "-v", "10", "-d", "-A", "milli",
		"-m", strconv.Itoa(n), "-p", file+".pid", "-c", "none").CombinedOutput()
	if err != nil {
		t.Fatalf("softflowd: %v\n%s", err, out)
	}
	// On loopback all has arrived when softflowd ends.
	return peer.Drain(t, sink)
}

// softflowd's numbers count the flow records up to the end of a message, not
// those before it (RFC 7011 §3.1): nothing of it is lost that has arrived, and
// what is lost is counted to the record.
func TestSoftflowdLosesNothing(t *testing.T) {
	messages := softflowd(t, 1000)
	if len(messages) < 30 {
		t.Fatalf("%d messages, want some dozens", len(messages))
	}
	f := func(what string, want accounts, messages ...[]byte) {
		t.Helper()
		x := newTester(t, decode.Config{})
		for i, m := range messages {
			x.from(exporterA, m, now+int64(i)*1000) // a gap stays open for 5 s
		}
		if got := accountsOf(x.d); got != want {
			t.Errorf("%s: got %+v, want %+v", what, got, want)
		}
	}
	f("all arrive", accounts{}, messages...)
	number := func(i int) uint64 { return uint64(binary.BigEndian.Uint32(messages[i][8:])) }
	f("three are lost", accounts{lost: number(11) - number(9) + number(20) - number(19)},
		slices.Concat(messages[:10], messages[12:20], messages[21:])...)
	f("two change places", accounts{reordered: 1}, slices.Concat(messages[:10], messages[11:12], messages[10:11], messages[12:])...)
}

// Whichever way an exporter counts, loss is counted to the record, even where
// small messages make one count look like the other.
func TestLossByEitherCount(t *testing.T) {
	for seed := range int64(40) {
		after := seed%2 == 1 // as softflowd does
		r := rand.New(rand.NewSource(seed))
		x := newTester(t, decode.Config{})
		number, lost := uint32(1000), uint64(0)
		for i := range 2000 {
			n := uint32(1 + r.Intn(6))
			h := header{secs: secs, sequence: number}
			if number += n; after {
				h.sequence = number
			}
			if i > 20 && i < 1900 && r.Intn(20) == 0 {
				lost += uint64(n)
				continue
			}
			x.decode(packet10(h, templateOfPairs, set(256, slices.Repeat(bytes4, int(n)))))
		}
		if got := accountsOf(x.d); got != (accounts{lost: lost}) {
			t.Errorf("seed %d, counted after: %v: got %+v, want %d lost", seed, after, got, lost)
		}
	}
}
